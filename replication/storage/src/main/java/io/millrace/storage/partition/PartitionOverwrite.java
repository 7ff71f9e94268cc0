package io.millrace.storage.partition;

import io.millrace.coordination.commit.JointCommit;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.znode.Znodes;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.values.allowance.Allowance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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
    private final Map<String, Optional<PartFact>> written = new LinkedHashMap<>();

    /** @param maxWait timeout for ZooKeeper and for missing parts, each time */
    public PartitionOverwrite(ReplicaContext context, PartitionTable target, Allowance allowance, Duration maxWait) {
        this.command = new CommandContext(context, allowance, maxWait);
        this.target = target;
        this.handover = new Handover(command, target);
        this.copies = handover.copiesFor(target);
    }

    /** Writes the part that a table partition gets. */
    public void copy(PartitionTable source, String partition) {
        try (PartSnapshot held = command.hold(source, PartChoice.in(Optional.of(partition)))) {
            written.put(partition,
                    held.parts().isEmpty() ? Optional.empty() : Optional.of(copies.copy(source, held.parts())));
        }
    }

    /**
     * The entries. They stay valid, so the caller must keep the old parts from changing.
     *
     * @param lastBlock the parts up to it go. None may span it, and no insert may have it
     */
    public JointCommit.Entries entries(long lastBlock) {
        Map<String, Integer> versions = new HashMap<>(handover.catchUp(written.keySet().stream()));
        versions.replaceAll((_, _) -> Znodes.ANY_VERSION); // merges of later parts go on
        List<LogEntry> entries = new ArrayList<>();
        written.forEach((partition, copy) -> {
            List<PartFact> old = target.parts(PartChoice.in(Optional.of(partition)), lastBlock);
            if (copy.isPresent()) {
                entries.add(copies.replacing(old, copy.get(), lastBlock));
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
