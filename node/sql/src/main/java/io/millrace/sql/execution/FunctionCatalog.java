package io.millrace.sql.execution;

import io.millrace.sql.aggregate.AggregateDefinition;
import io.millrace.sql.aggregate.registry.AggregateRegistry;
import io.millrace.sql.analysis.binding.DictionaryCalls;
import io.millrace.sql.function.FunctionDefinition;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.builtin.BuiltInFunctions;
import io.millrace.sql.window.WindowFunctions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Every name that can be called as a function, for {@code system.functions} and the documentation. */
public final class FunctionCatalog {
    private static final String AGGREGATES = "Aggregate Functions";
    /** By the last part of the name of a family's package. */
    private static final Map<String, String> CATEGORIES = Map.ofEntries(Map.entry("array", "Arrays"),
            Map.entry("bitmap", "Bitmap"),
            Map.entry("conversion", "Type Conversion"), Map.entry("geo", "Geo"), Map.entry("hash", "Hash"),
            Map.entry("id", "UUID"), Map.entry("ip", "IP Address"), Map.entry("json", "JSON"),
            Map.entry("logic", "Logical"), Map.entry("map", "Map"), Map.entry("number", "Mathematical"),
            Map.entry("string", "String"), Map.entry("time", "Dates and Times"), Map.entry("tuple", "Tuple"));
    /** Calls that analysis binds by itself, so that no registry has them. */
    private static final Map<String, String> ANALYZED = Map.of(
            "Arrays", "arrayFold arrayJoin arrayReduce",
            "Dates and Times",
            "addDate addInterval dateAdd dateSub date_add date_bin date_sub subDate subtractInterval time_bucket "
                    + "timestampAdd timestamp_add tumble tumbleEnd tumbleStart",
            "Dictionary", "joinGet joinGetOrNull " + String.join(" ", DictionaryCalls.names()),
            "Logical", "caseWithExpression globalIn globalNotIn in isDistinctFrom notIn",
            "Other",
            "finalizeAggregation formatRow formatRowNoNewline grouping indexHint initializeAggregation runningAccumulate",
            "Tuple", "tuple untuple",
            AGGREGATES, "distinctDynamicTypes distinctJSONPaths distinctJSONPathsAndTypes");

    /**
     * @param mainName the same as the name, unless that is an alias
     * @param isAggregate also true for window functions, as in ClickHouse
     */
    public record Listed(String name, String mainName, String category, boolean isAggregate, boolean isAnyCase,
            boolean isDeterministic, boolean takesLambda) {
        public boolean isAlias() {
            return !name.equals(mainName);
        }
    }

    private FunctionCatalog() {}

    /** In the order of their names. Aggregate functions come without combinators. */
    public static List<Listed> all() {
        List<Listed> found = new ArrayList<>();
        ANALYZED.forEach((category, names) -> Stream.of(names.split(" "))
                .forEach(name -> found.add(new Listed(name, name, category, category.equals(AGGREGATES), false,
                        !category.equals("Dictionary"), name.equals("arrayFold")))));
        for (AggregateDefinition function : AggregateRegistry.builtIn().definitions()) {
            Stream.concat(Stream.of(function.name()), function.aliases().stream())
                    .forEach(name -> found.add(new Listed(name, function.name(), AGGREGATES, true,
                            function.has(AggregateDefinition.Property.ANY_CASE), true, false)));
        }
        WindowFunctions.names()
                .forEach(name -> found.add(new Listed(name, name, "Window Functions", true, true, true, false)));
        BuiltInFunctions.registry().names().forEach(name -> found.add(scalar(name)));
        Map<String, Listed> byName = new TreeMap<>();
        found.forEach(function -> byName.put(function.name(), function));
        return List.copyOf(byName.values());
    }

    /** Also true for an aggregate function with combinators. */
    public static boolean has(String name) {
        return AggregateRegistry.builtIn().canonicalName(name) != null || name.equalsIgnoreCase("exists")
                || all().stream()
                        .anyMatch(f -> f.isAnyCase() ? f.name().equalsIgnoreCase(name) : f.name().equals(name));
    }

    private static Listed scalar(String name) {
        FunctionRegistry registry = BuiltInFunctions.registry();
        FunctionDefinition function = registry.find(name);
        String mainName = function == null ? name : function.name();
        return new Listed(name, mainName, CATEGORIES.getOrDefault(registry.topicOf(mainName), "Other"), false,
                registry.isAnyCase(name),
                function == null || !(function.has(Trait.VOLATILE) || function.has(Trait.PER_QUERY)),
                registry.findHigherOrder(name) != null);
    }
}
