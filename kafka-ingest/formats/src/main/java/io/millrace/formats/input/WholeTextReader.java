package io.millrace.formats.input;

import io.millrace.formats.layout.ByteOrderMark;
import io.millrace.formats.layout.JsonEnvelope;
import io.millrace.formats.layout.Lines;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.string.StringType;

/** Formats that take text as it is into one column: JSONAsString, JSONAsObject, LineAsString, RawBLOB. */
final class WholeTextReader extends RowReader {
    enum Unit {
        JSON_OBJECT, LINE, MESSAGE
    }

    private final Unit unit;
    private final boolean parsesObjects;
    private boolean inBrackets;

    WholeTextReader(Schema schema, FormatSettings settings, Unit unit) {
        this(schema, settings, unit, false);
        check(schema, unit);
    }

    private WholeTextReader(Schema schema, FormatSettings settings, Unit unit, boolean parsesObjects) {
        super(schema, settings);
        this.unit = unit;
        this.parsesObjects = parsesObjects;
    }

    static WholeTextReader objects(Schema schema, FormatSettings settings) {
        if (schema.size() != 1 || !(TypeTraits.plain(schema.field(0).type()) instanceof JsonType)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The format JSONAsObject needs a single column of type JSON, but the types are "
                            + schema.fields().stream().map(field -> field.type().text()).toList());
        }
        return new WholeTextReader(schema, settings, Unit.JSON_OBJECT, true);
    }

    private static void check(Schema schema, Unit unit) {
        String only = "This input format is only suitable for tables with a single column of type String";
        DataType type = TypeTraits.plain(schema.field(0).type());
        if (unit == Unit.LINE) {
            if (schema.size() != 1 || type != StringType.STRING) {
                throw new UserException(ErrorCode.INCORRECT_QUERY, only);
            }
            return;
        }
        if (schema.size() != 1) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, only + (unit == Unit.JSON_OBJECT ? " or Object" : "")
                    + ", but the number of columns is " + schema.size());
        }
        if (type != StringType.STRING) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    only + " but the column type is " + schema.field(0).type().text());
        }
    }

    @Override
    int prefix(byte[] b, int p, int end) {
        if (unit != Unit.JSON_OBJECT) {
            return p;
        }
        int q = JsonScan.skipSpace(b, ByteOrderMark.skip(b, p, end), end);
        inBrackets = q < end && b[q] == '[';
        return inBrackets ? q + 1 : q;
    }

    @Override
    int row(byte[] b, int p, int end, long rowNumber) {
        at = p;
        return switch (unit) {
            case JSON_OBJECT -> object(b, p, end, rowNumber);
            case LINE -> {
                if (p >= end) {
                    yield NO_ROW;
                }
                int q = Lines.indexOfEnd(b, p, end);
                take(b, p, q);
                yield Math.min(end, q + 1);
            }
            case MESSAGE -> {
                if (p >= end) {
                    yield NO_ROW;
                }
                take(b, p, end);
                yield end;
            }
        };
    }

    private int object(byte[] b, int p, int end, long rowNumber) {
        int q = JsonScan.skipSpace(b, p, end);
        if (q < end && b[q] == ',' && rowNumber > 0) {
            q = JsonScan.skipSpace(b, q + 1, end);
        }
        if (q >= end || b[q] == ';' || b[q] == ']' && inBrackets) {
            at = q;
            return NO_ROW;
        }
        if (b[q] != '{') {
            throw new ParseFailure(ErrorCode.INCORRECT_DATA, "JSON object must begin with '{'", q);
        }
        if (parsesObjects) {
            return fields.get(0).json(b, q, end);
        }
        int close;
        try {
            close = JsonScan.skipBalanced('{', '}', b, q, end);
        } catch (ParseFailure e) {
            throw new ParseFailure(ErrorCode.INCORRECT_DATA, "Unexpected end of file while parsing JSON object", end);
        }
        take(b, q, close);
        return close;
    }

    private void take(byte[] b, int from, int endExclusive) {
        fields.get(0).whole(b, from, endExclusive);
    }

    @Override
    int suffix(byte[] b, int p, int end) {
        if (unit != Unit.JSON_OBJECT) {
            return p;
        }
        return JsonEnvelope.expectEnd(b, inBrackets ? JsonScan.expect(']', b, p, end) : p, end);
    }
}
