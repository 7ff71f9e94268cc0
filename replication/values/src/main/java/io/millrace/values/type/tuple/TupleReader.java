package io.millrace.values.type.tuple;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.ShortBytes;
import io.millrace.values.column.TupleColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.JsonText;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.SkippedKeys;
import io.millrace.values.type.CompositeReader;
import io.millrace.values.type.ElementReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Tuples: in parentheses as text, arrays or objects in JSON, and in CSV a field for each element. */
final class TupleReader extends CompositeReader {
    /** Empty tuples take no bytes in RowBinary, so the input does not limit their number. */
    private static final int MAX_EMPTY_TUPLES = 1 << 24;

    private final ElementReader[] elements;
    private final byte[][] names;
    /** Each name with a word of zeros after it, so that even a short one is compared as a word. */
    private final byte[][] paddedNames;
    /** Which elements the current JSON object has had. */
    private final boolean[] seen;
    private final boolean readsObjects;
    private final boolean skipsUnknown;
    private final boolean fillsMissing;
    private final boolean splitsCsv;
    private final int maxDepth;
    private TupleColumnBuilder rows;
    private @Nullable SkippedKeys listener;

    TupleReader(ReadContext context, TupleColumnBuilder to, TupleType type) {
        super(context, to, type);
        FormatSettings settings = context.settings;
        this.rows = to;
        this.elements = new ElementReader[type.elements().size()];
        Arrays.setAll(elements, i -> new ElementReader(type.elements().get(i), context, to.elements().get(i)));
        this.names = type.names().stream().map(name -> name.getBytes(StandardCharsets.UTF_8)).toArray(byte[][]::new);
        this.paddedNames = Arrays.stream(names)
                .map(name -> Arrays.copyOf(name, name.length + Long.BYTES))
                .toArray(byte[][]::new);
        this.seen = new boolean[names.length];
        this.readsObjects = type.hasNames() && settings.isOn(FormatSetting.INPUT_FORMAT_JSON_NAMED_TUPLES_AS_OBJECTS);
        this.skipsUnknown = settings.isOn(FormatSetting.INPUT_FORMAT_JSON_IGNORE_UNKNOWN_KEYS_IN_NAMED_TUPLE);
        this.fillsMissing = settings.isOn(FormatSetting.INPUT_FORMAT_JSON_DEFAULTS_FOR_MISSING_ELEMENTS_IN_NAMED_TUPLE);
        this.splitsCsv = settings.isOn(FormatSetting.INPUT_FORMAT_CSV_DESERIALIZE_SEPARATE_COLUMNS_INTO_TUPLE);
        this.maxDepth = settings.count(FormatSetting.INPUT_FORMAT_JSON_MAX_DEPTH);
    }

    @Override
    public void bind(ColumnBuilder target) {
        super.bind(target);
        rows = (TupleColumnBuilder) target;
        for (int i = 0; i < elements.length; i++) {
            elements[i].bind(rows.elements().get(i));
        }
    }

    @Override
    public void tellSkippedKeys(SkippedKeys told) {
        listener = told;
        for (int i = 0; i < names.length; i++) {
            elements[i].tellSkippedKeys(told.inside(new String(names[i], StandardCharsets.UTF_8)));
        }
    }

    @Override
    public int bare(byte[] b, int p, int end) {
        int q = JsonScan.skipSpace(b, JsonScan.expect('(', b, p, end), end);
        for (int i = 0; i < elements.length; i++) {
            q = elements[i].quoted(b, i == 0 ? q : JsonScan.expectSpacedComma(b, q, end), end);
        }
        q = JsonScan.skipSpace(b, q, end);
        if (elements.length == 1 && q < end && b[q] == ',') {
            q++;
        }
        return close(')', b, q, end);
    }

    @Override
    public int json(byte[] b, int p, int end) {
        if (readsObjects) {
            return object(b, p, end);
        }
        int q = JsonScan.skipSpace(b, JsonScan.expect('[', b, p, end), end);
        for (int i = 0; i < elements.length; i++) {
            q = elements[i].json(b, i == 0 ? q : JsonScan.expectSpacedComma(b, q, end), end);
        }
        return close(']', b, q, end);
    }

    private int object(byte[] b, int p, int end) {
        Arrays.fill(seen, false);
        int seenCount = 0;
        int q = JsonScan.skipSpace(b, JsonScan.expect('{', b, p, end), end);
        for (boolean first = true; q < end && b[q] != '}'; first = false) {
            q = context.json.read(b, first ? q : JsonScan.expectSpacedComma(b, q, end), end);
            int index = indexOfKey(seenCount);
            q = JsonScan.skipSpace(b, JsonScan.expect(':', b, JsonScan.skipSpace(b, q, end), end), end);
            if (index < 0) {
                if (!skipsUnknown) {
                    throw badKey(
                            seenCount == names.length ? ErrorCode.INCORRECT_DATA : ErrorCode.NOT_FOUND_COLUMN_IN_BLOCK,
                            "Unknown", q);
                }
                int from = q;
                q = JsonScan.skipValue(b, from, end, "", maxDepth);
                if (listener != null) {
                    listener.skipped(context.json, b, from, q);
                }
            } else if (seen[index]) {
                throw badKey(ErrorCode.INCORRECT_DATA, "Duplicate", q);
            } else {
                seen[index] = true;
                seenCount++;
                q = elements[index].json(b, q, end);
            }
            q = JsonScan.skipSpace(b, q, end);
        }
        if (seenCount < names.length && q < end) {
            fillMissing(q);
        }
        return close('}', b, q, end);
    }

    /** The element that the key just read names, or -1. Keys mostly come in order, so the search starts at {@code likely}. */
    private int indexOfKey(int likely) {
        JsonText key = context.json;
        for (int i = likely; i < likely + names.length; i++) {
            int index = i < names.length ? i : i - names.length;
            if (paddedNames[index].length - Long.BYTES == key.length
                    && ShortBytes.equal(paddedNames[index], 0, key.source, key.from, key.length)) {
                return index;
            }
        }
        return -1;
    }

    private ParseFailure badKey(ErrorCode code, String what, int p) {
        JsonText key = context.json;
        return new ParseFailure(code,
                what + " key '" + new String(key.source, key.from, key.length, StandardCharsets.UTF_8)
                        + "' in a JSON object for " + typeName(),
                p);
    }

    private void fillMissing(int p) {
        for (int i = 0; i < seen.length; i++) {
            if (seen[i]) {
                continue;
            }
            if (!fillsMissing) {
                throw new ParseFailure(ErrorCode.INCORRECT_DATA, "Missing key '"
                        + new String(names[i], StandardCharsets.UTF_8) + "' in a JSON object for " + typeName(), p);
            }
            elements[i].appendDefault();
        }
    }

    private int close(char bracket, byte[] b, int p, int end) {
        int q = JsonScan.expect(bracket, b, JsonScan.skipSpace(b, p, end), end);
        rows.endRow();
        return q;
    }

    @Override
    public int csv(byte[] b, int p, int end) {
        if (!splitsCsv) {
            return super.csv(b, p, end);
        }
        int q = p;
        for (int i = 0; i < elements.length; i++) {
            if (i > 0) {
                q = skipBlanks(b, context.field.afterDelimiter(b, skipBlanks(b, q, end), end),
                        end);
            }
            q = elements[i].csv(b, q, end);
        }
        rows.endRow();
        return q;
    }

    private int skipBlanks(byte[] b, int p, int end) {
        int q = p;
        while (q < end && (b[q] == ' ' || b[q] == '\t') && b[q] != context.field.delimiter()) {
            q++;
        }
        return q;
    }

    @Override
    public int binary(byte[] b, int p, int end) {
        if (elements.length == 0 && rows.rowCount() >= MAX_EMPTY_TUPLES) {
            throw new ParseFailure(ErrorCode.TOO_LARGE_ARRAY_SIZE,
                    "More than " + MAX_EMPTY_TUPLES + " empty tuples in a block", p);
        }
        int q = p;
        for (ElementReader element : elements) {
            q = element.binary(b, q, end);
        }
        rows.endRow();
        return q;
    }
}
