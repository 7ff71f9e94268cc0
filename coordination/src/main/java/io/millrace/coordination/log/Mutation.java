package io.millrace.coordination.log;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A mutation, as the log so far leaves it.
 *
 * @param id       the log index of its submission
 * @param failure  the latest one, until all parts have had the mutation
 * @param spared   empty unless it was killed
 * @param purgedBy the replicas that have no rows from before it on their disks
 * @param isDone   whether these are all replicas
 */
public record Mutation(long id, long createdAtMs, MutationCommand command, Optional<MutationEvent.Failed> failure,
        List<MutationEvent.Blocks> spared, List<String> purgedBy, boolean isDone) {
    public Mutation {
        spared = List.copyOf(spared);
        purgedBy = List.copyOf(purgedBy);
    }

    /** One that was just submitted. */
    public Mutation(long id, long createdAtMs, MutationCommand command) {
        this(id, createdAtMs, command, Optional.empty(), List.of(), List.of(), false);
    }

    /** As in {@code system.mutations}. */
    public String name() {
        return String.format(Locale.ROOT, "%010d", id);
    }

    public boolean isKilled() {
        return !spared.isEmpty();
    }

    /** Whether a part of the set, or a stand-in, still lacks it. */
    public boolean isPendingFor(PartFact part) {
        return part.mutatedUpTo() < id && command.concerns(part)
                && spared.stream().noneMatch(blocks -> blocks.overlaps(part));
    }

    Mutation after(MutationEvent event, String writer) {
        if (event instanceof MutationEvent.Failed failed && failed.id() == id && purgedBy.isEmpty()) {
            return new Mutation(id, createdAtMs, command, Optional.of(failed), spared, purgedBy, isDone);
        }
        if (event instanceof MutationEvent.Killed killed && killed.id() == id) {
            return new Mutation(id, createdAtMs, command, failure, killed.spared(), purgedBy, isDone);
        }
        if (event instanceof MutationEvent.Purged purged && !isDone && purged.ids().contains(id)) {
            List<String> replicas = Stream.concat(purgedBy.stream(), Stream.of(writer)).distinct().toList();
            return new Mutation(id, createdAtMs, command, Optional.empty(), spared, replicas,
                    replicas.containsAll(purged.replicas()));
        }
        return this;
    }
}
