package io.millrace.sql.expression;

import io.millrace.sql.function.ByTypeKernel;
import io.millrace.sql.function.CallFormats;
import io.millrace.sql.function.FunctionDefinition;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.HigherOrderFunction;
import io.millrace.sql.function.Kernel;
import io.millrace.sql.function.Trait;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.ShortColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.dynamic.MixedType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.TimeType;
import java.time.ZoneId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A typed expression over slots. Immutable; equal when structure, types and constants are. */
public sealed interface Bound {

    DataType type();

    /** The type as the user sees it; see {@link DataType#valueType()}. */
    default DataType declaredType() {
        return type();
    }

    /** Values of an operator's input, by slot. */
    record Slot(int id, DataType type, DataType declaredType, String name) implements Bound {
        public Slot(int id, DataType declaredType, String name) {
            this(id, declaredType.valueType(), declaredType, name);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Slot that && id == that.id;
        }

        @Override
        public int hashCode() {
            return id;
        }
    }

    /** One value. */
    record Constant(DataType type, DataType declaredType, Column value) implements Bound {
        public Constant(DataType declaredType, Column value) {
            this(declaredType.valueType(), declaredType, value);
        }

        public static Constant of(DataType type, long value) {
            return new Constant(type, ColumnShapes.ofLongs(type, new long[] {value}, 1));
        }

        public static Constant of(String text) {
            return new Constant(StringType.STRING, ColumnShapes.string(text));
        }

        /** NULL for a Nullable type. */
        public static Constant defaultOf(DataType type) {
            return new Constant(type, Columns.defaults(type, 1).single());
        }

        public Constant {
            if (value.rowCount() != 1) {
                throw new IllegalArgumentException("a constant has one row, not " + value.rowCount());
            }
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Constant that && type.equals(that.type)
                    && RowComparator.of(type, value, that.value).compare(0, 0) == 0 && hasSignsOf(that);
        }

        /** The floats 0 and -0 compare as equal, but a division tells them apart. */
        private boolean hasSignsOf(Constant that) {
            return !TypeTraits.contains(type, NumberRules::isFloating)
                    || Fingerprints.values(value).equals(Fingerprints.values(that.value));
        }

        @Override
        public int hashCode() {
            // By value, as a long list of conditions has thousands of constants of one type.
            return switch (value instanceof ConstColumn c ? c.single() : value) {
                case ByteColumn c -> c.valueAt(0);
                case ShortColumn c -> c.valueAt(0);
                case IntColumn c -> c.valueAt(0);
                case LongColumn c -> Long.hashCode(c.valueAt(0));
                case StringColumn c -> c.stringAt(0).hashCode();
                default -> type.hashCode();
            };
        }
    }

    /** A function over arguments. */
    final class Call implements Bound {
        private final FunctionDefinition function;
        private final List<Bound> arguments;
        private final DataType type;
        private final DataType declaredType;
        private final Kernel kernel;
        private final @Nullable CallOrigin origin;
        private final Map<String, String> formats;
        private final boolean mayThrow;
        private final boolean isVolatile;
        private final int hash;

        /** One that only this node can compute. */
        public Call(FunctionDefinition function, List<Bound> arguments, DataType declaredType, Kernel kernel) {
            this(function, arguments, declaredType, kernel, null);
        }

        public Call(FunctionDefinition function, List<Bound> arguments, DataType declaredType, Kernel kernel,
                @Nullable CallOrigin origin) {
            this.origin = origin;
            this.function = function;
            this.arguments = List.copyOf(arguments);
            this.type = declaredType.valueType();
            this.declaredType = declaredType;
            this.kernel = kernel;
            this.formats = origin instanceof CallOrigin.BuiltIn bound
                    ? CallFormats.of(function, bound.arguments(), type, bound.settings())
                    : Map.of();
            this.mayThrow = function.has(Trait.MAY_THROW) || failsInThisForm(function.name(), arguments, type)
                    || isAny(this.arguments, a -> a.mayThrow() || a.type() instanceof MixedType);
            this.isVolatile = function.has(Trait.VOLATILE) && !function.name().equals("materialize")
                    || isAny(this.arguments, Bound::isVolatile);
            this.hash = Objects.hash(function.name(), this.arguments);
        }

        /** A decimal divided by zero, arrays of two sizes, and a time before its origin. The usual forms never fail, and are faster without the trait. */
        private static boolean failsInThisForm(String function, List<Bound> arguments, DataType type) {
            return switch (function) {
                case "divide" -> TypeTraits.contains(type, DecimalType.class::isInstance);
                case "plus", "minus" -> TypeTraits.contains(type, ArrayType.class::isInstance);
                case "toStartOfInterval" -> TimeType.isTime(TypeTraits.plain(arguments.getLast().type()));
                default -> false;
            };
        }

        /** Casts a value of the type {@code from}. */
        public static Call converting(FunctionRegistry functions, DataType from, Bound value, DataType type,
                ZoneId zone) {
            Conversion conversion = Casts.of(from, type, zone);
            return new Call(Objects.requireNonNull(functions.find("_CAST")), List.of(value), type,
                    (columns, _) -> conversion.apply(columns[0]), new CallOrigin.Converted(from));
        }

        /** Null if no other node can make the kernel. */
        public @Nullable CallOrigin origin() {
            return origin;
        }

        public FunctionDefinition function() {
            return function;
        }

        public List<Bound> arguments() {
            return arguments;
        }

        @Override
        public DataType type() {
            return type;
        }

        @Override
        public DataType declaredType() {
            return declaredType;
        }

        /** The settings of formats that change its value, in order of name. */
        List<String> formats() {
            return formats.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue()).toList();
        }

        Kernel kernel() {
            return kernel;
        }

        /** The Dynamic argument that the call can also take as {@code UnpackedDynamic}. */
        public OptionalInt placeTakenByType() {
            return kernel instanceof ByTypeKernel byType ? OptionalInt.of(byType.place()) : OptionalInt.empty();
        }

        /** The same call, with that argument unpacked. It gets another name, so that no rule takes it for a function of a tuple. */
        public Call overUnpacked(List<Bound> others) {
            Set<Trait> traits = new HashSet<>(function.traits());
            traits.add(Trait.MAY_THROW);
            return new Call(new FunctionDefinition(function.name() + "ByType", traits, function.function()), others,
                    declaredType, kernel);
        }

        @Override
        public boolean mayThrow() {
            return mayThrow;
        }

        @Override
        public boolean isVolatile() {
            return isVolatile;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            // As in ClickHouse two calls of rand() are one value; rand(1) and rand(2) are two.
            return this == other || other instanceof Call that && hash == that.hash
                    && function.name().equals(that.function.name()) && type.equals(that.type)
                    && formats.equals(that.formats) && arguments.equals(that.arguments);
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    /** A lambda's parameter inside its body. */
    record Parameter(int id, DataType type) implements Bound {}

    /** A function over arrays with a lambda; without one the body is the parameter itself. */
    record HigherOrder(String name, HigherOrderFunction function, List<Parameter> parameters, Bound body,
            List<Bound> arrays,
            DataType type) implements Bound {
        public HigherOrder {
            parameters = List.copyOf(parameters);
            arrays = List.copyOf(arrays);
        }
    }

    /** {@code values IN set}; NULL for rows with a NULL among the values. */
    record Membership(List<Bound> values, ValueSet set, boolean negated, DataType type) implements Bound {
        public Membership {
            values = List.copyOf(values);
        }
    }

    /** Whether evaluation may fail for some rows. */
    default boolean mayThrow() {
        return isAny(children(), Bound::mayThrow);
    }

    /** Whether two evaluations differ. */
    default boolean isVolatile() {
        return isAny(children(), Bound::isVolatile);
    }

    /** Planning asks this of each part of each expression, and a stream would take most of the time. */
    private static boolean isAny(List<Bound> expressions, Predicate<Bound> test) {
        for (Bound expression : expressions) {
            if (test.test(expression)) {
                return true;
            }
        }
        return false;
    }

    default boolean isCall(String function) {
        return this instanceof Call call && call.function().name().equals(function);
    }

    default List<Bound> children() {
        return switch (this) {
            case Slot _,Constant _,Parameter _ -> List.of();
            case Call c -> c.arguments();
            case HigherOrder h -> Stream.concat(h.arrays().stream(), Stream.of(h.body())).toList();
            case Membership m -> m.values();
        };
    }

    /** A copy in which {@code replacement} took the place of every subexpression it answers for, outermost first. */
    default Bound replace(Function<Bound, @Nullable Bound> replacement) {
        return new Substitution(replacement).apply(this);
    }
}
