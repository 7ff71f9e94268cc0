package io.millrace.storage.part;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.values.column.Column;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.dynamic.PathSource;
import io.millrace.values.type.dynamic.PathSplitter;
import io.millrace.values.type.dynamic.PathValues;
import io.millrace.values.type.dynamic.SplitObjects;
import io.millrace.values.type.dynamic.SplitPath;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A granule of a JSON column that is stored path by path: the chunk lists the paths, and each has a stream. The layout is in the package's
 * documentation. A stream is read when it is needed. Owned by one thread.
 */
final class SplitChunk implements PathSource {
    /** Follows the tags of strings, which is how JSON is stored otherwise. */
    private static final int SPLIT = 2;
    /** In fewer rows, a stream for each path costs more than it saves. */
    static final int MIN_ROWS = 128;
    private static final int MAX_STREAMS = 0xFFFF;
    /** The granules of most parts are full, and most paths are in every row. */
    private static final int[] ALL_ROWS = ColumnShapes.sequence(PartLayout.GRANULE_ROWS);

    /** Reads streams of the granule, and reports the damage that {@code use} meets. */
    interface Streams {
        <T> T read(int stream, Function<byte[], T> use);
    }

    private final JsonType type;
    private final int rowCount;
    private final byte[] chunk;
    /** Where the name of each path starts in the chunk. Its length stands before it, and its size after it. */
    private final int[] nameStarts;
    private final int[] nameEnds;
    private final Streams streams;
    private final ChunkDecoder decoder;
    private @Nullable StringColumn rest;

    /** @throws CorruptionException when the chunk is damaged */
    SplitChunk(JsonType type, int rowCount, byte[] chunk, Streams streams, ChunkDecoder decoder) {
        this.type = type;
        this.rowCount = rowCount;
        this.chunk = chunk;
        this.streams = streams;
        this.decoder = decoder;
        ByteReader in = new ByteReader(chunk, 1, chunk.length - 1);
        this.nameStarts = new int[in.u16()];
        this.nameEnds = new int[nameStarts.length];
        for (int path = 0; path < nameStarts.length; path++) {
            int length = in.count();
            nameStarts[path] = in.skip(length);
            nameEnds[path] = nameStarts[path] + length;
            in.count();
        }
        in.expectEnd();
    }

    static boolean isOne(byte[] chunk) {
        return chunk.length > 0 && chunk[0] == SPLIT;
    }

    /** Writes the chunk and its streams; or nothing, if the granule is better stored whole. Returns whether it wrote. */
    static boolean write(JsonType type, Column objects, PartScratch scratch, ColumnChunks.Sink to) {
        if (objects.rowCount() < MIN_ROWS) {
            return false;
        }
        SplitObjects split = PathSplitter.split(type, objects).orElse(null);
        if (split == null || split.paths().size() >= MAX_STREAMS) {
            return false;
        }
        ByteWriter out = scratch.chunk();
        out.reset();
        out.u8(SPLIT);
        out.u16(split.paths().size());
        for (SplitPath path : split.paths()) {
            out.sized(path.name());
            out.i32(path.packedBytes());
        }
        int stream = 0;
        to.add(stream++, out);
        for (SplitPath path : split.paths()) {
            out.reset();
            writePath(path, objects.rowCount(), scratch.encoder(), out);
            to.add(stream++, out);
        }
        out.reset();
        scratch.encoder().encode(split.rest(), out);
        to.add(stream, out);
        return true;
    }

    private static void writePath(SplitPath path, int rowCount, ChunkEncoder encoder, ByteWriter out) {
        out.u8(path.byType().size());
        for (PathValues some : path.byType()) {
            out.sized(some.code());
            out.i32(some.rows().length);
            if (some.rows().length < rowCount) {
                encoder.encode(new IntColumn(some.rows(), 0, some.rows().length), out);
            }
            encoder.encode(some.values(), out);
        }
    }

    @Override
    public int rowCount() {
        return rowCount;
    }

    @Override
    public @Nullable List<PathValues> valuesOf(byte[] path) {
        int place = firstFrom(path);
        return place < nameStarts.length
                && Arrays.equals(chunk, nameStarts[place], nameEnds[place], path, 0, path.length)
                        ? readPath(place)
                        : null;
    }

    @Override
    public StringColumn rest() {
        if (rest == null) {
            rest = (StringColumn) streams.read(nameStarts.length + 1, bytes -> decoder.decode(type, bytes, rowCount));
        }
        return rest;
    }

    @Override
    public Column objectsWith(byte[] prefix) {
        List<SplitPath> paths = new ArrayList<>();
        for (int place = firstFrom(prefix); place < nameStarts.length && startsWith(place, prefix); place++) {
            paths.add(new SplitPath(Arrays.copyOfRange(chunk, nameStarts[place], nameEnds[place]),
                    new ByteReader(chunk, nameEnds[place], Integer.BYTES).i32(), readPath(place)));
        }
        return new SplitObjects(type, paths, rest()).join();
    }

    private boolean startsWith(int place, byte[] prefix) {
        int end = nameStarts[place] + prefix.length;
        return end <= nameEnds[place] && Arrays.equals(chunk, nameStarts[place], end, prefix, 0, prefix.length);
    }

    /** The place of the first path that is not before these bytes. */
    private int firstFrom(byte[] name) {
        int low = 0;
        int high = nameStarts.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (Arrays.compareUnsigned(chunk, nameStarts[middle], nameEnds[middle], name, 0, name.length) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private List<PathValues> readPath(int place) {
        return streams.read(place + 1, bytes -> {
            ByteReader in = new ByteReader(bytes);
            List<PathValues> byType = new ArrayList<>();
            for (int left = in.u8(); left > 0; left--) {
                byte[] code = in.sized();
                DataType valueType = typeOf(code);
                int[] rows = readRows(in);
                byType.add(new PathValues(code, valueType, rows,
                        valueType == StringType.STRING ? decoder.strings(in, rows.length)
                                : decoder.decode(valueType, in, rows.length)));
            }
            in.expectEnd();
            return byType;
        });
    }

    private static DataType typeOf(byte[] code) {
        try {
            return PathValues.typeOf(code);
        } catch (ParseFailure e) {
            throw new CorruptionException("the type of a JSON path is damaged: " + e.getMessage(), e);
        }
    }

    private int[] readRows(ByteReader in) {
        int count = in.count();
        if (count == rowCount) {
            return count == ALL_ROWS.length ? ALL_ROWS : ColumnShapes.sequence(count);
        }
        if (count > rowCount) {
            throw new CorruptionException("a JSON path has " + count + " values in " + rowCount + " rows");
        }
        int[] rows = ((IntColumn) decoder.decode(NumberType.UINT32, in, count)).values();
        for (int i = 0; i < count; i++) {
            if (rows[i] <= (i == 0 ? -1 : rows[i - 1]) || rows[i] >= rowCount) {
                throw new CorruptionException("the rows of a JSON path are out of order or range: row=" + rows[i]);
            }
        }
        return rows;
    }
}
