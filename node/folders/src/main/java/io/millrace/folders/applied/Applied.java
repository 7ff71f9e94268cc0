package io.millrace.folders.applied;

import io.millrace.folders.definition.Definition;
import io.millrace.folders.definition.Property;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.column.ByteText;
import io.millrace.values.hash.Xxh3;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What is stored about one object of a folder. Immutable.
 *
 * <p>A property is stored as a long: half a hash of its name, and half a hash of its value, with secrets hidden.
 *
 * @param digest a hash of the whole statement that was last applied, which spares most plans the comparison of properties; 0 if none
 * @param properties those of that statement
 * @param pending those that the object has had, or will have, during an apply that has not ended
 */
public record Applied(String folder, long digest, Set<Long> properties, Set<Long> pending, Set<Flag> flags) {

    /** The names are stored. */
    public enum Flag {
        /** An apply has begun to change the object, and has not ended. */
        CHANGING,
        /** That apply creates the object, so all its rows come from the folder's new views. A view with TO loses it when it has written its history. */
        CREATED,
        /** That apply has paused this Kafka table, and must let it go on. */
        PAUSED,
        /** This Kafka table had no view when it was paused, so its new views will all get the same messages. */
        STARTING,
        /** The rows of this view's target must be computed again. */
        OWES_REPROCESS
    }

    public Applied {
        properties = Set.copyOf(properties);
        pending = Set.copyOf(pending);
        flags = Set.copyOf(flags);
    }

    public static Applied nothingOf(String folder) {
        return new Applied(folder, 0, Set.of(), Set.of(), Set.of());
    }

    public static Applied of(String folder, Definition definition) {
        return new Applied(folder, digestOf(definition), hashesOf(definition), Set.of(), Set.of());
    }

    /** Whether this definition is the one that was last applied, and nothing has been begun since. */
    public boolean isExactly(Definition definition) {
        return flags.isEmpty() && digest == digestOf(definition);
    }

    public boolean has(Flag flag) {
        return flags.contains(flag);
    }

    public Applied with(Flag flag) {
        return new Applied(folder, digest, properties, pending, union(flags, Set.of(flag)));
    }

    public Applied without(Flag flag) {
        return new Applied(folder, digest, properties, pending,
                flags.stream().filter(each -> each != flag).collect(Collectors.toSet()));
    }

    /** Returns a copy that also takes these values for the folder's own. */
    public Applied expecting(Map<Property, String> values) {
        Set<Long> more = hashesOf(values);
        more.removeAll(properties);
        return new Applied(folder, digest, properties, union(pending, more), union(flags, Set.of(Flag.CHANGING)));
    }

    /** Whether the last apply that has ended gave a property this value. */
    public boolean wasApplied(Property property, String value) {
        return properties.contains(hashOf(property, value));
    }

    /** Whether the folder has given a property this value. */
    public boolean isOwn(Property property, String value) {
        return wasApplied(property, value) || pending.contains(hashOf(property, value));
    }

    /** Whether the folder has given a property any value. */
    public boolean knows(Property property) {
        long name = hashOf(property, "") >>> Integer.SIZE;
        return Stream.concat(properties.stream(), pending.stream()).anyMatch(hash -> hash >>> Integer.SIZE == name);
    }

    private static Set<Long> hashesOf(Definition definition) {
        Map<Property, String> values = definition.withoutSecrets().properties();
        values.keySet().removeIf(property -> property.is(Property.Kind.COLUMN) && definition.hasAdded(property.name()));
        return hashesOf(values);
    }

    private static Set<Long> hashesOf(Map<Property, String> values) {
        return values.entrySet()
                .stream()
                .map(each -> hashOf(each.getKey(), each.getValue()))
                .collect(Collectors.toCollection(HashSet::new));
    }

    private static long digestOf(Definition definition) {
        return hashOf(SqlText.format(definition.withoutSecrets().statement()));
    }

    private static long hashOf(Property property, String value) {
        return hashOf(property.kind().name() + " " + property.name()) << Integer.SIZE | hashOf(value) >>> Integer.SIZE;
    }

    private static long hashOf(String text) {
        byte[] bytes = ByteText.encode(text);
        return Xxh3.hash(bytes, 0, bytes.length);
    }

    private static <T> Set<T> union(Set<T> first, Set<T> second) {
        return Stream.concat(first.stream(), second.stream()).collect(Collectors.toSet());
    }
}
