package io.millrace.coordination.log;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * What a mutation is to do.
 *
 * @param texts         its commands, for people
 * @param partitions    the table partitions that it concerns; empty for all
 * @param schemaVersion a replica with an older schema must not run it yet
 * @param isLightweight whether queries apply it while parts still lack it
 * @param program       the change of rows, in a notation of the table's engine; empty to rewrite parts without a change
 * @param isMove        whether it deletes rows that have gone to another shard. It cannot be killed then. Format level 7
 */
public record MutationCommand(List<String> texts, List<String> partitions, int schemaVersion, boolean isLightweight,
        String program, boolean isMove) {
    public MutationCommand {
        texts = List.copyOf(texts);
        partitions = List.copyOf(partitions);
    }

    /** Of a statement. */
    public MutationCommand(List<String> texts, List<String> partitions, int schemaVersion, boolean isLightweight,
            String program) {
        this(texts, partitions, schemaVersion, isLightweight, program, false);
    }

    /** Deletes rows that the same transaction adds to another shard. */
    public static MutationCommand ofMove(String text, int schemaVersion, String program) {
        return new MutationCommand(List.of(text), List.of(), schemaVersion, true, program, true);
    }

    /** Rewrites every part in the table's layout, of this schema version or a later one. */
    public static MutationCommand rewrite(String text, Optional<String> partition, int schemaVersion) {
        return new MutationCommand(List.of(text), partition.stream().toList(), schemaVersion, false, "");
    }

    public boolean isRewrite() {
        return program.isEmpty();
    }

    /** In a log entry. */
    public int sizeBytes() {
        return MutationCodec.fields(this).toJson().getBytes(StandardCharsets.UTF_8).length;
    }

    public boolean concerns(PartFact part) {
        return partitions.isEmpty() || partitions.contains(part.tablePartition());
    }
}
