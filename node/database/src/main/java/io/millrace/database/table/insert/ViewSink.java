package io.millrace.database.table.insert;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.commit.CommitGuard;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.member.ClusterLevel;
import io.millrace.coordination.member.RecentLevel;
import io.millrace.coordination.meter.Histogram;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.thread.ThreadPool;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.table.distributed.ShardChoice;
import io.millrace.database.table.distributed.ShardRouter;
import io.millrace.database.table.distributed.Splitter;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.mergetree.InsertLimits;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.ingest.block.BlockSink;
import io.millrace.ingest.block.FlushDelay;
import io.millrace.ingest.block.KeptMessage;
import io.millrace.ingest.block.PoisonException;
import io.millrace.ingest.block.PoisonSearch;
import io.millrace.ingest.block.PreparedInsert;
import io.millrace.ingest.block.Rejection;
import io.millrace.ingest.block.SourceBlock;
import io.millrace.ingest.block.Withholding;
import io.millrace.sql.execution.CompiledView;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Sends the blocks of one Kafka table through the views that are attached when a block is complete, and writes the parts of their targets.
 * Features such as deduplication wrap this sink to add their own work. Thread-safe.
 */
public final class ViewSink implements BlockSink {
    /** If the search for the messages that a view fails on takes longer than this, it goes on in smaller blocks. */
    private static final Duration SEARCH_TIME = Duration.ofSeconds(5);
    private static final Duration PERIOD_FOR_EACH_WRITER = Duration.ofMillis(50);

    private final String table;
    private final Supplier<InsertPlan> plans;
    private final Supplier<InsertPlan> letterPlans;
    private final ShardWrites shards;
    private final long maxPartitions;
    private final Supplier<QueryContext> profile;
    private final Ticker ticker;
    private final Histogram views;
    private final ThreadPool pool;
    /** Release 0.4 cannot repair a lost part of letters whose ids name their origin. */
    private final RecentLevel level;
    /**
     * How long the consumer should at least fill a block, so that the target tables keep up. Like the pause between flushes in the next
     * field, it is what the targets asked for when the last block was prepared.
     */
    private volatile Duration leastBlockAge = Duration.ZERO;
    private volatile FlushDelay flushDelay = FlushDelay.NONE;

    /**
     * Rows for a further table, such as the keys that deduplication has seen, which are committed together with a Kafka block. They may go
     * to any shard.
     *
     * @param flushDelay the pause that this table asks for between two flushes of the consumer
     * @param onVisible runs once the block is committed and this node has applied it
     */
    public record SideRows(InsertPlan plan, List<Block> blocks, FlushDelay flushDelay, Runnable onVisible) {}

    /**
     * Makes the sink of one Kafka table.
     *
     * @param plans gives the table's plan under the newest catalog, or throws what is wrong with that plan
     * @param letterPlans gives the plan of the table of dead letters, in the same way
     * @param profile has the settings of the default profile, as they are now
     * @param views records how long the queries of all views take for a block
     */
    public ViewSink(String table, Supplier<InsertPlan> plans, Supplier<InsertPlan> letterPlans,
            ShardWrites shards, long maxPartitions, Supplier<QueryContext> profile, Ticker ticker,
            Histogram views, ThreadPool pool) {
        this.table = table;
        this.plans = plans;
        this.letterPlans = letterPlans;
        this.shards = shards;
        this.maxPartitions = maxPartitions;
        this.profile = profile;
        this.ticker = ticker;
        this.views = views;
        this.pool = pool;
        this.level = new RecentLevel(new ClusterLevel(shards.storage().context().znodes()), ticker);
    }

    @Override
    public Set<String> requiredColumns() {
        return plans.get().columnsOfViews();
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
        return prepare(planFor(source, Optional.empty()), source, List.of());
    }

    /**
     * Runs the views on a Kafka block and writes its parts like {@link #prepare(SourceBlock)}, and adds rows for a further table to the
     * same commit.
     */
    public PreparedInsert prepare(SourceBlock source, SideRows side) {
        InsertPlan plan = planFor(source, Optional.of(side.flushDelay()));
        List<InsertPlan.Routed> sideRows = new ArrayList<>();
        side.blocks().forEach(rows -> side.plan().insert(rows, null, sideRows::add));
        return prepare(plan, source, sideRows).whenVisible(side.onVisible());
    }

    /**
     * Returns the newest plan, and throws if its views cannot take the block. A decorator calls this before it spends work on the block.
     *
     * @throws RetriableException the last view was dropped while the block was being filled, so its rows must stay in Kafka
     */
    public InsertPlan requirePlanFor(SourceBlock source) {
        InsertPlan plan = plans.get();
        if (plan.views().isEmpty()) {
            throw new RetriableException("no materialized view reads from " + table);
        }
        source.requireColumns(plan.columnsOfViews());
        return plan;
    }

    /**
     * Returns the Kafka table's newest insert plan. It also notes how long the plan's tables want the consumer to fill its next blocks, and
     * to pause between flushes.
     *
     * @param sideDelay the pause that the table of the block's {@link SideRows} asks for; empty if there are none
     */
    private InsertPlan planFor(SourceBlock source, Optional<FlushDelay> sideDelay) {
        InsertPlan plan = requirePlanFor(source);
        leastBlockAge = plan.tables()
                .map(TableEngine::leastBlockAge)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        flushDelay = Stream.concat(plan.tables().map(TableEngine::flushDelay), sideDelay.stream())
                .reduce(delayForWriters(plan, sideDelay.isPresent()), FlushDelay::or);
        return plan;
    }

    private PreparedWrites prepare(InsertPlan plan, SourceBlock source, List<InsertPlan.Routed> sideRows) {
        try {
            Instant now = profile.get().now();
            Splitter splitter = shards.router()
                    .splitter(ShardChoice.BY_KEY_OR_OWN, ShardRouter.seedOf(source.ranges()));
            return BlockTime.during(now, () -> prepare(plan.splitBy(splitter), splitter, source, sideRows, now));
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError thrown) {
            UserException e = ViewFailure.errorOf(thrown); // keys are computed after the views, and may fail as well
            throw ViewFailure.isOfValue(e) && !source.trace().isOn() ? new PoisonException(e) : e;
        }
    }

    /**
     * Returns a delay between flushes that grows with the number of nodes that write to the same tables. Every replica applies the blocks
     * of all writers, and with this delay a log gets no more blocks in a large cluster than in a small one.
     */
    private FlushDelay delayForWriters(InsertPlan plan, boolean hasSideRows) {
        Topology topology = shards.storage().topologies().current();
        boolean isSpread = hasSideRows
                || plan.tables().anyMatch(table -> table.entry().kind() == TableKind.DISTRIBUTED);
        int count = (isSpread ? topology.withEmptied() : Stream.of(topology.own()))
                .mapToInt(shard -> shard.liveNodes().size())
                .sum();
        return new FlushDelay(PERIOD_FOR_EACH_WRITER.multipliedBy(count), count + " nodes write to its tables");
    }

    private PreparedWrites prepare(InsertPlan plan, Splitter splitter, SourceBlock source,
            List<InsertPlan.Routed> sideRows,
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
        ViewTrial.letters(plan, source.trace(), rejections, now,
                () -> level.isCurrent() ? LetterOrigins.of(source) : LetterOrigins.NONE)
                .ifPresent(letters -> letterPlans.get().splitBy(splitter).insert(letters, null, routed::add));
        routed.addAll(sideRows);
        // The views of these outputs have run all the same. So a message fails as it did before, and a repair finds the same rows.
        Withholding withholding = source.withholding();
        routed.removeIf(rows -> isWithheld(rows.table().entry(), withholding));
        // The rows get no block hash for deduplication. The offsets are committed with the rows, so each range of them gets in only once,
        // and a range that is read again after a seek is meant to be stored again.
        PreparedWrites insert = new PreparedWrites(source.token(), routed, source.ranges(),
                (viewPath, write) -> Optional.empty(),
                new PreparedWrites.Rules(maxPartitions, profile.get().settings().get(QuerySettings.OPTIMIZE_ON_INSERT),
                        () -> InsertLimits.of(profile.get().settings()), plan::quorums, "",
                        sideRows.stream().map(rows -> rows.table().entry().uuid()).collect(Collectors.toSet())),
                shards).plannedAs(plan).without(rejections);
        insert.alsoGuardBy(deleting(withholding.deletions()));
        return insert;
    }

    private static boolean isWithheld(TableEntry table, Withholding withholding) {
        return !withholding.outputs().isEmpty() && table.kind().has(TableKind.Feature.OUTBOX)
                && !Collections.disjoint(withholding.outputs(), Outbox.namesOf(table));
    }

    /** Returns a guard that adds these deletions to the commit, and gives up one whose znode is gone already. */
    private static CommitGuard deleting(List<ZnodeOp> deletions) {
        List<ZnodeOp> left = new ArrayList<>(deletions);
        return new CommitGuard() {
            @Override
            public List<ZnodeOp> ops(Map<TablePath, Versioned<LogHead>> heads) {
                return List.copyOf(left);
            }

            @Override
            public void failed(String path) {
                left.removeIf(op -> op.path().equals(path));
            }
        };
    }

    @Override
    public void check(KeptMessage message, Block rows) {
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
