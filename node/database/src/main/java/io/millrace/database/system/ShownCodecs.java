package io.millrace.database.system;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.column.Shape;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.Collectors;

/** A column's codecs with the arguments that ClickHouse fills in when none are written. */
public final class ShownCodecs {
    private ShownCodecs() {}

    /** As DESCRIBE shows them. */
    public static String listed(CatalogColumn column) {
        return of(column).stream().map(SqlText::format).collect(Collectors.joining(", "));
    }

    static List<Expression> of(CatalogColumn column) {
        return column.written()
                .codecs()
                .stream()
                .map(codec -> complete(codec, widthBytes(column.type().shape())))
                .toList();
    }

    private static Expression complete(Expression codec, int widthBytes) {
        String name = codec instanceof Expression.Identifier bare ? bare.joined() : "";
        return switch (name) {
            case "ZSTD" -> call(name, 1);
            case "LZ4HC" -> call(name, 0);
            case "FPC" -> call(name, 12);
            case "Delta", "Gorilla" -> widthBytes == 0 ? codec : call(name, widthBytes);
            default -> codec;
        };
    }

    private static Expression call(String name, int argument) {
        return Expression.FunctionCall.of(name, new Literal.IntegerLiteral(BigInteger.valueOf(argument)));
    }

    /** 0 unless the values are numbers of one width. */
    private static int widthBytes(Shape shape) {
        if (shape instanceof Shape.OfNullable nullable) {
            return widthBytes(nullable.values());
        }
        if (shape instanceof Shape.OfArray array) {
            return widthBytes(array.element());
        }
        return shape instanceof Shape.OfInteger || shape instanceof Shape.OfFloat ? shape.widthBytes() : 0;
    }
}
