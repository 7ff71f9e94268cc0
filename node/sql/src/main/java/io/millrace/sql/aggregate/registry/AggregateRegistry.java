package io.millrace.sql.aggregate.registry;

import io.millrace.sql.aggregate.AggregateDefinition;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.AggregateOrigin;
import io.millrace.sql.aggregate.AggregateUse;
import io.millrace.sql.aggregate.basic.BasicAggregates;
import io.millrace.sql.aggregate.basic.StatisticAggregates;
import io.millrace.sql.aggregate.collecting.CollectingAggregates;
import io.millrace.sql.aggregate.collecting.GroupBitmaps;
import io.millrace.sql.aggregate.collecting.MappedArrayAggregates;
import io.millrace.sql.aggregate.collecting.SummaryAggregates;
import io.millrace.sql.aggregate.combinator.Combinator;
import io.millrace.sql.aggregate.combinator.NullSkipping;
import io.millrace.sql.aggregate.quantile.QuantileAggregates;
import io.millrace.sql.aggregate.sequence.SequenceAggregates;
import io.millrace.sql.aggregate.statistic.DistributionAggregates;
import io.millrace.sql.function.Argument;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.NearestNames;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.TextEscapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.state.AggregateName;
import io.millrace.values.type.state.StateFunctions;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.tuple.TupleType;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All aggregate functions by name, with their combinators. Immutable, thread-safe. */
public final class AggregateRegistry {
    private static final int MAX_NAME_LENGTH = 200;
    private static final Set<String> ALSO_OVER_ARRAYS = Set.of("sumMap", "minMap", "maxMap");
    private static final AggregateRegistry BUILT_IN = new AggregateRegistry(false);
    private static final AggregateRegistry PLAIN = new AggregateRegistry(true);

    private final Map<String, AggregateDefinition> byName = new HashMap<>();
    private final Map<String, AggregateDefinition> byAnyCase = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final StateFunctions states = new BuiltInStateFunctions();
    /** Whether this registry binds {@link PlainCalls}. */
    private final boolean isPlain;

    private AggregateRegistry(boolean isPlain) {
        this.isPlain = isPlain;
        Stream.of(BasicAggregates.definitions(), StatisticAggregates.definitions(), CollectingAggregates.definitions(),
                MappedArrayAggregates.definitions(this::bindUse), QuantileAggregates.definitions(),
                SequenceAggregates.definitions(), DistributionAggregates.definitions(), SummaryAggregates.definitions(),
                GroupBitmaps.definitions())
                .flatMap(List::stream)
                .forEach(this::add);
    }

    public static AggregateRegistry builtIn() {
        return BUILT_IN;
    }

    private void add(AggregateDefinition definition) {
        Map<String, AggregateDefinition> index = definition.has(AggregateDefinition.Property.ANY_CASE) ? byAnyCase
                : byName;
        index.put(definition.name(), definition);
        definition.aliases().forEach(alias -> index.put(alias, definition));
    }

    public List<AggregateDefinition> definitions() {
        return Stream.concat(byName.values().stream(), byAnyCase.values().stream()).distinct().toList();
    }

    /** Without aliases and combinators. */
    public List<String> names() {
        return definitions().stream().map(AggregateDefinition::name).sorted().toList();
    }

    private @Nullable AggregateDefinition find(String name) {
        return byName.getOrDefault(name, byAnyCase.get(name));
    }

    /** The name as ClickHouse prints it, or null when there is no such aggregate function. */
    public @Nullable String canonicalName(String name) {
        AggregateDefinition definition = find(name);
        if (definition != null) {
            return definition.name();
        }
        Combinator combinator = Combinator.ending(name);
        if (combinator == null || name.length() > MAX_NAME_LENGTH) {
            return null;
        }
        String inner = canonicalName(combinator.innerName(name));
        return inner == null ? null : inner + combinator.suffix();
    }

    String requireName(String name) {
        String canonical = canonicalName(name);
        if (canonical == null) {
            throw new UserException(ErrorCode.UNKNOWN_AGGREGATE_FUNCTION,
                    "Unknown aggregate function " + name + NearestNames.hint(name, names()));
        }
        return canonical;
    }

    /**
     * Binds a call, NULL-skipping included.
     *
     * @param parameters constants
     * @throws UserException what ClickHouse says of the arguments
     */
    public AggregateFunction bind(String name, List<Argument> parameters, List<DataType> types) {
        AggregateRegistry registry = PlainCalls.isPlain(name) ? PLAIN : this;
        AggregateFunction bound = registry
                .bind(new AggregateName(name, parameters.stream().map(AggregateRegistry::literal).toList()), types);
        return new AggregateFunction(bound.declaredType(), bound.layout(), bound.accumulator(), bound.division(),
                new AggregateOrigin.Called(name, parameters, types));
    }

    /** Binds the function of a state type. Unlike a plain call, it may estimate. */
    public AggregateFunction bind(AggregateName function, List<DataType> types) {
        AggregateUse use = new AggregateUse(requireName(function.name()), function.parameters(), types);
        AggregateFunction bound = bindUse(use);
        return new AggregateFunction(bound.declaredType(), bound.layout(), bound.accumulator(),
                Divisions.of(use, innermost(use.name()).name(), isPlain));
    }

    private static String literal(Argument parameter) {
        if (parameter.type() == StringType.STRING) {
            return TextEscapes.quote(parameter.string()); // in the spelling of a state's type
        }
        ByteSink out = new ByteSink(16);
        parameter.type()
                .newWriter(FormatSettings.defaults(ZoneOffset.UTC))
                .quoted(Objects.requireNonNull(parameter.constant()), 0, out);
        String text = out.copyString();
        return NumberRules.isFloating(parameter.type()) && text.matches("-?\\d+") ? text + "." : text;
    }

    /** NULLs are skipped outside all combinators that take the same arguments. The bytes of ClickHouse's states depend on that. */
    private AggregateFunction bindUse(AggregateUse written) {
        AggregateUse use = written.withTypes(written.types().stream().map(TypeTraits::withoutLowCardinality).toList());
        Combinator outer = outerCombinator(use.name());
        if (outer == Combinator.STATE || outer == Combinator.SIMPLE_STATE) {
            return bindDirectly(use);
        }
        if (isPlain && (outer == Combinator.OR_NULL || outer == Combinator.DISTINCT)
                && outerCombinator(outer.innerName(use.name())) == Combinator.IF) {
            return bindDirectly(use); // only -If knows whether any row is left
        }
        if (use.types().stream().noneMatch(DataType::isNullable)
                || innermost(use.name()).has(AggregateDefinition.Property.SEES_NULLS)) {
            return bindDirectly(use);
        }
        return outer == Combinator.IF ? outer.bind(use, inner -> skippingNulls(inner, true), states)
                : skippingNulls(use, false);
    }

    /** Inside -If, perhaps only the condition was Nullable. */
    private AggregateFunction skippingNulls(AggregateUse use, boolean isInsideIf) {
        AggregateFunction nested = bindDirectly(use.withTypes(use.types()
                .stream()
                .map(t -> NothingType.isNothing(t) ? NumberType.UINT8 : TypeTraits.plain(t))
                .toList()));
        if (innermost(use.name()).has(AggregateDefinition.Property.NEVER_NULL)) {
            return NullSkipping.withSameResult(nested,
                    !use.name().equals("sumCount") && (isInsideIf || !use.name().equals("count")));
        }
        if (use.types().stream().noneMatch(DataType::isNullable)) {
            return nested;
        }
        // A plain groupArray(NULL) stays an array, because a stored view may put it into one.
        if (use.types().contains(NothingType.NULL) && (!isPlain || nested.type().canBeNullable())) {
            return NullSkipping.withOnlyNull(nested);
        }
        return nested.type().canBeNullable() ? NullSkipping.withNullResult(nested)
                : NullSkipping.withSameResult(nested, !isInsideIf && use.types().size() > 1);
    }

    private AggregateFunction bindDirectly(AggregateUse use) {
        if (ALSO_OVER_ARRAYS.contains(use.name()) && !use.types().isEmpty()
                && (use.types().getFirst() instanceof ArrayType || use.types().getFirst() instanceof TupleType)) {
            return bindDirectly(use.withName(Combinator.MAP.innerName(use.name()) + "MappedArrays"));
        }
        Combinator outer = outerCombinator(use.name());
        if (outer != null) {
            return outer.bind(use, this::bindUse, states);
        }
        AggregateDefinition definition = innermost(use.name());
        if (isPlain) {
            return PlainCalls.bind(definition, use);
        }
        if (!use.parameters().isEmpty() && !definition.has(AggregateDefinition.Property.TAKES_PARAMETERS)) {
            throw new UserException(ErrorCode.AGGREGATE_FUNCTION_DOESNT_ALLOW_PARAMETERS,
                    "Aggregate function " + use.name() + " cannot have parameters");
        }
        return definition.signature().bind(use);
    }

    private @Nullable Combinator outerCombinator(String name) {
        return find(name) == null ? Combinator.ending(name) : null;
    }

    private AggregateDefinition innermost(String name) {
        Combinator outer = outerCombinator(name);
        return outer == null ? Objects.requireNonNull(find(name)) : innermost(outer.innerName(name));
    }
}
