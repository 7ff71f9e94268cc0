package io.millrace.values.type.dynamic;

import io.millrace.values.column.Append;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;

/** What the readers of Dynamic, Variant and JSON share. A value is packed first, so a broken one leaves nothing behind. */
abstract class SchemalessReader extends ValueReader {
    private final SchemalessType type;
    final ByteSink packed = new ByteSink(256);
    private final TextPacker text;
    private final BinaryPacker binary;

    SchemalessReader(ReadContext context, ColumnBuilder to, SchemalessType type) {
        super(context, to, type::text);
        this.type = type;
        this.text = new TextPacker(context.settings, packed);
        this.binary = new BinaryPacker(context.settings, packed);
    }

    /** Starts a value; {@link #append} ends it. */
    final TextPacker begin() {
        packed.clear();
        return text;
    }

    final int append(int next) {
        Append.bytes(to, packed.array(), 0, packed.length());
        return next;
    }

    /** Reads the field that the context has just unescaped, and that ends at {@code next} in the input. */
    final int appendField(int next) {
        FieldText field = context.field;
        try {
            bare(field.source, field.from, field.from + field.length);
        } catch (ParseFailure e) {
            throw new ParseFailure(e.code(), String.valueOf(e.getMessage()), next);
        }
        return next;
    }

    @Override
    public int binary(byte[] b, int p, int end) {
        packed.clear();
        return append(binary.pack(type, b, p, end));
    }
}
