package io.millrace.database.table.projection;

import io.millrace.sql.aggregate.Division;
import io.millrace.sql.analysis.QueryPlanner;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.PlannedQuery;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.expression.Fingerprints;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.expression.RowSieve;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.state.StateType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The query of a projection, bound to the columns of its table. Immutable.
 *
 * @param keys  of GROUP BY or ORDER BY, without constants
 * @param calls those whose states can stand for their rows
 */
record ProjectionQuery(ScanNode scan, Optional<Bound> filter, boolean isAggregating, List<Bound> keys,
        List<AggregateCall> calls) {

    /** @throws UserException what is wrong with it */
    static ProjectionQuery of(DdlStatement.ProjectionDefinition definition, TableDefinition table,
            QueryContext context) {
        checkSyntax(definition);
        Query.Select written = definition.select();
        Query query = new Query.Select(written.with(), false,
                Stream.concat(written.columns().stream(), definition.orderBy().stream()).toList(),
                FromItem.Table.of(QualifiedName.of(table.database(), table.name())), null, written.where(),
                written.groupBy(), null, List.of(), null, null, null, List.of());
        Analyzer analyzer = QueryPlanner.analyzer(
                context,
                new OnlyTable(table));
        PlannedQuery planned = analyzer.plan(query);
        if (analyzer.isPerQuery() || planned.node()
                .steps()
                .flatMap(step -> step.expressions().stream())
                .anyMatch(ProjectionQuery::varies)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The expressions must be deterministic and have no subquery");
        }
        ProjectionQuery bound = of(planned, definition.orderBy().size());
        bound.checkKeys(!definition.orderBy().isEmpty());
        return bound;
    }

    private static void checkSyntax(DdlStatement.ProjectionDefinition definition) {
        if (definition.select().groupBy() != null && !definition.orderBy().isEmpty()) {
            throw new UserException(ErrorCode.ILLEGAL_PROJECTION, "GROUP BY and ORDER BY cannot be used together");
        }
        if (SyntaxTrees.any(definition, Expression.Identifier.of("_part_offset")::equals)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "_part_offset is not supported");
        }
    }

    /** formatRow obeys all settings of formats. */
    private static boolean varies(Bound expression) {
        return expression.isVolatile() || Parts.any(expression,
                part -> part instanceof Bound.Call call && call.function().name().startsWith("formatRow"));
    }

    /** @param orderCount so many of the last outputs are the ORDER BY */
    private static ProjectionQuery of(PlannedQuery planned, int orderCount) {
        List<PlanNode> steps = new ArrayList<>(planned.node().steps().toList());
        ProjectNode outputs = take(steps, ProjectNode.class).orElse(null);
        Optional<AggregateNode> groups = take(steps, AggregateNode.class);
        Optional<FilterNode> filter = take(steps, FilterNode.class);
        ScanNode scan = take(steps, ScanNode.class).orElse(null);
        if (outputs == null || scan == null) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "arrayJoin, grouping and window functions are not supported");
        }
        List<Bound> keys = groups.map(AggregateNode::keys)
                .orElseGet(() -> planned.outputs()
                        .stream()
                        .skip(planned.outputs().size() - orderCount)
                        .map(slot -> outputs.expressions().get(outputs.layout().positionOf(slot.id())))
                        .toList());
        if (groups.stream().allMatch(node -> node.calls().isEmpty())
                && keys.stream().allMatch(Bound.Constant.class::isInstance)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "An aggregate, or a column in GROUP BY or ORDER BY, is needed");
        }
        // Calls such as quantile(0.5) and quantile(0.9) have the same states.
        Fingerprints names = new Fingerprints(slot -> Integer.toString(slot.id()));
        Set<String> seen = new HashSet<>();
        return new ProjectionQuery(scan, filter.map(FilterNode::condition), groups.isPresent(),
                keys.stream().filter(key -> !(key instanceof Bound.Constant) && seen.add(names.of(key))).toList(),
                groups.stream()
                        .flatMap(node -> node.calls().stream())
                        .filter(call -> call.function().division() != Division.ROWS)
                        .filter(call -> seen.add(names.ofStates(call.slot().name(), call.function(), call.arguments())))
                        .toList());
    }

    private static <T> Optional<T> take(List<PlanNode> steps, Class<T> kind) {
        return kind.isInstance(steps.getFirst()) ? Optional.of(kind.cast(steps.removeFirst())) : Optional.empty();
    }

    private void checkKeys(boolean hasOrder) {
        if (isAggregating && hasOrder) {
            throw new UserException(ErrorCode.ILLEGAL_PROJECTION, "Aggregates and ORDER BY cannot be used together");
        }
        for (Bound key : keys) {
            if (SchemalessType.isIn(key.type()) || StateType.isIn(key.type())) {
                throw new UserException(ErrorCode.DATA_TYPE_CANNOT_BE_USED_IN_KEY,
                        "A key cannot be of type " + key.type().text() + ", which has no order");
            }
        }
    }

    List<Bound> conditions() {
        return filter.map(Parts::conjuncts).orElse(List.of());
    }

    /** What it stores besides states. The keys come first. */
    List<Bound> values() {
        return isAggregating ? keys : Stream.concat(keys.stream(), scan.layout().slots().stream()).distinct().toList();
    }

    /** Whether it calls no function but aggregates. */
    boolean isPlain() {
        return Stream.of(keys.stream(), filter.stream(), calls.stream().flatMap(call -> call.arguments().stream()))
                .flatMap(each -> each)
                .allMatch(Bound.Slot.class::isInstance);
    }

    String columnOf(Bound.Slot slot) {
        return scan.request().columns().get(scan.layout().positionOf(slot.id()));
    }

    /** The rows of a granule that pass the filter. */
    Evaluator passed(Block granule) {
        Evaluator all = new Evaluator(new Batch(scan.layout(),
                scan.request().columns().stream().map(granule::column).toList(), granule.rowCount()));
        return filter.map(condition -> RowSieve.where(all, condition)).orElse(all);
    }

    /** The table, without rows. */
    private record OnlyTable(TableDefinition definition) implements TableResolver, TableSource {
        @Override
        public Optional<TableSource> table(String database, String name) {
            return database.equals(definition.database()) && name.equals(definition.name()) ? Optional.of(this)
                    : Optional.empty();
        }

        @Override
        public boolean databaseExists(String database) {
            return true;
        }

        @Override
        public void requireTables(String function) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "Function " + function + " reads a table, so it is not supported");
        }

        @Override
        public BlockStream scan(ScanRequest request, QueryContext context) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "A subquery cannot be used");
        }
    }
}
