package io.millrace.values.type;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;

/** A reader of values that hold other values. Their text is the same everywhere: brackets around SQL literals. */
public abstract class CompositeReader extends ValueReader {
    private final ByteSink fieldCopy = new ByteSink(16);

    protected CompositeReader(ReadContext context, ColumnBuilder to, DataType type) {
        super(context, to, type::text);
    }

    @Override
    public final int quoted(byte[] b, int p, int end) {
        return bare(b, p, end);
    }

    @Override
    public final void whole(byte[] b, int from, int endExclusive) {
        int p = bare(b, from, endExclusive);
        if (p == endExclusive) {
            return;
        }
        if (!context.tellsWhy) {
            throw ParseFailure.untold(p);
        }
        String family = typeName().split("\\(", 2)[0];
        throw new ParseFailure(ErrorCode.UNEXPECTED_DATA_AFTER_PARSED_VALUE, "Unexpected data '"
                + ParseFailure.shown(b, p, endExclusive, endExclusive - p) + "' after parsed " + family + " value '"
                + ParseFailure.shown(b, from, p, p - from) + "'", p);
    }

    @Override
    public int csv(byte[] b, int p, int end) {
        FieldText field = context.field;
        int q = field.csv(b, p, end);
        // The field may lie in the scratch space that the quoted strings inside it overwrite.
        fieldCopy.clear();
        fieldCopy.put(field.source, field.from, field.length);
        try {
            csvContent(fieldCopy.array(), fieldCopy.length());
        } catch (ParseFailure e) {
            throw new ParseFailure(e.code(), String.valueOf(e.getMessage()), q); // its position is in the copy
        }
        return q;
    }

    /** Reads all that stands between the quotes of a CSV field. */
    protected void csvContent(byte[] b, int end) {
        whole(b, 0, end);
    }
}
