package io.millrace.storage.partition;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.values.allowance.Allowance;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Gives out the {@link PartitionChanges} of a node's tables, to one statement at a time for each table. For any thread. */
public final class Partitions {
    private final ReplicaContext context;
    private final Set<UUID> busy = ConcurrentHashMap.newKeySet();

    public Partitions(ReplicaContext context) {
        this.context = context;
    }

    /** Waits for the table's command lock, resolves what an earlier command left, and runs the command. */
    public void run(PartitionTable table, Allowance allowance, Duration maxWait, Consumer<PartitionChanges> work) {
        CommandContext command = new CommandContext(context, allowance,
                maxWait);
        UUID tableId = table.replica().tableId();
        command.repeat(() -> {
            if (!busy.add(tableId)) {
                throw new RetriableException("another partition command is running on " + table.name());
            }
        });
        try {
            if (!table.replica().standing().isOnItsOwn()) { // else only FREEZE and UNFREEZE can succeed, which need nothing resolved
                command.detachedOf(table)
                        .settle(token -> command.jointCommit(table, token).settle(command.deadline()));
            }
            work.accept(new PartitionChanges(command, table));
        } finally {
            busy.remove(tableId);
        }
    }
}
