package io.millrace.database.table;

import io.millrace.catalog.ddl.LoggedCatalog;
import io.millrace.catalog.definer.Definers;
import io.millrace.catalog.definer.ViewErrors;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.KafkaKeyTables;
import io.millrace.catalog.definition.RowFlow;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.meter.Counter;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.database.table.deduplication.Deduplicator;
import io.millrace.database.table.deduplication.KeyReplay;
import io.millrace.database.table.deduplication.KeyTableReader;
import io.millrace.database.table.deduplication.StreamIndexes;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.insert.InheritedSettings;
import io.millrace.database.table.insert.InsertPlan;
import io.millrace.database.table.insert.InsertPlanner;
import io.millrace.database.table.insert.OwnRows;
import io.millrace.database.table.insert.ShardWrites;
import io.millrace.database.table.insert.ShipmentIntake;
import io.millrace.database.table.insert.TableWriter;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.ingest.settings.DeduplicationSettings;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.ExactlyOnce;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.SubplanCache;
import io.millrace.storage.partrepair.BlockReplay;
import io.millrace.storage.shardcommit.ParticipantCall;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** The insert plans of this node: how rows get into its tables and through their views. Any thread. */
public final class InsertPlans {
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(15);
    /** Clients can combine settings without end, so beyond this many plans those with settings are not kept. */
    private static final int MAX_PLANS = 10_000;

    private final LiveTables tables;
    private final TableServices services;
    private final ShardWrites shards;
    private final StreamIndexes keyIndexes;
    private final SubplanCache subplans;
    /** The plans of the present catalog. Each is made when it is first needed. */
    private volatile Map<Purpose, Planned> plans = new ConcurrentHashMap<>();
    /** For each table that was swapped out, the UUID of the table that has taken its place. A running INSERT knows only the old UUID. */
    private final Map<UUID, UUID> successors = new ConcurrentHashMap<>();
    /** While a statement is being applied, the catalog may name tables that are closed already. */
    private volatile boolean isChanging;

    private record Purpose(UUID table, SettingValues viewSettings) {}

    /**
     * A plan, and what it was checked against.
     *
     * @param definers the definers of its views by their names, with the rights that they had then
     */
    private record Planned(InsertPlan plan, Map<String, Principal> definers) {}

    InsertPlans(LiveTables tables, TableServices services, LoggedCatalog logged) {
        this.tables = tables;
        this.services = services;
        this.shards = new ShardWrites(services.storage(), services.contexts(), logged);
        this.keyIndexes = new StreamIndexes(services.kafka().setup().keyIndexBytes(), services.kafka().meters(),
                services.storage().ticker());
        Meters meters = services.kafka().meters();
        Counter builds = meters.counter("millrace_view_cache_builds_total",
                "Join tables and sets that materialized views have built because the cache did not have them.");
        this.subplans = new SubplanCache(services.storage().merging().merges().memory(), builds::increment);
        meters.gauge("millrace_view_cache_bytes",
                "Memory of the join tables and sets that materialized views keep between blocks.", subplans::sizeBytes);
    }

    void forget() {
        subplans.clear();
        plans = new ConcurrentHashMap<>();
        shards.forget();
    }

    void noteSwap(UUID former, UUID present) {
        successors.remove(present);
        successors.put(former, present);
    }

    private UUID presentOf(UUID table) {
        UUID next = successors.get(table);
        return next == null ? table : presentOf(next);
    }

    void setChanging(boolean changing) {
        isChanging = changing;
    }

    /** Whether this catalog may name tables that are closed already. */
    public boolean isOutdated(Catalog catalog) {
        return isChanging || catalog.ddlIndex() != tables.catalog().ddlIndex();
    }

    /**
     * Waits until no statement is being applied to the tables. A consumer must not call this, because a change waits for the consumers to
     * stop.
     */
    private void awaitChange() {
        var _ = Retry.every(Duration.ofMillis(5))
                .await(Deadline.after(services.storage().ticker(), CHANGE_TIMEOUT), () -> !isChanging,
                        Allowance::checkCurrent);
    }

    public ShardWrites shards() {
        return shards;
    }

    /** From now on this node prepares the rows that writers of other shards have for it. */
    public void serveOtherShards() {
        StorageServices storage = services.storage();
        ParticipantCall.serve(storage.calls(), storage.inserter(),
                new ShipmentIntake(this::engineOf, services.server(), storage));
    }

    /**
     * Returns the table for rows that another shard sends. The result is empty if the table is dropped or detached. If only this node
     * cannot open the table, the call throws, so that the sender tries another replica.
     */
    private Optional<TableEngine> engineOf(UUID table) {
        UserException failure = tables.failures().get(table);
        if (failure != null) {
            throw new RetriableException(
                    "node " + services.storage().nodeName() + " could not open the table: " + failure.getMessage(),
                    failure);
        }
        return tables.engine(table);
    }

    /**
     * Returns the open table for an insert. It throws if this node cannot read the definition of a view that may need the rows, because
     * that view would miss them.
     */
    TableEngine writable(TableEntry entry) {
        tables.catalog().unreadableViewOf(entry.name()).ifPresent(view -> {
            String text = "Table " + entry.name() + " rejects inserts on this node, because " + view.name()
                    + " may depend on them. " + tables.reason(view).orElse("");
            throw ViewErrors.inViews(view.uuid().toString(), text, new UserException(ErrorCode.UNKNOWN_TABLE, text));
        });
        return tables.liveOf(entry);
    }

    InsertPlan planOf(TableEntry entry) {
        return planOf(entry, SettingValues.DEFAULTS);
    }

    private InsertPlan planOf(TableEntry entry, SettingValues viewSettings) {
        Map<Purpose, Planned> now = plans;
        Purpose purpose = new Purpose(entry.uuid(), viewSettings);
        Planned known = now.get(purpose);
        if (known == null || !hasPresentRights(known)) {
            // The caller's entry may have another name than this catalog knows, and views are found by name.
            Catalog current = tables.catalog();
            Map<String, Principal> definers = new ConcurrentHashMap<>();
            InsertPlan plan = planner(current,
                    name -> definers.computeIfAbsent(name, services.server().definers()::named))
                    .withViewSettings(viewSettings)
                    .plan(current.byUuid(entry.uuid()).or(() -> current.byUuid(presentOf(entry.uuid()))).orElse(entry));
            known = new Planned(plan, definers);
            if (viewSettings.isEmpty() || now.size() < MAX_PLANS) {
                now.put(purpose, known);
            }
        }
        return known.plan();
    }

    /**
     * Whether the definers of a plan's views still have the rights that the plan was checked against. That takes one lookup for each
     * definer. The rights themselves are compared only once after each change of access.
     */
    private boolean hasPresentRights(Planned known) {
        for (Map.Entry<String, Principal> then : known.definers().entrySet()) {
            Principal now;
            try {
                now = services.server().definers().named(then.getKey());
            } catch (UserException e) {
                return false; // planning says which view needs the user
            }
            if (!now.equals(then.getValue())) {
                return false;
            }
            then.setValue(now);
        }
        return true;
    }

    private InsertPlanner planner(Catalog catalog, Definers definers) {
        return new InsertPlanner(catalog, this::writable, tables, services.server().zone(), services.contexts(),
                definers).withCopies(tables.copies()).keepingIn(subplans);
    }

    public InsertPlanner planner() {
        return planner(tables.catalog());
    }

    /** @param catalog one that the tables have followed */
    public InsertPlanner planner(Catalog catalog) {
        return planner(catalog, services.server().definers());
    }

    /** Starts an insert of the node's own. */
    public TableWriter writer(TableEntry entry, TableWriter.Options options) {
        return writer(entry, options, SettingValues.DEFAULTS);
    }

    /** Starts an INSERT with these settings. @throws UserException when the table or one of its views cannot take rows */
    public TableWriter writer(TableEntry entry, TableWriter.Options options, SettingValues settings) {
        SettingValues viewSettings = InheritedSettings.of(settings, services.contexts().get().settings());
        ViewErrors errors = ViewErrors.ofStatement(tables.catalog());
        try {
            PlansOf plansOf = new PlansOf(entry, viewSettings);
            // The views of a Kafka table run when its messages are read, and not for an INSERT.
            if (entry.kind() != TableKind.KAFKA) {
                WeakOutputs.requireNone(plansOf.newest(), settings);
            }
            TableWriter writer = new TableWriter(plansOf, shards, options,
                    services.storage().ticker());
            writer.setViewErrors(errors);
            writer.setStrict(ExactlyOnce.isStrict(settings));
            return writer;
        } catch (UserException e) {
            throw errors.shown(e);
        }
    }

    private final class PlansOf implements TableWriter.Replanning {
        private volatile TableEntry table;
        private final SettingValues viewSettings;

        PlansOf(TableEntry table, SettingValues viewSettings) {
            this.table = table;
            this.viewSettings = viewSettings;
        }

        @Override
        public InsertPlan newest() {
            try {
                return planOf(table, viewSettings);
            } catch (UserException e) {
                if (e.code() != ErrorCode.UNKNOWN_TABLE) {
                    throw e;
                }
                awaitChange(); // a view may be giving way to another
                return planOf(table, viewSettings);
            }
        }

        @Override
        public boolean isOutdated(InsertPlan plan) {
            return !plan.flow().isSameIn(tables.catalog());
        }

        @Override
        public InsertPlan after(InsertPlan outdated, Deadline deadline) {
            RowFlow before = outdated.flow();
            try {
                long loggedIndex = shards.logged().known(tables.catalog()).changeIndex();
                var _ = Retry.doubling(Duration.ofMillis(1), Duration.ofMillis(50))
                        .await(deadline, () -> tables.catalog().ddlIndex() >= loggedIndex, Allowance::checkCurrent);
                InsertPlan next = newest();
                return next.flow().start().name().equals(before.start().name()) ? next : afterRename(before, next);
            } catch (RetriableException e) {
                throw new UserException(ErrorCode.TABLE_IS_READ_ONLY,
                        "The rows were not inserted, they may be sent again: " + e.getMessage(), e);
            }
        }

        /**
         * Views find their source by its name, so a renamed table may have lost or gained some. The INSERT follows its table only if that
         * changes nothing, and if it began before the statement was acknowledged. Otherwise it goes to the table that has the name now.
         */
        private InsertPlan afterRename(RowFlow before, InsertPlan renamed) {
            // A view may have been created on the former name since the plan was made. It would then miss rows that were sent to that name.
            boolean leavesViews = renamed.flow().catalog().viewsOf(before.start().name()).findAny().isPresent();
            if (!leavesViews && renamed.flow().hasSameEdgesAs(before)
                    && shards.logged().wasAwaitedAfter(before.catalog())) {
                return renamed;
            }
            table = renamed.flow()
                    .catalog()
                    .attached(before.start().name())
                    .filter(heir -> heir.kind() == before.start().kind()
                            && heir.columns().equals(before.start().columns()))
                    .orElseThrow(() -> new UserException(ErrorCode.UNKNOWN_TABLE, "Table " + before.start().name()
                            + " was renamed during the INSERT. This block and the later ones were not inserted"));
            return newest();
        }

        @Override
        public boolean explains(RuntimeException failure, InsertPlan plan) {
            // A replaced table may be dropped before this node knows that. Or it is closed for good, which looks like an outage.
            boolean isTableGone = failure instanceof UserException e && e.code() == ErrorCode.UNKNOWN_TABLE;
            if (!isTableGone && !(failure instanceof RetriableException)) {
                return false;
            }
            awaitChange();
            return missesFilledView(plan) || plan.tables()
                    .map(each -> each.entry().uuid())
                    .anyMatch(id -> successors.containsKey(id) && (isTableGone || tables.engine(id).isEmpty()));
        }

        private boolean missesFilledView(InsertPlan plan) {
            return tables.catalog()
                    .tables()
                    .filter(view -> view.history() == TableEntry.History.FILLED && !view.isDetached()
                            && !plan.runs(view.uuid()))
                    .anyMatch(view -> plan.reaches(ViewSources.of(view).orElseThrow()));
        }
    }

    /** Returns what reads a block from Kafka again, to repair parts that no replica has. */
    public BlockReplay replay() {
        KeyReplay keys = new KeyReplay();
        return (table, ranges, committedAt, taker) -> {
            boolean hasAllViews = services.storage().hasAllDefinitions().getAsBoolean();
            Catalog catalog = tables.catalog();
            Map<String, Map<LedgerKey, LedgerState>> ledgers = new HashMap<>();
            return new ViewReplay(catalog, this::writable, tables, services.server(), services.storage().nodeName(),
                    table, shards.router(), services.storage().macros().shard(),
                    kafka -> deduplicatorOf(kafka, catalog), keys, OwnRows.committed(services.storage()),
                    tables.copies().withoutReports(),
                    group -> ledgers.computeIfAbsent(group,
                            _ -> services.kafka().ledgers().readGroup(group, _ -> true)))
                    .run(ranges, committedAt, taker, hasAllViews);
        };
    }

    /** Gives back the memory that no block has needed for a while. */
    void freeIdle() {
        keyIndexes.freeIdle();
        subplans.freeIdle();
    }

    StreamIndexes keyIndexes() {
        return keyIndexes;
    }

    /**
     * Empty for a table without {@code kafka_deduplicate_by}.
     *
     * @throws RetriableException the catalog does not have the table as the engine has it
     */
    public Optional<Deduplicator> deduplicatorOf(KafkaEngine kafka, Catalog catalog) {
        return kafka.settings().reading().deduplication().map(settings -> {
            TableEntry keys = catalog.byUuid(kafka.entry().uuid())
                    .flatMap(table -> KafkaKeyTables.of(table, catalog))
                    .orElseThrow(
                            () -> new RetriableException("table " + kafka.entry().name() + " has no key table now. "
                                    + DeduplicationSettings.KEY + " must be in its own SETTINGS"));
            return new Deduplicator(kafka.key().orElseThrow(), settings.window(),
                    new KeyTableReader(keys.name(), ((MergeTreeSource) tables.liveOf(keys).rows()).replica(),
                            keyIndexes));
        });
    }
}
