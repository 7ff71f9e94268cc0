package io.millrace.sql.aggregate.collecting;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.state.ElementCodec;
import io.millrace.sql.aggregate.state.StateBytes;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.function.Kernels;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** groupArrayLast: the last values of each group in a ring. As in ClickHouse, the result is in the order of the ring. */
final class LastValues extends Accumulator {
    private final DataType type;
    private final long most;
    private final ElementCodec codec;
    private final List<List<byte[]>> rings = new ArrayList<>();
    private long[] totals = new long[0];
    private long heldBytes;

    LastValues(DataType type, long most) {
        this.type = type;
        this.most = most;
        this.codec = ElementCodec.ofList(type);
    }

    @Override
    protected void resize(int capacity) {
        totals = Arrays.copyOf(totals, capacity);
        while (rings.size() < capacity) {
            rings.add(new ArrayList<>());
        }
    }

    private void take(int group, byte[] value) {
        List<byte[]> ring = rings.get(group);
        if (ring.size() < most) {
            ring.add(value);
            heldBytes += value.length + 24L;
        } else {
            heldBytes += value.length - ring.set((int) (totals[group] % most), value).length;
        }
        totals[group] = StateBytes.addCounts(totals[group], 1);
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        for (int row = 0; row < rowCount; row++) {
            take(groups[row], codec.encode(arguments[0], row).copyBytes());
        }
    }

    /** Copies another ring's values, oldest first, to the positions that its rows would have reached. */
    private void takeRing(int group, List<byte[]> ring, long total) {
        if (total > ring.size()) {
            long before = totals[group];
            while (rings.get(group).size() < most) {
                take(group, ring.getFirst());
            }
            totals[group] = StateBytes.addCounts(before, total - ring.size());
        }
        for (long row = total - ring.size(); row < total; row++) {
            take(group, ring.get((int) (row % most)));
        }
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        LastValues that = (LastValues) other;
        takeRing(group, that.rings.get(otherGroup), that.totals[otherGroup]);
    }

    @Override
    public void write(int group, ByteSink out) {
        out.putVarint(rings.get(group).size());
        for (byte[] value : rings.get(group)) {
            codec.write(value, 0, value.length, out);
        }
        out.putLittleEndian(totals[group], 8);
    }

    @Override
    public void read(int group, StateInput in) {
        List<byte[]> ring = new ArrayList<>();
        for (int left = in.varintCount(1); left > 0; left--) {
            ring.add(Arrays.copyOfRange(in.bytes(), codec.skip(in), in.position()));
        }
        long total = in.signed(8);
        in.require(ring.size() == Math.min(total, most), "the number of values does not fit the number of rows");
        takeRing(group, ring, total);
    }

    @Override
    protected Column finish(int groupCount) {
        return Kernels.arrays(type, groupCount,
                (group, out) -> rings.get(group).forEach(value -> codec.decode(value, 0, value.length, out)));
    }

    @Override
    public long sizeBytes(int groupCount) {
        return 64L * totals.length + heldBytes;
    }
}
