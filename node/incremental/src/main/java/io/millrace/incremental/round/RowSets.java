package io.millrace.incremental.round;

import io.millrace.incremental.shape.Origins;
import io.millrace.incremental.shape.Planning;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.ValueSet;
import io.millrace.sql.operator.Operator;
import io.millrace.sql.operator.Run;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.UnionNode;
import io.millrace.sql.plan.ValuesNode;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs the plans of a round, and keeps their rows in memory. Those count against the round's memory until this object is closed. */
final class RowSets implements AutoCloseable {

    /** Beyond this many changed or affected rows, the whole query is seldom slower, and it can spill to disk. */
    private static final int MAX_ROWS = 2_000_000;
    private static final int BATCH_ROWS = 65_536;

    private final Planning planning;
    private long heldBytes;

    RowSets(Planning planning) {
        this.planning = planning;
    }

    Planning planning() {
        return planning;
    }

    /** Passes on the rows of a plan as they come. Their columns are no constants. */
    void stream(PlanNode plan, Consumer<Batch> out) {
        streamWhile(plan, batch -> { out.accept(batch); return true; });
    }

    void streamWhile(PlanNode plan, Predicate<Batch> wantsMore) {
        try (Operator rows = Operator.open(planning.optimized(plan), new Run(planning.context()))) {
            for (Batch next = rows.next(); next != null; next = rows.next()) {
                Batch batch = next;
                if (!wantsMore.test(new Batch(plan.layout(),
                        plan.layout().slots().stream().map(slot -> Columns.full(batch.column(slot.id()))).toList(),
                        batch.rowCount()))) {
                    return;
                }
            }
        }
    }

    /** @throws FullComputationNeeded if they are too many */
    Batch collect(PlanNode plan) {
        List<Batch> batches = new ArrayList<>();
        AtomicLong rowCount = new AtomicLong();
        stream(plan, batch -> {
            if (rowCount.addAndGet(batch.rowCount()) > MAX_ROWS) {
                throw new FullComputationNeeded("the changes concern more than " + MAX_ROWS + " rows");
            }
            planning.context().allowance().hold(batch.sizeBytes());
            heldBytes += batch.sizeBytes();
            batches.add(batch);
        });
        return concat(plan.layout(), batches);
    }

    /** Returns the rows of batches whose columns have the types of the layout. */
    static Batch concat(Layout layout, List<Batch> batches) {
        List<Batch> filled = batches.stream().filter(batch -> batch.rowCount() > 0).toList();
        List<Column> columns = new ArrayList<>();
        for (int i = 0; i < layout.size(); i++) {
            int position = i;
            DataType type = layout.slots().get(i).type();
            List<Column> pieces = filled.stream().map(batch -> batch.columns().get(position)).toList();
            columns.add(pieces.isEmpty() ? type.newBuilder(0).build()
                    : pieces.size() == 1 ? pieces.getFirst() : Columns.concat(type, pieces));
        }
        return new Batch(layout, columns, filled.stream().mapToInt(Batch::rowCount).sum());
    }

    static Batch none(Layout layout) {
        return concat(layout, List.of());
    }

    static PlanNode of(Batch rows) {
        return new ValuesNode(rows.layout(),
                IntStream.iterate(0, from -> from < rows.rowCount(), from -> from + BATCH_ROWS)
                        .mapToObj(from -> rows.slice(from, Math.min(rows.rowCount(), from + BATCH_ROWS)))
                        .toList());
    }

    /** Returns the rows of all plans, in the slots of the first. */
    static PlanNode union(PlanNode... plans) {
        return new UnionNode(List.of(plans), plans[0].layout());
    }

    /** Returns each combination of these values once. Without values, it is one row if the plan has any. */
    Batch distinct(PlanNode plan, List<? extends Bound> values) {
        return collect(planning.distinct(plan, values));
    }

    /** Returns the condition that the values are one of the {@link #distinct} combinations. NULL equals NULL, as it does in a key. */
    Bound isAmong(List<? extends Bound> values, Batch combinations) {
        if (values.isEmpty() || combinations.rowCount() == 0) {
            return Planning.flag(combinations.rowCount() > 0);
        }
        boolean hasNulls = values.stream().anyMatch(value -> value.type().isNullable());
        return membership(withoutNulls(values),
                hasNulls ? collect(planning.computing(of(combinations), withoutNulls(combinations.layout().slots())))
                        : combinations);
    }

    private List<Bound> withoutNulls(List<? extends Bound> values) {
        return values.stream()
                .flatMap(value -> !value.type().isNullable() ? Stream.<Bound> of(value)
                        : Stream.of(planning.call("isNull", value),
                                planning.call("ifNull", value,
                                        Bound.Constant.defaultOf(TypeTraits.plain(value.type())))))
                .toList();
    }

    /**
     * Returns the condition that a join finds the values equal to the {@code members} of some row of a plan. The members take the types that the
     * values have before the join widens them, so that the indexes of a table apply.
     */
    Bound joins(List<Bound> values, PlanNode rows, List<Bound> members) {
        List<Bound> narrow = values.stream().map(Origins::withoutWidening).toList();
        List<Bound> converted = IntStream.range(0, narrow.size())
                .mapToObj(i -> orNull(members.get(i), TypeTraits.plain(narrow.get(i).type())))
                .toList();
        PlanNode distinct = planning.distinct(rows, converted);
        List<Bound.Slot> slots = distinct.layout().slots();
        Batch set = collect(planning.computing(
                new FilterNode(distinct,
                        planning.and(slots.stream().map(slot -> planning.call("isNotNull", slot)).toList())),
                slots.stream().map(slot -> planning.call("assumeNotNull", slot)).toList()));
        return set.rowCount() == 0 ? Planning.flag(false) : membership(narrow, set);
    }

    private Bound orNull(Bound value, DataType type) {
        return TypeTraits.plain(value.type()).equals(type) ? value
                : planning.call("accurateCastOrNull", value, Bound.Constant.of(type.text()));
    }

    /** Indexes look at single columns, so a set of combinations comes with a set for each of its values. */
    private Bound membership(List<Bound> values, Batch set) {
        List<Bound> conditions = new ArrayList<>();
        for (int i = 0; values.size() > 1 && i < values.size(); i++) {
            conditions.add(membership(List.of(values.get(i)), List.of(set.columns().get(i)), set.rowCount()));
        }
        conditions.add(membership(values, set.columns(), set.rowCount()));
        return planning.and(conditions);
    }

    /** The members are never NULL, and a value that is NULL gives 0. */
    private Bound membership(List<Bound> values, List<Column> members, int rowCount) {
        List<DataType> types = values.stream().map(value -> TypeTraits.withoutLowCardinality(value.type())).toList();
        Column[] columns = IntStream.range(0, types.size())
                .mapToObj(i -> Columns
                        .full(Casts.of(TypeTraits.plain(types.get(i)), types.get(i), planning.context().serverZone())
                                .apply(ColumnShapes.withoutDictionary(members.get(i)))))
                .toArray(Column[]::new);
        return new Bound.Membership(values, new ValueSet(types, columns, rowCount), false, NumberType.UINT8);
    }

    /** Returns values of one row as SQL writes them, for a message: {@code id = 7, kind = 'a'}. */
    String text(List<String> names, Batch rows, List<Integer> positions, int row) {
        FormatSettings settings = FormatSettings.defaults(planning.context().serverZone());
        return IntStream.range(0, names.size()).mapToObj(i -> {
            ByteSink value = new ByteSink(16);
            rows.layout()
                    .slots()
                    .get(positions.get(i))
                    .type()
                    .newWriter(settings)
                    .quoted(rows.columns().get(positions.get(i)), row, value);
            return names.get(i) + " = " + value.copyString();
        }).collect(Collectors.joining(", "));
    }

    @Override
    public void close() {
        planning.context().allowance().hold(-heldBytes);
        heldBytes = 0;
    }
}
