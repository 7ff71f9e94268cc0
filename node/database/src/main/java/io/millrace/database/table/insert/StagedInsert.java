package io.millrace.database.table.insert;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.commit.PlacementGuard;
import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.distributed.ShardChoice;
import io.millrace.database.table.engine.MemoryEngine;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.engine.TableWrite;
import io.millrace.database.table.kafka.KafkaAccess;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.database.table.outbox.OutboxDestination;
import io.millrace.sql.settings.ExactlyOnce;
import io.millrace.storage.partition.StagedParts;
import io.millrace.storage.shardcommit.Participants;
import io.millrace.storage.shardcommit.ShardAwayException;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Stages all blocks of one refresh of a materialized view, so that they are committed together in one ZooKeeper transaction, which the
 * caller sends. Not thread-safe.
 */
public final class StagedInsert implements AutoCloseable {
    private final InsertPlan plan;
    private final boolean isSwap;
    private final TableWriter.Options options;
    private final Allowance allowance;
    private final StagedParts parts;
    private final ShardWrites shards;
    private final Participants holders;
    private final PlacementGuard placements;
    private final List<BooleanSupplier> isOwnShardClosed = new ArrayList<>();
    private boolean mayBeLogged;
    private final KeeperWrites keeper = new KeeperWrites();
    private final List<Block> inMemory = new ArrayList<>();
    private final List<Runnable> afterCommit = new ArrayList<>();

    /**
     * Starts an insert without any rows.
     *
     * @param isSwap whether the staged rows replace all rows of the plan's table, instead of being appended
     */
    public StagedInsert(InsertPlan plan, boolean isSwap, TableWriter.Options options, ShardWrites shards,
            Allowance allowance) {
        StorageServices storage = shards.storage();
        shards.readPlacements(plan);
        this.shards = shards;
        this.holders = new Participants(storage.context(), storage.calls(), UUID.randomUUID().toString());
        this.placements = new PlacementGuard(storage.placements(), storage.ticker());
        this.plan = plan;
        this.isSwap = isSwap;
        this.options = options;
        this.allowance = allowance;
        this.parts = new StagedParts(storage.context());
        TableEntry table = plan.table().entry();
        if (isSwap && table.kind().has(TableKind.Feature.REPLICA)) {
            parts.swap(storage.replicas()
                    .find(table.uuid())
                    .orElseThrow(() -> new RetriableException("table " + table.name() + " is closed")));
        }
    }

    public void write(Block block) {
        List<InsertPlan.Routed> routed = new ArrayList<>();
        shards.route(plan, ShardChoice.BY_KEY_OR_OWN).insert(block, null, routed::add);
        ShardedBlock sharded = new ShardedBlock(shards, routed, false, false, placements);
        try {
            prepare(sharded);
        } catch (ShardAwayException e) {
            // The next attempt of the refresh skips the unavailable shard, if that is allowed.
            throw sharded.explain(e);
        }
    }

    private void prepare(ShardedBlock sharded) {
        if (!isSwap) {
            // Only a refresh that appends must check for shards that are leaving. One that replaces the table's rows makes the rows anew in
            // each shard, so no rows are lost with such a shard.
            sharded.requireShards(false);
            isOwnShardClosed.add(sharded.isOwnShardClosed());
        }
        sharded.send(holders,
                new Shipment.Terms(false, List.of(), options.maxPartitions(), options.optimize(), options.limits()),
                _ -> Optional.empty());
        sharded.own().forEach(this::stage);
        holders.awaitPrepared();
    }

    private void stage(InsertPlan.Routed routed) {
        Block rows = routed.block();
        switch (routed.table().write(rows, List.of(), options.maxPartitions())) {
            case TableWrite.Parts write -> {
                write.gate().admit(write.rows(), options.limits());
                parts.add(write.replica(), options.optimize() ? write.merge().apply(write.rows()) : write.rows());
            }
            case TableWrite.Keys write -> {
                allowance.hold(rows.sizeBytes());
                keeper.add(write.put());
            }
            case TableWrite.Messages(KafkaAccess topic, Outbox outbox) -> outbox.admit(topic, rows, List.of())
                    .ifPresentOrElse(this::stage,
                            () -> {
                                if (ExactlyOnce.isStrict(shards.contexts().get().settings())) {
                                    throw ExactlyOnce.refusal(outbox.atLeastOnceRisk());
                                }
                                topic.deliver(rows);
                            });
            case TableWrite.Outgoing(OutboxDestination destination, Outbox outbox) ->
                stage(outbox.admit(destination, rows, List.of()).orElseThrow());
            case TableWrite.BeforeCommit write -> write.send().run();
            case TableWrite.AfterCommit write -> {
                allowance.hold(rows.sizeBytes());
                if (isSwap) {
                    inMemory.add(rows);
                } else {
                    afterCommit.add(write.keep());
                }
            }
            case TableWrite.None _ -> {
                // The table stores nothing. Only its views see the rows.
            }
        }
    }

    private void stage(Outbox.Admitted outboxPart) {
        // The node of a DROP may have died while it had the outbox frozen, and only writers end such a freeze.
        shards.viewsGuard(plan.ddlIndex(), "").check(outboxPart.replica().path());
        parts.add(outboxPart.replica(), outboxPart.rows());
    }

    /**
     * Replaces the rows of a Memory table, if the refresh of the view replaces such a table's rows instead of appending. Doing that twice
     * is harmless, so it happens before the commit, where a lost reply cannot cause it to be skipped.
     */
    public void beforeCommit() {
        if (isSwap && plan.table() instanceof MemoryEngine memory) {
            memory.replaceRows(inMemory);
        }
    }

    /** Returns the ZooKeeper operations that commit all staged rows. Call it before each attempt; see {@link StagedParts#plan}. */
    public List<ZnodeOp> ops() {
        try {
            if (isOwnShardClosed.stream().anyMatch(BooleanSupplier::getAsBoolean)) {
                throw new StaleBlockException("this node's shard is being removed from the cluster");
            }
            mayBeLogged = true;
            // Read the tables' maps from sharding key to shard after the head znodes of their logs. Creating such a map changes the heads,
            // so a new map is either seen here or fails the transaction.
            List<ZnodeOp> ops = Stream.of(parts.plan(), holders.plan(), placements.freshOps(), keeper.ops())
                    .flatMap(List::stream)
                    .toList();
            if (!isSwap) {
                // Check for new views after the head znodes of the logs were read, too. A job that records a new view in a head after this
                // check then fails the transaction.
                plan.tables()
                        .map(TableEngine::entry)
                        .filter(table -> table.kind() == TableKind.MERGE_TREE
                                || table.kind().has(TableKind.Feature.OUTBOX))
                        .flatMap(table -> shards.logsOf(table).stream())
                        .distinct()
                        .forEach(shards.viewsGuard(plan.ddlIndex(), "")::check);
            }
            return ops;
        } catch (StaleBlockException e) {
            throw new UserException(ErrorCode.ABORTED, "The rows were not inserted: " + e.getMessage(), e);
        }
    }

    public void committed(Deadline deadline) {
        afterCommit.forEach(Runnable::run);
        parts.awaitVisible(deadline);
    }

    @Override
    public void close() {
        holders.release(!mayBeLogged);
        parts.close();
    }
}
