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
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** groupArraySorted: the least values of each group, encoded, in a heap with the greatest on top. */
final class LeastValues extends Accumulator {
    private static final int BYTES_PER_VALUE = 24;

    private final DataType type;
    private final long most;
    private final ElementCodec codec;
    private final StateInput left = new StateInput();
    private final StateInput right = new StateInput();
    private final List<PriorityQueue<byte[]>> heaps = new ArrayList<>();
    private long heldBytes;

    LeastValues(DataType type, long most) {
        this.type = type;
        this.most = most;
        this.codec = ElementCodec.rowBinary(type);
    }

    private int compare(byte[] a, byte[] b) {
        return codec.compare(left.over(a), right.over(b));
    }

    @Override
    protected void resize(int capacity) {
        Comparator<byte[]> greatestFirst = (a, b) -> compare(b, a);
        while (heaps.size() < capacity) {
            heaps.add(new PriorityQueue<>(1, greatestFirst));
        }
    }

    private void offer(int group, byte[] bytes, int from, int end) {
        PriorityQueue<byte[]> heap = heaps.get(group);
        if (heap.size() == most) {
            if (codec.compare(left.over(bytes, from, end), right.over(heap.element())) >= 0) {
                return;
            }
            heldBytes -= BYTES_PER_VALUE + heap.remove().length;
        }
        heap.add(Arrays.copyOfRange(bytes, from, end));
        heldBytes += BYTES_PER_VALUE + end - from;
    }

    private List<byte[]> sorted(int group) {
        return heaps.get(group).stream().sorted(this::compare).toList();
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        for (int row = 0; row < rowCount; row++) {
            ByteSink value = codec.encode(arguments[0], row);
            offer(groups[row], value.array(), 0, value.length());
        }
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        ((LeastValues) other).sorted(otherGroup).forEach(value -> offer(group, value, 0, value.length));
    }

    @Override
    public void write(int group, ByteSink out) {
        StateBytes.putOwnMark(out);
        out.putVarint(heaps.get(group).size());
        sorted(group).forEach(value -> codec.write(value, 0, value.length, out));
    }

    @Override
    public void read(int group, StateInput in) {
        StateBytes.readOwnMark(in);
        for (int count = in.varintCount(1); count > 0; count--) {
            offer(group, in.bytes(), codec.skip(in), in.position());
        }
    }

    @Override
    protected Column finish(int groupCount) {
        return Kernels.arrays(type, groupCount,
                (group, out) -> sorted(group).forEach(value -> codec.decode(value, 0, value.length, out)));
    }

    @Override
    public long sizeBytes(int groupCount) {
        return heldBytes + 64L * heaps.size();
    }
}
