package io.millrace.values.type.enumeration;

import io.millrace.values.column.ByteText;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.string.BytesWriter;
import java.util.HashMap;
import java.util.Map;

/** Names as text, values in binary formats. */
final class EnumWriter extends BytesWriter {
    private final EnumType type;
    private final Map<Integer, byte[]> names = new HashMap<>();

    EnumWriter(EnumType type, FormatSettings settings) {
        super(settings);
        this.type = type;
        type.entries().forEach(entry -> names.put(entry.value(), ByteText.encode(entry.name())));
    }

    @Override
    protected void load(Column c, int row) {
        int value = (int) Cells.integer(c, row, true);
        byte[] name = names.get(value);
        if (name == null) {
            throw new IllegalStateException("value " + value + " is none of " + type.text());
        }
        show(name, 0, name.length);
    }

    @Override
    public void binary(Column c, int row, ByteSink out) {
        out.putLittleEndian(Cells.integer(c, row, true), type.widthBytes());
    }
}
