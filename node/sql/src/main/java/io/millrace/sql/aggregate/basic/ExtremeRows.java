package io.millrace.sql.aggregate.basic;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.AggregateUse;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import java.util.Arrays;

/**
 * -ArgMin and -ArgMax: the inner function sees only the rows with the least or greatest key, which is the last argument.
 *
 * <p>An accumulator cannot forget a state. So a group gets a new <i>slot</i>, a group of the inner accumulator, whenever it gets a
 * better key. When the abandoned slots may take half of the memory, those in use move to a new accumulator.
 */
public final class ExtremeRows extends Accumulator {
    private static final int NO_SLOT = -1;
    private static final int STATES_PER_SCRATCH = 64;

    private final AggregateFunction nested;
    private final ValueChoice choice;
    private final GroupValues keys;
    private Accumulator inner;
    /** By group. */
    private int[] slots = new int[0];
    private int slotCount;
    private int slotCountAtCheck;
    private long bytesAfterMove;
    /** Takes the states that are read, because their keys come after them. */
    private Accumulator scratch;
    private int scratchCount;

    private ExtremeRows(AggregateFunction nested, DataType key, ValueChoice choice) {
        this.nested = nested;
        this.choice = choice;
        this.keys = new GroupValues(key, false);
        this.inner = nested.newAccumulator();
        this.scratch = nested.newAccumulator();
    }

    /** @param nested bound to all arguments but the last */
    public static AggregateFunction around(AggregateFunction nested, AggregateUse use, boolean takesGreatest) {
        DataType key = TypeTraits.plain(use.types().getLast());
        if (BasicAggregates.hasNoOrder(key)) {
            throw use.illegal(key);
        }
        ValueChoice choice = takesGreatest ? ValueChoice.GREATEST : ValueChoice.LEAST;
        return use.around(nested, nested.declaredType(), () -> new ExtremeRows(nested, key, choice));
    }

    @Override
    protected void resize(int capacity) {
        int before = slots.length;
        keys.resize(capacity);
        slots = Arrays.copyOf(slots, capacity);
        Arrays.fill(slots, before, capacity, NO_SLOT);
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        // The keys are settled first, so that rising keys cost one slot for each block, not for each row.
        Column given = arguments[arguments.length - 1];
        Column key = ColumnShapes.withoutNulls(given);
        int[] rows = new int[rowCount];
        int candidateCount = 0;
        for (int row = 0; row < rowCount; row++) {
            keys.propose(key, row);
            // A NULL key gets here only if the inner function respects NULLs.
            if (!given.isNull(row) && admits(groups[row])) {
                rows[candidateCount++] = row;
            }
        }

        int[] theirSlots = new int[candidateCount];
        int count = 0;
        for (int i = 0; i < candidateCount; i++) {
            int row = rows[i];
            keys.propose(key, row);
            if (admits(groups[row])) {
                theirSlots[count] = slotFor(groups[row]);
                rows[count++] = row;
            }
        }
        Column[] chosen = new Column[arguments.length - 1];
        for (int c = 0; c < chosen.length; c++) {
            chosen[c] = arguments[c].gather(rows, count);
        }
        inner.add(chosen, Arrays.copyOf(theirSlots, count), count, slotCount);
        dropAbandonedSlots();
    }

    /** Whether the proposed key is as good as the group's. A better one takes its place, and the group starts anew. */
    private boolean admits(int group) {
        int rank = keys.rankOfCandidate(group, choice);
        if (rank > 0) {
            keys.takeCandidate(group);
            slots[group] = NO_SLOT;
        }
        return rank >= 0;
    }

    private int slotFor(int group) {
        if (slots[group] == NO_SLOT) {
            slots[group] = slotCount++;
            inner.reserve(slotCount);
        }
        return slots[group];
    }

    private void dropAbandonedSlots() {
        if (slotCount - slotCountAtCheck <= slots.length) {
            return;
        }
        if (inner.sizeBytes(slotCount) > 2 * bytesAfterMove) {
            inner = copyByGroup(slots.length);
            Arrays.setAll(slots, g -> slots[g] == NO_SLOT ? NO_SLOT : g);
            slotCount = slots.length;
            bytesAfterMove = inner.sizeBytes(slotCount);
        }
        slotCountAtCheck = slotCount;
    }

    private Accumulator copyByGroup(int groupCount) {
        Accumulator copy = nested.newAccumulator();
        copy.reserve(groupCount);
        for (int g = 0; g < groupCount; g++) {
            if (slots[g] != NO_SLOT) {
                copy.merge(g, inner, slots[g]);
            }
        }
        return copy;
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        ExtremeRows that = (ExtremeRows) other;
        if (that.keys.has(otherGroup)) {
            keys.propose(that.keys, otherGroup);
            mergeIfAdmitted(group, that.inner, that.slots[otherGroup]);
        }
    }

    private void mergeIfAdmitted(int group, Accumulator states, int state) {
        if (admits(group)) {
            inner.merge(slotFor(group), states, state);
            dropAbandonedSlots();
        }
    }

    @Override
    public void write(int group, ByteSink out) {
        if (keys.has(group)) {
            inner.write(slots[group], out);
        } else {
            ofNoRows().write(0, out);
        }
        keys.write(group, out);
    }

    private Accumulator ofNoRows() {
        Accumulator empty = nested.newAccumulator();
        empty.reserve(1);
        return empty;
    }

    @Override
    public void read(int group, StateInput in) {
        if (scratchCount == STATES_PER_SCRATCH) {
            scratch = nested.newAccumulator();
            scratchCount = 0;
        }
        scratch.reserve(++scratchCount);
        scratch.read(scratchCount - 1, in);
        if (keys.propose(in)) {
            mergeIfAdmitted(group, scratch, scratchCount - 1);
        }
    }

    @Override
    protected Column finish(int groupCount) {
        return copyByGroup(groupCount).result(groupCount);
    }

    @Override
    public long sizeBytes(int groupCount) {
        return 4L * slots.length + keys.sizeBytes() + inner.sizeBytes(slotCount) + scratch.sizeBytes(scratchCount);
    }
}
