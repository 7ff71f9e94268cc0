package io.millrace.sql.group;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.Division;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.TypeTraits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** What an aggregation computes: its keys, its calls, and the accumulators that these need. Immutable. */
public final class GroupBy {
    /**
     * @param input which of the aggregation's inputs has its rows; 0 unless there are several
     */
    public record Call(AggregateFunction function, List<Bound.Slot> arguments, int input) {
        public Call(AggregateFunction function, List<Bound.Slot> arguments) {
            this(function, arguments, 0);
        }
    }

    private final List<Bound.Slot> keys;
    private final List<DataType> keyTypes;
    private final List<Call> calls;
    /** The calls that have an accumulator. The others take their results from one of these. */
    private final List<Call> owners = new ArrayList<>();
    private final int[] stateOfCall;

    public GroupBy(List<Bound.Slot> keys, List<Call> calls) {
        this.keys = List.copyOf(keys);
        this.keyTypes = keys.stream().map(GroupBy::flatType).toList();
        this.calls = List.copyOf(calls);
        this.stateOfCall = new int[calls.size()];
        Map<List<?>, List<Integer>> byArguments = new HashMap<>();
        for (int c = 0; c < stateOfCall.length; c++) {
            Call call = calls.get(c);
            stateOfCall[c] = stateOf(call,
                    byArguments.computeIfAbsent(List.of(call.arguments(), call.input()), _ -> new ArrayList<>()));
        }
    }

    /** Between the steps values have no dictionary, because every slice would have to carry it. */
    private static DataType flatType(Bound.Slot slot) {
        return slot.type() instanceof LowCardinalityType coded ? coded.inner() : slot.type();
    }

    /** @param alike the accumulators that get the same rows */
    private int stateOf(Call call, List<Integer> alike) {
        for (int state : alike) {
            if (call.function().newAccumulator().resultFrom(newAccumulator(state)).isPresent()) {
                return state;
            }
        }
        alike.add(owners.size());
        owners.add(call);
        return owners.size() - 1;
    }

    /** The same calls by the keys at some places. It can merge the states of this one. */
    public GroupBy byKeys(List<Integer> places) {
        return new GroupBy(places.stream().map(keys::get).toList(), calls);
    }

    List<Bound.Slot> keys() {
        return keys;
    }

    Column[] keysOf(Batch batch) {
        return keys.stream().map(key -> batch.column(key.id())).toArray(Column[]::new);
    }

    List<DataType> keyTypes() {
        return keyTypes;
    }

    List<Call> calls() {
        return calls;
    }

    int stateCount() {
        return owners.size();
    }

    Accumulator newAccumulator(int state) {
        return owners.get(state).function().newAccumulator();
    }

    /** Whether no function {@linkplain Division#ROWS needs its rows}. */
    boolean mergesStates() {
        return calls.stream().noneMatch(call -> call.function().division() == Division.ROWS);
    }

    /** Hashing a number again costs less than carrying its hash. */
    boolean keepsHashes() {
        return keyTypes.stream().anyMatch(type -> TypeTraits.plain(type).shape().widthBytes() == 0);
    }

    /** Makes pieces of the batches of an input. */
    Function<Batch, GroupPiece.Rows> reader(int input) {
        List<Bound.Slot> slots = new ArrayList<>(keys);
        List<GroupPiece.Feed> feeds = new ArrayList<>();
        for (int state = 0; state < owners.size(); state++) {
            Call call = owners.get(state);
            if (call.input() == input) {
                call.arguments().stream().filter(slot -> !slots.contains(slot)).forEach(slots::add);
                feeds.add(new GroupPiece.Feed(state, call.arguments().stream().map(slots::indexOf).toList()));
            }
        }
        GroupPiece.Form form = new GroupPiece.Form(slots.stream().map(GroupBy::flatType).toList(), keys.size(), feeds,
                false);
        return batch -> new GroupPiece.Rows(form, slots.stream().map(slot -> batch.column(slot.id())).toList(), null,
                batch.rowCount());
    }

    /** An accumulator that is null has had no rows. */
    @SuppressWarnings("ReferenceEquality") // equal calls may be at several places
    GroupRows result(List<Column> keyColumns, @Nullable Accumulator[] states, int groupCount) {
        List<Column> results = new ArrayList<>();
        for (int k = 0; k < keys.size(); k++) {
            Column key = keyColumns.get(k);
            results.add(keys.get(k).type() instanceof LowCardinalityType coded ? ColumnShapes.toDictionary(coded, key)
                    : key);
        }
        for (int c = 0; c < stateOfCall.length; c++) {
            Call call = calls.get(c);
            Accumulator fed = states[stateOfCall[c]];
            Accumulator source = fed == null ? newAccumulator(stateOfCall[c]) : fed;
            IntFunction<Column> result = call == owners.get(stateOfCall[c]) ? source::result
                    : call.function().newAccumulator().resultFrom(source).orElseThrow();
            results.add(Allowance.leaving(Column::sizeBytes, () -> Columns.full(result.apply(groupCount))));
        }
        return new GroupRows(results, groupCount);
    }

    /** The one group that there is without rows. For an aggregation without keys. */
    public GroupRows resultOfNoRows() {
        return result(List.of(), new Accumulator[stateCount()], 1);
    }
}
