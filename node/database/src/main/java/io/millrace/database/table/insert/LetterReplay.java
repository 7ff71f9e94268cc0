package io.millrace.database.table.insert;

import io.millrace.catalog.deadletter.DeadLetterTables;
import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.LedgerAdvance;
import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.Versioned;
import io.millrace.database.system.TextRows;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.distributed.ReplicaCatchUp;
import io.millrace.database.table.distributed.ShardChoice;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.database.table.mergetree.InsertLimits;
import io.millrace.database.table.mirror.LastVersions;
import io.millrace.database.table.newfield.NewFields;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.formats.unknown.UnknownField;
import io.millrace.ingest.block.ErrorPolicy;
import io.millrace.ingest.block.KeptMessage;
import io.millrace.ingest.block.LetterOrigin;
import io.millrace.ingest.block.LetterRows;
import io.millrace.ingest.block.LetterRows.Letter;
import io.millrace.ingest.block.MessageRows;
import io.millrace.ingest.block.PoisonSearch;
import io.millrace.ingest.block.Rejection;
import io.millrace.ingest.consume.RangeReader;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.execution.SelectResult;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.string.StringType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs SYSTEM REPLAY DEAD LETTERS for one Kafka table and this shard: passes the stored messages that failed through the views again. An
 * instance is used once, by the statement's thread.
 *
 * <p>A consumer owns a topic partition through a ledger, a znode whose version each of its commits checks. The replay takes over such a
 * ledger that belongs to no topic, so that no earlier replay can commit any more. It waits until this node has all parts of the system
 * tables of dead letters and of replayed letters, and selects the letters that are not listed as replayed. {@link LetterJudge}
 * tells which of them the views still lack. Each batch of letters is
 * committed like a consumer's block, and reaches the same failpoints: its rows, the ids of its letters and the ledger are one transaction.
 * A crash leaves only whole batches, so the statement can always be sent again.
 */
public final class LetterReplay {
    /**
     * The made-up consumer group under which replays of dead letters keep a ledger, the kind of znode that holds a consumer's offset. It
     * belongs to no Kafka topic. A new replay takes it over, so that an older replay can no longer commit.
     */
    public static final String GROUP = ".dead-letters";

    private static final int BATCH_LETTERS = PoisonSearch.MAX_REJECTIONS;
    private static final long BATCH_BYTES = 8 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(200);

    /**
     * The result of a replay of dead letters.
     *
     * @param readAgain how many letters were marked as replayed without rows, because their messages were read again since
     * @param remaining how many letters still fail, or may have been read again, and so stay dead letters
     */
    public record Report(long replayed, long readAgain, long remaining, String firstError) {}

    /**
     * What the statement asks for.
     *
     * @param isForced whether to replay letters of which it is not known whether their messages were read again
     * @param beforeRows gets the view path of some letters before their rows are committed, and throws to refuse them
     */
    public record Terms(boolean isForced, Consumer<List<String>> beforeRows) {}

    private final TableServices services;
    private final ShardWrites shards;
    private final TableResolver tables;
    private final Function<QualifiedName, InsertPlan> plans;
    private final InsertPlan plan;
    private final KafkaEngine kafka;
    private final QueryContext context;
    private final LedgerKey key;
    private final Terms terms;
    private final NewFields newFields;
    private final Optional<LastVersions> lastVersions;
    /**
     * The fields of messages for which the Kafka table must get new columns, from the first batch of dead letters that has such fields.
     * Once the list is not empty, no more letters are replayed.
     */
    private List<UnknownField> awaited = List.of();
    private @Nullable Versioned<LedgerState> ledger;
    private long replayed;
    private long readAgain;
    private @Nullable Map<List<String>, Long> letterCounts;
    private long remaining;
    private String firstError = "";

    public LetterReplay(KafkaEngine kafka, Function<QualifiedName, InsertPlan> plans, TableResolver tables,
            TableServices services, ShardWrites shards, NewFields newFields, Optional<LastVersions> lastVersions,
            Terms terms, Allowance allowance) {
        this.terms = terms;
        this.lastVersions = lastVersions;
        this.newFields = newFields;
        this.shards = shards;
        this.kafka = kafka;
        this.plans = plans;
        this.plan = plans.apply(kafka.entry().name());
        this.tables = tables;
        this.services = services;
        // Use the node's settings, not the session's. The views then run as they do for a consumer, and no limit of the session can
        // truncate the list of replayed letters.
        this.context = services.contexts().get().forTask(kafka.entry().database(), allowance);
        this.key = new LedgerKey(GROUP, services.storage().macros().shard() + "." + kafka.entry().name(), 0);
    }

    public Report run() {
        try {
            WriterFence fence = services.storage().context().fence();
            String owner = fence.node() + "/" + fence.instanceId();
            ledger = services.kafka().ledgers().takeOwnership(key, owner, "", 0); // an earlier replay can no longer commit
            Stream.of(DeadLetterTables.LETTERS, DeadLetterTables.REPLAYS)
                    .forEach(name -> ReplicaCatchUp.await(plans.apply(name).table().rows(), services.storage()));
            Stream.of(plan, plans.apply(DeadLetterTables.REPLAYS)).forEach(shards::readPlacements);
            readLetters();
        } catch (RetriableException | UnknownOutcomeException | DecoderUnavailableException e) {
            throw stopped(e);
        }
        if (!awaited.isEmpty()) {
            context.checkRunning();
            newFields.addColumns(kafka.entry(), kafka.settings().reading().newFields(), awaited, TIMEOUT);
        }
        return new Report(replayed, readAgain, remaining, firstError);
    }

    /**
     * Returns whether the replay stopped at letters whose fields needed new columns. The caller should start another replay, which
     * continues with the table's new definition.
     */
    public boolean hasAwaitedColumns() {
        return !awaited.isEmpty();
    }

    private String fromOwnLetters() {
        return " FROM " + DeadLetterTables.LETTERS + " WHERE database = " + SqlText.string(kafka.entry().database())
                + " AND table = " + SqlText.string(kafka.entry().name().name());
    }

    private void readLetters() {
        Query select = TextRows.parse("SELECT " + LetterRows.SELECTED + fromOwnLetters()
                + " AND letter_id NOT IN (SELECT letter_id FROM " + DeadLetterTables.REPLAYS + ")");
        List<Letter> batch = new ArrayList<>();
        long bytes = 0;
        try (SelectResult result = SelectExecutor.execute(select, context, tables)) {
            for (Block block = result.next(); block != null; block = result.next()) {
                for (int row = 0; row < block.rowCount(); row++) {
                    batch.add(LetterRows.read(block.slice(row, row + 1)));
                    bytes += batch.getLast().message().sizeBytes();
                    if (batch.size() == BATCH_LETTERS || bytes >= BATCH_BYTES) {
                        replayBatch(batch);
                        batch.clear();
                        bytes = 0;
                    }
                }
            }
        }
        replayBatch(batch);
    }

    private void replayBatch(List<Letter> batch) {
        if (batch.isEmpty() || !awaited.isEmpty()) {
            return;
        }
        sift(batch).stream()
                .sorted(Comparator.comparing(Letter::message, KeptMessage.ORDER))
                .collect(Collectors.groupingBy(Letter::viewPath, LinkedHashMap::new, Collectors.toList()))
                .forEach(this::replay);
    }

    /** Returns the letters that the views lack, and marks those as replayed whose messages were read again. */
    private List<Letter> sift(List<Letter> batch) {
        String group = kafka.settings().group();
        Ledgers ledgers = services.kafka().ledgers();
        Set<String> topics = batch.stream().map(letter -> letter.message().topic()).collect(Collectors.toSet());
        ledgers.restores().finish();
        Set<Integer> origins = batch.stream().map(letter -> letter.origin().group()).collect(Collectors.toSet());
        LetterJudge judge = new LetterJudge(group,
                services.storage()
                        .context()
                        .fence()
                        .readSettled(() -> ledgers.readGroups(
                                each -> each.equals(group) || origins.contains(LetterOrigin.hashOf(each)),
                                topics::contains)),
                this::letterCountOf, ledgers.lastReadingsOf(kafka.entry().name().toString(), topics::contains));
        List<Letter> owed = new ArrayList<>();
        List<String> settled = new ArrayList<>();
        for (Letter letter : batch) {
            switch (judge.judge(letter,
                    plan.viewAt(letter.viewPath()).filter(InsertPlan.View::isFilled).map(InsertPlan.View::id))) {
                case LetterJudge.Owed _ -> owed.add(letter);
                case LetterJudge.ReadAgain _ -> settled.add(letter.id());
                case LetterJudge.Ahead _ -> remain(1, letter.message()
                        + " is not replayed, because the table's position is before it and a consumer will read it");
                case LetterJudge.Unknown _ when terms.isForced() -> owed.add(letter);
                case LetterJudge.Unknown(String reason) -> remain(1, letter.message() + " may have been read again: "
                        + reason + ". If the views have it, delete its letter from " + DeadLetterTables.LETTERS
                        + ". Otherwise send SYSTEM REPLAY DEAD LETTERS " + SqlText.name(kafka.entry().name())
                        + " FORCE");
            }
        }
        if (!settled.isEmpty()) {
            commit(List.of(), settled, false);
            readAgain += settled.size();
        }
        return owed;
    }

    private long letterCountOf(LedgerKey of) {
        if (letterCounts == null) {
            letterCounts = TextRows
                    .of("SELECT kafka_topic_name, toString(kafka_partition), toString(uniqExact(kafka_offset, event_time))"
                            + fromOwnLetters() + " GROUP BY kafka_topic_name, kafka_partition", context, tables)
                    .stream()
                    .collect(Collectors.toMap(row -> row.subList(0, 2), row -> Long.parseLong(row.get(2))));
        }
        return letterCounts.getOrDefault(List.of(of.topic(), Integer.toString(of.topicPartition())), 0L);
    }

    private void replay(List<String> viewPath, List<Letter> letters) {
        if (!awaited.isEmpty()) {
            return;
        }
        InsertPlan views = shards.route(along(plan, viewPath), ShardChoice.BY_KEY_OR_OWN);
        if (views.views().isEmpty()) {
            remain(letters.size(), viewPath.isEmpty() ? "No view reads from " + kafka.entry().name()
                    : "The views " + viewPath + " no longer lead from " + kafka.entry().name());
            return;
        }
        MessageRows rows = RangeReader.newRows(kafka.settings(), kafka.entry().name().name(), kafka.access().columns(),
                views.columnsOfViews(), services.server().formats());
        Map<KeptMessage, String> ids = new LinkedHashMap<>();
        for (Letter letter : letters) {
            try {
                ids.put(rows.add(letter.message()), letter.id());
            } catch (UserException e) {
                remain(1, Rejection.of(letter.message(), List.of(), e, ErrorPolicy.DEAD_LETTER_QUEUE).error());
            }
        }
        List<UnknownField> unknown = rows.takeUnknownFields();
        if (newFields.needsColumns(kafka.entry(), kafka.settings().reading().newFields(), unknown)) {
            awaited = unknown;
            return;
        }
        ViewTrial.Rules rules = ViewTrial.Rules.of(context);
        ViewTrial trial = new ViewTrial(views,
                new ViewTrial.Rules(rules.optimize(),
                        rules.policy()
                                .andThen(policy -> policy == ErrorPolicy.STOP ? ErrorPolicy.DEAD_LETTER_QUEUE : policy),
                        true),
                UnaryOperator.identity());
        Block built = rows.build();
        PoisonSearch search = new PoisonSearch(
                lastVersions.map(versions -> versions.complete(built, context.allowance())).orElse(built),
                ids.keySet().stream().filter(message -> message.rowCount() > 0).toList(), () -> {
                    context.checkRunning();
                    return false;
                });
        for (Rejection rejection : search.run(List.of(trial))) {
            ids.remove(rejection.message());
            remain(1, rejection.error());
        }
        if (!ids.isEmpty()) {
            List<InsertPlan.Routed> routed = new ArrayList<>(trial.rows());
            // The tables before the failed view got their rows when the original block was committed.
            routed.removeIf(each -> each.viewCount() < viewPath.size());
            terms.beforeRows().accept(viewPath);
            commit(routed, ids.values(), rules.optimize());
            replayed += ids.size();
            if (viewPath.isEmpty()) {
                // Count unknown fields only for letters that had failed to parse. Those of other letters were counted with their original
                // block.
                newFields.count(kafka.entry(), unknown);
            }
        }
    }

    /**
     * Returns the plan reduced to one chain of materialized views, whose names {@code path} lists in order, and to all views downstream of
     * the last one. The result has no views if a view of that chain no longer exists.
     */
    private static InsertPlan along(InsertPlan from, List<String> path) {
        return path.isEmpty() ? from
                : from.withViews(from.views()
                        .stream()
                        .filter(view -> view.name().equals(path.getFirst()))
                        .map(view -> view.withTarget(along(view.target(), path.subList(1, path.size()))))
                        .filter(view -> path.size() == 1 || !view.target().views().isEmpty())
                        .toList());
    }

    private static Block idRows(Collection<String> ids) {
        BlockBuilder rows = new BlockBuilder(new Schema(List.of(new Field("letter_id", StringType.STRING))),
                ids.size());
        ids.forEach(((StringColumnBuilder) rows.column(0))::append);
        return rows.build();
    }

    private void remain(int count, String why) {
        remaining += count;
        if (firstError.isEmpty()) {
            firstError = why;
        }
    }

    private CommitOutcome commitUnlessStale(PreparedWrites writes, LedgerAdvance advance) {
        try {
            return writes.commit(List.of(advance));
        } catch (StaleBlockException e) {
            throw stopped(e);
        }
    }

    private UserException stopped(RuntimeException cause) {
        return new UserException(ErrorCode.UNFINISHED, "The replay stopped after " + replayed
                + " letters. It is safe to send it again. Cause: " + cause.getMessage(), cause);
    }

    /**
     * Writes the rows of a batch of dead letters as parts, and commits them with their ids. The commit checks the znode that this replay
     * took over at its start, so it fails if a newer replay has begun.
     */
    private void commit(List<InsertPlan.Routed> rows, Collection<String> ids, boolean optimize) {
        List<InsertPlan.Routed> routed = new ArrayList<>(rows);
        shards.route(plans.apply(DeadLetterTables.REPLAYS), ShardChoice.BY_KEY_OR_OWN)
                .insert(idRows(ids), null, routed::add);
        if (context.allowance().isTimeUp()) {
            // With timeout_overflow_mode = 'break', scans end early without an error, so the rows may be incomplete.
            throw new RetriableException("max_execution_time has passed");
        }
        Versioned<LedgerState> held = Objects.requireNonNull(ledger);
        String token = services.kafka().ledgers().newToken();
        LedgerState next = held.value().advanced(token, 0, -1, Counters.ZERO);
        try (PreparedWrites writes = new PreparedWrites(token, routed, List.of(), (_, _) -> Optional.empty(),
                new PreparedWrites.Rules(services.kafka().maxPartitions(), optimize,
                        () -> InsertLimits.of(context.settings()),
                        Stream::empty),
                shards).plannedAs(plan)) {
            CommitOutcome outcome = Retry.every(PAUSE)
                    .call(Deadline.after(services.storage().ticker(), TIMEOUT),
                            List.of(RetriableException.class, UnknownOutcomeException.class),
                            () -> commitUnlessStale(writes, new LedgerAdvance(key, held, next)),
                            (last, _) -> new UnknownOutcomeException("a commit was not confirmed: " + last.getMessage(),
                                    last));
            if (!(outcome instanceof CommitOutcome.Committed committed)) {
                throw new RetriableException("another replay of this table has taken over");
            }
            ledger = new Versioned<>(next, Objects.requireNonNull(committed.ledgerVersions().get(key)));
            writes.awaitCopies(TIMEOUT);
        }
    }
}
