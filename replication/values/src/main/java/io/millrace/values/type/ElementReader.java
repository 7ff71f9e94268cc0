package io.millrace.values.type;

import io.millrace.values.column.ByteText;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.SkippedKeys;
import io.millrace.values.text.ValueReader;

/** Reads a value inside an array, a tuple or a map, where NULL may stand for the default. */
public final class ElementReader {
    private final ValueReader reader;
    private final boolean nullAsDefault;
    private final boolean emptyAsDefault;
    private final boolean nullCsvAsDefault;
    private final boolean emptyCsvAsDefault;
    private final byte[] csvNull;

    public ElementReader(DataType type, ReadContext context, ColumnBuilder to) {
        FormatSettings settings = context.settings;
        this.reader = type.newReader(context, to);
        this.nullAsDefault = settings.isOn(FormatSetting.INPUT_FORMAT_NULL_AS_DEFAULT) && !type.isNullable();
        this.emptyAsDefault = settings.isOn(FormatSetting.INPUT_FORMAT_JSON_EMPTY_AS_DEFAULT);
        // In CSV a tuple has a field for each element, so its first element decides what the first field means.
        boolean isOneField = !(type.shape() instanceof Shape.OfTuple);
        this.nullCsvAsDefault = isOneField && nullAsDefault;
        this.emptyCsvAsDefault = isOneField && settings.isOn(FormatSetting.INPUT_FORMAT_CSV_EMPTY_AS_DEFAULT)
                && !NullableReader.readsEmptyCsv(reader);
        this.csvNull = ByteText.encode(settings.text(FormatSetting.FORMAT_CSV_NULL_REPRESENTATION));
    }

    public void bind(ColumnBuilder target) {
        reader.bind(target);
    }

    public void tellSkippedKeys(SkippedKeys listener) {
        reader.tellSkippedKeys(listener);
    }

    public void appendDefault() {
        reader.appendDefault();
    }

    public int json(byte[] b, int p, int end) {
        if (nullAsDefault && p < end && b[p] == 'n') {
            return defaultUpTo(JsonScan.expectWord("null", b, p, end));
        }
        if (emptyAsDefault && p + 1 < end && b[p] == '"' && b[p + 1] == '"') {
            return defaultUpTo(p + 2);
        }
        return reader.json(b, p, end);
    }

    public int quoted(byte[] b, int p, int end) {
        int q = nullAsDefault ? FieldText.afterWord("null", b, p, end) : -1;
        return q >= 0 ? defaultUpTo(q) : reader.quoted(b, p, end);
    }

    public int csv(byte[] b, int p, int end) {
        if (emptyCsvAsDefault && NullableReader.endsCsv(b, p, end, reader.context.field.delimiter())) {
            return defaultUpTo(p);
        }
        int q = nullCsvAsDefault ? FieldText.after(csvNull, b, p, end) : -1;
        return q >= 0 && NullableReader.endsCsv(b, q, end, reader.context.field.delimiter()) ? defaultUpTo(q)
                : reader.csv(b, p, end);
    }

    public int binary(byte[] b, int p, int end) {
        return reader.binary(b, p, end);
    }

    private int defaultUpTo(int position) {
        reader.appendDefault();
        return position;
    }
}
