package io.millrace.sql.function.json;

import static io.millrace.sql.function.Takes.TEXT;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.string.TextSearch;
import io.millrace.sql.json.JsonCursor;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.StringInput;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FloatText;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.DataType;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.Supplier;

/**
 * The simpleJSON functions, also known as visitParam. They parse nothing but look for {@code "name":} anywhere in the text, and
 * take what follows it at once.
 */
public final class SimpleJsonFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        numbers(r, "Has", NumberType.UINT8, (b, from, end) -> 1);
        numbers(r, "ExtractBool", NumberType.UINT8, (b, from, end) -> end - from >= 4 && b[from] == 't'
                && b[from + 1] == 'r' && b[from + 2] == 'u' && b[from + 3] == 'e' ? 1 : 0);
        values(r, "ExtractInt", NumberType.INT64);
        values(r, "ExtractUInt", NumberType.UINT64);
        values(r, "ExtractFloat", NumberType.FLOAT64);
        texts(r, "ExtractString", () -> {
            JsonCursor cursor = new JsonCursor();
            return (b, from, end, out) -> string(cursor, b, from, end, out);
        });
        texts(r, "ExtractRaw", () -> {
            ByteSink open = new ByteSink(16);
            return (b, from, end, out) -> raw(open, b, from, end, out);
        });
    }

    private interface Extraction {
        /** @param key as it stands in a text: in quotes, and with its colon */
        Column of(StringInput in, byte[] key, int rowCount);
    }

    private static void add(FunctionRegistry.Registration r, String suffix, DataType type, Extraction extraction) {
        String name = "simpleJSON" + suffix;
        r.add(name, List.of("visitParam" + suffix), takes(TEXT, TEXT), (a, c) -> {
            byte[] key = ByteText.encode("\"" + Signatures.constantString(name, a, 1) + "\":");
            return new Resolved(type, (columns, n) -> extraction.of(StringInput.of(columns[0]), key, n));
        }, Trait.PLAIN_RESULT);
    }

    /** Where the field's value begins, or -1. */
    private static int after(StringInput in, int row, byte[] key) {
        int found = TextSearch.indexOf(in.bytes(), in.start(row), in.end(row), key, 0, key.length);
        return found < 0 ? -1 : found + key.length;
    }

    private static void numbers(
            FunctionRegistry.Registration r, String suffix, DataType type, Kernels.StringToLong value) {
        add(r, suffix, type, (in, key, n) -> Kernels.longs(type, n, row -> {
            int at = after(in, row, key);
            return at < 0 ? 0 : value.apply(in.bytes(), at, in.end(row));
        }));
    }

    /** @param values gives a reader for one column, which may keep buffers */
    private static void texts(FunctionRegistry.Registration r, String suffix, Supplier<Kernels.StringToString> values) {
        add(r, suffix, StringType.STRING, (in, key, n) -> {
            Kernels.StringToString value = values.get();
            return Kernels.joinedStrings(n, (row, out) -> {
                int at = after(in, row, key);
                if (at >= 0) {
                    value.apply(in.bytes(), at, in.end(row), out);
                }
            });
        });
    }

    /** Numbers may stand in quotes. */
    private static int unquoted(byte[] b, int from, int end) {
        return from < end && b[from] == '"' ? from + 1 : from;
    }

    private static void values(FunctionRegistry.Registration r, String suffix, DataType type) {
        add(r, suffix, type, (in, key, n) -> {
            ValueText text = new ValueText(type, FormatSettings.defaults(ZoneOffset.UTC), true);
            ColumnBuilder out = type.newBuilder(n);
            for (int row = 0; row < n; row++) {
                int at = after(in, row, key);
                int end = in.end(row);
                int start = at < 0 ? end : unquoted(in.bytes(), at, end);
                if (!FloatText.mayStart(in.bytes(), start, end) || !text.tryParseStart(in.bytes(), start, end, out)) {
                    out.appendDefault();
                }
            }
            return out.build();
        });
    }

    private static void string(JsonCursor cursor, byte[] b, int from, int end, ByteSink out) {
        int stop = from + 1;
        while (stop < end && b[stop] != '"') {
            stop += b[stop] == '\\' ? 2 : 1;
        }
        if (from < end && b[from] == '"' && stop < end && cursor.open(b, from, stop + 1)) {
            cursor.string(out);
        }
    }

    /**
     * Up to the comma or brace that closes it; nothing when there is none.
     *
     * @param open a stack for the closing brackets and quotes that are still expected
     */
    private static void raw(ByteSink open, byte[] b, int from, int end, ByteSink out) {
        open.clear();
        for (int at = from; at < end; at++) {
            if (open.length() > 0 && b[at] == open.array()[open.length() - 1]) {
                open.truncate(open.length() - 1);
                continue;
            }
            switch (b[at]) {
                case '[' -> open.put(']');
                case '{' -> open.put('}');
                case '"' -> open.put('"');
                case '\\' -> at += at + 1 < end && b[at + 1] == '"' ? 1 : 0;
                case ',', '}' -> {
                    if (open.length() == 0) {
                        out.put(b, from, at - from);
                        return;
                    }
                }
                default -> {
                    // part of the value
                }
            }
        }
    }
}
