package io.millrace.values.type.dynamic;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.ValueWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Puts split objects together. A few rows at a time, it packs their entries path after path, and then copies them row after row: to read
 * hundreds of columns side by side would miss the cache at every value. Used once, by one thread.
 */
final class PathJoiner {
    private static final int TILE_ROWS = 64;
    private static final int NONE = -1;

    private final StringColumn rest;
    private final List<Source> sources = new ArrayList<>();
    private final ByteSink out;
    /** The entries of the present rows. */
    private final ByteSink tile = new ByteSink(1 << 10);
    private int entryCount;
    /** Where each entry starts in the tile, and then its end. */
    private int[] starts = new int[TILE_ROWS + 1];
    /** The first entry of each row, and the one that follows each entry in its row. */
    private final int[] firsts = new int[TILE_ROWS];
    private int[] nexts = new int[TILE_ROWS];

    PathJoiner(SplitObjects objects) {
        this.rest = objects.rest();
        long sizeBytes = rest.sizeBytes();
        // The last path first: each entry is put before those that its row has.
        for (SplitPath path : objects.paths().reversed()) {
            boolean isTyped = objects.type().findTyped(path.name(), 0, path.name().length) != null;
            path.byType().forEach(values -> sources.add(new Source(path.name(), isTyped, values)));
            sizeBytes += path.packedBytes();
        }
        this.out = new ByteSink(Allowance.arrayLength(sizeBytes, 1));
    }

    StringColumn join() {
        int rowCount = rest.rowCount();
        int[] offsets = new int[rowCount + 1];
        for (int from = 0; from < rowCount; from += TILE_ROWS) {
            int end = Math.min(rowCount, from + TILE_ROWS);
            tile.clear();
            entryCount = 0;
            Arrays.fill(firsts, NONE);
            for (Source source : sources) {
                pack(source, from, end);
            }
            for (int row = from; row < end; row++) {
                copyRow(row, firsts[row - from]);
                offsets[row + 1] = out.length();
            }
        }
        return new StringColumn(out.array(), offsets, 0, rowCount);
    }

    private void pack(Source source, int fromRow, int endRowExclusive) {
        if (nexts.length - entryCount < TILE_ROWS) {
            nexts = Arrays.copyOf(nexts, 2 * nexts.length);
            starts = Arrays.copyOf(starts, nexts.length + 1);
        }
        int[] rows = source.rows;
        int place = source.used;
        for (; place < rows.length && rows[place] < endRowExclusive; place++) {
            source.put(place, tile);
            int row = rows[place] - fromRow;
            nexts[entryCount] = firsts[row];
            firsts[row] = entryCount;
            starts[++entryCount] = tile.length();
        }
        source.used = place;
    }

    private void copyRow(int row, int first) {
        byte[] entries = tile.array();
        byte[] others = rest.bytes();
        int at = rest.startAt(row);
        int end = rest.endAt(row);
        for (int entry = first; entry != NONE; entry = nexts[entry]) {
            int start = starts[entry];
            while (at < end && Arrays.compareUnsigned(others, Packing.start(others, at), Packing.end(others, at),
                    entries, Packing.start(entries, start), Packing.end(entries, start)) < 0) {
                int next = Packing.end(others, Packing.end(others, at));
                out.put(others, at, next - at);
                at = next;
            }
            out.put(entries, start, starts[entry + 1] - start);
        }
        out.put(others, at, end - at);
    }

    /** The entries of one path and type. */
    private static final class Source {
        private final int[] rows;
        private final Column values;
        private final ValueWriter writer;
        /** What each entry begins with: the path, a byte for the length of its value, and the code if the path is dynamic. */
        private final byte[] head;
        private final int valueStart;
        private int used;

        Source(byte[] name, boolean isTyped, PathValues some) {
            this.rows = some.rows();
            this.values = some.values();
            this.writer = Packing.carrier(some.type()).newWriter(Packing.SETTINGS);
            ByteSink bytes = new ByteSink(32);
            bytes.putSized(name, 0, name.length);
            this.valueStart = bytes.beginSized();
            if (!isTyped) {
                bytes.putSized(some.code(), 0, some.code().length);
            }
            this.head = bytes.copyBytes();
        }

        void put(int place, ByteSink to) {
            int start = to.length() + valueStart;
            to.put(head);
            if (values instanceof LongColumn numbers) {
                to.putLittleEndian(numbers.valueAt(place), Long.BYTES);
            } else if (values instanceof DictionaryColumn coded && !coded.isNullable()
                    && coded.dictionary() instanceof StringColumn strings) {
                int entry = coded.codeAt(place);
                to.putSized(strings.bytes(), strings.startAt(entry), strings.endAt(entry));
            } else {
                writer.binary(values, place, to);
            }
            to.endSized(start);
        }
    }
}
