package io.millrace.sql.function;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** All scalar functions by name. Immutable after construction, thread-safe. */
public final class FunctionRegistry {
    private final Map<String, FunctionDefinition> byName = new TreeMap<>();
    private final Map<String, FunctionDefinition> byLowerName = new HashMap<>();
    private final Map<String, HigherOrderFunction> higherOrder = new TreeMap<>();

    private final Map<String, List<Overload>> overloads = new HashMap<>();
    private final Map<String, String> topics = new HashMap<>();

    private record Overload(Predicate<List<Argument>> takes, FunctionDefinition definition) {}

    public FunctionRegistry(List<FunctionFamily> families) {
        for (FunctionFamily family : families) {
            String home = family.getClass().getPackageName();
            family.register(new Registration(this, home.substring(home.lastIndexOf('.') + 1)));
        }
    }

    void add(FunctionDefinition definition, String name) {
        if (byName.put(name, definition) != null) {
            throw new IllegalStateException("function " + name + " is defined twice");
        }
        if (definition.has(Trait.ANY_CASE)) {
            byLowerName.put(name.toLowerCase(Locale.ROOT), definition);
        }
    }

    /** Null when there is none. */
    public @Nullable FunctionDefinition find(String name) {
        FunctionDefinition exact = byName.get(name);
        return exact != null ? exact : byLowerName.get(name.toLowerCase(Locale.ROOT));
    }

    /** The overload that takes these arguments, or else the function itself. */
    FunctionDefinition overloadFor(FunctionDefinition function, List<Argument> arguments) {
        for (Overload overload : overloads.getOrDefault(function.name(), List.of())) {
            if (overload.takes().test(arguments)) {
                return overload.definition();
            }
        }
        return function;
    }

    /** A function that takes a lambda; null when there is none. */
    public @Nullable HigherOrderFunction findHigherOrder(String name) {
        return higherOrder.get(name);
    }

    /** A name under which {@link #findHigherOrder} finds it. */
    public String nameOf(HigherOrderFunction function) {
        return higherOrder.entrySet()
                .stream()
                .filter(each -> each.getValue().equals(function))
                .findFirst()
                .orElseThrow()
                .getKey();
    }

    /** The last part of the package name of the family that has the function, such as {@code array}. Not for aliases. */
    public String topicOf(String name) {
        return Objects.requireNonNull(topics.get(name), name);
    }

    public boolean isAnyCase(String name) {
        return byLowerName.containsKey(name.toLowerCase(Locale.ROOT));
    }

    /** Names in order, for {@code system.functions} and for hints. */
    public List<String> names() {
        List<String> names = new ArrayList<>(byName.keySet());
        higherOrder.keySet().stream().filter(n -> !byName.containsKey(n)).forEach(names::add);
        Collections.sort(names);
        return names;
    }

    /** How a family of functions adds itself. */
    public static final class Registration {
        private final FunctionRegistry registry;
        private final String topic;

        Registration(FunctionRegistry registry, String topic) {
            this.registry = registry;
            this.topic = topic;
        }

        public void add(String name, ScalarFunction function, Trait... traits) {
            add(name, List.of(), function, traits);
        }

        /** The function sees only arguments that it takes. */
        public void add(String name, Takes takes, ScalarFunction function, Trait... traits) {
            add(name, List.of(), takes, function, traits);
        }

        public void add(String name, List<String> aliases, Takes takes, ScalarFunction function, Trait... traits) {
            ScalarFunction checked = (a, c) -> {
                takes.check(name, a);
                return function.resolve(a, c);
            };
            add(name, aliases, checked, traits);
        }

        /** Another name, in any letter case, for a function that is registered already. */
        public void alias(String function, String alias) {
            FunctionDefinition definition = Objects.requireNonNull(registry.find(function), function);
            registry.add(definition, alias);
            registry.byLowerName.put(alias.toLowerCase(Locale.ROOT), definition);
        }

        /** Aliases share the canonical name in column names. */
        public void add(String name, List<String> aliases, ScalarFunction function, Trait... traits) {
            Set<Trait> set = EnumSet.noneOf(Trait.class);
            Collections.addAll(set, traits);
            FunctionDefinition definition = new FunctionDefinition(name, set, function);
            registry.add(definition, name);
            registry.topics.put(name, topic);
            for (String alias : aliases) {
                registry.add(definition, alias);
            }
        }

        /**
         * Gives a function of another family a meaning for more types, such as {@code length} for maps.
         *
         * @param takes sees the arguments as they are given, with Nullable and LowCardinality
         * @param traits those about NULL and LowCardinality; the others come from the function itself
         */
        public void overload(String name, Predicate<List<Argument>> takes, ScalarFunction function, Trait... traits) {
            registry.overloads.computeIfAbsent(name, n -> new ArrayList<>())
                    .add(new Overload(takes, new FunctionDefinition(name, Set.of(traits), function)));
        }

        public void addHigherOrder(String name, HigherOrderFunction function) {
            registry.higherOrder.put(name, function);
            registry.topics.put(name, topic);
        }
    }
}
