package io.millrace.sql.aggregate.registry;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.state.AggregateName;
import io.millrace.values.type.state.SimpleStateType;
import io.millrace.values.type.state.StateType;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;

/**
 * Merges the rows of an AggregateFunction or SimpleAggregateFunction column by group. The same columns and groups give the same bytes
 * on every node. Immutable, thread-safe.
 */
public final class StateMerger {
    private final DataType valueType;
    private final AggregateFunction function;

    private StateMerger(DataType valueType, AggregateName name) {
        this.valueType = valueType;
        this.function = AggregateRegistry.builtIn().bind(name, List.of(valueType));
    }

    /** Empty if the column's declared type is of neither kind. */
    public static Optional<StateMerger> of(DataType declaredType) {
        if (declaredType instanceof StateType state) {
            return Optional.of(new StateMerger(state,
                    new AggregateName(state.function().name() + "MergeState", state.function().parameters())));
        }
        if (declaredType instanceof SimpleStateType simple) {
            // A merge must not fail on data that was accepted: a sum of decimals wraps around, as in ClickHouse.
            AggregateName name = simple.function().name().equals("sum")
                    ? new AggregateName("sumWithOverflow", List.of())
                    : simple.function();
            return Optional.of(new StateMerger(simple.valueType(), name));
        }
        return Optional.empty();
    }

    /**
     * A column of the same type with a row for each group. Rows are merged in their order. A result may be merged again with later rows.
     *
     * @param groups the group of each row, less than {@code groupCount}
     */
    public Column merge(Column column, int[] groups, int groupCount) {
        Accumulator accumulator = function.newAccumulator();
        accumulator.add(new Column[] {ColumnShapes.withoutDictionary(Columns.full(column))}, groups, column.rowCount(),
                groupCount);
        return Columns.full(Casts.of(TypeTraits.withoutLowCardinality(valueType), valueType, ZoneOffset.UTC)
                .apply(accumulator.result(groupCount)));
    }
}
