package io.millrace.catalog.ddl;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogCodec;
import io.millrace.catalog.definition.StagingStep;
import io.millrace.coordination.ddl.LoggedStatement;
import io.millrace.coordination.failure.CorruptionException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A {@link StagingStep} as an entry of the DDL log. Its statement is only for people. Pure.
 *
 * <pre>
 * restore      the id of the staged restore
 * step         begin/1, extend/1, hold/1, publish/1 or discard/1
 * instance     begin: the process of the entry's initiator
 * catalog      begin, extend: the definitions, as a stored catalog
 * tables       hold: the Kafka tables; publish: the scratch tables. UUIDs with commas
 * keepUntilMs  publish
 * </pre>
 */
final class StagingEntries {
    private StagingEntries() {}

    static LoggedStatement encode(StagingStep step, String token, String node) {
        Map<String, String> attributes = new TreeMap<>(switch (step) {
            case StagingStep.Begin s ->
                Map.of("step", "begin/1", "instance", s.instanceId(), "catalog", text(s.piece()));
            case StagingStep.Extend s -> Map.of("step", "extend/1", "catalog", text(s.piece()));
            case StagingStep.Hold s -> Map.of("step", "hold/1", "tables", text(s.tables()));
            case StagingStep.Publish s ->
                Map.of("step", "publish/1", "tables", text(s.scratch()), "keepUntilMs", Long.toString(s.keepUntilMs()));
            case StagingStep.Discard _ -> Map.of("step", "discard/1");
        });
        attributes.put("restore", step.id().toString());
        return LoggedStatement.of(token, node, "RESTORE " + step.id() + " " + attributes.get("step"), attributes);
    }

    /** Empty for an ordinary statement. */
    static Optional<StagingStep> decode(LoggedStatement entry) {
        if (!entry.attributes().containsKey("restore")) {
            return Optional.empty();
        }
        UUID id = UUID.fromString(attribute(entry, "restore"));
        return Optional.of(switch (attribute(entry, "step")) {
            case "begin/1" -> new StagingStep.Begin(id, entry.initiator(), attribute(entry, "instance"), piece(entry));
            case "extend/1" -> new StagingStep.Extend(id, piece(entry));
            case "hold/1" -> new StagingStep.Hold(id, tables(entry));
            case "publish/1" ->
                new StagingStep.Publish(id, tables(entry), Long.parseLong(attribute(entry, "keepUntilMs")));
            case "discard/1" -> new StagingStep.Discard(id);
            default -> throw new CorruptionException("this release does not know the entry " + entry.statement());
        });
    }

    private static String attribute(LoggedStatement entry, String name) {
        return Optional.ofNullable(entry.attributes().get(name))
                .orElseThrow(() -> new CorruptionException("the entry " + entry.statement() + " has no " + name));
    }

    private static String text(Catalog piece) {
        return new String(CatalogCodec.encode(piece), StandardCharsets.UTF_8);
    }

    private static Catalog piece(LoggedStatement entry) {
        return CatalogCodec.decode(attribute(entry, "catalog").getBytes(StandardCharsets.UTF_8));
    }

    private static String text(Set<UUID> tables) {
        return tables.stream().map(UUID::toString).sorted().collect(Collectors.joining(","));
    }

    private static Set<UUID> tables(LoggedStatement entry) {
        return Stream.of(attribute(entry, "tables").split(","))
                .filter(id -> !id.isEmpty())
                .map(UUID::fromString)
                .collect(Collectors.toSet());
    }
}
