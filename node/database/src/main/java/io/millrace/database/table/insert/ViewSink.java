package io.millrace.database.table.insert;

import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.meter.Histogram;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.thread.ThreadPool;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.table.deduplication.Deduplicator;
import io.millrace.database.table.distributed.ShardChoice;
import io.millrace.database.table.distributed.ShardRouter;
import io.millrace.database.table.distributed.Splitter;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.mergetree.InsertLimits;
import io.millrace.ingest.block.BlockSink;
import io.millrace.ingest.block.FlushDelay;
import io.millrace.ingest.block.KeptMessage;
import io.millrace.ingest.block.PoisonException;
import io.millrace.ingest.block.PoisonSearch;
import io.millrace.ingest.block.PreparedInsert;
import io.millrace.ingest.block.Rejection;
import io.millrace.ingest.block.SourceBlock;
import io.millrace.sql.execution.CompiledView;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Where the blocks of one Kafka table go: the views that are attached when a block is complete. Any thread. */
public final class ViewSink implements BlockSink {
    /** A longer search for poison messages goes on in smaller blocks. */
    private static final Duration SEARCH_TIME = Duration.ofSeconds(5);
    private static final Duration PERIOD_FOR_EACH_WRITER = Duration.ofMillis(50);

    private final String table;
    private final Supplier<InsertPlan> plans;
    private final Supplier<InsertPlan> letterPlans;
    private final Supplier<Optional<Deduplication>> deduplications;
    private final ShardWrites shards;
    private final long maxPartitions;
    private final Supplier<QueryContext> profile;
    private final Ticker ticker;
    private final Histogram views;
    private final ThreadPool pool;
    /** As of the last block. */
    private volatile Duration leastBlockAge = Duration.ZERO;
    private volatile FlushDelay flushDelay = FlushDelay.NONE;

    /** What drops the table's repeats, and the plan of its key table. */
    public record Deduplication(Deduplicator rows, InsertPlan keyPlan) {}

    /**
     * @param plans the plan of the newest catalog; throws what is wrong with it
     * @param letterPlans the same for the table of dead letters
     * @param deduplications of the newest catalog too; empty for a table without a key
     * @param profile has the settings of the default profile, as they are now
     * @param views how long the queries of all views take for a block
     */
    public ViewSink(String table, Supplier<InsertPlan> plans, Supplier<InsertPlan> letterPlans,
            Supplier<Optional<Deduplication>> deduplications, ShardWrites shards,
            long maxPartitions,
            Supplier<QueryContext> profile, Ticker ticker,
            Histogram views, ThreadPool pool) {
        this.table = table;
        this.plans = plans;
        this.letterPlans = letterPlans;
        this.deduplications = deduplications;
        this.shards = shards;
        this.maxPartitions = maxPartitions;
        this.profile = profile;
        this.ticker = ticker;
        this.views = views;
        this.pool = pool;
    }

    @Override
    public Set<String> requiredColumns() {
        return columnsOf(plans.get(), deduplications.get());
    }

    private static Set<String> columnsOf(InsertPlan plan, Optional<Deduplication> deduplication) {
        Set<String> names = new HashSet<>(plan.columnsOfViews());
        deduplication.ifPresent(each -> names.addAll(each.rows().requiredColumns()));
        return names;
    }

    @Override
    public Duration leastBlockAge() {
        return leastBlockAge;
    }

    @Override
    public FlushDelay flushDelay() {
        return flushDelay;
    }

    @Override
    public PreparedInsert prepare(SourceBlock source) {
        InsertPlan plan = plans.get();
        if (plan.views().isEmpty()) {
            // The last view was dropped while the block was being filled: its rows must stay in Kafka.
            throw new RetriableException("no materialized view reads from " + table);
        }
        Optional<Deduplication> deduplication = deduplications.get();
        Set<String> missing = columnsOf(plan, deduplication);
        source.block().schema().fields().forEach(field -> missing.remove(field.name()));
        if (!missing.isEmpty()) {
            throw new IllegalStateException(
                    "a view was added that reads " + missing + "; the block is read again with them");
        }
        leastBlockAge = plan.tables()
                .map(TableEngine::leastBlockAge)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        flushDelay = Stream.concat(plan.tables().map(TableEngine::flushDelay),
                deduplication.stream().map(each -> each.rows().table().flushDelay()))
                .reduce(delayForWriters(plan, deduplication.isPresent()), FlushDelay::or);
        if (deduplication.isEmpty()) {
            return prepare(plan, source, List.of());
        }
        Deduplicator.Decided decided = deduplication.get().rows().decide(source);
        List<InsertPlan.Routed> keys = new ArrayList<>();
        decided.keyRows().forEach(rows -> deduplication.get().keyPlan().insert(rows, null, keys::add));
        return prepare(plan, decided.passed(), keys).deduplicated(decided.repeatedMessages(), decided.onVisible());
    }

    /** @param keys rows for the key table */
    private PreparedWrites prepare(InsertPlan plan, SourceBlock source, List<InsertPlan.Routed> keys) {
        try {
            Instant now = profile.get().now();
            Splitter splitter = shards.router()
                    .splitter(ShardChoice.BY_KEY_OR_OWN, ShardRouter.seedOf(source.ranges()));
            return BlockTime.during(now, () -> prepare(plan.splitBy(splitter), splitter, source, keys, now));
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError thrown) {
            UserException e = ViewFailure.errorOf(thrown); // keys are computed after the views, and may fail as well
            throw ViewFailure.isOfValue(e) && !source.trace().isOn() ? new PoisonException(e) : e;
        }
    }

    /** Every replica applies the blocks of all writers, so a log gets no more of them in a large cluster than in a small one. */
    private FlushDelay delayForWriters(InsertPlan plan, boolean hasKeyTable) {
        Topology topology = shards.storage().topologies().current();
        boolean isSpread = hasKeyTable
                || plan.tables().anyMatch(table -> table.entry().kind() == TableKind.DISTRIBUTED);
        int count = (isSpread ? topology.withEmptied() : Stream.of(topology.own()))
                .mapToInt(shard -> shard.liveNodes().size())
                .sum();
        return new FlushDelay(PERIOD_FOR_EACH_WRITER.multipliedBy(count), count + " nodes write to its tables");
    }

    private PreparedWrites prepare(InsertPlan plan, Splitter splitter, SourceBlock source, List<InsertPlan.Routed> keys,
            Instant now) {
        List<InsertPlan.Routed> routed = new ArrayList<>();
        List<Rejection> rejections = List.of();
        if (source.block().rowCount() > 0) {
            long startNs = ticker.nanoTime();
            ViewResults results = new ViewResults(source.block(), source.made());
            rejections = results.during(() -> {
                if (source.trace().isOn()) {
                    return isolate(plan, source.block(), source.trace().messages(), results, routed);
                }
                Supplier<List<Rejection>> pass = () -> {
                    plan.pass(source.block(), rows -> routed.add(results.count(rows)));
                    return List.of();
                };
                return pool.threadCount() == 0 ? pass.get() : CompiledView.sharing(pool::map, pass);
            });
            views.record(ticker.nanoTime() - startNs);
        }
        ViewTrial.letters(plan, source.trace(), rejections, now)
                .ifPresent(letters -> letterPlans.get().splitBy(splitter).insert(letters, null, routed::add));
        routed.addAll(keys);
        // No block hash: the ledger's version lets each range in once, and a range read again after a seek is wanted again.
        return new PreparedWrites(source.token(), routed, source.ranges(),
                (viewPath, write) -> Optional.empty(),
                new PreparedWrites.Rules(maxPartitions, profile.get().settings().get(QuerySettings.OPTIMIZE_ON_INSERT),
                        () -> InsertLimits.of(profile.get().settings()), plan::quorums),
                shards).without(rejections);
    }

    @Override
    public void check(KeptMessage message, Block rows) {
        deduplications.get().ifPresent(each -> each.rows().check(rows, List.of(message)));
        ViewResults results = new ViewResults(rows, _ -> {});
        results.during(() -> isolate(shards.route(plans.get(), ShardChoice.BY_KEY_OR_OWN), rows, List.of(message),
                results, new ArrayList<>()));
    }

    private List<Rejection> isolate(InsertPlan plan, Block rows, List<KeptMessage> messages, ViewResults results,
            List<InsertPlan.Routed> out) {
        return ViewTrial.isolate(plan, ViewTrial.Rules.of(profile.get()),
                new PoisonSearch(rows, messages, Deadline.after(ticker, SEARCH_TIME)::isPassed), results::count, out);
    }
}
