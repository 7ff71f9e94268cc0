package io.millrace.values.type.string;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DataTypeParser;
import io.millrace.values.type.TypeFamily;
import java.util.List;

/** Any number of bytes, valid UTF-8 or not. */
public enum StringType implements DataType {
    STRING;

    @Override
    public String text() {
        return "String";
    }

    @Override
    public Shape shape() {
        return new Shape.OfBytes();
    }

    @Override
    public ValueReader newReader(ReadContext context, ColumnBuilder to) {
        return new StringReader(context, to, this);
    }

    @Override
    public ValueWriter newWriter(FormatSettings settings) {
        return new BytesWriter(settings);
    }

    @Override
    public boolean canBeLowCardinality() {
        return true;
    }

    public static List<TypeFamily> families() {
        return List.of(TypeFamily.named("String", parser -> parser.withIgnoredLength(STRING)),
                TypeFamily.anyCase(parser -> {
                    var _ = hasNoFixedLength(parser);
                    return parser.withIgnoredLength(STRING);
                }, "TEXT", "TINYTEXT", "MEDIUMTEXT", "LONGTEXT", "BLOB", "TINYBLOB", "MEDIUMBLOB", "LONGBLOB", "CHAR",
                        "VARCHAR", "VARCHAR2", "NCHAR", "NVARCHAR", "VARBINARY", "CHARACTER", "BYTEA", "CLOB"),
                TypeFamily.anyCase(StringType::national, "NATIONAL"));
    }

    /** Reads VARYING or LARGE OBJECT, as standard SQL has them after CHAR and BINARY. */
    static boolean hasNoFixedLength(DataTypeParser parser) {
        return parser.isNext("VARYING") || parser.isNext("LARGE OBJECT");
    }

    private static DataType national(DataTypeParser parser) {
        if (!parser.isNext("CHAR") && !parser.isNext("CHARACTER")) {
            throw new UserException(ErrorCode.UNKNOWN_TYPE, "The type NATIONAL needs CHAR or CHARACTER after it");
        }
        var _ = hasNoFixedLength(parser);
        return parser.withIgnoredLength(STRING);
    }

    public static boolean isStringLike(DataType type) {
        return type == STRING || type instanceof FixedStringType;
    }
}
