package io.millrace.database.table.outbox;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.log.TableGoneException;
import io.millrace.coordination.replica.ReplicaRegistry;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the transaction that drops tables prove that their outboxes are empty in every shard. It freezes the head of each outbox's log as a
 * job does, so that writers wait, and then reads from ZooKeeper that no part is left. The transaction ends each freeze at the version that
 * was read. A writer that has waited too long ends the freeze itself, which changes that version and fails the transaction. Senders go on
 * meanwhile. Owned by the statement's thread, which closes it.
 */
public final class OutboxFreeze implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OutboxFreeze.class);
    /** The time for the last parts to leave and for a replica to publish that. It is shorter than {@link JobMarks#LONGEST_FREEZE}. */
    private static final Duration EMPTYING_TIMEOUT = Duration.ofSeconds(3);
    private static final int MAX_TRIES = 20;

    private record ShardOutbox(TableEntry owner, String shard) {
        TablePath path() {
            return TablePath.of(Outbox.idOf(owner.uuid()), shard);
        }
    }

    private final StorageServices storage;
    private final Znodes znodes;
    private final String freeze = "drop/" + UUID.randomUUID();
    private final Set<TablePath> frozen = new HashSet<>();

    public OutboxFreeze(StorageServices storage) {
        this.storage = storage;
        this.znodes = storage.context().znodes();
    }

    /** Returns the tables with an outbox that a change of the catalog drops or replaces, detached ones included. */
    public static List<TableEntry> dropped(Catalog before, Catalog after) {
        Set<UUID> kept = after.tables().map(TableEntry::uuid).collect(Collectors.toSet());
        return before.tables()
                .filter(table -> table.kind().has(TableKind.Feature.OUTBOX) && !kept.contains(table.uuid()))
                .toList();
    }

    /**
     * Returns the operations for a transaction that drops these tables directly after this catalog. After a conflict, ask again.
     *
     * @throws UserException TABLE_WAS_NOT_DROPPED (305) if an outbox may have unsent rows
     * @throws RetriableException ZooKeeper does not answer
     */
    public List<ZnodeOp> ops(Catalog before, List<TableEntry> tables) {
        if (tables.isEmpty()) {
            return List.of();
        }
        List<ZnodeOp> ops = new ArrayList<>(storage.topologies().checkOfShards());
        Topology topology = storage.topologies().fresh();
        Set<QualifiedName> written = before.tables()
                .flatMap(each -> each.passesTo().stream())
                .collect(Collectors.toSet());
        List<ShardOutbox> present = new ArrayList<>();
        for (TableEntry table : tables) {
            // Only a view or a forwarding table creates the outbox of a Kafka table, and most of those tables have none.
            boolean mayGetOutbox = table.kind() != TableKind.KAFKA || written.contains(table.name());
            Set<String> absent = new TreeSet<>();
            for (Shard shard : topology.withEmptied().toList()) {
                ShardOutbox outbox = new ShardOutbox(table, shard.name());
                Optional<Versioned<LogHead>> head = freeze(outbox.path());
                if (head.isPresent()) {
                    present.add(outbox);
                    // Jobs, refreshes and nodes of format level 8 do not check the DDL log, but they all respect this mark.
                    ops.addAll(LogHead.mark(outbox.path(), head.get(),
                            head.get().value().jobs().thawed().withViewsSince(before.ddlIndex() + 1)));
                } else if (mayGetOutbox) {
                    absent.add(firstMissing(outbox.path().log()));
                }
            }
            absent.forEach(path -> ops.addAll(ZnodeOp.requireAbsent(path)));
        }
        awaitEmpty(present, topology);
        return ops;
    }

    /** Returns the head as it is while frozen; empty if the shard has no outbox. The freeze of another statement serves as well. */
    private Optional<Versioned<LogHead>> freeze(TablePath log) {
        for (int tries = 0; tries < MAX_TRIES; tries++) {
            Optional<Versioned<LogHead>> head = new Tables(znodes).head(log);
            if (head.isEmpty() || head.get().value().jobs().isFrozen()) {
                return head;
            }
            frozen.add(log);
            try {
                znodes.multi(LogHead.mark(log, head.get(), head.get().value().jobs().withFreeze(freeze)));
            } catch (ZnodeConflictException | UnknownOutcomeException e) {
                LOG.debug("The head of {} is read again: {}", log, e.getMessage());
            }
        }
        throw new RetriableException("the outbox at " + log + " was not frozen in " + MAX_TRIES + " tries");
    }

    /** Returns the topmost znode of a path that does not exist, or else the path itself. */
    private String firstMissing(String path) {
        String parent = path.substring(0, path.lastIndexOf('/'));
        return parent.isEmpty() || znodes.exists(parent) ? path : firstMissing(parent);
    }

    private void awaitEmpty(List<ShardOutbox> outboxes, Topology topology) {
        Deadline deadline = Deadline.after(storage.ticker(), EMPTYING_TIMEOUT);
        Retry retry = Retry.doubling(Duration.ofMillis(2), Duration.ofMillis(100));
        for (ShardOutbox outbox : outboxes) {
            while (mayHaveParts(outbox)) {
                if (!retry.pause(deadline)) {
                    throw refusal(outbox.owner(), topology.withEmptied()
                            .filter(shard -> shard.name().equals(outbox.shard()))
                            .findFirst()
                            .orElseThrow());
                }
            }
        }
    }

    private boolean mayHaveParts(ShardOutbox outbox) {
        try {
            return new ReplicaRegistry(znodes, outbox.path()).mayHaveParts();
        } catch (TableGoneException deletedMeanwhile) {
            return false; // the transaction then fails on its head, and the statement is checked again
        }
    }

    private static UserException refusal(TableEntry table, Shard shard) {
        OutboxKind kind = table.kind() == TableKind.KAFKA ? OutboxKind.TOPIC : OutboxKind.LAKE;
        String name = SqlText.name(table.name());
        String unsent = "unsent " + kind.items + " of table " + name;
        String cause = shard.liveNodes().isEmpty()
                ? "No node of shard " + shard.name() + " runs, and it may have " + unsent + ". Start one"
                : "Shard " + shard.name() + " has " + unsent + (table.isDetached()
                        ? ", which is detached. Run ATTACH TABLE " + name
                        : "; see " + kind.statusTable + " on its nodes. Try again later");
        return new UserException(ErrorCode.TABLE_WAS_NOT_DROPPED, "Nothing was dropped. " + cause + switch (kind) {
            case TOPIC -> ". While the table runs there, they are sent, and TRUNCATE TABLE " + name
                    + " on a node of that shard discards them";
            case LAKE -> ", or discard them with DROP TABLE " + name + " " + kind.howToDiscard(name);
        });
    }

    /** Ends the freezes that no transaction has ended. If that fails, the next writer does it. */
    @Override
    public void close() {
        for (TablePath log : frozen) {
            try {
                new Tables(znodes).head(log)
                        .filter(head -> head.value().jobs().freeze().equals(freeze))
                        .ifPresent(head -> znodes.multi(LogHead.mark(log, head, head.value().jobs().thawed())));
            } catch (RetriableException | ZnodeConflictException | UnknownOutcomeException e) {
                LOG.info("The outbox at {} may still be frozen: {}", log, e.getMessage());
            }
        }
        frozen.clear();
    }
}
