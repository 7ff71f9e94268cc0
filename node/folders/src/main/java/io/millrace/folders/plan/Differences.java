package io.millrace.folders.plan;

import io.millrace.catalog.ddl.StrictDates;
import io.millrace.folders.definition.Definition;
import io.millrace.folders.definition.Property;
import io.millrace.ingest.settings.ReadSettings;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SyntaxTrees;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the properties in which a definition differs from the files.
 *
 * @param comparesSecrets if not, all secrets count as equal
 */
record Differences(Wanted wanted, boolean comparesSecrets) {
    static final Property PAUSE = Property.Kind.SETTING.named(ReadSettings.PAUSED);
    private static final Property DATES = Property.Kind.SETTING.named(StrictDates.MARK.name());

    /** Returns them in the order of the file, and then those that only the definition has. */
    Set<Property> from(Definition actual) {
        Definition files = wanted.definition();
        if (files.statement().equals(actual.statement())) {
            return Set.of();
        }
        Map<Property, String> written = (comparesSecrets ? files : files.withoutSecrets()).properties();
        Map<Property, String> hidden = actual.withoutSecrets().properties();
        Map<Property, String> stored = comparesSecrets ? actual.properties() : hidden;
        return Stream.concat(written.keySet().stream(), stored.keySet().stream())
                .filter(property -> !Objects.equals(written.get(property), stored.get(property))
                        && !Objects.equals(written.get(property), hidden.get(property)))
                .filter(property -> written.containsKey(property)
                        ? stored.containsKey(property) || !isOfNode(property, files) || isWritten(property)
                        : !isOfNode(property, actual))
                .filter(property -> !(property.is(Property.Kind.DEFINER) && wanted.leavesDefiner()))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private boolean isWritten(Property setting) {
        return SyntaxTrees.any(wanted.declared().statement(),
                node -> node instanceof Setting each && each.name().equals(setting.name()));
    }

    /** Whether a node has given the definition this property by itself. */
    static boolean isOfNode(Property property, Definition definition) {
        return (property.is(Property.Kind.COLUMN) && definition.hasAdded(property.name()))
                || (property.equals(DATES) && StrictDates.MARK.equals(definition.settings().get(property.name())));
    }
}
