package io.millrace.values.type.dynamic;

import io.millrace.values.column.StringColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.string.StringType;
import java.util.function.IntPredicate;

/** Casts to JSON from values that are no strings. */
final class JsonCasts {
    private JsonCasts() {}

    static Conversion throughText(DataType from, JsonType to, CastContext context) {
        Conversion parse = context.between(StringType.STRING, to);
        FormatSettings settings = FormatSettings.defaults(context.serverZone());
        return column -> {
            ValueWriter writer = from.newWriter(settings);
            return parse.apply(Packing.column(column.rowCount(), (out, row) -> writer.json(column, row, out)));
        };
    }

    /** Paths that are dynamic in both types keep their values. Only the others go through text. */
    static Conversion between(JsonType from, JsonType to, CastContext context) {
        Conversion convert = throughText(from, to, context);
        boolean keepsArrays = from.inArrays().equals(to.inArrays());
        return column -> {
            StringColumn objects = (StringColumn) column;
            byte[] b = objects.bytes();
            IntPredicate isKept = entry -> staysDynamic(from, to, b, Packing.start(b, entry), Packing.end(b, entry))
                    && (keepsArrays || !isArray(b, Packing.start(b, Packing.end(b, entry))));
            IntPredicate isConverted = isKept.negate();
            StringColumn converted = (StringColumn) convert.apply(
                    Packing.column(objects.rowCount(), (out, row) -> copyEntries(objects, row, isConverted, out)));
            EntrySorter sorter = new EntrySorter(Packing.SETTINGS);
            try {
                return Packing.column(objects.rowCount(), (out, row) -> {
                    int start = out.length();
                    out.put(converted.bytes(), converted.startAt(row), converted.lengthAt(row));
                    copyEntries(objects, row, isKept, out);
                    sorter.finish(to, out, start, 0);
                });
            } catch (ParseFailure e) {
                throw e.toUser();
            }
        };
    }

    private static boolean staysDynamic(JsonType from, JsonType to, byte[] path, int start, int end) {
        for (int p = start; p < end; p++) {
            if (path[p] == '.' && to.findTyped(path, start, p) != null) {
                return false;
            }
        }
        return from.findTyped(path, start, end) == null && to.findTyped(path, start, end) == null
                && !to.skipped.coversWithParents(path, start, end);
    }

    private static boolean isArray(byte[] b, int dynamic) {
        return b[Packing.start(b, dynamic)] == TypeCodes.ARRAY;
    }

    private static void copyEntries(StringColumn objects, int row, IntPredicate isChosen, ByteSink out) {
        byte[] b = objects.bytes();
        for (int entry = objects.startAt(row); entry < objects.endAt(row);) {
            int next = Packing.end(b, Packing.end(b, entry));
            if (isChosen.test(entry)) {
                out.put(b, entry, next - entry);
            }
            entry = next;
        }
    }
}
