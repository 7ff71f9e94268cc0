package io.millrace.sql.explain;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.sql.analysis.QueryPlanner;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.plan.BarrierNode;
import io.millrace.sql.plan.ExchangeNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.rule.Rule;
import io.millrace.sql.rule.Rules;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SecretText;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanEstimate;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableResolver;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Answers one EXPLAIN. The query is planned but not run; its scalar and IN subqueries do run. */
public final class Explanation {
    private static final Set<String> UNSUPPORTED_OPTIONS = Set.of("json", "graph", "compact", "pretty", "sorting",
            "projections",
            "distributed", "input_headers", "column_structure", "keep_logical_steps", "run_query_tree_passes");

    private final Query query;
    private final QueryContext context;
    private final TableResolver tables;
    private final Map<String, Boolean> options = new TreeMap<>();
    private final StringColumnBuilder lines = new StringColumnBuilder(0);

    private boolean showsEstimates;

    private Explanation(Query query, QueryContext context, TableResolver tables) {
        this.query = query;
        this.context = context;
        this.tables = tables;
    }

    /** @throws UserException what is wrong with the query or the options */
    public static BlockStream of(Statement.Explain explain, QueryContext context, TableResolver tables) {
        if (!(explain.statement() instanceof Statement.SelectStatement select)) {
            throw unsupported("of anything but SELECT");
        }
        Block block = new Explanation(select.query(), context, tables).answer(explain);
        return BlockStream.of(block.schema(), List.of(block));
    }

    private Block answer(Statement.Explain explain) {
        options.putAll(switch (explain.kind()) {
            case SYNTAX -> Map.of("oneline", false);
            case PLAN, ESTIMATE ->
                Map.of("header", false, "description", true, "actions", true, "indexes", false, "optimize", true);
            case PIPELINE -> Map.of("header", false, "optimize", true);
            case AST -> Map.of("header", false);
        });
        Settings.texts(explain.settings()).forEach(this::set);
        showsEstimates = explain.kind() == Statement.ExplainKind.ESTIMATE || isOn("indexes");
        return switch (explain.kind()) {
            case AST -> throw unsupported("AST");
            case SYNTAX -> syntax();
            case PLAN, PIPELINE -> steps(explain.kind() == Statement.ExplainKind.PIPELINE);
            case ESTIMATE -> estimate();
        };
    }

    private void set(String name, String value) {
        if (UNSUPPORTED_OPTIONS.contains(name)) {
            throw unsupported("with " + name);
        }
        if (!options.containsKey(name)) {
            throw new UserException(ErrorCode.UNKNOWN_SETTING,
                    "Unknown option " + name + " of EXPLAIN. Known options: " + options.keySet());
        }
        options.put(name, switch (value) {
            case "0", "false" -> false;
            case "1", "true" -> true;
            default -> throw new UserException(ErrorCode.INVALID_SETTING_VALUE,
                    "Option " + name + " of EXPLAIN must be 0 or 1, not " + value);
        });
    }

    private boolean isOn(String option) {
        return options.getOrDefault(option, false);
    }

    private static UserException unsupported(String what) {
        return new UserException(ErrorCode.NOT_IMPLEMENTED, "EXPLAIN " + what + " is not supported");
    }

    private Block syntax() {
        String shown = SecretText.hideInQuery(SqlText.format(query));
        (isOn("oneline") ? shown.replaceAll("\\n *", " ") : shown).lines().forEach(line -> line(0, line));
        return text();
    }

    /** @param context with the settings that hold for the node */
    private record Place(PlanNode node, int depth, QueryContext context) {
        Optional<ScanEstimate> estimate() {
            return node instanceof ScanNode scan ? scan.table().estimate(scan.request(), context) : Optional.empty();
        }
    }

    private Rules.Outcome plan() {
        Analyzer analyzer = QueryPlanner.analyzer(context, tables);
        PlanNode plain = analyzer.plan(query).node();
        return isOn("optimize") ? analyzer.optimize(plain) : new Rules.Outcome(plain, List.of());
    }

    /** Each node comes before its inputs. */
    private List<Place> places(PlanNode plan) {
        List<Place> places = new ArrayList<>();
        Deque<Place> open = new ArrayDeque<>(List.of(new Place(plan, 0, context)));
        while (!open.isEmpty()) {
            Place place = open.pop();
            places.add(place);
            if (place.node() instanceof BarrierNode policy && !context.principal().isUnrestricted()) {
                refuseEstimates(policy);
                continue; // the policy may have constants from tables that the user may not read
            }
            if (place.node() instanceof SettingsNode view && view.definer().isPresent()
                    && !context.principal().isUnrestricted()) {
                continue; // its constants and estimates come from rows that the reader may not see
            }
            QueryContext inner = place.node() instanceof SettingsNode clause ? clause.below(place.context())
                    : place.context();
            (place.node() instanceof ExchangeNode shards ? List.of(shards.fragment()) : place.node().inputs())
                    .reversed()
                    .forEach(input -> open.push(new Place(input, place.depth() + 1, inner)));
        }
        return places;
    }

    private void refuseEstimates(BarrierNode policy) {
        if (showsEstimates) {
            throw new UserException(ErrorCode.ACCESS_DENIED,
                    context.principal().user() + ": Not enough privileges. This EXPLAIN counts all rows of "
                            + policy.table() + ", and a row policy limits the user to some");
        }
    }

    private Block steps(boolean showsMemory) {
        Rules.Outcome outcome = plan();
        List<Place> places = places(outcome.plan());
        BoundText expressions = new BoundText(places.stream().map(Place::node).toList(), context.serverZone());
        for (Place place : places) {
            StepText step = StepText.of(place.node(), expressions, place.context());
            String note = showsMemory ? step.memory() : isOn("description") ? step.description() : "";
            line(place.depth(), step.name() + (note.isEmpty() ? "" : " (" + note + ")"));
            if (isOn("header")) {
                line(place.depth(), "Header: " + place.node()
                        .layout()
                        .slots()
                        .stream()
                        .map(slot -> expressions.of(slot) + " " + slot.type().text())
                        .collect(Collectors.joining(", ")));
            }
            if (isOn("actions")) {
                step.actions().forEach(action -> line(place.depth(), action));
            }
            if (isOn("indexes")) {
                place.estimate().ifPresent(estimate -> indexes(place.depth(), estimate));
            }
        }
        if (isOn("description") && !outcome.fired().isEmpty()) {
            line(0, "Rules: " + outcome.fired().stream().map(Rule::name).collect(Collectors.joining(", ")));
        }
        return text();
    }

    private void indexes(int depth, ScanEstimate estimate) {
        line(depth, "Indexes:");
        ScanEstimate.Amount before = estimate.all();
        for (ScanEstimate.Stage stage : estimate.stages().isEmpty() ? List.of(new ScanEstimate.Stage("None", before))
                : estimate.stages()) {
            line(depth + 1, stage.name());
            line(depth + 2, "Parts: " + stage.left().parts() + "/" + before.parts());
            line(depth + 2, "Granules: " + stage.left().granules() + "/" + before.granules());
            before = stage.left();
        }
    }

    private void line(int depth, String text) {
        context.checkRunning();
        lines.append(ByteText.encode("  ".repeat(depth) + text));
    }

    private Block text() {
        Column column = lines.build();
        return new Block(new Schema(List.of(new Field("explain", StringType.STRING))), List.of(column),
                column.rowCount());
    }

    private Block estimate() {
        Map<List<String>, ScanEstimate.Amount> amounts = new LinkedHashMap<>();
        for (Place place : places(plan().plan())) {
            if (place.node() instanceof ScanNode scan) {
                TableDefinition table = scan.table().definition();
                place.estimate()
                        .ifPresent(estimate -> amounts.merge(List.of(table.database(), table.name()), estimate.read(),
                                ScanEstimate.Amount::plus));
            }
        }
        BlockBuilder rows = new BlockBuilder(
                new Schema(List.of(new Field("database", StringType.STRING), new Field("table", StringType.STRING),
                        new Field("parts", NumberType.UINT64), new Field("rows", NumberType.UINT64),
                        new Field("marks", NumberType.UINT64))),
                amounts.size());
        amounts.forEach((name, amount) -> {
            List<Column> row = List.of(ColumnShapes.string(name.getFirst()), ColumnShapes.string(name.getLast()),
                    number(amount.parts()),
                    number(amount.rows()), number(amount.granules()));
            for (int c = 0; c < row.size(); c++) {
                rows.column(c).appendFrom(row.get(c), 0);
            }
        });
        return rows.build();
    }

    private static Column number(long value) {
        return ColumnShapes.constantLong(NumberType.UINT64, value, 1);
    }
}
