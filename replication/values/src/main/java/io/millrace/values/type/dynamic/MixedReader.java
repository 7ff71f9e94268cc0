package io.millrace.values.type.dynamic;

import io.millrace.values.column.ByteText;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.ReadContext;
import java.nio.charset.StandardCharsets;

/** The spellings of NULL, for the readers of Dynamic and Variant. */
abstract class MixedReader extends SchemalessReader {
    private static final byte[] NULL = "NULL".getBytes(StandardCharsets.UTF_8);
    private static final byte[] SMALL_NULL = "ᴺᵁᴸᴸ".getBytes(StandardCharsets.UTF_8);

    final byte[] tsvNull;
    final byte[] csvNull;

    MixedReader(ReadContext context, ColumnBuilder to, MixedType type) {
        super(context, to, type);
        this.tsvNull = ByteText.encode(context.settings.text(FormatSetting.FORMAT_TSV_NULL_REPRESENTATION));
        this.csvNull = ByteText.encode(context.settings.text(FormatSetting.FORMAT_CSV_NULL_REPRESENTATION));
    }

    @Override
    public void whole(byte[] b, int from, int endExclusive) {
        if (FieldText.after(NULL, b, from, endExclusive) == endExclusive
                || FieldText.after(SMALL_NULL, b, from, endExclusive) == endExclusive) {
            appendDefault();
        } else {
            bare(b, from, endExclusive);
        }
    }

    @Override
    public final int raw(byte[] b, int p, int end) {
        return nullOrField(tsvNull, b, p, context.field.raw(b, p, end));
    }

    final int nullOrField(byte[] nullText, byte[] b, int p, int next) {
        return FieldText.after(nullText, b, p, next) == next ? appendNull(next) : appendField(next);
    }

    final int appendNull(int next) {
        appendDefault();
        return next;
    }
}
