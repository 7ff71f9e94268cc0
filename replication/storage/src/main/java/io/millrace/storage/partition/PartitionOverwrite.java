package io.millrace.storage.partition;

import io.millrace.coordination.commit.JointCommit;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.znode.Znodes;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.PendingSwap;
import io.millrace.values.allowance.Allowance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Replaces the older parts of some table partitions by the rows of another table, in a transaction that a job sends. Closing removes the
 * copies that are not in the log. Used once, by one thread.
 */
public final class PartitionOverwrite implements AutoCloseable {
    private final CommandContext command;
    private final PartitionTable target;
    private final Handover handover;
    private final HandoverCopies copies;
    /** Empty for a table partition that gets no rows. */
    private final Map<String, List<PartFact>> written = new LinkedHashMap<>();

    /** @param maxWait timeout for ZooKeeper and for missing parts, each time */
    public PartitionOverwrite(ReplicaContext context, PartitionTable target, Allowance allowance, Duration maxWait) {
        this.command = new CommandContext(context, allowance, maxWait);
        this.target = target;
        this.handover = new Handover(command, target);
        this.copies = handover.copiesFor(target);
    }

    /** Writes the parts that a table partition gets: one for each of the source's, as far as that makes no more than {@code mostParts}. */
    public void copy(PartitionTable source, String partition, int mostParts, int threadCount) {
        try (PartSnapshot held = command.hold(source, PartChoice.in(Optional.of(partition)))) {
            written.put(partition,
                    copies.copyEach(source, groups(held.parts(), part -> part.fact().sizeBytes(), mostParts),
                            threadCount));
        }
    }

    /** Each part by itself, but for the smallest run of neighbours that leaves so many groups. Pure. */
    static <P> List<List<P>> groups(List<P> parts, ToLongFunction<P> sizeBytes, int mostGroups) {
        List<List<P>> groups = new ArrayList<>(parts.stream().map(List::of).toList());
        if (parts.size() > mostGroups) {
            int length = parts.size() - mostGroups + 1;
            int from = IntStream.range(0, mostGroups)
                    .boxed()
                    .min(Comparator
                            .comparingLong(at -> parts.subList(at, at + length).stream().mapToLong(sizeBytes).sum()))
                    .orElseThrow();
            groups.subList(from, from + length).clear();
            groups.add(from, parts.subList(from, from + length));
        }
        return groups;
    }

    /**
     * The entries. They stay valid, so the caller must keep the old parts from changing.
     *
     * @param lastBlock the parts up to it go. None may span it, and no insert may have one of the last {@code mostParts} blocks
     */
    public JointCommit.Entries entries(long lastBlock) {
        // With the znode of swaps, a replica that clones shows all new parts or none.
        Map<String, Integer> versions = new HashMap<>(
                handover.catchUp(Stream.concat(written.keySet().stream(), Stream.of(PendingSwap.STRUCTURE))));
        versions.replaceAll((_, _) -> Znodes.ANY_VERSION); // merges of later parts go on
        List<LogEntry> entries = new ArrayList<>();
        written.forEach((partition, parts) -> {
            List<PartFact> old = target.parts(PartChoice.in(Optional.of(partition)), lastBlock);
            if (!parts.isEmpty()) {
                entries.add(copies.replacing(old, parts, lastBlock));
            } else if (!old.isEmpty()) {
                entries.add(new LogEntry.PartsDropped(handover.token(), target.replica().replica(),
                        old.stream().map(PartFact::partId).toList(), "REPROCESS"));
            }
        });
        command.sync(target); // fails if the table is closed and only looks empty
        return target.entries(versions, entries);
    }

    @Override
    public void close() {
        copies.close();
    }
}
