package io.millrace.database.table.insert;

import io.millrace.coordination.commit.BlockRecord;
import io.millrace.coordination.commit.CommitGuard;
import io.millrace.coordination.commit.TargetResult;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.database.table.outbox.OutboxKind;
import io.millrace.storage.replica.InsertTarget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * The writes of one block to outboxes, the tables that hold messages until they are delivered outside the cluster. The <i>source</i> of
 * such a write is the nearest table with parts that its rows came through. If the source skips a block as a duplicate, so does the outbox,
 * and if the source takes rows again that were dropped from it, the outbox gets their messages in the same transaction.
 * Not thread-safe; owned by the inserting thread.
 */
final class OutboxWrites {
    /** @param source empty unless both the source and the outbox have a block hash */
    private record Write(Outbox outbox, InsertTarget target, Optional<Source> source) {}

    private record Source(String viewPath, BlockHash hash) {}

    /**
     * A source that has had the block, but has lost some of its table partitions since.
     *
     * @param outboxPaths the chains of views that lead to its outboxes, which have skipped the block
     */
    record PartlyDropped(String sourcePath, List<String> partitions, Set<String> outboxPaths) {}

    private final List<Write> writes = new ArrayList<>();

    /**
     * Adds messages for one outbox, a table that holds them until they are sent to Kafka or a data lake, and returns them as a target of
     * the commit. They are deduplicated like the rows of the nearest table with parts that they came through.
     *
     * @param earlier the tables with parts that the block has reached so far, each named by the chain of views that leads to it, and with
     *     the block hash of its rows
     * @param hashes computes the block hash from such a chain of views and from whether the table deduplicates
     */
    InsertTarget add(Outbox outbox, Outbox.Admitted messages, InsertPlan.Routed routed,
            Map<String, Optional<BlockHash>> earlier, BiFunction<String, Boolean, Optional<BlockHash>> hashes) {
        String path = routed.viewPath();
        Optional<Source> source = earlier.entrySet()
                .stream()
                .filter(each -> each.getKey().isEmpty() || path.startsWith(each.getKey() + "/"))
                .max(Comparator.comparingInt(each -> each.getKey().length()))
                .flatMap(each -> each.getValue().map(hash -> new Source(each.getKey(), hash)));
        InsertTarget target = new InsertTarget(messages.replica(), messages.rows(), path, routed.viewVersion(),
                hashes.apply(path, source.isPresent()));
        writes.add(new Write(outbox, target, source.filter(_ -> target.hash().isPresent())));
        return target;
    }

    /**
     * Returns a guard that makes an outbox forget a block which its source has forgotten, as after a TRUNCATE. The commit checks the hash
     * of each table that it leaves out, so it is then tried again with both. The guard asks ZooKeeper nothing for a block that is new.
     *
     * @param others   the commit's other guards. Forgetting is a transaction of its own, which has their checks too. Otherwise an outdated plan
     *     could ask a table that a REBUILD has replaced
     * @param logs     for each block hash, the logs in which a repeat is looked for
     * @param isSpread whether the commit looks for repeats before its first attempt, as it does for rows of several shards
     */
    CommitGuard guard(CommitGuard others, Znodes znodes, Map<BlockHash, List<TablePath>> logs, boolean isSpread) {
        return new CommitGuard() {
            private boolean hasFailed;

            @Override
            public List<ZnodeOp> ops(Map<TablePath, Versioned<LogHead>> heads) {
                List<ZnodeOp> ops = others.ops(heads);
                for (Write write : writes) {
                    TablePath outbox = write.target().table().path();
                    boolean isShared = writes.stream().filter(each -> each.outbox() == write.outbox()).count() > 1;
                    boolean mayBeLeftOut = !heads.containsKey(outbox) || (isShared && (hasFailed || isSpread));
                    write.source().filter(_ -> mayBeLeftOut).ifPresent(source -> {
                        BlockHash hash = write.target().hash().orElseThrow();
                        BlockRecord.forgetUnless(znodes, logs.getOrDefault(hash, List.of()), hash,
                                logs.getOrDefault(source.hash(), List.of()), source.hash(),
                                ops.stream().filter(ZnodeOp.Check.class::isInstance).toList());
                    });
                }
                hasFailed = true;
                return ops;
            }

            @Override
            public void failed(String path) {
                others.failed(path);
            }

            @Override
            public void skips(int target, TargetResult.AlreadyThere earlier) {
                others.skips(target, earlier);
            }
        };
    }

    /** Returns the sources whose outboxes need the messages of the rows that a repeated block inserts again. */
    List<PartlyDropped> partlyDropped(Map<String, TargetResult> results) {
        Map<String, PartlyDropped> bySource = new TreeMap<>();
        for (Write write : writes) {
            String path = write.target().viewPath();
            write.source().ifPresent(source -> {
                if (results.get(path) instanceof TargetResult.AlreadyThere
                        && results.get(source.viewPath()) instanceof TargetResult.AlreadyThere there
                        && !BlockRecord.isWholeRepeat(there.droppedPartitions())) {
                    bySource.computeIfAbsent(source.viewPath(),
                            sourcePath -> new PartlyDropped(sourcePath, there.droppedPartitions(), new HashSet<>()))
                            .outboxPaths()
                            .add(path);
                }
            });
        }
        return List.copyOf(bySource.values());
    }

    void forgetRows() {
        writes.replaceAll(write -> new Write(write.outbox(), write.target().withoutRows(), write.source()));
    }

    List<InsertTarget> targets() {
        return writes.stream().map(Write::target).toList();
    }

    /**
     * Waits until the block's outgoing messages are delivered outside the cluster. Rows that a view writes to a data lake, such as an
     * Iceberg table, are not waited for: each INSERT would make a snapshot of its own, and would fail while the lake is unreachable.
     */
    void awaitSent(Map<String, TargetResult> results) {
        writes.stream()
                .filter(write -> write.outbox().kind() != OutboxKind.LAKE || write.target().viewPath().isEmpty())
                .forEach(write -> Optional.ofNullable(results.get(write.target().viewPath()))
                        .ifPresent(write.outbox()::awaitSent));
    }
}
