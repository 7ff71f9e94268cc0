package io.millrace.sql.function.logic;

import static io.millrace.sql.function.Takes.INSTANT;
import static io.millrace.sql.function.Takes.NUMBER;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.ArgumentCasts;
import io.millrace.sql.function.ExactOrder;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.values.cast.Casts;
import io.millrace.values.cast.Supertype;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.ip.IpType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.state.StateType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.TimeType;
import io.millrace.values.type.tuple.TupleType;
import io.millrace.values.type.uuid.UuidType;
import io.millrace.values.type.wide.WideIntegerType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntToDoubleFunction;

/** The six comparisons. Numbers compare by value whatever their types; a constant string is read as the other side's type. */
public final class ComparisonFunctions implements FunctionFamily {
    private enum Op {
        EQUALS, NOT_EQUALS, LESS, LESS_OR_EQUALS, GREATER, GREATER_OR_EQUALS;

        boolean holds(int comparison) {
            return switch (this) {
                case EQUALS -> comparison == 0;
                case NOT_EQUALS -> comparison != 0;
                case LESS -> comparison < 0;
                case LESS_OR_EQUALS -> comparison <= 0;
                case GREATER -> comparison > 0;
                case GREATER_OR_EQUALS -> comparison >= 0;
            };
        }

        boolean holds(double a, double b) {
            return switch (this) {
                case EQUALS -> a == b;
                case NOT_EQUALS -> a != b;
                case LESS -> a < b;
                case LESS_OR_EQUALS -> a <= b;
                case GREATER -> a > b;
                case GREATER_OR_EQUALS -> a >= b;
            };
        }
    }

    @Override
    public void register(FunctionRegistry.Registration r) {
        add(r, "equals", Op.EQUALS);
        add(r, "notEquals", Op.NOT_EQUALS);
        add(r, "less", Op.LESS);
        add(r, "lessOrEquals", Op.LESS_OR_EQUALS);
        add(r, "greater", Op.GREATER);
        add(r, "greaterOrEquals", Op.GREATER_OR_EQUALS);
        r.add("isNotDistinctFrom", (a, c) -> notDistinct(a, c), Trait.HANDLES_NULLS);
    }

    private static void add(FunctionRegistry.Registration r, String name, Op op) {
        r.add(name, (a, c) -> resolve(name, op, a, c));
    }

    private static Resolved resolve(String name, Op op, List<Argument> a, FunctionContext context) {
        Signatures.count(name, a, 2);
        DataType left = a.get(0).type();
        DataType right = a.get(1).type();
        if (StateType.isIn(left) || StateType.isIn(right)) {
            throw Signatures.illegalPair(name, a);
        }
        if (op != Op.NOT_EQUALS && (isForeign(a.get(0), right) || isForeign(a.get(1), left))) {
            return Kernels.constantLong(NumberType.UINT8, 0);
        }
        if (isText(a.get(0)) && !StringType.isStringLike(right) && !(right instanceof ArrayType)) {
            DataType type = typeOfText(a.get(0), right);
            Column converted = literal(a.get(0), type, context);
            return new Resolved(NumberType.UINT8, (columns, n) -> compare(op, type, right, new Column[] {
                new ConstColumn(converted, n), columns[1]}, n, context));
        }
        if (isText(a.get(1)) && !StringType.isStringLike(left) && !(left instanceof ArrayType)) {
            DataType type = typeOfText(a.get(1), left);
            Column converted = literal(a.get(1), type, context);
            return new Resolved(NumberType.UINT8,
                    (columns, n) -> compare(op, left, type, new Column[] {columns[0],
                        new ConstColumn(converted, n)}, n, context));
        }
        if ((left instanceof IpType || right instanceof IpType) && !left.equals(right) && left != NothingType.NOTHING
                && right != NothingType.NOTHING) {
            DataType common = addressType(name, a);
            return ArgumentCasts.casting(t -> common, (cast, c) -> resolve(name, op, cast, c)).resolve(a, context);
        }
        check(name, a);
        return new Resolved(NumberType.UINT8, (columns, n) -> compare(op, left, right, columns, n, context));
    }

    /** The type in which an IP address is compared with a value of another type. */
    private static DataType addressType(String name, List<Argument> a) {
        List<DataType> types = a.stream().map(Argument::type).toList();
        if (types.stream().allMatch(t -> t instanceof IpType || t.equals(IpType.IPV6.storedAs()))) {
            return IpType.IPV6;
        }
        if (types.contains(IpType.IPV6) && !types.contains(StringType.STRING)) {
            throw Signatures.illegalPair(name, a);
        }
        return Supertype.of(types);
    }

    private static boolean isText(Argument argument) {
        return argument.isConstant() && argument.type() == StringType.STRING;
    }

    /** A text that is no element of the enum it is compared with; ClickHouse refuses it only for != . */
    private static boolean isForeign(Argument text, DataType type) {
        return type instanceof EnumType e && isText(text) && e.entryOf(text.string()) == null
                && !text.string().matches("-?\\d+");
    }

    /** Digits beside an integer are read by their value, since the integer's own type may wrap them around. */
    private static DataType typeOfText(Argument text, DataType other) {
        if (!(other instanceof NumberType number) || number.isFloating() || !text.string().matches("-?\\d{1,76}")) {
            return other;
        }
        BigInteger value = new BigInteger(text.string());
        return value.bitLength() < Long.SIZE ? NumberType.INT64
                : value.signum() > 0 && value.bitLength() == Long.SIZE ? NumberType.UINT64 : WideIntegerType.INT256;
    }

    private static Column literal(Argument text, DataType type, FunctionContext context) {
        if (type == NothingType.NOTHING) {
            return Columns.defaults(type, 1).single();
        }
        try {
            Conversion parse = Casts.of(StringType.STRING, type, context.serverZone());
            return Columns.full(parse.apply(Objects.requireNonNull(text.constant())));
        } catch (UserException e) {
            if (type instanceof EnumType || TimeType.isTime(type) || type == UuidType.UUID || type instanceof IpType
                    || type instanceof TupleType) {
                throw e;
            }
            throw new UserException(ErrorCode.TYPE_MISMATCH,
                    "Cannot convert string '" + text.string() + "' to type " + type
                            .text(),
                    e);
        }
    }

    private static void check(String name, List<Argument> a) {
        DataType left = a.get(0).type();
        DataType right = a.get(1).type();
        boolean numbers = NUMBER.test(left) && NUMBER.test(right);
        boolean texts = StringType.isStringLike(left) && StringType.isStringLike(right);
        boolean times = TimeType.isTime(left) && TimeType.isTime(right);
        boolean enums = left instanceof EnumType && (left.equals(right) || WideIntegerType.isAnyInteger(right))
                || right instanceof EnumType && WideIntegerType.isAnyInteger(left);
        // A date is no number of days here: 20240303 or a year would be meant.
        boolean timeNumbers = INSTANT.test(left) && NumberRules.isAnyNumber(right)
                || INSTANT.test(right) && NumberRules.isAnyNumber(left);
        boolean nothing = left == NothingType.NOTHING || right == NothingType.NOTHING;
        boolean arrays = left instanceof ArrayType && right instanceof ArrayType
                || left instanceof MapType && right instanceof MapType;
        boolean tuples = left instanceof TupleType l && right instanceof TupleType r
                && l.elements().size() == r.elements().size();
        if (!(numbers || texts || times || enums || timeNumbers || nothing || arrays || tuples || left.equals(right))) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "Illegal types of arguments (" + left.text() + ", " + right
                            .text() + ") of function " + name);
        }
    }

    private static Column compare(Op op, DataType left, DataType right, Column[] columns, int n,
            FunctionContext context) {
        byte[] out = new byte[n];
        if (left instanceof WideIntegerType || right instanceof WideIntegerType) {
            IntToDoubleFunction order = ExactOrder.of(left, columns[0], right, columns[1]);
            for (int i = 0; i < n; i++) {
                out[i] = (byte) (op.holds(order.applyAsDouble(i), 0) ? 1 : 0);
            }
        } else if (has64Bits(left) && NumberRules.isFloating(right)
                || has64Bits(right) && NumberRules.isFloating(left)) {
            exactly(op, left, right, columns, n, out);
        } else if (INSTANT.test(left) && NumberRules.isFloating(right)
                || INSTANT.test(right) && NumberRules.isFloating(left)
                || NumberRules.isFloating(left) && NUMBER.test(right)
                || NumberRules.isFloating(right) && NUMBER.test(left)) {
            DoubleInput x = DoubleInput.of(columns[0], left);
            DoubleInput y = DoubleInput.of(columns[1], right);
            for (int i = 0; i < n; i++) {
                out[i] = (byte) (op.holds(x.at(i), y.at(i)) ? 1 : 0);
            }
        } else if (StringType.isStringLike(left) && StringType.isStringLike(right)) {
            strings(op, columns, left, right, n, out);
        } else if (comparesAsLongs(left, right)) {
            longs(op, left, right, columns, n, out);
        } else {
            general(op, left, right, columns, n, context, out);
        }
        return ColumnShapes.ofBytes(out, n);
    }

    private static boolean has64Bits(DataType type) {
        return type == NumberType.INT64 || type == NumberType.UINT64;
    }

    /** An integer beyond 2^53 is not the same as its nearest double. */
    private static void exactly(Op op, DataType left, DataType right, Column[] columns, int n, byte[] out) {
        boolean turned = NumberRules.isFloating(left);
        LongInput x = LongInput.of(columns[turned ? 1 : 0], turned ? right : left);
        DoubleInput y = DoubleInput.of(columns[turned ? 0 : 1], turned ? left : right);
        boolean unsigned = (turned ? right : left) == NumberType.UINT64;
        for (int i = 0; i < n; i++) {
            double d = y.at(i);
            if (Double.isNaN(d)) {
                out[i] = (byte) (op == Op.NOT_EQUALS ? 1 : 0);
                continue;
            }
            int c = compare(x.at(i), unsigned, d);
            out[i] = (byte) (op.holds(turned ? -c : c) ? 1 : 0);
        }
    }

    private static int compare(long value, boolean unsigned, double d) {
        double nearest = unsigned ? DoubleInput.unsignedToDouble(value) : value;
        if (nearest != d || Math.abs(d) < 0x1p53) {
            return Double.compare(nearest, d + 0.0);
        }
        return unsigned && value < 0 || Math.abs(d) >= 0x1p63
                ? new BigDecimal(unsigned ? Long.toUnsignedString(value) : Long.toString(value))
                        .compareTo(new BigDecimal(d))
                : Long.compare(value, (long) d);
    }

    private static boolean comparesAsLongs(DataType left, DataType right) {
        if (left instanceof DecimalType || right instanceof DecimalType) {
            return left instanceof DecimalType l && right instanceof DecimalType r && l.scale() == r.scale()
                    && l.widthBytes() <= 8 && r.widthBytes() <= 8;
        }
        if (TimeType.isTime(left) && TimeType.isTime(right)) {
            return left.equals(right) || left instanceof DateTimeType
                    && right instanceof DateTimeType;
        }
        return TypeTraits.isLongBacked(left) && TypeTraits.isLongBacked(right);
    }

    private static void longs(Op op, DataType left, DataType right, Column[] columns, int n, byte[] out) {
        if (withConstant(op, 1, columns[0], left, columns[1], right, out)
                || withConstant(op, -1, columns[1], right, columns[0], left, out)) {
            return;
        }
        LongInput x = LongInput.of(columns[0], left);
        LongInput y = LongInput.of(columns[1], right);
        boolean leftWide = left == NumberType.UINT64;
        boolean rightWide = right == NumberType.UINT64;
        if (op == Op.EQUALS && leftWide == rightWide) {
            for (int i = 0; i < n; i++) {
                out[i] = (byte) (x.at(i) == y.at(i) ? 1 : 0);
            }
            return;
        }
        for (int i = 0; i < n; i++) {
            long a = x.at(i);
            long b = y.at(i);
            int c;
            if (leftWide && rightWide) {
                c = Long.compareUnsigned(a, b);
            } else if (leftWide && a < 0) {
                c = 1;
            } else if (rightWide && b < 0) {
                c = -1;
            } else {
                c = Long.compare(a, b);
            }
            out[i] = (byte) (op.holds(c) ? 1 : 0);
        }
    }

    /**
     * Returns false unless a column meets a constant.
     *
     * @param sign -1 if the constant is the left argument
     */
    private static boolean withConstant(Op op, int sign, Column column, DataType type, Column other, DataType otherType,
            byte[] out) {
        if (!(other instanceof ConstColumn)) {
            return false;
        }
        long constant = LongInput.of(other, otherType).at(0);
        boolean isWide = column instanceof LongColumn;
        if (isWide && constant < 0 && (type == NumberType.UINT64) != (otherType == NumberType.UINT64)) {
            return false; // beyond the column's type
        }
        boolean isHuge = !isWide && otherType == NumberType.UINT64 && constant < 0;
        return new ConstantComparison(isHuge ? Long.MAX_VALUE : constant,
                op.holds(-sign), op.holds(0), op.holds(sign))
                .apply(column, isWide ? type != NumberType.UINT64 : TypeTraits.isSigned(type), out);
    }

    private static void strings(Op op, Column[] columns, DataType left, DataType right, int n, byte[] out) {
        StringInput x = StringInput.of(columns[0]);
        StringInput y = StringInput.of(columns[1]);
        boolean padded = left instanceof FixedStringType || right instanceof FixedStringType;
        boolean equality = op == Op.EQUALS || op == Op.NOT_EQUALS;
        if (equality && !padded && (x.isConstant() || y.isConstant())) {
            byte[] text = (y.isConstant() ? y : x).copy(0);
            markEqual(y.isConstant() ? x : y, text, op == Op.EQUALS ? 0 : 1, out);
            return;
        }
        for (int i = 0; i < n; i++) {
            int xEnd = padded ? unpadded(x, i) : x.end(i);
            int yEnd = padded ? unpadded(y, i) : y.end(i);
            int c;
            if (equality) {
                c = Arrays.equals(x.bytes(), x.start(i), xEnd, y.bytes(), y.start(i), yEnd) ? 0 : 1;
            } else {
                c = Arrays.compareUnsigned(x.bytes(), x.start(i), xEnd, y.bytes(), y.start(i), yEnd);
            }
            out[i] = (byte) (op.holds(c) ? 1 : 0);
        }
    }

    /** Looks at the bytes only where the length is right. */
    private static void markEqual(StringInput texts, byte[] text, int flip, byte[] out) {
        for (int i = 0; i < out.length; i++) {
            out[i] = (byte) (((texts.length(i) ^ text.length) - 1) >>> 31 ^ flip);
        }
        for (int i = 0; text.length > 0 && i < out.length; i++) {
            if (out[i] != flip && !Arrays.equals(texts.bytes(), texts.start(i), texts.end(i), text, 0, text.length)) {
                out[i] = (byte) flip;
            }
        }
    }

    private static int unpadded(StringInput in, int row) {
        int end = in.end(row);
        while (end > in.start(row) && in.bytes()[end - 1] == 0) {
            end--;
        }
        return end;
    }

    private static void general(Op op, DataType left, DataType right, Column[] columns, int n, FunctionContext context,
            byte[] out) {
        DataType common = Supertype.toCompare(left, right);
        Conversion toLeft = Casts.of(left, common, context.serverZone());
        Conversion toRight = Casts.of(right, common, context.serverZone());
        RowComparator order = RowComparator.of(common, toLeft.apply(columns[0]), toRight.apply(columns[1]));
        for (int i = 0; i < n; i++) {
            out[i] = (byte) (op.holds(order.compare(i, i)) ? 1 : 0);
        }
    }

    private static Resolved notDistinct(List<Argument> a, FunctionContext context) {
        Signatures.count("isNotDistinctFrom", a, 2);
        DataType common = TypeTraits.asNullable(Supertype.toCompare(a.get(0).type(), a.get(1).type()));
        Conversion toLeft = Casts.of(a.get(0).type(), common, context.serverZone());
        Conversion toRight = Casts.of(a.get(1).type(), common, context.serverZone());
        return new Resolved(NumberType.UINT8, (columns, n) -> {
            RowComparator order = RowComparator.of(common, toLeft.apply(columns[0]), toRight.apply(columns[1]));
            byte[] out = new byte[n];
            for (int i = 0; i < n; i++) {
                out[i] = (byte) (order.compare(i, i) == 0 ? 1 : 0);
            }
            return ColumnShapes.ofBytes(out, n);
        });
    }
}
