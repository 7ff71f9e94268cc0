package io.millrace.formats.output;

import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;

/** The writers of a schema's fields. Owned by the thread of its encoder. */
public final class Writers {
    private final ValueWriter[] fields;
    private Column[] columns = new Column[0];
    private boolean[] constant = new boolean[0];

    public Writers(Schema schema, FormatSettings settings, boolean validUtf8) {
        FormatSettings all = validUtf8 ? settings.with(FormatSetting.OUTPUT_FORMAT_JSON_VALIDATE_UTF8, "1") : settings;
        this.fields = schema.fields().stream().map(field -> field.type().newWriter(all)).toArray(ValueWriter[]::new);
    }

    /** Takes the block whose rows are to be written next. */
    public void start(Block block) {
        columns = new Column[fields.length];
        constant = new boolean[fields.length];
        for (int i = 0; i < fields.length; i++) {
            Column c = block.column(i);
            constant[i] = c instanceof ConstColumn;
            columns[i] = c instanceof ConstColumn k ? k.single() : c;
        }
    }

    public int size() {
        return fields.length;
    }

    public ValueWriter field(int i) {
        return fields[i];
    }

    public Column column(int i) {
        return columns[i];
    }

    /** Where the block's row stands in {@link #column}. */
    public int row(int i, int row) {
        return constant[i] ? 0 : row;
    }
}
