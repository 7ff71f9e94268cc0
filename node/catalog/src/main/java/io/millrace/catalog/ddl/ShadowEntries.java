package io.millrace.catalog.ddl;

import io.millrace.catalog.definition.CatalogCodec;
import io.millrace.catalog.definition.ShadowJob;
import io.millrace.catalog.definition.ShadowStep;
import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.ddl.LoggedStatement;
import io.millrace.coordination.failure.CorruptionException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Stores a {@link ShadowStep} as an entry of the DDL log, since format level 8. The SQL text of such an entry is only there for people to
 * read. Nodes go by these attributes:
 *
 * <pre>
 * job      its id
 * step     add/1, swap/1 or drop/1
 * shadows  add: the job, as in a stored catalog
 * view     add, optional: the view that counts as filled from now on. Level 8 ignores it
 * </pre>
 */
final class ShadowEntries {
    private ShadowEntries() {}

    static LoggedStatement encode(ShadowStep step, String token, String node) {
        Map<String, String> attributes = switch (step) {
            case ShadowStep.Add(ShadowJob job, Optional<UUID> view) -> {
                Map<String, String> all = new TreeMap<>(Map.of("job", job.id().toString(), "step", "add/1", "shadows",
                        CatalogCodec.encodeJob(job).toJson()));
                view.ifPresent(id -> all.put("view", id.toString()));
                yield all;
            }
            case ShadowStep.Swap(UUID job) -> Map.of("job", job.toString(), "step", "swap/1");
            case ShadowStep.Drop(UUID job) -> Map.of("job", job.toString(), "step", "drop/1");
        };
        return LoggedStatement
                .of(token, node, "JOB " + attributes.get("job") + " " + attributes.get("step"),
                        new TreeMap<>(attributes));
    }

    /** Returns the step that an entry of the DDL log stands for. The result is empty for any other kind of entry. */
    static Optional<ShadowStep> decode(LoggedStatement entry) {
        Map<String, String> attributes = entry.attributes();
        return Optional.ofNullable(attributes.get("job"))
                .map(UUID::fromString)
                .map(job -> switch (attributes.getOrDefault("step", "")) {
                    case "add/1" -> new ShadowStep.Add(
                            CatalogCodec.decodeJob(Fields.ofJson(attributes.getOrDefault("shadows", ""))),
                            Optional.ofNullable(attributes.get("view")).map(UUID::fromString));
                    case "swap/1" -> new ShadowStep.Swap(job);
                    case "drop/1" -> new ShadowStep.Drop(job);
                    default ->
                        throw new CorruptionException("this release does not know the entry " + entry.statement());
                });
    }
}
