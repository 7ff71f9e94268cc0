package io.millrace.sql.function;

import io.millrace.sql.settings.QuerySettings;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.DynamicGroups;
import io.millrace.values.type.dynamic.DynamicType;
import io.millrace.values.type.dynamic.MixedType;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.dynamic.VariantType;
import io.millrace.values.type.nothing.NothingType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A call with a Dynamic or Variant argument. In each batch the function is bound to every type that occurs, and run on its rows. */
final class DynamicCall implements Kernel {
    /** As CAST, these turn NULL into the default. */
    private static final Pattern CONVERSION = Pattern
            .compile("to(String|(U?Int|Float|Decimal|Date|DateTime|IPv)\\d*|Bool|UUID|UnixTimestamp)|accurateCast");
    /** These have an answer of their own for NULL, and give it for a type that they cannot convert. */
    private static final Pattern ATTEMPT = Pattern.compile("to\\w+OrDefault|accurateCastOr\\w+|transform");
    /** Other functions that handle NULL themselves take a Dynamic as it is: if, tuple, CAST. */
    private static final Pattern LOOKS_INTO_FIRST = Pattern
            .compile("array(?!WithConstant)\\w+|map\\w+|hasAll|hasAny|tupleElement|isIPAddressInRange");
    /** These look into either argument, and answer 0 for NULL. */
    private static final Set<String> SEARCHES = Set.of("has", "indexOf", "countEqual");
    private static final Set<String> ALWAYS_DYNAMIC = Set.of("plus", "minus", "multiply", "divide", "modulo", "intDiv",
            "arrayElement", "arrayElementOrNull", "tupleElement");
    /** If a function has one result type for all of these that it takes, that is its type. Otherwise it is Dynamic. */
    private static final List<DataType> SAMPLES = Stream
            .of("String", "Int64", "UInt8", "Float64", "Decimal(18, 3)", "Date", "DateTime", "DateTime64(9)",
                    "Array(Int64)", "Array(Float64)", "Array(String)")
            .map(DataTypes::parse)
            .toList();
    private static final int MAX_COMBINATIONS = 10_000;
    private static final Set<ErrorCode> MISMATCHES = Set.of(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT, ErrorCode.TYPE_MISMATCH,
            ErrorCode.NO_COMMON_TYPE, ErrorCode.CANNOT_CONVERT_TYPE);

    private final FunctionDefinition function;
    private final List<Argument> arguments;
    private final FunctionContext context;
    private final int place;
    private final boolean answersNull;
    private final boolean forgivesMismatch;
    private final DataType type;

    private DynamicCall(FunctionDefinition function, List<Argument> arguments, FunctionContext context) {
        this.function = function;
        this.arguments = List.copyOf(arguments);
        this.context = context;
        this.place = firstDynamic(arguments);
        this.answersNull = ATTEMPT.matcher(function.name()).matches();
        this.forgivesMismatch = answersNull
                || !context.settings()
                        .get(arguments.get(place).type() instanceof VariantType
                                ? QuerySettings.VARIANT_THROW_ON_TYPE_MISMATCH
                                : QuerySettings.DYNAMIC_THROW_ON_TYPE_MISMATCH);
        this.type = arguments.get(place).type() instanceof VariantType variant ? variantResult(variant)
                : dynamicResult();
    }

    static boolean isOne(FunctionDefinition function, List<Argument> arguments) {
        int place = firstDynamic(arguments);
        if (place >= 0 && SEARCHES.contains(function.name())) {
            return place == 0 || !SchemalessType.isIn(arguments.getFirst().type());
        }
        return place >= 0 && (!function.has(Trait.HANDLES_NULLS)
                || place == 0 && Stream.of(CONVERSION, ATTEMPT, LOOKS_INTO_FIRST)
                        .anyMatch(names -> names.matcher(function.name()).matches()));
    }

    static Resolved bind(FunctionDefinition function, List<Argument> arguments, FunctionContext context) {
        DynamicCall call = new DynamicCall(function, arguments, context);
        return new Resolved(call.type, new ByTypeKernel(call.place, call));
    }

    private static int firstDynamic(List<Argument> arguments) {
        return IntStream.range(0, arguments.size())
                .filter(i -> arguments.get(i).type() instanceof MixedType)
                .findFirst()
                .orElse(-1);
    }

    private DataType variantResult(VariantType variant) {
        double combinations = arguments.stream()
                .mapToDouble(a -> a.type() instanceof VariantType v ? v.members().size() : 1)
                .reduce(1, (a, b) -> a * b);
        if (combinations > MAX_COMBINATIONS) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The Variant arguments of " + function.name()
                    + " have more than " + MAX_COMBINATIONS + " combinations of types. Cast some of them");
        }
        List<DataType> found = new ArrayList<>();
        for (DataType member : variant.members()) {
            Resolved bound = bindIfTaken(member, true);
            if (bound != null) {
                found.add(TypeTraits.withoutLowCardinality(bound.type()));
            }
        }
        if (found.isEmpty() && !forgivesMismatch) {
            throw Signatures.illegal(function.name(), arguments, place);
        }
        if (found.stream().anyMatch(DynamicType.class::isInstance)) {
            return DynamicType.DYNAMIC;
        }
        if (found.stream().map(TypeTraits::plain).distinct().count() > 1) {
            return VariantType.holding(found);
        }
        return found.isEmpty() ? NothingType.NULL
                : hasValueForNull() ? found.getFirst() : TypeTraits.asNullable(found.getFirst());
    }

    private boolean hasValueForNull() {
        return answersNull || SEARCHES.contains(function.name())
                || CONVERSION.matcher(function.name()).matches() && !CastSettings.keepsNullable(context);
    }

    private DataType dynamicResult() {
        Set<DataType> found = new HashSet<>();
        List<UserException> refusals = new ArrayList<>();
        for (DataType sample : SAMPLES) {
            try {
                found.add(FunctionBinder.bind(function,
                        arguments.stream()
                                .map(a -> a.type() instanceof DynamicType ? new Argument(sample, null) : a)
                                .toList(),
                        context).type());
            } catch (UserException e) {
                refusals.add(e);
            }
        }
        if (found.isEmpty() && refusals.stream().noneMatch(e -> MISMATCHES.contains(e.code()))) {
            throw refusals.getFirst(); // wrong for every type
        }
        if (found.size() != 1 || ALWAYS_DYNAMIC.contains(function.name())) {
            return DynamicType.DYNAMIC;
        }
        DataType only = found.iterator().next();
        if (hasValueForNull()) {
            return only;
        }
        return TypeTraits.asNullable(only).isNullable() ? TypeTraits.asNullable(only) : DynamicType.DYNAMIC;
    }

    @Override
    public Column apply(Column[] columns, int rowCount) {
        DynamicGroups groups = new DynamicGroups(columns[place]);
        return groups.map(type, group -> {
            Allowance.checkCurrent();
            Resolved bound = groups.isNull(group) ? null : bindIfTaken(groups.type(group), forgivesMismatch);
            int count = groups.rowCount(group);
            if (bound == null && !answersNull) {
                return Columns.defaults(type, count);
            }
            int[] rows = count == rowCount ? new int[0] : groups.copyRows(group);
            Column[] some = new Column[columns.length];
            Arrays.setAll(some, i -> i == place || count == rowCount ? columns[i] : columns[i].gather(rows, count));
            some[place] = bound == null ? Columns.defaults(NothingType.NULL, count) : groups.unpack(group);
            Resolved call = bound == null ? bindTo(NothingType.NULL) : bound;
            return Casts.of(call.type(), type, context.serverZone()).apply(call.kernel().apply(some, count));
        });
    }

    private @Nullable Resolved bindIfTaken(DataType actual, boolean forgives) {
        try {
            return bindTo(actual);
        } catch (UserException e) {
            if (forgives && MISMATCHES.contains(e.code())) {
                return null;
            }
            throw e.withDetail(" (an argument of " + function.name()
                    + " has a value of type " + actual.text() + ")");
        }
    }

    private Resolved bindTo(DataType actual) {
        List<Argument> typed = new ArrayList<>(arguments);
        typed.set(place, new Argument(actual, null));
        return FunctionBinder.bind(function, typed, context);
    }
}
