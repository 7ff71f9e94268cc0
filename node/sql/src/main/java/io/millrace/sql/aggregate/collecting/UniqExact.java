package io.millrace.sql.aggregate.collecting;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.SlidingState;
import io.millrace.sql.aggregate.state.ElementCodec;
import io.millrace.sql.aggregate.state.GroupedSet;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.aggregate.state.ValueLayout;
import io.millrace.sql.function.Kernels;
import io.millrace.values.column.Column;
import io.millrace.values.column.Shape;
import io.millrace.values.hash.SipHash;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import io.millrace.values.type.number.NumberType;
import java.util.List;
import java.util.Optional;

/**
 * Counts distinct rows. A state has numbers and UUIDs as they are, and the SipHash-128 of all other rows. Hashing is slow, so it waits
 * until a state is needed, and then takes each distinct row once.
 */
final class UniqExact extends DistinctCount implements SlidingState.Source {
    private final List<DataType> types;
    private static final int HASH_BYTES = 16;

    private final UniqKeys rows;
    /** What a state holds. */
    private final GroupedSet keys;
    private final GroupedSet unhashed = setOf(new Shape.OfBytes());
    /** Entries of {@link #unhashed} that are in {@link #keys} too. */
    private int hashedCount;
    private final ByteSink scratch = new ByteSink(HASH_BYTES);

    UniqExact(List<DataType> types) {
        this.types = types;
        this.rows = new UniqKeys(types);
        this.keys = setOf(rows.isOwnKey() ? types.getFirst().shape() : new Shape.OfFixedBytes(HASH_BYTES));
    }

    private static GroupedSet setOf(Shape shape) {
        return new GroupedSet(new ElementCodec(shape, ValueLayout.BARE, false));
    }

    @Override
    protected void resize(int capacity) {
        keys.resize(capacity);
        unhashed.resize(capacity);
    }

    @Override
    void insertRows(Column[] arguments, int[] groups, int rowCount) {
        if (rows.isOwnKey() || rows.isOneString()) {
            GroupedSet set = rows.isOwnKey() ? keys : unhashed;
            for (int row = 0; row < rowCount; row++) {
                set.add(groups[row], arguments[0], row);
            }
            return;
        }
        for (int row = 0; row < rowCount; row++) {
            ByteSink bytes = rows.encode(arguments, row);
            unhashed.add(groups[row], bytes.array(), 0, bytes.length());
        }
    }

    private GroupedSet hashAll() {
        for (; hashedCount < unhashed.entryCount(); hashedCount++) {
            scratch.clear();
            unhashed.writeElement(hashedCount, scratch);
            long[] hash = SipHash.hash128(scratch.array(), 0, scratch.length());
            scratch.clear();
            scratch.putLittleEndian(hash[0], 8);
            scratch.putLittleEndian(hash[1], 8);
            keys.add(unhashed.groupOf(hashedCount), scratch.array(), 0, HASH_BYTES);
        }
        return keys;
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        UniqExact that = (UniqExact) other;
        keys.mergeSet(group, that.keys, otherGroup);
        unhashed.mergeSet(group, that.unhashed, otherGroup);
    }

    @Override
    public void write(int group, ByteSink out) {
        hashAll().writeSet(group, out);
    }

    @Override
    public void read(int group, StateInput in) {
        keys.readSet(group, in);
    }

    @Override
    public Optional<SlidingState> slideOver(Column[] arguments, int rowCount) {
        return Optional.of(new SlidingDistinct(types, arguments, rowCount));
    }

    @Override
    protected Column finish(int groupCount) {
        GroupedSet all = keys.entryCount() == 0 ? unhashed : hashAll();
        return Kernels.longs(NumberType.UINT64, groupCount, all::size);
    }

    @Override
    public long sizeBytes(int groupCount) {
        return keys.sizeBytes() + unhashed.sizeBytes();
    }
}
