package io.millrace.values.type.dynamic;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.ValueWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A JSON column, with some paths as columns of their own. {@link PathSplitter} makes it.
 *
 * @param paths in the order of their names' bytes
 * @param rest  the objects without these paths
 */
public record SplitObjects(JsonType type, List<SplitPath> paths, StringColumn rest) {
    public SplitObjects {
        paths = List.copyOf(paths);
    }

    /** The objects, with exactly the bytes that they had before they were split. */
    public StringColumn join() {
        if (paths.isEmpty()) {
            return rest;
        }
        List<Entries> sources = new ArrayList<>();
        long sizeBytes = rest.sizeBytes();
        for (SplitPath path : paths) {
            boolean isTyped = type.findTyped(path.name(), 0, path.name().length) != null;
            path.byType().forEach(values -> sources.add(new Entries(path.name(), isTyped, values)));
            sizeBytes += path.packedBytes();
        }
        int[] ends = new int[rest.rowCount()];
        Entries[] inOrder = byRow(sources, ends);
        ByteSink out = new ByteSink(Allowance.arrayLength(sizeBytes, 1));
        int[] offsets = new int[ends.length + 1];
        for (int row = 0; row < ends.length; row++) {
            joinRow(row, inOrder, row == 0 ? 0 : ends[row - 1], ends[row], out);
            offsets[row + 1] = out.length();
        }
        return new StringColumn(out.array(), offsets, 0, ends.length);
    }

    /** The source of each entry, row after row. To ask every source about every row would cost too much where most are sparse. */
    private static Entries[] byRow(List<Entries> sources, int[] ends) {
        for (Entries source : sources) {
            for (int row : source.rows) {
                ends[row]++;
            }
        }
        int total = 0;
        for (int row = 0; row < ends.length; row++) {
            int count = ends[row];
            ends[row] = total;
            total = Math.addExact(total, count);
        }
        Entries[] inOrder = new Entries[Allowance.arrayLength(total, 4)];
        for (Entries source : sources) {
            for (int row : source.rows) {
                inOrder[ends[row]++] = source;
            }
        }
        return inOrder;
    }

    private void joinRow(int row, Entries[] inOrder, int from, int end, ByteSink out) {
        byte[] bytes = rest.bytes();
        int at = rest.startAt(row);
        int restEnd = rest.endAt(row);
        for (int i = from; i < end; i++) {
            Entries source = inOrder[i];
            while (at < restEnd && Arrays.compareUnsigned(bytes, Packing.start(bytes, at), Packing.end(bytes, at),
                    source.name, 0, source.name.length) < 0) {
                int next = Packing.end(bytes, Packing.end(bytes, at));
                out.put(bytes, at, next - at);
                at = next;
            }
            source.putNext(out);
        }
        out.put(bytes, at, restEnd - at);
    }

    /** Packs the entries of one path and type, one after another. */
    private static final class Entries {
        private final byte[] name;
        private final int[] rows;
        private final Column values;
        private final ValueWriter writer;
        /** What each entry begins with: the path, a byte for the length of its value, and the code if the path is dynamic. */
        private final byte[] head;
        private final int valueStart;
        private int next;

        Entries(byte[] name, boolean isTyped, PathValues values) {
            this.name = name;
            this.rows = values.rows();
            this.values = values.values();
            this.writer = Packing.carrier(values.type()).newWriter(Packing.SETTINGS);
            ByteSink bytes = new ByteSink(32);
            Packing.putSized(name, 0, name.length, bytes);
            this.valueStart = Packing.beginSized(bytes);
            if (!isTyped) {
                Packing.putSized(values.code(), 0, values.code().length, bytes);
            }
            this.head = bytes.copyBytes();
        }

        void putNext(ByteSink out) {
            int start = out.length() + valueStart;
            out.put(head);
            writer.binary(values, next++, out);
            Packing.endSized(out, start);
        }
    }
}
