package io.millrace.values.type.dynamic;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.JsonKind;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;

/** Infers the type of each value. A field that is no number, Bool, time or array is a String. */
final class DynamicReader extends MixedReader {
    DynamicReader(ReadContext context, ColumnBuilder to, DynamicType type) {
        super(context, to, type);
    }

    @Override
    public int bare(byte[] b, int p, int end) {
        if (!tryLiteral(b, p, end)) {
            begin().packString(b, p, end);
        }
        return append(end);
    }

    private boolean tryLiteral(byte[] b, int from, int end) {
        try {
            return from < end && mayBeLiteral(b, from, end) && begin().packDynamic(b, from, end, true) == end;
        } catch (ParseFailure e) {
            return false; // the caller takes it as a string
        }
    }

    /** Not 1e3, which is more often an id than a number. */
    private static boolean mayBeLiteral(byte[] b, int from, int end) {
        int p = b[from] == '-' ? from + 1 : from;
        while (p < end && (JsonScan.isDigit(b[p]) || b[p] == '.')) {
            p++;
        }
        return p == end || b[from] == '[' || FieldText.afterWord("true", b, from, end) == end
                || FieldText.afterWord("false", b, from, end) == end;
    }

    @Override
    public int json(byte[] b, int p, int end) {
        return append(begin().packDynamic(b, p, end, false));
    }

    @Override
    public int quoted(byte[] b, int p, int end) {
        return append(begin().packDynamic(b, p, end, true));
    }

    @Override
    public int escaped(byte[] b, int p, int end) {
        int next = context.field.escaped(b, p, end);
        // The strings in an array are escaped once only, so it is read as it stands.
        return p < next && b[p] == '[' && tryLiteral(b, p, next) ? append(next) : nullOrField(tsvNull, b, p, next);
    }

    @Override
    public int csv(byte[] b, int p, int end) {
        FieldText field = context.field;
        int next = field.csv(b, p, end);
        if (!field.isCsvQuote(b[p]) || field.length > 0 && field.source[field.from] == '[') {
            return nullOrField(csvNull, b, p, next);
        }
        begin().packString(field.source, field.from, field.from + field.length);
        return append(next);
    }

    @Override
    public boolean extract(JsonKind kind, byte[] b, int from, int endExclusive) {
        if (kind == JsonKind.STRING) {
            begin().packString(b, from, endExclusive);
        } else {
            begin().packExtracted(b, from, endExclusive);
        }
        append(endExclusive);
        return true;
    }
}
