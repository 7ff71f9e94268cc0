package io.millrace.sql.function.logic;

import static io.millrace.sql.function.Takes.ANYTHING;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.CastSettings;
import io.millrace.sql.function.FunctionBinder;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Takes;
import io.millrace.sql.function.Trait;
import io.millrace.values.cast.Casts;
import io.millrace.values.cast.Supertype;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.TimeType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Choices between values, and what is done about NULL. */
public final class ConditionalFunctions implements FunctionFamily {
    private static final Trait[] RAW = {Trait.HANDLES_NULLS, Trait.HANDLES_LOW_CARDINALITY};

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("if", (a, c) -> branches("if", a, c), with(Trait.ANY_CASE));
        r.add("multiIf", List.of("caseWithoutExpression"), (a, c) -> branches("multiIf", a, c), RAW);
        r.add("coalesce", (a, c) -> coalesce("coalesce", a, c), with(Trait.ANY_CASE));
        r.add("ifNull", takes(ANYTHING, ANYTHING), (a, c) -> coalesce("ifNull", a, c), with(Trait.ANY_CASE));
        r.add("nullIf", (a, c) -> nullIf(a, c), with(Trait.ANY_CASE));
        r.add("isNull", (a, c) -> isNull("isNull", a, 1), with(Trait.ANY_CASE));
        r.add("isNotNull", (a, c) -> isNull("isNotNull", a, 0), RAW);
        r.add("assumeNotNull", (a, c) -> assumeNotNull(a), RAW);
        r.add("toNullable", (a, c) -> toNullable(a, c), RAW);
        r.add("defaultValueOfArgumentType", takes(ANYTHING), (a, c) -> Kernels.defaults(a.getFirst().type()), RAW);
        r.add("defaultValueOfTypeName", takes(ANYTHING),
                (a, c) -> Kernels.defaults(DataTypes.parse(Signatures.constantString("defaultValueOfTypeName", a, 0))),
                RAW);
        r.add("isZeroOrNull", takes(Takes.CONDITION), (a, c) -> new Resolved(NumberType.UINT8, (columns, n) -> {
            byte[] truths = LogicFunctions.truths(columns[0], a.getFirst().type(), n);
            for (int i = 0; i < n; i++) {
                truths[i] = (byte) (truths[i] == 1 ? 0 : 1);
            }
            return ColumnShapes.ofBytes(truths, n);
        }), RAW);
        r.add("greatest", (a, c) -> extreme("greatest", a, c, 1), Trait.ANY_CASE, Trait.HANDLES_NULLS);
        r.add("least", (a, c) -> extreme("least", a, c, -1), Trait.ANY_CASE, Trait.HANDLES_NULLS);
    }

    private static Trait[] with(Trait more) {
        return new Trait[] {RAW[0], RAW[1], more};
    }

    /** Conditions and values by turns, a value for the rest at the end. */
    private static Resolved branches(String name, List<Argument> a, FunctionContext context) {
        if (name.equals("if")) {
            Signatures.count(name, a, 3);
        } else if (a.size() < 3 || a.size() % 2 == 0) {
            throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                    "Invalid number of arguments for function "
                            + name + ", expected an odd number of at least 3, got " + a.size());
        }
        List<DataType> types = new ArrayList<>();
        int count = a.size() / 2;
        for (int i = 0; i < count; i++) {
            DataType condition = a.get(2 * i).type();
            if (NumberRules.number(TypeTraits.plain(condition)) != NumberType.UINT8
                    && !NothingType.isNothing(condition)) {
                throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT, "Illegal type " + condition.text()
                        + " of " + (name.equals("if") ? "first argument (condition)" : "argument (condition)")
                        + " of function "
                        + name + ". Must be UInt8");
            }
            types.add(a.get(2 * i + 1).type());
        }
        types.add(a.getLast().type());
        DataType type = branchType(name, a.getFirst(), types.stream().map(TypeTraits::withoutLowCardinality).toList(),
                context);
        // In ClickHouse only a choice between two keeps the padding of a FixedString.
        Conversion[] conversions = types.stream()
                .map(t -> count == 1 ? Casts.widening(t, type, context.serverZone())
                        : Casts.of(t, type, context.serverZone()))
                .toArray(Conversion[]::new);
        return new Resolved(type, (columns, n) -> {
            Column[] values = new Column[count + 1];
            for (int i = 0; i <= count; i++) {
                values[i] = i < count ? columns[2 * i + 1] : columns[columns.length - 1];
            }
            int[] choice = new int[n];
            java.util.Arrays.fill(choice, count);
            // From the last condition to the first, so that the first true one wins.
            for (int k = count - 1; k >= 0; k--) {
                take(k, LogicFunctions.truths(columns[2 * k], a.get(2 * k).type(), n), choice);
            }
            return choose(type, conversions, values, choice, n);
        });
    }

    /** Branch-free, as conditions are often hard to predict. */
    private static void take(int branch, byte[] truths, int[] choice) {
        for (int i = 0; i < choice.length; i++) {
            choice[i] += (branch - choice[i]) & -(truths[i] & 1);
        }
    }

    /** An {@code if} whose condition is always false has the zone of the value that it returns, as in ClickHouse. */
    private static DataType branchType(String name, Argument condition, List<DataType> types, FunctionContext context) {
        Column constant = condition.constant();
        boolean isAlwaysElse = name.equals("if") && constant != null && !constant.isNull(0)
                && LogicFunctions.truths(constant, condition.type(), 1)[0] != 1;
        return isAlwaysElse && TimeType.areAlike(types.getFirst(), types.getLast())
                ? types.getLast()
                : CastSettings.commonOrVariant(types, context);
    }

    /** Row by row {@code values[choice[row]]}; converts only values that were chosen at all. */
    static Column choose(DataType type, Conversion[] conversions, Column[] values, int[] choice, int n) {
        boolean[] used = new boolean[values.length];
        for (int i = 0; i < n; i++) {
            used[choice[i]] = true;
        }
        int only = -1;
        int usedCount = 0;
        for (int k = 0; k < values.length; k++) {
            if (used[k]) {
                only = k;
                usedCount++;
            }
        }
        if (usedCount == 0) {
            return type.newBuilder(0).build();
        }
        if (usedCount == 1) {
            return conversions[only].apply(values[only]);
        }
        Column[] converted = new Column[values.length];
        Column unused = Columns.defaults(type, 1);
        for (int k = 0; k < values.length; k++) {
            converted[k] = used[k] ? conversions[k].apply(chosen(values[k], choice, k, n)) : unused;
        }
        return Choice.of(type, converted, choice, n);
    }

    /** Values of rows that are not chosen may not be convertible (NULL, unreadable text): the first chosen one stands for them. */
    private static Column chosen(Column values, int[] choice, int k, int n) {
        if (values instanceof ConstColumn || ColumnShapes.nullMask(values) == null) {
            return values;
        }
        int[] rows = new int[n];
        int first = 0;
        while (choice[first] != k) {
            first++;
        }
        boolean any = false;
        for (int i = 0; i < n; i++) {
            rows[i] = choice[i] == k ? i : first;
            any |= rows[i] != i;
        }
        return any ? values.gather(rows, n) : values;
    }

    private static Resolved coalesce(String name, List<Argument> a, FunctionContext context) {
        Signatures.count(name, a, 1, Integer.MAX_VALUE);
        List<Argument> kept = new ArrayList<>();
        List<Integer> places = new ArrayList<>();
        boolean closed = false;
        for (int i = 0; i < a.size() && !closed; i++) {
            if (!NothingType.isNothing(a.get(i).type())) {
                kept.add(a.get(i));
                places.add(i);
                closed = !a.get(i).type().isNullable();
            }
        }
        if (kept.isEmpty()) {
            return Kernels.defaults(NothingType.NULL);
        }
        List<DataType> types = new ArrayList<>(kept.stream().map(Argument::type).toList());
        for (int i = 0; i < types.size() - 1 && closed; i++) {
            types.set(i, TypeTraits.withoutNullable(types.get(i)));
        }
        DataType type = CastSettings.commonOrVariant(types, context);
        // A NULL is never chosen, so values of the result's type need only lose their mask.
        List<Boolean> isUnmasked = kept.stream()
                .map(k -> k.type() instanceof NullableType n && n.inner().equals(type))
                .toList();
        Conversion[] conversions = IntStream.range(0, kept.size())
                .mapToObj(
                        k -> Casts.widening(isUnmasked.get(k) ? type : kept.get(k).type(), type, context.serverZone()))
                .toArray(Conversion[]::new);
        return new Resolved(type, (columns, n) -> {
            Column[] values = new Column[kept.size()];
            int[] choice = new int[n];
            for (int k = 0; k < values.length; k++) {
                Column given = columns[places.get(k)];
                byte[] nulls = k < values.length - 1 ? ColumnShapes.nullMask(given) : null;
                if (nulls != null) {
                    passOver(k, nulls, choice);
                }
                values[k] = isUnmasked.get(k) ? ColumnShapes.withoutNulls(given) : given;
            }
            return choose(type, conversions, values, choice, n);
        });
    }

    /** Rows that have come to this value go on to the next if it is NULL. Branch-free, as NULLs are often hard to predict. */
    private static void passOver(int value, byte[] nulls, int[] choice) {
        for (int i = 0; i < choice.length; i++) {
            choice[i] += nulls[i] & (choice[i] ^ value) - 1 >>> 31;
        }
    }

    private static Resolved nullIf(List<Argument> a, FunctionContext context) {
        Signatures.count("nullIf", a, 2);
        if (NothingType.isNothing(a.getFirst().type())) {
            return Kernels.defaults(NothingType.NULL);
        }
        Resolved test = FunctionBinder.bind("equals", a, context);
        // An array cannot be NULL and becomes empty. ClickHouse rejects it, but stored views may have it.
        DataType type = a.getFirst().type() instanceof ArrayType array ? array
                : Signatures.nullable(a.getFirst().type());
        Conversion widen = Casts.of(a.getFirst().type(), type, context.serverZone());
        boolean hasDefaults = equalsOnlyDefault(a.getFirst().type(), a.get(1));
        return new Resolved(type, (columns, n) -> {
            byte[] same = LogicFunctions.truths(test.kernel().apply(columns, n), test.type(), n);
            if (hasDefaults) {
                return ColumnShapes.withMask(columns[0], same);
            }
            Column values = Columns.full(widen.apply(columns[0]));
            ColumnBuilder out = type.newBuilder(n);
            for (int i = 0; i < n; i++) {
                if (same[i] == 1) {
                    out.appendDefault();
                } else {
                    out.appendFrom(values, i);
                }
            }
            return out.build();
        });
    }

    /** Whether the constant is the empty string or the integer 0. Then a value that equals it is already what must stand under a NULL. */
    private static boolean equalsOnlyDefault(DataType type, Argument other) {
        if (!other.isConstant()) {
            return false;
        }
        return type == StringType.STRING ? other.type() == StringType.STRING && other.string().isEmpty()
                : type instanceof NumberType && NumberRules.isInteger(type) && NumberRules.isInteger(other.type())
                        && other.integer() == 0;
    }

    private static Resolved isNull(String name, List<Argument> a, int whenNull) {
        Signatures.count(name, a, 1);
        if (!a.getFirst().type().isNullable()) {
            return Kernels.constantLong(NumberType.UINT8, 1 - whenNull);
        }
        return new Resolved(NumberType.UINT8, (columns, n) -> {
            byte[] out = new byte[n];
            for (int i = 0; i < n; i++) {
                out[i] = (byte) (columns[0].isNull(i) ? whenNull : 1 - whenNull);
            }
            return ColumnShapes.ofBytes(out, n);
        });
    }

    private static Resolved assumeNotNull(List<Argument> a) {
        Signatures.count("assumeNotNull", a, 1);
        DataType from = a.getFirst().type();
        DataType type = TypeTraits.withoutNullable(from);
        return new Resolved(type, (columns, n) -> {
            if (type instanceof LowCardinalityType && from.isNullable()) {
                return Casts.of(TypeTraits.plain(from), type, java.time.ZoneOffset.UTC)
                        .apply(ColumnShapes.withoutNulls(ColumnShapes.flat(
                                columns[0])));
            }
            return ColumnShapes.withoutNulls(columns[0]);
        });
    }

    private static Resolved toNullable(List<Argument> a, FunctionContext context) {
        Signatures.count("toNullable", a, 1);
        DataType from = a.getFirst().type();
        DataType type = Signatures.nullable(from);
        Conversion widen = Casts.of(from, type, context.serverZone());
        boolean mask = type instanceof NullableType && !from.isNullable();
        return new Resolved(type, (columns, n) -> mask && !(columns[0] instanceof ConstColumn)
                ? ColumnShapes.withMask(columns[0], null)
                : mask ? new ConstColumn(ColumnShapes.withMask(((ConstColumn) columns[0]).single(), null), n)
                        : widen.apply(columns[0]));
    }

    private static Resolved extreme(String name, List<Argument> a, FunctionContext context, int sign) {
        Signatures.count(name, a, 1, Integer.MAX_VALUE);
        DataType type = Supertype.of(a.stream().map(Argument::type).toList());
        Conversion[] conversions = a.stream()
                .map(k -> Casts.of(k.type(), type, context.serverZone()))
                .toArray(Conversion[]::new);
        return new Resolved(type, (columns, n) -> {
            Column best = conversions[0].apply(columns[0]);
            for (int k = 1; k < columns.length; k++) {
                Column other = conversions[k].apply(columns[k]);
                RowComparator order = RowComparator.of(type, best, other);
                ColumnBuilder out = type.newBuilder(n);
                Column before = Columns.full(best);
                for (int i = 0; i < n; i++) {
                    // NULLs do not take part.
                    boolean keep = other.isNull(i) || !before.isNull(i) && order.compare(i, i) * sign >= 0;
                    out.appendFrom(keep ? before : other, i);
                }
                best = out.build();
            }
            return best;
        });
    }
}
