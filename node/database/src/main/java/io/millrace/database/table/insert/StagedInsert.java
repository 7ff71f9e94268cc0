package io.millrace.database.table.insert;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.catalog.TableEntry;
import io.millrace.database.catalog.TableKind;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.engine.MemoryEngine;
import io.millrace.database.table.engine.TableWrite;
import io.millrace.database.table.kafka.KafkaAccess;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.storage.partition.StagedParts;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.type.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** All blocks of a refresh, for one transaction that the caller sends. Owned by one thread. */
public final class StagedInsert implements AutoCloseable {
    private final InsertPlan plan;
    private final boolean isSwap;
    private final TableWriter.Options options;
    private final Allowance allowance;
    private final StagedParts parts;
    private final KeeperWrites keeper = new KeeperWrites();
    private final List<Block> inMemory = new ArrayList<>();
    private final List<Runnable> afterCommit = new ArrayList<>();

    /** @param isSwap the rows replace those of the plan's table */
    public StagedInsert(InsertPlan plan, boolean isSwap, TableWriter.Options options, StorageServices storage,
            Allowance allowance) {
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
        plan.insert(block, null, this::stage);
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
                    .ifPresentOrElse(messages -> parts.add(messages.replica(), messages.rows()),
                            () -> topic.deliver(rows));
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
                // Only its views see the rows.
            }
        }
    }

    /** Swaps the rows of a Memory table. A repeat does no harm, so it comes first, and a lost reply cannot skip it. */
    public void beforeCommit() {
        if (isSwap && plan.table() instanceof MemoryEngine memory) {
            memory.replaceRows(inMemory);
        }
    }

    /** See {@link StagedParts#plan}. */
    public List<ZnodeOp> ops() {
        return Stream.concat(parts.plan().stream(), keeper.ops().stream()).toList();
    }

    public void committed(Deadline deadline) {
        afterCommit.forEach(Runnable::run);
        parts.awaitVisible(deadline);
    }

    @Override
    public void close() {
        parts.close();
    }
}
