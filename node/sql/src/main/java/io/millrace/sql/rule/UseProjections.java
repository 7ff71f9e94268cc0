package io.millrace.sql.rule;

import io.millrace.sql.expression.Parts;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.GroupingNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.projection.ProjectedTable;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanEstimate;
import io.millrace.sql.table.TableProjection;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Reads a projection instead of its table, where that gives the same answer from fewer rows. */
final class UseProjections implements Rule.Improvement {

    /** @param plan has the scan of the projection at its bottom */
    private record Choice(String name, PlanNode plan, long rowCount) {}

    @Override
    public PlanNode apply(PlanNode node, Rewrite rewrite) {
        return switch (node) {
            case GroupingNode sets -> sets.withInputs(List.of(apply(sets.input(), rewrite)));
            case AggregateNode groups -> scanBelow(groups.input())
                    .flatMap(scan -> best(scan, match -> match.pregrouped(groups), 1, rewrite))
                    .orElse(node);
            // The table has its order and its skip indexes; a small gain is not worth losing them.
            case ScanNode scan when scan.request().filter().isPresent() || isForced(rewrite.context()) ->
                best(scan, ProjectionMatch::resorted, 2, rewrite).orElse(node);
            default -> node;
        };
    }

    /** A table keeps its scan if it is read in its own order, and reaches the LIMIT sooner than a projection would end. */
    @Override
    public boolean stopsAt(PlanNode node, Rewrite rewrite) {
        QueryContext context = rewrite.context();
        return node instanceof SortNode sort && sort.limit() < Long.MAX_VALUE && !isForced(context)
                && context.settings().get(QuerySettings.OPTIMIZE_READ_IN_ORDER)
                && ReadInOrder.orderedScan(sort, rewrite)
                        .filter(scan -> reachesLimitSooner(scan, sort.limit(), rewrite))
                        .isPresent();
    }

    /** Supposes that the rows that pass the filter are spread evenly over the table. */
    private boolean reachesLimitSooner(ScanNode scan, long limit, Rewrite rewrite) {
        if (!(apply(scan, rewrite) instanceof ScanNode chosen && chosen.table() instanceof ProjectedTable)) {
            return false;
        }
        ScanEstimate.Amount table = estimate(scan, rewrite.context()).orElse(ScanEstimate.Amount.NONE);
        ScanEstimate.Amount projected = estimate(chosen, rewrite.context()).orElse(ScanEstimate.Amount.NONE);
        // The first and the last granule of each part may have hardly any such row, and the key may serve only one condition.
        double innerRows = projected.rows() * (1 - 2.0 * projected.parts() / projected.granules());
        double passingRows = innerRows * Parts.conjuncts(scan.request().filter().orElseThrow().condition())
                .stream()
                .mapToDouble(Costs::passingShare)
                .sorted()
                .skip(1)
                .reduce(1, (a, b) -> a * b);
        return (double) limit * table.rows() < passingRows * projected.rows();
    }

    private static Optional<ScanNode> scanBelow(PlanNode plan) {
        PlanNode node = plan;
        while ((node instanceof FilterNode || node instanceof ProjectNode) && !Effects.isVolatile(node)) {
            node = node.inputs().getFirst();
        }
        return node instanceof ScanNode scan ? Optional.of(scan) : Optional.empty();
    }

    /** @param leastGain the table itself must need so many times the rows */
    private static Optional<PlanNode> best(ScanNode scan,
            Function<ProjectionMatch, Optional<? extends PlanNode>> attempt,
            int leastGain, Rewrite rewrite) {
        QueryContext context = rewrite.context();
        List<TableProjection> projections = scan.request().isFinal() ? List.of() : scan.table().projections(context);
        if (projections.isEmpty() || readsVirtualColumn(scan)) {
            return Optional.empty();
        }
        List<Choice> choices = new ArrayList<>();
        for (TableProjection projection : projections) {
            attempt.apply(new ProjectionMatch(projection, scan, rewrite))
                    .ifPresent(
                            plan -> estimate(plan instanceof ScanNode own ? own : (ScanNode) plan.inputs().getFirst(),
                                    context)
                                    .ifPresent(read -> choices.add(new Choice(projection.name(), plan, read.rows()))));
        }
        String preferred = context.settings().get(QuerySettings.PREFERRED_OPTIMIZE_PROJECTION_NAME);
        return choices.stream()
                .min(Comparator.comparing((Choice choice) -> !choice.name().equals(preferred))
                        .thenComparingLong(Choice::rowCount))
                .filter(choice -> isForced(context)
                        || estimate(scan, context).filter(read -> choice.rowCount() * leastGain <= read.rows())
                                .isPresent())
                .map(Choice::plan);
    }

    private static boolean readsVirtualColumn(ScanNode scan) {
        return scan.request().columns().stream().anyMatch(name -> scan.table().definition().column(name).isEmpty());
    }

    private static Optional<ScanEstimate.Amount> estimate(ScanNode scan, QueryContext context) {
        return scan.table().estimate(scan.request(), context).map(ScanEstimate::read);
    }

    private static boolean isForced(QueryContext context) {
        return context.guards().get(QuerySettings.FORCE_OPTIMIZE_PROJECTION)
                || !context.guards().get(QuerySettings.FORCE_OPTIMIZE_PROJECTION_NAME).isEmpty();
    }

    /** @throws UserException if a part of the finished plan reads rows of parts without the projection that its settings force */
    static void requireForced(PlanNode plan, QueryContext outside) {
        Set<String> used = new HashSet<>();
        List<QueryContext> forcing = new ArrayList<>();
        collect(plan, outside, used, forcing);
        for (QueryContext context : forcing) {
            if (used.isEmpty() && context.guards().get(QuerySettings.FORCE_OPTIMIZE_PROJECTION)) {
                throw new UserException(ErrorCode.PROJECTION_NOT_USED,
                        "The query uses no projection, which force_optimize_projection requires");
            }
            String name = context.guards().get(QuerySettings.FORCE_OPTIMIZE_PROJECTION_NAME);
            if (!name.isEmpty() && !used.contains(name)) {
                throw new UserException(ErrorCode.INCORRECT_DATA,
                        "The query does not use projection " + name
                                + ", which force_optimize_projection_name requires");
            }
        }
    }

    private static void collect(PlanNode node, QueryContext context, Set<String> used, List<QueryContext> forcing) {
        if (node instanceof ScanNode scan) {
            if (scan.table() instanceof ProjectedTable table) {
                used.add(table.projectionName());
            }
            if (isForced(context) && context.settings().get(QuerySettings.OPTIMIZE_USE_PROJECTIONS)
                    && estimate(scan, context).filter(read -> read.rows() > 0).isPresent()) {
                forcing.add(context);
            }
        }
        QueryContext inner = node instanceof SettingsNode clause ? clause.below(context) : context;
        node.inputs().forEach(input -> collect(input, inner, used, forcing));
    }
}
