package io.millrace.sql.expression;

import io.millrace.sql.syntax.Literal;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;

/** Constants of the text as typed values: integers get the smallest type that holds them. */
public final class Literals {
    private Literals() {}

    public static Bound.Constant of(Literal literal) {
        return switch (literal) {
            case Literal.NullLiteral n -> Bound.Constant.defaultOf(NothingType.NULL);
            case Literal.BooleanLiteral b -> Bound.Constant.of(BoolType.BOOL, b.value() ? 1 : 0);
            case Literal.IntegerLiteral i -> {
                long bits = i.value().longValue();
                yield Bound.Constant.of(NumberRules.ofLiteral(bits, i.value().signum() >= 0), bits);
            }
            case Literal.FloatLiteral f ->
                new Bound.Constant(NumberType.FLOAT64, ColumnShapes.ofDoubles(NumberType.FLOAT64,
                        new double[] {f.value()}, 1));
            case Literal.StringLiteral s -> {
                StringColumnBuilder out = new StringColumnBuilder(1);
                out.append(s.bytes());
                yield new Bound.Constant(StringType.STRING, out.build());
            }
        };
    }
}
