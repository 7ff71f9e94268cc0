package io.millrace.backup.restore;

import io.millrace.backup.format.BackupReader;
import io.millrace.backup.load.Addition;
import io.millrace.backup.load.RowLoader;
import io.millrace.backup.offsets.OffsetPlan;
import io.millrace.backup.offsets.OffsetPlanner;
import io.millrace.backup.offsets.RestoredGroups;
import io.millrace.backup.operation.BackupWatch;
import io.millrace.backup.operation.RestoreSettings;
import io.millrace.backup.plan.PlanLine;
import io.millrace.backup.plan.PlanLine.Severity;
import io.millrace.backup.plan.PresentRows;
import io.millrace.backup.plan.RestorePlan;
import io.millrace.backup.plan.RestorePlanner;
import io.millrace.backup.plan.RestoreRequest;
import io.millrace.backup.plan.RestoredTable;
import io.millrace.catalog.ddl.StagingLog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.StagingStep;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.coordination.failure.RequestTooLargeException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.ShardState;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.cut.FeedingTables;
import io.millrace.database.session.UserErrors;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.kafka.LentCredentials;
import io.millrace.database.table.newfield.LentAlters;
import io.millrace.database.table.outbox.OutboxFreeze;
import io.millrace.sql.settings.ExactlyOnce;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps of one RESTORE. Used once, by the thread of its statement or operation. */
final class RestoreRun {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreRun.class);
    /** Of the 1 MiB that ZooKeeper takes in one request. */
    private static final long TRANSACTION_BYTES = 800 << 10;
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);
    /** How long a shard may not answer, or concurrent statements may cause conflicts, before the RESTORE fails. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    /** The shorter timeout for the time before staging, when no work would be lost. */
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(3);

    private static final int EARLY_NOTICES = 8;
    private static final String OF_BACKUP = "backup";

    record Services(LiveTables tables, TableServices ofTables, StagingLog log, RowSurvey survey, RowLoader loader) {}

    private final Services services;
    private final StorageServices storage;
    private final RestoreRequest request;
    private final RestoreSettings settings;
    private final Duration timeout;
    private final boolean dropsAtOnce;
    private final boolean isStrict;
    private final BackupReader reader;
    private final BackupWatch watch;
    private final OpenBackup source;
    private final OffsetPlanner offsets;
    private final PlanNeeds needs;
    /** Those that take rows. */
    private final List<String> shards;
    private Set<UUID> held = Set.of();

    RestoreRun(Services services, Restores.Request wanted, BackupReader reader, QueryContext context,
            BackupWatch watch) {
        this.services = services;
        this.storage = services.ofTables().storage();
        storage.rescue().requireOff();
        this.settings = wanted.settings();
        this.timeout = wanted.timeout();
        this.request = new RestoreRequest(UUID.randomUUID(), wanted.elements(), settings,
                context.settings().get(QuerySettings.MAX_TABLE_SIZE_TO_DROP),
                context.settings().get(QuerySettings.MAX_PARTITION_SIZE_TO_DROP), context.principal(),
                services.tables().principals().config());
        this.needs = new PlanNeeds(context.principal(), reader.manifest(), wanted.statementNeeds());
        this.dropsAtOnce = context.settings().get(QuerySettings.DATABASE_ATOMIC_WAIT_FOR_DROP_AND_DETACH_SYNCHRONOUSLY);
        this.isStrict = ExactlyOnce.isStrict(context.settings());
        this.reader = reader;
        this.watch = watch;
        this.source = new OpenBackup(reader, new RestoredGroups(reader.manifest().withFeeders(),
                services.log().current(timeout), settings.kafkaGroupName(), services.tables().collections()),
                storage.macros(), storage.policies(), context);
        this.offsets = new OffsetPlanner(services.ofTables(), reader.manifest(), settings, watch);
        this.shards = activeShards();
    }

    /** @param kafka empty if the plan refuses: offsets would be planned for tables that do not come */
    record Planned(RestorePlan plan, Optional<OffsetPlan> kafka) {
        List<PlanLine> lines() {
            return kafka.map(OffsetPlan::lines).map(plan::withLines).orElse(plan).lines();
        }
    }

    List<PlanLine> dryRun() {
        return shown(judged(plan().lines()));
    }

    // step 1
    private Planned plan() {
        watch.phase("planning");
        RestorePlan plan = planDefinitions(false).withLines(reader.manifest()
                .notices()
                .stream()
                .map(text -> PlanLine.notice(OF_BACKUP, reader.place().text(), "The BACKUP said: " + text))
                .toList());
        needs.check(plan);
        new LentCredentials(services.ofTables()).check(request.author(), plan.before(), plan.after());
        new LentAlters(services.ofTables()).check(request.author(), plan.before(), plan.after());
        if (refusals(plan.lines()).isEmpty()) {
            plan = plan
                    .withLines(
                            new RunnableCheck(services.tables(), services.ofTables(), plan, request.author()).lines())
                    .withLines(services.loader().check(plan, reader, settings));
        }
        return new Planned(plan, refusals(plan.lines()).isEmpty() ? Optional.of(planOffsets(plan)) : Optional.empty());
    }

    private OffsetPlan planOffsets(RestorePlan plan) {
        OffsetPlan kafka = offsets.plan(plan, held);
        needs.checkPositions(plan, kafka.rewound());
        return kafka;
    }

    void run() {
        reach(RestoreFailpoints.BEFORE_PLAN);
        services.log().discardAbandoned(); // its names and paths may be needed now
        Planned planned = plan();
        RestorePlan plan = planned.plan();
        refuse(planned.lines());
        // The history keeps only the first notices, and those about missed messages come last, when the consumers stand still.
        List<PlanLine> notices = plan.lines()
                .stream()
                .filter(line -> line.severity() == Severity.NOTICE)
                .sorted(Comparator.comparing(line -> !line.kind().equals(OF_BACKUP)))
                .toList();
        int early = Math.min(notices.size(), EARLY_NOTICES);
        tell(notices.subList(0, early));
        reach(RestoreFailpoints.AFTER_PLAN);
        try (StagingLog.Staging staging = services.log().open(plan.id(), timeout)) {
            stage(plan, staging);
            services.loader().load(plan, reader, watch); // step 3
            try (Addition addition = services.loader().add(plan, reader, settings, watch)) {
                reach(RestoreFailpoints.AFTER_LOADING);
                hold(staging, Stream.concat(planned.kafka().orElseThrow().held().stream(), feedersOfReplaced(plan)));
                reach(RestoreFailpoints.AFTER_HOLD);
                EmptyTables empty = EmptyTables.of(plan, settings, storage);
                // A table that is replaced as empty may get a row at the last moment, so it is always kept.
                OffsetPlan kafka;
                try (OutboxFreeze outboxes = new OutboxFreeze(storage)) {
                    kafka = publish(plan, staging, addition, outboxes, !dropsAtOnce || !empty.ends().isEmpty());
                }
                watch.tookEffect();
                try {
                    reach(RestoreFailpoints.AFTER_PUBLISHING);
                    tell(kafka.lines());
                    try {
                        finish(plan, staging, addition, kafka);
                    } finally { // also after a failure: a lagging node is the one that accepts such rows
                        empty.filledSince()
                                .forEach(table -> watch.notice("Rows were inserted into " + table.name()
                                        + " while it was replaced. They are in the dropped table " + table.uuid()
                                        + " for 8 minutes: to get them, RENAME the restored table, and UNDROP that one"));
                        tell(notices.subList(early, notices.size()));
                    }
                    reach(RestoreFailpoints.AFTER_WAITING);
                } catch (UserException | RetriableException e) {
                    UserException cause = UserErrors.of(e);
                    throw new UserException(cause.code(),
                            "Everything is restored, so do not run it again. But not every node may show it yet: "
                                    + cause.getMessage(),
                            e);
                }
            }
        }
    }

    // step 2
    private void stage(RestorePlan plan, StagingLog.Staging staging) {
        watch.phase("staging the definitions");
        staging.free(plan.freed());
        staging.provideDeadLetters(plan.after(),
                plan.tables().stream().filter(RestoredTable::isPublished).map(RestoredTable::entry).toList());
        for (Catalog piece : StagedPieces.of(plan.staged(), StagedPieces.PIECE_BYTES)) {
            watch.checkCancelled();
            staging.stage(piece);
            reach(RestoreFailpoints.AFTER_STAGING);
        }
        var _ = confirm(plan); // a table that was created meanwhile may have the path of a staged one
    }

    private static Stream<UUID> feedersOfReplaced(RestorePlan plan) {
        List<QualifiedName> replaced = plan.tables()
                .stream()
                .filter(table -> table.action() == RestoredTable.Action.REPLACE)
                .map(table -> table.existing().orElseThrow())
                .filter(table -> !table.kind().isView())
                .map(TableEntry::name)
                .toList();
        return new FeedingTables(plan.before()).withAllBefore(replaced)
                .stream()
                .filter(table -> table.kind() == TableKind.KAFKA)
                .map(TableEntry::uuid);
    }

    // step 4
    private void hold(StagingLog.Staging staging, Stream<UUID> tables) {
        Set<UUID> all = Stream.concat(held.stream(), tables).collect(Collectors.toSet());
        if (!all.equals(held)) {
            watch.phase("stopping the consumers");
            staging.hold(all);
            held = all;
        }
    }

    // step 5
    private OffsetPlan publish(RestorePlan first, StagingLog.Staging staging, Addition addition,
            OutboxFreeze outboxes, boolean keepsReplaced) {
        Retry retry = Retry.doubling(PAUSE, LONGEST_PAUSE);
        Optional<Deadline> deadline = Optional.empty();
        while (true) {
            watch.phase("publishing");
            RestorePlan plan = confirm(first);
            refuse(new RunnableCheck(services.tables(), services.ofTables(), plan, request.author()).lines());
            OffsetPlan kafka = planOffsets(plan);
            refuse(kafka.lines());
            if (!held.containsAll(kafka.held())) {
                hold(staging, kafka.held().stream());
                continue;
            }
            List<ZnodeOp> ops = new ArrayList<>(addition.ops());
            ops.addAll(outboxes.ops(plan.before(), OutboxFreeze.dropped(plan.before(), plan.after())));
            ops.addAll(kafka.ops(TRANSACTION_BYTES - ops.stream().mapToLong(ZnodeOp::sizeBytes).sum()));
            reach(RestoreFailpoints.BEFORE_PUBLISHING);
            watch.checkCancelled();
            if (tryToPublish(plan, staging, ops, keepsReplaced)) {
                return kafka;
            }
            deadline = deadline.or(() -> Optional.of(Deadline.after(storage.ticker(), TIMEOUT)));
            if (!retry.pause(deadline.get())) {
                throw new UserException(ErrorCode.TIMEOUT_EXCEEDED, "Nothing was restored, because other statements or"
                        + " commits came first for " + TIMEOUT.toSeconds() + " s. Run it again");
            }
        }
    }

    private boolean tryToPublish(RestorePlan plan, StagingLog.Staging staging, List<ZnodeOp> ops,
            boolean keepsReplaced) {
        try {
            return staging.publish(plan.before().ddlIndex(), RestoredTable.scratchOf(plan.tables()),
                    Optional.of(storage.context().links().clock().latest()).filter(_ -> keepsReplaced), ops);
        } catch (RequestTooLargeException e) {
            throw new UserException(ErrorCode.LIMIT_EXCEEDED, "Nothing was restored, because it does not fit into one"
                    + " transaction of ZooKeeper. Restore fewer tables at once. Cause: " + e.getMessage(), e);
        } catch (UnknownOutcomeException e) {
            throw new UserException(ErrorCode.KEEPER_EXCEPTION, "The connection to ZooKeeper broke at the last step:"
                    + " either everything is restored or nothing. Look at the tables before you run it again. Cause: "
                    + e.getMessage(), e);
        }
    }

    // step 6
    private void finish(RestorePlan plan, StagingLog.Staging staging, Addition addition, OffsetPlan kafka) {
        watch.phase("waiting for the nodes");
        addition.finish();
        try {
            kafka.finish();
        } catch (RetriableException e) {
            LOG.info("The consumers will finish the ledgers of the RESTORE: {}", e.getMessage());
        }
        staging.awaitPublished();
        // For a node that has come back since the rows were loaded.
        List<TableEntry> filled = plan.tables()
                .stream()
                .filter(RestoredTable::loadsRows)
                .map(RestoredTable::result)
                .filter(table -> table.kind().has(TableKind.Feature.REPLICA) && !table.isDetached())
                .toList();
        PresentRows rows = services.survey()
                .ask(storage.topologies().current().shards(), question(filled, false, true), watch::checkCancelled);
        filled.forEach(table -> rows.problem(table)
                .ifPresent(problem -> watch
                        .notice("Not every node shows all rows of " + table.name()
                                + " yet, and perhaps of other tables: " + problem)));
    }

    /** @param isStaged the rows may be on the disks already, and the cluster may have given the RESTORE up */
    private RestorePlan planDefinitions(boolean isStaged) {
        Catalog present = services.log().current(timeout);
        if (isStaged) {
            var _ = StagingStep.require(present, request.id());
        }
        RestorePlanner planner = new RestorePlanner(request, source, present);
        PresentRows rows = survey(question(planner.tablesToCount(), planner.hasPartitions(), false),
                isStaged ? TIMEOUT : FIRST_TIMEOUT);
        return planner.plan(shards, isStaged ? rows.withRoom() : rows, storage.macros(), services.tables()
                .collections()
                .values()
                .stream()
                .filter(collection -> collection.source() == NamedCollection.Source.CONFIG)
                .map(NamedCollection::name)
                .collect(Collectors.toSet()));
    }

    /** The same plan on the newest catalog. */
    private RestorePlan confirm(RestorePlan plan) {
        RestorePlan now = planDefinitions(true);
        Optional<String> change = shown(refusals(now.lines())).stream()
                .map(PlanLine::text)
                .findFirst()
                .or(() -> IntStream.range(0, plan.tables().size())
                        .filter(i -> !plan.tables().get(i).equals(now.tables().get(i)))
                        .mapToObj(i -> "Table " + plan.tables().get(i).name() + " was changed")
                        .findFirst())
                .or(() -> Optional.of("Other definitions were changed")
                        .filter(_ -> !now.staged().equals(plan.staged())))
                .or(() -> Optional.of("A shard is leaving")
                        .filter(_ -> !activeShards().containsAll(plan.shards().values())));
        if (change.isPresent()) {
            throw new UserException(ErrorCode.CANNOT_RESTORE_TABLE,
                    "Nothing was restored, because the cluster changed during the RESTORE. " + change.get());
        }
        return now;
    }

    private static RowSurvey.Question question(List<TableEntry> tables, boolean isByPartition, boolean isWhole) {
        return new RowSurvey.Question(tables.stream().map(TableEntry::uuid).toList(), isByPartition, isWhole);
    }

    private PresentRows survey(RowSurvey.Question question, Duration maxWait) {
        return Retry.doubling(PAUSE, LONGEST_PAUSE)
                .call(Deadline.after(storage.ticker(), maxWait),
                        List.of(RetriableException.class),
                        () -> services.survey()
                                .ask(storage.topologies().current().shards(), question, watch::checkCancelled),
                        (failure, _) -> new UserException(ErrorCode.ALL_CONNECTION_TRIES_FAILED,
                                "A RESTORE needs a node of every shard, but " + failure.getMessage(), failure));
    }

    private List<String> activeShards() {
        Topology topology = storage.topologies().fresh();
        List<String> active = topology.shards()
                .stream()
                .filter(shard -> shard.state() == ShardState.ACTIVE)
                .map(Shard::name)
                .toList();
        return active.isEmpty() ? topology.names() : active;
    }

    private List<PlanLine> judged(List<PlanLine> lines) {
        return isStrict ? lines.stream().map(PlanLine::underStrict).toList() : lines;
    }

    private List<PlanLine> refusals(List<PlanLine> lines) {
        return judged(lines).stream().filter(line -> line.severity() == Severity.REFUSAL).toList();
    }

    private List<PlanLine> shown(List<PlanLine> lines) {
        return needs.shown(lines, services.tables().names().catalog());
    }

    private void refuse(List<PlanLine> lines) {
        List<PlanLine> refusals = shown(refusals(lines));
        if (!refusals.isEmpty()) {
            throw new UserException(Objects.requireNonNull(refusals.getFirst().code()), refusals.getFirst().text()
                    + (refusals.size() == 1 ? ""
                            : ". This is one of " + refusals.size() + " obstacles; dry_run = 1 lists them"));
        }
    }

    private void tell(List<PlanLine> lines) {
        shown(lines).stream()
                .filter(line -> line.severity() == Severity.NOTICE)
                .forEach(line -> watch.notice(line.text()));
    }

    private void reach(String failpoint) {
        storage.context().failpoints().reach(failpoint);
    }
}
