package io.millrace.formats.input;

import io.millrace.formats.layout.ByteOrderMark;
import io.millrace.formats.layout.JsonEnvelope;
import io.millrace.formats.unknown.FieldTally;
import io.millrace.formats.unknown.UnknownFields;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.JsonText;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.type.Schema;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * JSONEachRow: objects one after another, with white space, commas or nothing between, or all in one array. The first of two equal
 * keys counts, and one spelt like the column before one in another letter case. Expects the keys in the order of the object before, and
 * the same white space, which makes the usual message one pass without a lookup. A long stream gets a {@link JsonLayout}.
 */
final class JsonEachRowReader extends RowReader {
    /**
     * When layouts are made.
     *
     * @param reviewRows after so many rows it learns a layout, or drops one that has read less than half of its members
     * @param joinRows   after so many rows a layout has itself compiled
     */
    record Learning(int reviewRows, long joinRows) {
        /** Compiling takes about as long as it saves in a million rows. */
        static final Learning USUAL = new Learning(1000, 500_000);
    }

    private final ReadContext context;
    private final ValueReader[] readers;
    private final boolean[] nullAsDefault;
    private final boolean skipUnknown;
    private final boolean nested;
    private final boolean strings;
    private final int maxDepth;
    private final boolean emptyAsDefault;
    private JsonKeys keys;
    private final JsonKeys.Key head = JsonKeys.head();
    /** The number of the row that last had the field. */
    private final long[] seenInRow;
    /** The same, by a key that is not spelt like the column. */
    private final long[] otherCaseInRow;
    /** That key, and where its value begins. */
    private final JsonKeys.Key[] otherCaseKey;
    private final int[] otherCaseAt;
    private final Learning learning;
    private @Nullable JsonLayout layout;
    private long nextReviewRow;
    /** Members of the layout that it could not read since the last review. */
    private long missedCount;
    private long rowSerial;
    private int seenCount;
    /** How many objects of nested columns are open. */
    private int depth;
    private final ByteSink dotted = new ByteSink(32);
    private boolean inBrackets;
    private boolean ended;
    private @Nullable UnknownFields unknown;
    private int keptColumn = UnknownFields.NO_COLUMN;
    /** A copy of {@link UnknownFields#message}, which each skipped field would have to fetch. */
    private long message;

    JsonEachRowReader(Schema schema, FormatSettings settings) {
        this(schema, settings, false);
    }

    /** @param strings each value is its text in a JSON string */
    JsonEachRowReader(Schema schema, FormatSettings settings, boolean strings) {
        this(schema, settings, strings, Learning.USUAL);
    }

    JsonEachRowReader(Schema schema, FormatSettings settings, boolean strings, Learning learning) {
        super(schema, settings);
        this.learning = learning;
        this.strings = strings;
        this.context = fields.context;
        this.readers = new ValueReader[schema.size()];
        this.nullAsDefault = new boolean[schema.size()];
        this.seenInRow = new long[schema.size()];
        this.otherCaseInRow = new long[schema.size()];
        this.otherCaseKey = new JsonKeys.Key[schema.size()];
        this.otherCaseAt = new int[schema.size()];
        this.skipUnknown = settings.isOn(FormatSetting.INPUT_FORMAT_SKIP_UNKNOWN_FIELDS);
        this.nested = settings.isOn(FormatSetting.INPUT_FORMAT_IMPORT_NESTED_JSON);
        this.maxDepth = settings.count(FormatSetting.INPUT_FORMAT_JSON_MAX_DEPTH) + 1;
        this.emptyAsDefault = settings.isOn(FormatSetting.INPUT_FORMAT_JSON_EMPTY_AS_DEFAULT);
        this.keys = new JsonKeys(new ColumnNames(schema, settings));
        // A layout knows none of these.
        this.nextReviewRow = strings || nested || emptyAsDefault ? Long.MAX_VALUE : learning.reviewRows();
        for (int i = 0; i < readers.length; i++) {
            readers[i] = fields.get(i);
            nullAsDefault[i] = fields.isNullAsDefault(i);
        }
    }

    @Override
    boolean tellUnknownFields(UnknownFields to) {
        unknown = to;
        keptColumn = to.keptColumn();
        if (keptColumn != UnknownFields.NO_COLUMN) {
            keys = new JsonKeys(new ColumnNames(schema, settings, keptColumn));
        }
        return true;
    }

    @Override
    int prefix(byte[] b, int p, int end) {
        ended = false;
        // A byte order mark with nothing after it is an error, as in ClickHouse.
        int afterMark = ByteOrderMark.skip(b, p, end);
        int q = JsonScan.skipSpace(b, afterMark == end ? p : afterMark, end);
        inBrackets = q < end && b[q] == '[';
        return inBrackets ? q + 1 : q;
    }

    @Override
    int row(byte[] b, int p, int end, long rowNumber) {
        int q = JsonScan.skipSpace(b, p, end);
        if (q < end && !ended) {
            byte c = b[q];
            if (c == ',' && rowNumber > 0) {
                q = JsonScan.skipSpace(b, q + 1, end);
            } else if (c == ';' && !inBrackets || c == ']' && inBrackets) {
                ended = true;
            }
        }
        if (q >= end || ended) {
            at = q;
            return NO_ROW;
        }
        rowSerial++;
        depth = 0;
        seenCount = 0;
        UnknownFields told = unknown;
        if (told != null) {
            message = told.message();
        }
        q = told != null && keptColumn != UnknownFields.NO_COLUMN ? membersKeeping(told, b, q, end)
                : members(b, q, end);
        if (seenCount < readers.length) {
            fillOmitted(q);
        }
        return q;
    }

    private int membersKeeping(UnknownFields told, byte[] b, int p, int end) {
        told.beginRow();
        int q = members(b, p, end);
        told.endRow(readers[keptColumn], q);
        seenInRow[keptColumn] = rowSerial;
        seenCount++;
        return q;
    }

    /** Reads an object. Its brace is part of what leads to the first value, so that a comma is only taken where one belongs. */
    private int members(byte[] b, int p, int end) {
        JsonLayout usual = layout;
        if (usual == null) {
            return membersAfter(head, b, p, end);
        }
        int q = usual.read(b, p, end);
        int readCount = usual.readCount();
        if (readCount == usual.size() && usual.columnCount() == readers.length && q < end && b[q] == '}') {
            seenCount = readers.length;
            return q + 1;
        }
        missedCount += usual.size() - readCount;
        for (int i = 0; i < readCount; i++) {
            int column = usual.key(i).column;
            if (column >= 0) {
                seenInRow[column] = rowSerial;
                seenCount++;
            }
        }
        return membersAfter(readCount == 0 ? head : usual.key(readCount - 1), b, q, end);
    }

    private int membersAfter(JsonKeys.Key before, byte[] b, int p, int end) {
        int q = p;
        JsonKeys.Key previous = before;
        while (true) {
            JsonKeys.Key key = previous.next;
            int atValue = previous.leadToNext.match(b, q, end);
            if (key == null || atValue < 0) {
                int from = q;
                q = JsonScan.skipSpace(b, previous == head ? JsonScan.expect('{', b, q, end) : q, end);
                if (q >= end) {
                    throw new ParseFailure(ErrorCode.CANNOT_READ_ALL_DATA,
                            "Unexpected end of stream while parsing JSONEachRow format", q);
                }
                if (b[q] == '}') {
                    if (rowSerial >= nextReviewRow && previous != head) {
                        review(previous);
                    }
                    return q + 1;
                }
                if (previous != head) {
                    q = JsonScan.expectSpacedComma(b, q, end);
                }
                JsonText text = context.json;
                int afterKey = text.read(b, q, end);
                key = keys.find(text.source, text.from, text.length);
                int afterColon = JsonScan.expect(':', b, JsonScan.skipSpace(b, afterKey, end), end);
                atValue = JsonScan.skipSpace(b, afterColon, end);
                previous.followedBy(key, b, from, atValue);
            } else if (atValue < end && b[atValue] <= ' ') {
                atValue = JsonScan.skipSpace(b, atValue, end);
            }
            previous = key;
            q = key.column < 0 ? ofNoColumn(b, atValue, end, key) : ofColumn(b, atValue, end, key);
        }
    }

    /** At the end of an object. A new layout is learned only without the old one, which does not keep the order of the keys up to date. */
    private void review(JsonKeys.Key last) {
        JsonLayout usual = layout;
        long rowCount = rowSerial - nextReviewRow + learning.reviewRows();
        if (usual == null) {
            layout = new JsonLayout(head, last, readers, new OtherValues(), learning.joinRows());
        } else if (2 * missedCount >= rowCount * usual.size()) {
            layout = null;
        }
        missedCount = 0;
        nextReviewRow = rowSerial + learning.reviewRows();
    }

    private final class OtherValues implements JsonLayout.Others {
        @Override
        public int read(JsonKeys.Key key, byte[] b, int p, int end) {
            return key.column < 0 ? ofNoColumn(b, p, end, key) : value(key.column, b, p, end);
        }

        @Override
        public ParseFailure ofKey(ParseFailure e, int column) {
            return JsonEachRowReader.this.ofKey(e, column);
        }
    }

    /** Kept short so that the JIT inlines it; rare cases are in other methods. */
    private int ofColumn(byte[] b, int p, int end, JsonKeys.Key key) {
        int column = key.column;
        if (seenInRow[column] == rowSerial && !replaces(b, end, key)) {
            return ofFilledColumn(b, p, end, key);
        }
        seenInRow[column] = rowSerial;
        seenCount++;
        if (!key.isExact) {
            otherCaseInRow[column] = rowSerial;
            otherCaseKey[column] = key;
            otherCaseAt[column] = p;
        }
        return value(column, b, p, end);
    }

    private int value(int column, byte[] b, int p, int end) {
        try {
            if (p < end && (b[p] == 'n' && nullAsDefault[column] || emptyAsDefault)) {
                int q = defaulted(column, b, p, end);
                if (q >= 0) {
                    return q;
                }
            }
            return strings ? fields.inString(column, b, p, end) : readers[column].json(b, p, end);
        } catch (ParseFailure e) {
            throw ofKey(e, column);
        }
    }

    /** Tables may leave out most fields of each message. A key that has a tally has passed the checks before. */
    private int ofNoColumn(byte[] b, int p, int end, JsonKeys.Key key) {
        FieldTally tally = key.tally;
        if (tally == null || (nested && p < end && b[p] == '{') || !tally.onlyCounts(b, p, end)) {
            return checkedOfNoColumn(b, p, end, key);
        }
        tally.count(message);
        return skip(b, p, end, key);
    }

    private int checkedOfNoColumn(byte[] b, int p, int end, JsonKeys.Key key) {
        if (key.column == ColumnNames.AMBIGUOUS && (unknown == null || !unknown.stores())) {
            throw ColumnNames.ambiguous(key.text(), p);
        }
        if (nested && p < end && b[p] == '{') {
            return nested(b, p, end, key);
        }
        if (!skipUnknown) {
            throw new ParseFailure(ErrorCode.INCORRECT_DATA,
                    "Unknown field found while parsing JSONEachRow format: " + key.text(), p);
        }
        return skipAndTell(b, p, end, key);
    }

    /** A repeated key is passed over. One that only looks the same, as {@code E} beside {@code e}, is a field of its own. */
    private int ofFilledColumn(byte[] b, int p, int end, JsonKeys.Key key) {
        boolean isRepeated = key.isExact
                || (otherCaseInRow[key.column] == rowSerial && Arrays.equals(otherCaseKey[key.column].name, key.name));
        return isRepeated ? skip(b, p, end, key) : skipAndTell(b, p, end, key);
    }

    private int skipAndTell(byte[] b, int p, int end, JsonKeys.Key key) {
        int q = skip(b, p, end, key);
        if (unknown != null && key.notedInRow != rowSerial) {
            key.notedInRow = rowSerial;
            key.tally = unknown.note(key.tally, key.name, b, p, q);
        }
        return q;
    }

    /** Whether the column has a value in this row from a key in another letter case, which is forgotten then. */
    private boolean replaces(byte[] b, int end, JsonKeys.Key key) {
        if (!key.isExact || otherCaseInRow[key.column] != rowSerial) {
            return false;
        }
        otherCaseInRow[key.column] = 0;
        fields.forget(key.column);
        seenCount--;
        if (unknown != null) {
            tellOfReplaced(b, otherCaseAt[key.column], end, otherCaseKey[key.column]);
        }
        return true;
    }

    private void tellOfReplaced(byte[] b, int p, int end, JsonKeys.Key key) {
        try {
            var _ = skipAndTell(b, p, end, key);
        } catch (ParseFailure _) {
            // Columns accept some values that are not JSON, such as nan. Counting unknown fields must not fail such a message.
        }
    }

    /** The end of null, or of an empty string where that is the default too; else -1. */
    private int defaulted(int column, byte[] b, int p, int end) {
        int q = -1;
        if (b[p] == 'n' && nullAsDefault[column]) {
            q = JsonScan.expectWord("null", b, p, end);
        } else if (emptyAsDefault && FieldReaders.isEmptyString(b, p, end)) {
            q = p + 2;
        }
        if (q >= 0) {
            fields.appendOmitted(column);
        }
        return q;
    }

    private ParseFailure ofKey(ParseFailure e, int column) {
        return e.with("(while reading the value of key " + schema.field(column).name() + ")");
    }

    private int skip(byte[] b, int p, int end, JsonKeys.Key key) {
        // The key's text is only made when an error needs it.
        try {
            return JsonScan.skipField(b, p, end, maxDepth);
        } catch (ParseFailure e) {
            return JsonScan.skipValue(b, p, end, key.text(), maxDepth);
        }
    }

    /** {@code "n": {"a": 1}} fills the column {@code n.a}, with input_format_import_nested_json. */
    private int nested(byte[] b, int p, int end, JsonKeys.Key outer) {
        if (++depth > maxDepth) {
            throw new ParseFailure(ErrorCode.TOO_DEEP_RECURSION,
                    "JSON is nested more than " + maxDepth + " levels deep", p);
        }
        int q = JsonScan.skipSpace(b, p + 1, end);
        while (true) {
            if (q < end && b[q] == '}') {
                depth--;
                return q + 1;
            }
            int afterKey = context.json.read(b, q, end);
            dotted.clear();
            dotted.put(outer.name);
            dotted.put('.');
            dotted.put(context.json.source, context.json.from, context.json.length);
            JsonKeys.Key key = keys.find(dotted.array(), 0, dotted.length());
            int colon = JsonScan.expect(':', b, JsonScan.skipSpace(b, afterKey, end), end);
            int atValue = JsonScan.skipSpace(b, colon, end);
            q = key.column < 0 ? ofNoColumn(b, atValue, end, key) : ofColumn(b, atValue, end, key);
            q = JsonScan.skipSpace(b, q, end);
            if (q < end && b[q] != '}') {
                q = JsonScan.expectSpacedComma(b, q, end);
            }
        }
    }

    private void fillOmitted(int p) {
        for (int i = 0; i < readers.length; i++) {
            if (seenInRow[i] != rowSerial) {
                fields.appendAbsent(i, p);
            }
        }
    }

    @Override
    int suffix(byte[] b, int p, int end) {
        return JsonEnvelope.expectEnd(b, inBrackets ? JsonEnvelope.token(']', b, p, end) : p, end);
    }

    /** Gives a column of the last row the value at {@code p}. */
    void replace(int column, byte[] b, int p, int end) {
        fields.forget(column);
        readers[column].json(b, p, end);
    }
}
