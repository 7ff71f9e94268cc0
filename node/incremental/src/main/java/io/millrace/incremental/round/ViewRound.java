package io.millrace.incremental.round;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.IncrementalResults;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.replica.ReplicaRegistry;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.ViewCursor;
import io.millrace.database.refresh.IncrementalRounds;
import io.millrace.database.system.RoundState;
import io.millrace.database.table.iceberg.KeyedLake;
import io.millrace.database.table.insert.HistoryWriter;
import io.millrace.database.table.insert.InsertPlanner;
import io.millrace.database.table.insert.StagedInsert;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.incremental.shape.ChangeReceiver;
import io.millrace.incremental.shape.Planning;
import io.millrace.incremental.shape.ViewDefinition;
import io.millrace.incremental.shape.ViewShape;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** One round of a view, from its bounds to its commit. Used once. */
public final class ViewRound {

    /** A round starts over this often if rows are changed under it, before it leaves the matter to the schedule. */
    private static final int MOST_TRIES = 3;

    /** A change of columns takes up to two statements for the result, and one for a lake. */
    private static final int MOST_ALTERS = 3;
    private static final Duration PEERS_TIMEOUT = Duration.ofMinutes(2);

    private final RoundServices services;
    private final IncrementalRounds.Call call;
    private final QueryContext context;
    private final RoundState last;
    private final Cursors cursors;
    private final long startNs;
    private Map<TablePath, ViewCursor> bounded = Map.of();

    public ViewRound(RoundServices services, IncrementalRounds.Call call) {
        this.services = services;
        this.call = call;
        this.context = call.context();
        this.last = call.last();
        this.cursors = new Cursors(services.storage().context(), call.view().uuid().toString());
        this.startNs = services.storage().ticker().nanoTime();
    }

    /** Returns whether it was committed. */
    public boolean run() {
        return compute().filter(Try::sendToLake).isPresent();
    }

    /** Returns the try whose result was committed; none if the claim has ended. */
    private Optional<Try> compute() {
        for (int tries = 1;; tries++) {
            try {
                Try next = new Try(followedDefinition());
                return next.run() ? Optional.of(next) : Optional.empty();
            } catch (RetriableException | UserException e) {
                if (tries == MOST_TRIES || context.allowance().isCancelled() || cursors.areUnchanged(bounded)) {
                    throw e;
                }
            }
        }
    }

    private record Planned(ViewDefinition definition, Planning planning, Catalog catalog) {}

    /** Analyzes the view, and first gives its tables the columns that the query has now. */
    private Planned followedDefinition() {
        for (int alterCount = 0;; alterCount++) {
            Catalog catalog = services.catalog().get();
            Planning planning = new Planning(context, services.tables(), catalog);
            ViewDefinition definition = ViewDefinition.of(call.view(), catalog, planning,
                    services.tables().services().server().definers());
            List<String> actions = definition.columns().alterations(definition.keepsRows());
            if (actions.isEmpty() && IncrementalResults.hasNewColumns(definition.result())
                    && last.fingerprint().equals(definition.fingerprint())) {
                // The last round has filled them, and other replicas must have its parts first.
                services.storage().merging().merges().find(definition.result().uuid()).ifPresent(table -> {
                    table.sync(PEERS_TIMEOUT);
                    table.drops().awaitReplicas(true, PEERS_TIMEOUT);
                });
                actions = definition.columns().publications();
            }
            Optional<String> alter = actions.isEmpty()
                    ? definition.lake().flatMap(lake -> lake.alteration(definition.shape().columns()))
                    : Optional.of("ALTER TABLE " + SqlText.name(definition.result().name()) + " "
                            + String.join(", ", actions));
            if (alter.isEmpty()) {
                return new Planned(definition, planning, catalog);
            }
            if (alterCount == MOST_ALTERS) {
                throw new RetriableException("the columns of the view's table are being changed");
            }
            try {
                services.statements().accept(alter.get());
            } catch (UserException e) {
                throw e.withDetail(": while giving the " + (actions.isEmpty() ? "view's Iceberg table" : "view")
                        + " the columns that its query has now. Create it anew");
            }
        }
    }

    /** The round at one set of bounds. */
    private final class Try {

        private final ViewDefinition definition;
        private final ViewShape shape;
        private final Planning planning;
        private final ViewLogs logs;
        private final long asOfMs = services.storage().context().links().clock().millis();
        private final MergeTreeSource result;
        private RoundState committed = last;

        Try(Planned planned) {
            this.definition = planned.definition();
            this.shape = definition.shape();
            this.planning = planned.planning();
            this.logs = ViewLogs.of(call.view(), definition.result(), shape, planned.catalog(), services.storage());
            this.result = services.tables()
                    .find(definition.result().uuid())
                    .map(MergeTreeSource.class::cast)
                    .filter(open -> open.meaning().layout().schemaVersion() == definition.result().schemaVersion())
                    .orElseThrow(() -> new RetriableException("the view's table is being opened or changed"));
        }

        boolean run() {
            bounded = cursors.bound(logs.all(), last.bounds()); // step 1
            try (BoundedTables tables = new BoundedTables(services.tables(), planning.context(), logs, bounded)) {
                Optional<String> reason = reasonForFull();
                try {
                    return reason.isPresent() ? full(tables, reason.get(), false) : incrementalOrFull(tables);
                } catch (ChangeWriter.TooManyChanges e) {
                    return full(tables, reason.orElse("too many rows of the view have changed at once"), true);
                }
            }
        }

        private boolean incrementalOrFull(BoundedTables tables) {
            try {
                return incremental(tables);
            } catch (FullComputationNeeded e) {
                return full(tables, String.valueOf(e.getMessage()), false);
            }
        }

        private Optional<String> reasonForFull() {
            if (last.fingerprint().isEmpty()) {
                return Optional.of("it is the first round, or the first after a restore or a recovery");
            }
            if (!last.fingerprint().equals(definition.fingerprint())) {
                return Optional.of("the view or one of its tables has another definition");
            }
            return last.receiver().equals(definition.receiverId()) ? logs.lossOf(last.bounds(), bounded)
                    : Optional.of("the table after TO is a new one, or has other columns");
        }

        private boolean incremental(BoundedTables tables) {
            try (RowSets sets = new RowSets(planning)) {
                AffectedRows affected = null;
                try {
                    affected = AffectedRows.ofRoot(shape, tables, sets); // step 2
                    if (affected.of(shape.root()).isEmpty()) {
                        return commit(last.version(), last.rowCount(), Optional.empty(), 0, List.of());
                    }
                    StoredRows stored = stored(tables);
                    return write(new Computation(shape, tables, stored, sets).incremental(affected), stored, sets,
                            last.version(), Optional.empty(), false); // step 3
                } catch (UserException e) {
                    throw judged(e, Optional.ofNullable(affected), tables);
                }
            }
        }

        /**
         * A round also computes expressions for rows that the whole query never meets, such as replaced versions. So an error stands only if a
         * present row causes it. Otherwise the whole query decides.
         */
        private RuntimeException judged(UserException e, Optional<AffectedRows> affected, BoundedTables tables) {
            if (e.code() == ErrorCode.MEMORY_LIMIT_EXCEEDED) {
                return new FullComputationNeeded("the changed rows do not fit in memory");
            }
            if (!HistoryWriter.isOfValue(e)) {
                return e;
            }
            return affected
                    .flatMap(rows -> new FailingRows(shape, tables, planning)
                            .amongRows(RowSets.of(rows.of(shape.root()).after())))
                    .<RuntimeException> map(named -> named)
                    .orElseGet(() -> new FullComputationNeeded("an expression has failed with " + e.code()));
        }

        /** @param isSwap whether to write all rows, because the difference is known to be large */
        private boolean full(BoundedTables tables, String reason, boolean isSwap) {
            // Each table is opened before the first is read, so that a change of rows during a long query does not end the round.
            shape.sources().forEach(source -> tables.open(source.stored(), BoundedTables.Rows.AFTER));
            StoredRows stored = stored(tables);
            try (RowSets sets = new RowSets(planning)) {
                Computation computation = new Computation(shape, tables, stored, sets);
                try {
                    long highestVersion = stored.highestVersion(sets);
                    return write(computation.full(), stored, sets, Math.max(last.version(), highestVersion),
                            Optional.of(reason), isSwap || highestVersion == 0);
                } catch (UserException e) {
                    FailingRows failing = new FailingRows(shape, tables, planning);
                    throw !HistoryWriter.isOfValue(e) ? e
                            : failing.amongRows(tables.current(shape.root(), BoundedTables.Rows.AFTER))
                                    .or(() -> shape.grouping()
                                            .flatMap(_ -> failing.amongGroups(
                                                    new ResultRows(shape, planning).groups(computation.allRows()))))
                                    .orElse(e);
                }
            }
        }

        private StoredRows stored(BoundedTables tables) {
            return new StoredRows(tables.open(result, BoundedTables.Rows.AFTER), definition.columns(), planning);
        }

        /** The version is the time where that is higher, so that a receiver gets rising ones also after the view is restored or created anew. */
        private boolean write(Computation.Compared rows, StoredRows stored, RowSets sets, long highestVersion,
                Optional<String> reason, boolean isSwap) {
            long version = Math.max(highestVersion + 1, asOfMs);
            InsertPlanner planner = services.tables().inserts().planner();
            Optional<ChangeWriter.Target> target = definition.receiver()
                    .map(receiver -> new ChangeWriter.Target(receiver, planner.planTarget(receiver.table()),
                            isNew(receiver)));
            try (ChangeWriter writer = new ChangeWriter(call, sets, definition.columns(), version, isSwap,
                    planner.planWhole(definition.result()), target)) {
                Difference difference = new Difference(stored, sets, writer);
                difference.write(rows, definition.immutable()); // step 4
                long uncompared = reason.isPresent() ? 0 : last.rowCount() - difference.shownBefore();
                List<StagedInsert> inserts = writer.finish();
                return commit(inserts.isEmpty() ? highestVersion : version, uncompared + difference.shownNow(), reason,
                        writer.changedRows(), inserts);
            }
        }

        /** After a restore of the result, no round says what the receiver has got of it. Only a table without rows certainly has nothing. */
        private boolean isNew(ChangeReceiver receiver) {
            if (definition.isOfThisResult(last.receiver())) {
                return !last.receiver().equals(definition.receiverId());
            }
            ReplicaContext node = services.storage().context();
            // A restored replica has its parts before it has published them.
            return services.storage()
                    .replicas()
                    .find(receiver.storing().uuid())
                    .filter(replica -> receiver.storing().kind() == TableKind.MERGE_TREE
                            && replica.storage().partSet().isEmpty())
                    .isPresent()
                    && ViewLogs
                            .pathsOf(receiver.storing(), services.storage().topologies().current(), services.storage())
                            .stream()
                            .noneMatch(log -> node.fence()
                                    .readSettled(new ReplicaRegistry(node.znodes(), log)::mayHaveParts));
        }

        private boolean commit(long version, long rowCount, Optional<String> reason, long changedRows,
                List<StagedInsert> inserts) {
            Map<String, Long> bounds = bounded.entrySet()
                    .stream()
                    .collect(
                            Collectors.toMap(each -> each.getKey().path(), each -> each.getValue().bounds().getLast()));
            long durationMs = Duration.ofNanos(services.storage().ticker().nanoTime() - startNs).toMillis();
            committed = last.at(definition.fingerprint(), bounds, definition.receiverId(), version, asOfMs)
                    .withRows(last.epochMs() == 0 || logs.mayHaveOlderRows(last.bounds(), bounded)
                            ? Math.max(asOfMs, last.epochMs() + 1)
                            : last.epochMs(), rowCount)
                    .counting(reason, durationMs, context.readRows(), changedRows);
            return definition.lake().isPresent() ? call.commitAndGoOn(committed, inserts)
                    : call.commit(committed, inserts); // step 5
        }

        /** Step 6. Returns false if the claim has ended. */
        boolean sendToLake() {
            return definition.lake().map(lake -> {
                try (LakeRows rows = LakeRows.open(definition, lake, committed, result, planning, services.storage())) {
                    services.tables()
                            .engine(lake.table().uuid())
                            .filter(open -> open.entry().equals(lake.table()))
                            .map(KeyedLake.class::cast)
                            .orElseThrow(() -> new RetriableException(
                                    "table " + lake.table().name() + " is detached, or is being changed"))
                            .upsert(rows);
                }
                return call.commit(committed, List.of());
            }).orElse(true);
        }
    }
}
