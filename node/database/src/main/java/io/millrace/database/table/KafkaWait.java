package io.millrace.database.table;

import io.millrace.catalog.ddl.LoggedCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.log.TableGoneException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.ConfirmedRead;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.kafka.KafkaAccess;
import io.millrace.database.table.kafka.KafkaFeed;
import io.millrace.database.table.kafka.KafkaFeeds;
import io.millrace.ingest.consume.Hindrance;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.replica.TableReplica;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes one statement wait until its tables have the messages that their topics hold. For each table:
 * <ol>
 * <li>Ask the brokers where the topics end, for every Kafka table whose rows reach it.
 * <li>Ask the owners to flush, until the ledgers have reached those ends. Only a ledger proves a commit, so a lost call or a change of
 * owner costs time and no row.
 * <li>Apply the statements that have changed the table, since a message may have brought a column.
 * <li>Apply the table's log to its end, and fetch its parts. The replicas of other shards do that for their fragments.
 * </ol>
 * For the threads that analyse the statement, one at a time.
 */
public final class KafkaWait {
    private static final Duration BROKER_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration ASK_AGAIN = Duration.ofMillis(500);
    /** A consumer's state may be a moment old, as just after SYSTEM START. */
    private static final int LASTING_ANSWERS = 4;

    private final KafkaWaits node;
    private final StorageServices storage;
    private final Ledgers ledgers;
    private final QueryContext statement;
    /** The tables that were waited for, Kafka tables among them. */
    private final Set<UUID> done = new HashSet<>();
    private @Nullable Deadline deadline;
    private Duration timeout = Duration.ZERO;
    /** What the statement is waiting for. */
    private String obstacle = "";

    KafkaWait(KafkaWaits node, StorageServices storage, Ledgers ledgers, QueryContext statement) {
        this.node = node;
        this.storage = storage;
        this.ledgers = ledgers;
        this.statement = statement;
    }

    /**
     * @param limit that of the first call counts
     * @throws UserException UNFINISHED (341) if a pipeline is paused or blocked, TIMEOUT_EXCEEDED (159) after the limit
     */
    public synchronized void await(QualifiedName table, Duration limit) {
        if (deadline == null) {
            deadline = Deadline.after(storage.ticker(), limit);
            timeout = limit;
        }
        KafkaFeeds feeds = node.feeds();
        TableEntry storing = storing(feeds.catalog(), table).orElse(null);
        if (storing != null && storing.kind() != TableKind.KAFKA) {
            awaitViews(storing, feeds.catalog(), limit);
        }
        if (storing == null || storing.kind() == TableKind.KAFKA || feeds.feeding(storing.name()).isEmpty()
                || !done.add(storing.uuid())) {
            return;
        }
        try {
            await(table, storing, feeds);
        } catch (UserException e) {
            statement.checkRunning();
            if (feeds.feeding(storing.name()).stream().allMatch(this::isVisible)) {
                throw e;
            }
            throw new UserException(e.code(), "The wait for a Kafka table has failed, and user "
                    + statement.principal().user() + " may not see that table. Its state is in system.kafka_pipelines");
        }
    }

    /** Waits for each incremental view that writes to the table: first for the tables that it reads, and then for a round. */
    private void awaitViews(TableEntry table, Catalog catalog, Duration limit) {
        List<TableEntry> views = catalog.tables()
                .filter(view -> view.isIncremental() && !view.isDetached())
                .filter(view -> Stream.concat(view.target().stream(), view.refresh().orElseThrow().changesTo().stream())
                        .anyMatch(name -> storing(catalog, name).equals(Optional.of(table))))
                .toList();
        for (TableEntry view : views) {
            if (done.add(view.uuid())) {
                ViewSources.allOf(view, catalog).forEach(source -> await(source, limit));
                Optional<Hindrance> hindrance = repeat("A view",
                        () -> Optional.of(node.views().await(view, Objects.requireNonNull(deadline), statement)));
                if (hindrance.isPresent()) {
                    obstacle = "The query waits for "
                            + (statement.principal().maySee(view.database(), view.name().name()) ? "view " + view.name()
                                    : "a view")
                            + ", which " + hindrance.get().text() + ". See system.view_refreshes";
                    throw hindrance.get().isLasting()
                            ? new UserException(ErrorCode.UNFINISHED, obstacle + ", or set wait_for_kafka = 0")
                            : timedOut();
                }
            }
            storage.replicas().find(table.uuid()).ifPresent(replica -> catchUp(table, replica));
        }
    }

    private boolean isVisible(KafkaFeed feed) {
        return statement.principal().maySee(feed.table().database(), feed.name().name());
    }

    private void await(QualifiedName named, TableEntry storing, KafkaFeeds feeds) {
        if (storing.kind() == TableKind.ICEBERG) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "wait_for_kafka does not wait for the Iceberg table "
                    + storing.name() + ", which commits at its own pace");
        }
        storage.rescue().requireOff();
        Map<KafkaFeed, List<SourceRange>> ends = new LinkedHashMap<>();
        for (KafkaFeed feed : feeds.feeding(storing.name())) {
            if (done.add(feed.table().uuid())) {
                KafkaAccess topics = node.access(feed)
                        .orElseThrow(() -> stopped(feed, "is detached, or cannot be opened"));
                if (node.differsByNode(feed)) {
                    throw new UserException(ErrorCode.NOT_IMPLEMENTED, "wait_for_kafka does not wait for Kafka table "
                            + feed.name() + ", whose topics or brokers have the macro {shard} or {replica}");
                }
                ends.put(feed, repeat(feed, () -> Optional.of(topics.ends(remaining(BROKER_TIMEOUT))))); // step 1
            }
        }
        ends.forEach((feed, ranges) -> awaitLedgers(feed, ranges, feeds.isConsumed(feed))); // step 2
        awaitDefinitions(List.of(named, storing.name())); // step 3
        // A mirror replaces its table when the key changes.
        TableEntry current = storing(node.applied(), named).orElse(storing);
        storage.replicas()
                .find(current.uuid())
                .ifPresentOrElse(replica -> catchUp(current, replica), // step 4
                        // A table in memory gets its rows after the commit.
                        () -> feeds.feeding(storing.name())
                                .forEach(feed -> repeat(feed, () -> Optional.of(feed)
                                        .filter(_ -> node.awaitBlocksInFlight(feed, remaining(ASK_AGAIN))))));
    }

    /** It does not wait for statements about other tables, which may take long. */
    private void awaitDefinitions(List<QualifiedName> tables) {
        String subject = "The definition of " + tables.getFirst();
        LoggedCatalog.End end = repeat(subject, () -> Optional.of(node.confirmed()));
        obstacle = subject + " has changed, and this node has not applied that yet";
        var _ = repeat(subject, () -> Optional.of(node.applied())
                .filter(applied -> applied.ddlIndex() >= end.changeIndex()
                        || tables.stream().allMatch(name -> applied.entry(name).equals(end.catalog().entry(name)))));
    }

    /** The table that has the rows: behind a materialized view, a Distributed or a Buffer table. */
    private static Optional<TableEntry> storing(Catalog catalog, QualifiedName table) {
        Set<QualifiedName> seen = new HashSet<>();
        Optional<TableEntry> entry = catalog.attached(table);
        while (entry.flatMap(TableEntry::passesTo).filter(seen::add).isPresent()) {
            entry = entry.flatMap(TableEntry::passesTo).flatMap(catalog::attached);
        }
        return entry;
    }

    private void awaitLedgers(KafkaFeed feed, List<SourceRange> ranges, boolean isConsumed) {
        boolean isShared = node.access(feed).filter(open -> open.settings().reading().share().isSet()).isPresent();
        LedgerGoal goal = new LedgerGoal(ranges, feed.groupNames(), isShared);
        for (int lastingCount = 0;;) {
            goal.update(repeat(feed, () -> Optional.of(read(feed, goal.topics()))));
            if (goal.isReached()) {
                return;
            }
            if (!isConsumed) {
                throw stopped(feed, "has no attached materialized view");
            }
            Optional<Hindrance> hindrance = node.flush(feed, goal.open(), goal::mayBeOwner, statement::checkRunning);
            obstacle = "Kafka table " + feed.name() + " "
                    + hindrance.map(Hindrance::text).orElse("has no consumer that answers");
            lastingCount = hindrance.filter(Hindrance::isLasting).isPresent() ? lastingCount + 1 : 0;
            if (lastingCount == LASTING_ANSWERS) {
                throw stopped(feed, hindrance.orElseThrow().text());
            }
            if (quickly().await(Deadline.after(storage.ticker(), remaining(ASK_AGAIN)), () -> isReached(goal),
                    statement::checkRunning)) {
                return;
            }
            requireTime();
        }
    }

    private Map<LedgerKey, LedgerState> read(KafkaFeed feed, Set<String> topics) {
        Map<LedgerKey, LedgerState> found = new HashMap<>();
        feed.groupNames().forEach(group -> found.putAll(ledgers.readGroup(group, topics::contains)));
        return found;
    }

    /** Reads only the ledgers that were behind. After a failure, the next round reads them all and reports it. */
    private boolean isReached(LedgerGoal goal) {
        try {
            goal.update(ledgers.readAll(goal.behind()));
        } catch (RetriableException e) {
            obstacle = String.valueOf(e.getMessage());
        }
        return goal.isReached();
    }

    private void catchUp(TableEntry table, TableReplica replica) {
        String subject = "Table " + table.name();
        long end = repeat(subject, () -> Optional.of(storage.context().fence().readSettled(() -> {
            ConfirmedRead.passThroughLeader(storage.context().znodes()); // the ledgers may have been read in another session
            long applied = replica.view().appliedIndex();
            return replica.log().hasNothingAbove(applied) ? applied : replica.changes().endOfLog();
        })));
        obstacle = subject + " lacks parts on this node; see system.replication_queue";
        var _ = repeat(subject, () -> Optional.of(end)
                .filter(last -> replica.changes().holds(Long.MIN_VALUE, last)
                        && !replica.storage().swap().isPending()));
    }

    private <T> T repeat(KafkaFeed feed, Supplier<Optional<T>> attempt) {
        return repeat("Kafka table " + feed.name(), attempt);
    }

    private <T> T repeat(String subject, Supplier<Optional<T>> attempt) {
        Retry retry = quickly();
        while (true) {
            statement.checkRunning();
            try {
                Optional<T> result = attempt.get();
                if (result.isPresent()) {
                    return result.get();
                }
            } catch (RetriableException e) {
                obstacle = subject + ": " + e.getMessage();
            } catch (TableGoneException e) {
                throw new UserException(ErrorCode.UNKNOWN_TABLE, subject + " is gone from ZooKeeper", e);
            }
            if (!retry.pause(Objects.requireNonNull(deadline))) {
                throw timedOut();
            }
        }
    }

    private static Retry quickly() {
        return Retry.doubling(Duration.ofMillis(1), Duration.ofMillis(20));
    }

    private Duration remaining(Duration most) {
        return Duration.ofNanos(Math.clamp(Objects.requireNonNull(deadline).remainingNs(), 1_000_000, most.toNanos()));
    }

    private void requireTime() {
        if (Objects.requireNonNull(deadline).isPassed() || Thread.currentThread().isInterrupted()) {
            throw timedOut();
        }
    }

    private UserException timedOut() {
        return new UserException(ErrorCode.TIMEOUT_EXCEEDED, "The messages from Kafka are not all visible after "
                + timeout.toMillis() + " ms (wait_for_kafka_timeout_ms). " + obstacle);
    }

    private static UserException stopped(KafkaFeed feed, String why) {
        return new UserException(ErrorCode.UNFINISHED, "The query waits for Kafka table " + feed.name() + ", which "
                + why + ". See system.kafka_pipelines, or set wait_for_kafka = 0");
    }
}
