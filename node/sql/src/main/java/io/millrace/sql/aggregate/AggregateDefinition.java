package io.millrace.sql.aggregate;

import java.util.List;
import java.util.Set;

/** An aggregate function without combinators. Its signature sees no LowCardinality, and Nullable only if it asks for that. */
public record AggregateDefinition(String name, List<String> aliases, Set<Property> properties,
        AggregateSignature signature) {
    /** What is special about a function. */
    public enum Property {
        /** Found in any letter case, as the functions of standard SQL are. */
        ANY_CASE,
        TAKES_PARAMETERS,
        /** The result is not NULL even if all arguments are. This also decides the state's bytes for Nullable arguments. */
        NEVER_NULL,
        /** Rows with a NULL are not skipped. */
        SEES_NULLS
    }

    public AggregateDefinition {
        aliases = List.copyOf(aliases);
        properties = Set.copyOf(properties);
    }

    public static AggregateDefinition define(String name, AggregateSignature signature, Property... properties) {
        return new AggregateDefinition(name, List.of(), Set.of(properties), signature);
    }

    public AggregateDefinition alias(String... names) {
        return new AggregateDefinition(name, List.of(names), properties, signature);
    }

    public boolean has(Property property) {
        return properties.contains(property);
    }
}
