package io.millrace.storage.partition;

import io.millrace.coordination.commit.JointCommit;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A handover of all rows of one table into another, which somebody else commits: with those of other shards, and with a check of this
 * node's fence token. Closing leaves the copies to the log. Owned by one thread.
 */
public final class PendingHandover implements AutoCloseable {
    /** Neighbours on one disk become one copy of at least this size, so that few entries suffice for many parts. */
    public static final long COPY_BYTES = 4L << 30;

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final CommandContext command;
    private final PartitionTable target;
    private final Set<String> replaced;
    private final Handover handover;
    private final HandoverCopies copies;
    private final Map<String, List<PartFact>> written = new TreeMap<>();
    /** The parts that leave by the last {@link #entries}, by table partition. */
    private final Map<String, List<PartFact>> leaving = new HashMap<>();
    private long leavingUpTo;

    /** @param replaced the table partitions of the target whose rows go, also if no others come */
    public PendingHandover(ReplicaContext node, PartitionTable target, Set<String> replaced, Allowance allowance) {
        this.command = new CommandContext(node, allowance, TIMEOUT);
        this.target = target;
        this.replaced = new TreeSet<>(replaced);
        this.handover = new Handover(command, target);
        this.copies = handover.copiesFor(target);
    }

    /** Step 1. */
    public void copyAll(PartitionTable source) {
        try (PartSnapshot held = command.hold(source, PartChoice.in(Optional.empty()))) {
            held.parts()
                    .stream()
                    .collect(Collectors.groupingBy(part -> part.fact().tablePartition()))
                    .forEach((partition, parts) -> written.put(partition,
                            (replaced.contains(partition) ? List.of(parts) : runs(parts)).stream()
                                    .map(run -> copies.copy(source, run))
                                    .toList()));
        }
    }

    private static List<List<VisiblePart>> runs(List<VisiblePart> parts) {
        List<List<VisiblePart>> runs = new ArrayList<>();
        long sizeBytes = COPY_BYTES;
        for (VisiblePart part : parts) {
            if (sizeBytes >= COPY_BYTES || !runs.getLast().getLast().fact().cold().equals(part.fact().cold())) {
                runs.add(new ArrayList<>());
                sizeBytes = 0;
            }
            runs.getLast().add(part);
            sizeBytes += part.fact().sizeBytes();
        }
        return runs;
    }

    /**
     * Step 2, for one try to commit. Take the fence token first.
     *
     * @throws RetriableException not now
     */
    public JointCommit.Entries entries() {
        Map<String, Integer> versions = replaced.isEmpty() ? Map.of() : handover.catchUp(replaced.stream());
        leavingUpTo = target.replica().view().appliedIndex();
        replaced.forEach(
                partition -> leaving.put(partition,
                        target.parts(PartChoice.in(Optional.of(partition)), Long.MAX_VALUE)));
        command.sync(target); // fails if the table is closed, and so has given up the copies
        List<LogEntry> entries = new ArrayList<>();
        written.forEach((partition, parts) -> entries.addAll(replaced.contains(partition)
                ? copies.overwriting(leaving.getOrDefault(partition, List.of()), parts.getFirst(), leavingUpTo)
                : copies.adding(parts)));
        leaving.forEach((partition, parts) -> {
            if (!parts.isEmpty() && !written.containsKey(partition)) {
                entries.add(new LogEntry.PartsDropped(handover.token(), target.replica().replica(),
                        parts.stream().map(PartFact::partId).toList(), "RESTORE"));
            }
        });
        return target.entries(versions, entries);
    }

    /** Step 4, once the last {@link #entries} are committed. Returns a log index that none of them is above. */
    public long finish() {
        long logIndex = command.sync(target);
        leaving.forEach((partition, parts) -> target.merges()
                .drops()
                .forgetPartition(Optional.of(partition), leavingUpTo, parts, TIMEOUT));
        return logIndex;
    }

    @Override
    public void close() {
        copies.close();
    }
}
