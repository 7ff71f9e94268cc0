package io.millrace.values.type.dynamic;

import io.millrace.values.column.Column;
import io.millrace.values.column.StringColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.DataType;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** Walks the paths of an object in order, with every typed path among them. Reused from row to row. Owned by one thread. */
public final class JsonEntries {
    private final List<TypedPath> typedPaths;
    private final List<PackedWriter> typedWriters;
    private final DynamicWriter dynamicWriter;
    private final ByTypeCode<String> typeNames = new ByTypeCode<>(ByTypeCode.FEW, DataType::text);
    private final ByteSink zero = new ByteSink(16);
    private byte[] bytes = new byte[0];
    private int at;
    private int end;
    private int typedCount;
    private boolean isTyped;
    private byte[] value = bytes;
    private int valueFrom;
    private int valueEnd;
    private Column loaded;
    byte[] path = bytes;
    int pathFrom;
    int pathEnd;

    public JsonEntries(JsonType type, FormatSettings settings) {
        this.typedPaths = type.typedPaths();
        this.typedWriters = typedPaths.stream().map(typed -> new PackedWriter(typed.type(), settings)).toList();
        this.dynamicWriter = new DynamicWriter(type.dynamic(), settings);
        this.loaded = dynamicWriter.value;
    }

    /** Stands before the first path of a row. The column is no constant. */
    public void open(Column objects, int row) {
        StringColumn rows = (StringColumn) objects;
        bytes = rows.bytes();
        at = rows.startAt(row);
        end = rows.endAt(row);
        typedCount = 0;
    }

    /** Moves to the next path; false if there is none. */
    public boolean advance() {
        boolean hasTyped = typedCount < typedPaths.size();
        if (at == end && !hasTyped) {
            return false;
        }
        int order = !hasTyped ? 1
                : at == end ? -1
                        : typedPaths.get(typedCount)
                                .compareWith(bytes, Packing.start(bytes, at), Packing.end(bytes, at));
        if (order < 0) {
            showDefault(typedPaths.get(typedCount));
        } else {
            path = bytes;
            pathFrom = Packing.start(bytes, at);
            pathEnd = Packing.end(bytes, at);
            value = bytes;
            valueFrom = Packing.start(bytes, pathEnd);
            valueEnd = Packing.end(bytes, pathEnd);
            at = valueEnd;
        }
        isTyped = order <= 0;
        typedCount += isTyped ? 1 : 0;
        return true;
    }

    private void showDefault(TypedPath typed) {
        path = typed.utf8;
        pathFrom = 0;
        pathEnd = path.length;
        zero.clear();
        Packing.putDefault(typed.shape, zero);
        value = zero.array();
        valueFrom = 0;
        valueEnd = zero.length();
    }

    public boolean isTyped() {
        return isTyped;
    }

    /** Whether the current path is the given one or lies below it. */
    public boolean isWithin(byte[] b, int from, int endExclusive) {
        int after = pathFrom + endExclusive - from;
        return (after == pathEnd || after < pathEnd && path[after] == '.')
                && Arrays.equals(path, pathFrom, after, b, from, endExclusive);
    }

    /** One char for each byte, so that such strings sort as paths do. */
    public String latin1Path() {
        return new String(path, pathFrom, pathEnd - pathFrom, StandardCharsets.ISO_8859_1);
    }

    public void writePath(ByteSink out) {
        out.put(path, pathFrom, pathEnd - pathFrom);
    }

    public void writeTypeName(ByteSink out) {
        out.put(isTyped ? typedPaths.get(typedCount - 1).type().text() : typeNames.of(value, valueFrom));
    }

    public void writeText(ByteSink out) {
        load().text(loaded, 0, out);
    }

    /** As RowBinary; a dynamic value with its type. */
    public void writeBinary(ByteSink out) {
        if (!isTyped) {
            DynamicWriter.putCode(value, valueFrom, out);
        }
        load().binary(loaded, 0, out);
    }

    void writeJson(ByteSink out) {
        load().json(loaded, 0, out);
    }

    void writePrettyJson(int indent, ByteSink out) {
        load().prettyJson(loaded, 0, indent, out);
    }

    private ValueWriter load() {
        if (isTyped) {
            PackedWriter typed = typedWriters.get(typedCount - 1);
            loaded = typed.unpack(value, valueFrom, valueEnd);
            return typed.writer();
        }
        ValueWriter writer = dynamicWriter.load(value, valueFrom, valueEnd);
        loaded = dynamicWriter.value;
        return writer;
    }
}
