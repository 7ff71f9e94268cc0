package io.millrace.values.type.dynamic;

import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.ShortBytes;
import io.millrace.values.column.StringColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes the typed and the frequent paths out of a JSON column. The result depends only on the type and the values. Used once, by one
 * thread.
 */
public final class PathSplitter {
    /** Paths are counted in about so many rows. */
    private static final int SAMPLE_ROWS = 1024;
    /** A path is frequent if so many rows of the sample have it. */
    private static final int MIN_COUNT = 3;
    /** Paths that come after so many others are not counted: each row may have paths of its own. */
    private static final int MAX_COUNTED = 1 << 15;

    private final JsonType type;
    private final Column objects;
    private final StringColumn plain;
    private final byte[] bytes;
    private final Map<Path, Path> known = new HashMap<>();
    private final Path probe;
    /** Stands before the first path of a row, and for paths that are not known. */
    private final Path none;
    private int sampledRows;

    private PathSplitter(JsonType type, Column objects) {
        this.type = type;
        this.objects = objects;
        this.plain = (StringColumn) Cells.plain(objects);
        this.bytes = plain.bytes();
        this.probe = new Path(bytes, 0, 0);
        this.none = new Path(bytes, 0, 0);
    }

    /**
     * Takes at most {@link JsonType#maxPaths} dynamic paths, and none that has more types than {@link JsonType#dynamic} allows. Empty if
     * there is no path to take.
     */
    public static Optional<SplitObjects> split(JsonType type, Column objects) {
        PathSplitter splitter = new PathSplitter(type, objects);
        return splitter.takeOut(splitter.choose());
    }

    private List<Path> choose() {
        for (TypedPath typed : type.typedPaths()) {
            Path path = new Path(typed.utf8, 0, typed.utf8.length);
            path.declared = typed.type();
            known.put(path, path);
        }
        for (int row = 0; row < objects.rowCount(); row++) {
            // Steps of the golden ratio: every n-th row would miss periodic patterns.
            if (Integer.toUnsignedLong(row * 0x9E3779B1) * objects.rowCount() >>> 32 < SAMPLE_ROWS) {
                count(Cells.plainRow(objects, row));
                sampledRows++;
            }
        }
        Stream<Path> frequent = known.keySet()
                .stream()
                .filter(path -> path.declared == null && path.count >= MIN_COUNT)
                .sorted(Comparator.<Path> comparingInt(path -> -path.count).thenComparing(Comparator.naturalOrder()))
                .limit(type.maxPaths());
        return Stream.concat(known.keySet().stream().filter(path -> path.declared != null), frequent).sorted().toList();
    }

    @SuppressWarnings("ReferenceEquality") // a real path may be empty too
    private void count(int row) {
        Path path = none;
        for (int at = plain.startAt(row); at < plain.endAt(row);) {
            int from = Packing.start(bytes, at);
            int end = Packing.end(bytes, at);
            path = find(path, from, end);
            if (path == none && known.size() < MAX_COUNTED) {
                path = new Path(bytes, from, end);
                known.put(path, path);
            }
            path.count++;
            at = Packing.end(bytes, end);
        }
    }

    /** Most rows have their paths in the same order, so the one that followed last time is tried first. */
    private Path find(Path before, int from, int end) {
        Path expected = before.next;
        if (expected != null && expected.is(bytes, from, end)) {
            return expected;
        }
        probe.from = from;
        probe.end = end;
        Path found = known.get(probe);
        if (found == null) {
            return none;
        }
        before.next = found;
        return found;
    }

    private Optional<SplitObjects> takeOut(List<Path> chosen) {
        if (chosen.isEmpty()) {
            return Optional.empty();
        }
        chosen.forEach(Path::open);
        StringColumn rest = Packing.column(objects.rowCount(), this::splitRow);
        List<Path> fitting = chosen.stream().filter(path -> path.isOpen).toList();
        if (fitting.size() < chosen.size()) {
            return takeOut(fitting); // at most once: the other paths have as many types as before
        }
        return Optional.of(new SplitObjects(type, chosen.stream().map(Path::build).toList(), rest));
    }

    private void splitRow(ByteSink rest, int row) {
        int plainRow = Cells.plainRow(objects, row);
        int rowEnd = plain.endAt(plainRow);
        Path path = none;
        for (int at = plain.startAt(plainRow); at < rowEnd;) {
            int pathEnd = Packing.end(bytes, at);
            int end = Packing.end(bytes, pathEnd);
            path = find(path, Packing.start(bytes, at), pathEnd);
            if (path.isOpen) {
                path.packedBytes = Math.addExact(path.packedBytes, end - at);
                take(path, row, Packing.start(bytes, pathEnd), end);
            } else {
                rest.put(bytes, at, end - at);
            }
            at = end;
        }
    }

    private void take(Path path, int row, int from, int end) {
        if (path.declared != null) {
            Values values = path.byType.isEmpty() ? addType(path, TypeCodes.of(path.declared)) : path.byType.getFirst();
            values.add(row, bytes, from, end);
            return;
        }
        int codeFrom = Packing.start(bytes, from);
        int codeEnd = Packing.end(bytes, from);
        for (int i = 0; i < path.byType.size(); i++) {
            Values values = path.byType.get(i);
            if (values.hasCode(bytes, codeFrom, codeEnd)) {
                values.add(row, bytes, codeEnd, end);
                return;
            }
        }
        if (path.byType.size() < type.dynamic().maxTypes()) {
            addType(path, Arrays.copyOfRange(bytes, codeFrom, codeEnd)).add(row, bytes, codeEnd, end);
        } else {
            path.isOpen = false;
        }
    }

    private Values addType(Path path, byte[] code) {
        // Most paths have one type.
        long expected = path.byType.isEmpty() ? Math.ceilDiv((long) path.count * objects.rowCount(), sampledRows) : 1;
        Values values = new Values(code, Math.max(1, (int) expected));
        path.byType.add(values);
        return values;
    }

    /** A name, and what is known of it. Comparable, so that names with equal hashes cannot slow down the map. */
    private static final class Path implements Comparable<Path> {
        private final byte[] bytes;
        private int from;
        private int end;
        private @Nullable DataType declared;
        private @Nullable Path next;
        private int count;
        /** Whether its values are being taken out. */
        private boolean isOpen;
        private int packedBytes;
        private List<Values> byType = List.of();

        Path(byte[] bytes, int from, int end) {
            this.bytes = bytes;
            this.from = from;
            this.end = end;
        }

        void open() {
            isOpen = true;
            packedBytes = 0;
            byType = new ArrayList<>();
        }

        SplitPath build() {
            return new SplitPath(Arrays.copyOfRange(bytes, from, end), packedBytes,
                    byType.stream().map(Values::build).toList());
        }

        boolean is(byte[] name, int nameFrom, int nameEnd) {
            return end - from == nameEnd - nameFrom && ShortBytes.equal(bytes, from, name, nameFrom, end - from);
        }

        @Override
        public int compareTo(Path other) {
            return Arrays.compareUnsigned(bytes, from, end, other.bytes, other.from, other.end);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Path that && is(that.bytes, that.from, that.end);
        }

        @Override
        public int hashCode() {
            return ShortBytes.hash(bytes, from, end - from);
        }
    }

    /** Gathers the values of one path and type. */
    private static final class Values {
        private final byte[] code;
        private final Unpacker unpacker;
        private int[] rows;
        private int count;

        Values(byte[] code, int expectedCount) {
            this.code = code;
            this.unpacker = new Unpacker(PathValues.typeOf(code), expectedCount);
            this.rows = new int[expectedCount];
        }

        /** Most types have a code of one byte. */
        boolean hasCode(byte[] bytes, int from, int end) {
            return end - from == 1 ? code.length == 1 && code[0] == bytes[from]
                    : Arrays.equals(code, 0, code.length, bytes, from, end);
        }

        void add(int row, byte[] bytes, int from, int end) {
            if (count == rows.length) {
                rows = Arrays.copyOf(rows, 2 * count);
            }
            rows[count++] = row;
            unpacker.append(bytes, from, end);
        }

        PathValues build() {
            return new PathValues(code, unpacker.type, count == rows.length ? rows : Arrays.copyOf(rows, count),
                    unpacker.values.build());
        }
    }
}
