package io.millrace.database.table;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.TableGoneException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.remote.CurrentNames;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.ExactlyOnce;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingKey;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.storage.replica.ReplicaLag;
import io.millrace.storage.replica.TableReplica;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Makes sure that what one statement reads from this node's replicas is current, or says that it is not.
 *
 * <p>A query of a table itself asks ZooKeeper nothing, and may lack the blocks of the last seconds. It gets a notice if the replica is
 * further behind, or cannot tell. A query of the whole cluster, and any query with {@code exactly_once = 'strict'}, first catches up with
 * the table's log. On several shards, the replicas that are asked do the same for their fragments. Thread-safe.
 */
public final class CurrentReplicas {
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(5);
    /** This is enough for a replica that was just opened, or whose process has stood still, to read its log and fetch a small part. */
    private static final Duration LOOK_TIMEOUT = Duration.ofSeconds(1);

    private static final String REPLACED = "has not applied the statement that replaces";

    private final StorageServices storage;
    private final CurrentNames names;
    private final Principal reader;
    /** For each table that was checked, whether that check has caught up with the log. */
    private final Map<UUID, Boolean> checked = new ConcurrentHashMap<>();
    private volatile boolean hasCheckedShards;

    /** @param reader who gets the answer, and is not told the names of tables that only a view's definer may see */
    public CurrentReplicas(StorageServices storage, CurrentNames names, Principal reader) {
        this.names = names;
        this.storage = storage;
        this.reader = reader;
    }

    /** @throws UserException ALL_REPLICAS_ARE_STALE (369) if the replica is behind and the statement does not accept that */
    public void require(TableDefinition table, QueryContext context) {
        boolean isStrict = ExactlyOnce.isStrict(context.settings());
        boolean isOfCluster = context.usage().readsOwnShardAsCluster();
        boolean catchesUp = isStrict || isOfCluster;
        Boolean earlier = checked.get(table.uuid());
        TableReplica replica = storage.replicas().find(table.uuid()).orElse(null);
        if (replica == null || (earlier != null && (earlier || !catchesUp))) {
            return;
        }
        Optional<String> lack = lackOf(table, replica, catchesUp, context);
        if (lack.isPresent()) {
            String text = "node " + storage.nodeName() + " " + lack.get() + " "
                    + (reader.maySee(table.database(), table.name()) ? table.fullName()
                            : "a table that the query reads");
            Optional<String> refusal = isStrict ? Optional.of(ExactlyOnce.STRICT_TEXT + " refuses such an answer")
                    : isOfCluster ? whyNotStale(context) : Optional.empty();
            if (refusal.isPresent()) {
                throw new UserException(ErrorCode.ALL_REPLICAS_ARE_STALE,
                        "The answer could be incomplete: " + text + ". "
                                + refusal.get() + ". Send the query to another node, or try again later");
            }
            context.notice("The answer may be incomplete: " + text);
        }
        checked.put(table.uuid(), catchesUp);
    }

    private static Optional<String> whyNotStale(QueryContext context) {
        SettingKey<Boolean> fallback = QuerySettings.FALLBACK_TO_STALE_REPLICAS_FOR_DISTRIBUTED_QUERIES;
        if (!context.mayBePartial()) {
            return Optional.of("The result would be stored, so it must be whole");
        }
        return context.settings().get(fallback) ? Optional.empty() : Optional.of(fallback + " is 0");
    }

    /** Returns the middle of a sentence between the node's name and the table's; empty if the replica is current enough. */
    private Optional<String> lackOf(TableDefinition table, TableReplica replica, boolean catchesUp,
            QueryContext context) {
        if (storage.rescue().isOn() || !storage.context().znodes().sessionState().isConnected()) {
            return Optional.of("has no connection to ZooKeeper, so it may lack the latest rows of");
        }
        try {
            return catchesUp ? catchUp(table, replica, context) : lagOf(table, replica, context);
        } catch (RetriableException | TableGoneException e) {
            return Optional.of("cannot read the log (" + e.getMessage() + ") of");
        }
    }

    private Optional<String> lagOf(TableDefinition table, TableReplica replica, QueryContext context) {
        ReplicaLag lag = replica.lag();
        boolean mayHaveMissedStatements = !lag.knowsLog() || !storage.hasAllDefinitions().getAsBoolean();
        if (!lag.knowsLog() || (lag.hasKeptUp() && !lag.showsRepeatedBlocks())) {
            var _ = await(LOOK_TIMEOUT, () -> lag.hasKeptUp() && lag.showsRepeatedBlocks(), context);
        }
        if (!lag.hasKeptUp()) {
            return Optional.of("is more than " + lag.limit().toSeconds() + " s behind in");
        }
        if (mayHaveMissedStatements && names.isReplaced(table)) {
            return Optional.of(REPLACED);
        }
        return lag.showsRepeatedBlocks() ? Optional.empty()
                : Optional.of("has acknowledged a repeated INSERT, and has not fetched all parts of");
    }

    private Optional<String> catchUp(TableDefinition table, TableReplica replica, QueryContext context) {
        if (names.isReplaced(table)) {
            return Optional.of(REPLACED);
        }
        if (!hasCheckedShards) {
            if (context.usage().readsOwnShardAsCluster() && !storage.topologies().fresh().isOneShard()) {
                throw new UserException(ErrorCode.ALL_REPLICAS_ARE_STALE,
                        "The query began on a cluster of one shard, and the cluster has more now. Repeat the query");
            }
            hasCheckedShards = true;
        }
        long applied = replica.view().appliedIndex();
        long end = replica.log().hasNothingAbove(applied) ? applied : replica.changes().endOfLog();
        // A part that has been missing for long is not waited for, or each query would wait for a node that is dead.
        boolean isStuck = replica.lag().knowsLog() && !replica.lag().hasKeptUp();
        return await(isStuck ? Duration.ZERO : CATCH_UP_TIMEOUT,
                () -> replica.awaitApplied(end, replica.deadline(Duration.ZERO)) && replica.showsUpTo(end), context)
                        ? Optional.empty()
                        : Optional.of("has not fetched all parts of");
    }

    private boolean await(Duration timeout, BooleanSupplier condition, QueryContext context) {
        return Retry.doubling(Duration.ofMillis(1), Duration.ofMillis(50))
                .await(Deadline.after(storage.ticker(), timeout), condition, context::checkRunning);
    }
}
