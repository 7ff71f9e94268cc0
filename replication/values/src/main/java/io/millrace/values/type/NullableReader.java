package io.millrace.values.type;

import io.millrace.values.column.ByteText;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.DictionaryColumnBuilder;
import io.millrace.values.column.NullableColumnBuilder;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.SkippedKeys;
import io.millrace.values.text.ValueReader;
import java.nio.charset.StandardCharsets;

/** Values that may be NULL: Nullable columns and dictionaries over Nullable. */
public final class NullableReader extends ValueReader {
    private static final String FANCY_NULL = "ᴺᵁᴸᴸ";

    private final ValueReader inner;
    private final byte[] tsvNull;
    private final byte[] csvNull;
    private final boolean emptyCsvIsNull;
    private final boolean emptyCsvIsText;
    private final boolean emptyTsvIsNull;

    NullableReader(ReadContext context, ColumnBuilder to, ValueReader inner) {
        super(context, to, () -> "Nullable(" + inner.typeName() + ")");
        FormatSettings s = context.settings;
        this.inner = inner;
        this.tsvNull = ByteText.encode(s.text(FormatSetting.FORMAT_TSV_NULL_REPRESENTATION));
        this.csvNull = ByteText.encode(s.text(FormatSetting.FORMAT_CSV_NULL_REPRESENTATION));
        this.emptyCsvIsNull = s.isOn(FormatSetting.INPUT_FORMAT_CSV_EMPTY_AS_DEFAULT);
        this.emptyCsvIsText = s.isOn(FormatSetting.INPUT_FORMAT_CSV_MISSING_NULLABLE_AS_EMPTY_STRING)
                && csvNull.length > 0 && inner.isOfString();
        this.emptyTsvIsNull = s.isOn(FormatSetting.INPUT_FORMAT_TSV_EMPTY_AS_DEFAULT)
                || context.isExact && !inner.isOfString();
    }

    static ColumnBuilder innerOf(ColumnBuilder to) {
        return to instanceof NullableColumnBuilder n ? n.values() : to;
    }

    @Override
    public void bind(ColumnBuilder target) {
        super.bind(target);
        inner.bind(innerOf(target));
    }

    void appendNull() {
        if (to instanceof NullableColumnBuilder n) {
            n.appendNull();
        } else {
            ((DictionaryColumnBuilder) to).appendNull();
        }
    }

    private int value(int p) {
        if (inner.isAbsent) {
            inner.isAbsent = false;
            inner.to.truncate(inner.to.rowCount() - 1);
            appendNull();
            return p;
        }
        if (to instanceof NullableColumnBuilder n) {
            n.endValue();
        }
        return p;
    }

    @Override
    public void tellSkippedKeys(SkippedKeys listener) {
        inner.tellSkippedKeys(listener);
    }

    @Override
    public int json(byte[] b, int p, int end) {
        if (p < end && b[p] == 'n') {
            int q = JsonScan.expectWord("null", b, p, end);
            appendNull();
            return q;
        }
        return value(inner.json(b, p, end));
    }

    @Override
    public int quoted(byte[] b, int p, int end) {
        int q = FieldText.afterWord("null", b, p, end);
        if (q >= 0) {
            appendNull();
            return q;
        }
        return value(inner.quoted(b, p, end));
    }

    @Override
    public int bare(byte[] b, int p, int end) {
        return value(inner.bare(b, p, end));
    }

    @Override
    public int escaped(byte[] b, int p, int end) {
        int q = nullField(b, p, end);
        return q >= 0 ? q : value(inner.escaped(b, p, end));
    }

    @Override
    public int raw(byte[] b, int p, int end) {
        int q = nullField(b, p, end);
        return q >= 0 ? q : value(inner.raw(b, p, end));
    }

    private int nullField(byte[] b, int p, int end) {
        int q = FieldText.after(tsvNull, b, p, end);
        boolean found = q >= 0 && (q == end || b[q] == '\t' || b[q] == '\n' || b[q] == '\r');
        if (!found && emptyTsvIsNull && (p >= end || b[p] == '\t' || b[p] == '\n')) {
            q = p;
            found = true;
        }
        if (!found) {
            return -1;
        }
        appendNull();
        return q;
    }

    @Override
    public int csv(byte[] b, int p, int end) {
        byte delimiter = context.field.delimiter();
        if (emptyCsvIsText && endsCsv(b, p, end, delimiter)) {
            inner.whole(b, p, p);
            return value(p);
        }
        int q = FieldText.after(csvNull, b, p, end);
        boolean found = q >= 0 && endsCsv(b, q, end, delimiter);
        if (!found && emptyCsvIsNull && endsCsv(b, p, end, delimiter)) {
            q = p;
            found = true;
        }
        if (found) {
            appendNull();
            return q;
        }
        return value(inner.csv(b, p, end));
    }

    /** Whether an empty CSV field is a value for the reader, an empty string, where others take it for a missing one. */
    public static boolean readsEmptyCsv(ValueReader reader) {
        return reader instanceof NullableReader nullable && nullable.emptyCsvIsText;
    }

    public static boolean endsCsv(byte[] b, int p, int end, byte delimiter) {
        return p >= end || b[p] == delimiter || b[p] == '\n' || b[p] == '\r';
    }

    @Override
    public void whole(byte[] b, int from, int endExclusive) {
        String text = endExclusive - from <= 12 ? new String(b, from, endExclusive - from, StandardCharsets.UTF_8) : "";
        if (text.equals("NULL") || text.equals(FANCY_NULL)) {
            appendNull();
            return;
        }
        inner.whole(b, from, endExclusive);
        value(endExclusive);
    }

    @Override
    public int binary(byte[] b, int p, int end) {
        if (p >= end) {
            throw allData(p, end, 1);
        }
        if (b[p] != 0) {
            appendNull();
            return p + 1;
        }
        return value(inner.binary(b, p + 1, end));
    }
}
