package io.millrace.values.type.dynamic;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringColumn;
import io.millrace.values.text.FieldText;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Takes paths out of a JSON column. Ask in ascending order: each row is walked only once. Owned by one thread. */
public final class PathColumns {
    private final StringColumn objects;
    private final byte[] bytes;
    /** Of each row, the first entry that is not before the last path asked for. */
    private final int[] entries;

    public PathColumns(Column column) {
        this.objects = (StringColumn) column;
        this.bytes = objects.bytes();
        this.entries = new int[Allowance.arrayLength(column.rowCount(), 4)];
        Arrays.setAll(entries, objects::startAt);
    }

    public Column typed(TypedPath path) {
        Unpacker out = new Unpacker(path.type(), entries.length);
        for (int row = 0; row < entries.length; row++) {
            int value = seek(row, path.utf8);
            if (value < 0) {
                out.values.appendDefault();
            } else {
                out.append(bytes, Packing.start(bytes, value), Packing.end(bytes, value));
            }
        }
        return out.values.build();
    }

    /** A Dynamic column. The path must not be a typed one. */
    public Column dynamic(byte[] path) {
        return Packing.column(entries.length, (out, row) -> {
            int value = seek(row, path);
            if (value >= 0) {
                out.put(bytes, Packing.start(bytes, value), Packing.end(bytes, value) - Packing.start(bytes, value));
            }
        });
    }

    /** A column of {@link JsonType#below}. */
    public Column below(String path) {
        byte[] prefix = (path + ".").getBytes(StandardCharsets.UTF_8);
        return Packing.column(entries.length, (out, row) -> {
            seek(row, prefix);
            for (int p = entries[row]; p < objects.endAt(row);) {
                int pathEnd = Packing.end(bytes, p);
                int rest = FieldText.after(prefix, bytes, Packing.start(bytes, p), pathEnd);
                if (rest < 0) {
                    return;
                }
                p = Packing.end(bytes, pathEnd);
                out.putSized(bytes, rest, pathEnd);
                out.put(bytes, pathEnd, p - pathEnd);
            }
        });
    }

    /** Where the sized value of the path stands, or -1. */
    private int seek(int row, byte[] path) {
        while (entries[row] < objects.endAt(row)) {
            int pathEnd = Packing.end(bytes, entries[row]);
            int order = Arrays.compareUnsigned(bytes, Packing.start(bytes, entries[row]), pathEnd, path, 0,
                    path.length);
            if (order >= 0) {
                return order == 0 ? pathEnd : -1;
            }
            entries[row] = Packing.end(bytes, pathEnd);
        }
        return -1;
    }
}
