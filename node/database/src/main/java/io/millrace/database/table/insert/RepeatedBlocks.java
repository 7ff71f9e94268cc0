package io.millrace.database.table.insert;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.commit.BlockRecord;
import io.millrace.coordination.commit.CommitGuard;
import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.table.distributed.Route;
import io.millrace.database.table.engine.TableWrite;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * Keeps a repeated INSERT away from views that were populated. Such a view got the older rows of its source without their block hashes, so
 * its target cannot recognize a repeat by itself. If the source drops a block as a repeat, the view must go without that block too.
 * Thread-safe.
 */
record RepeatedBlocks(ShardWrites shards, BiFunction<String, Boolean, Optional<BlockHash>> hashes) {
    /**
     * Returns the rows of a block without those that views created with POPULATE have made of it, if their source table has had the block
     * before. Such a view's target may have got the block from POPULATE, without a hash to recognize the repeat by. ZooKeeper is asked only
     * for a deduplicated block that reaches such a view. If the first insert of the block commits after that question, it has run the view,
     * and the view's target recognizes the repeat by itself.
     *
     * @throws RetriableException ZooKeeper cannot be asked
     */
    List<InsertPlan.Routed> withoutThoseOfFilledViews(InsertPlan plan, List<InsertPlan.Routed> routed) {
        List<InsertPlan.Routed> left = new ArrayList<>(routed);
        remove(plan, "", left);
        return left;
    }

    private void remove(InsertPlan plan, String path, List<InsertPlan.Routed> routed) {
        TableEntry source = plan.table().entry();
        String storedPath = source.kind() == TableKind.DISTRIBUTED ? below(path, source.uuid().toString()) : path;
        List<BlockRecord.Witness> earlier = plan.views().stream().noneMatch(InsertPlan.View::isFilled) ? List.of()
                : routed.stream()
                        .filter(rows -> rows.viewPath().equals(storedPath))
                        .findFirst()
                        .map(this::witnessesOf)
                        .orElse(List.of());
        if (!earlier.stream().allMatch(BlockRecord.Witness::isWholeRepeat)) {
            if (plan.views()
                    .stream()
                    .filter(view -> view.isFilled() && view.copy().isEmpty())
                    .anyMatch(view -> areAllNew(
                            routed.stream().filter(rows -> isBelow(rows, below(path, view.id()))).toList()))) {
                throw RepeatNotices.unknownToView();
            }
            // The table takes only the rows that were dropped from it since, while a hidden table that gets a copy of its inserts could
            // take only all rows or none.
            plan.views()
                    .stream()
                    .flatMap(view -> view.copy().stream())
                    .forEach(copy -> copy.onMiss()
                            .accept(new UserException(ErrorCode.INCORRECT_DATA,
                                    "Rows of a dropped table partition were inserted again")));
        }
        Optional<ZnodeOp> witness = earlier.stream()
                .filter(BlockRecord.Witness::isWholeRepeat)
                .map(BlockRecord.Witness::check)
                .findFirst();
        witness.ifPresent(check -> routed
                .replaceAll(rows -> rows.viewPath().equals(storedPath) ? rows.witnessedBy(check) : rows));
        for (InsertPlan.View view : plan.views()) {
            String own = below(path, view.id());
            if (witness.isPresent() && view.isFilled()) {
                routed.removeIf(rows -> isBelow(rows, own));
            } else {
                remove(view.target(), own, routed);
            }
        }
    }

    /** Whether there are rows, and none of their tables has had them before. This asks ZooKeeper. */
    boolean areAllNew(List<InsertPlan.Routed> routed) {
        return !routed.isEmpty() && routed.stream().allMatch(rows -> witnessesOf(rows).isEmpty());
    }

    /** Whether a table that would recognize a repeat of these rows passes them on to a MergeTree table that would not. */
    boolean reachesTargetWithoutHash(List<InsertPlan.Routed> routed) {
        Map<Boolean, List<InsertPlan.Routed>> byHash = routed.stream()
                .filter(rows -> rows.table().rows() instanceof MergeTreeSource)
                .collect(Collectors.partitioningBy(rows -> hashes
                        .apply(rows.viewPath(), ((MergeTreeSource) rows.table().rows()).meaning().isDeduplicating())
                        .isPresent()));
        return byHash.getOrDefault(true, List.of())
                .stream()
                .map(InsertPlan.Routed::viewPath)
                .anyMatch(source -> byHash.getOrDefault(false, List.of())
                        .stream()
                        .anyMatch(rows -> source.isEmpty() || isBelow(rows, source)));
    }

    private static boolean isBelow(InsertPlan.Routed rows, String viewPath) {
        return (rows.viewPath() + "/").startsWith(viewPath + "/");
    }

    private static String below(String path, String view) {
        return path.isEmpty() ? view : path + "/" + view;
    }

    /**
     * Looks up the block hash of these rows in ZooKeeper, in all shards if a Distributed table has routed them. Returns the record of each
     * shard whose table has had the block before; the list is empty for a new block.
     */
    List<BlockRecord.Witness> witnessesOf(InsertPlan.Routed rows) {
        return recordsOf(rows).stream()
                .flatMap(records -> records.logs()
                        .stream()
                        .flatMap(log -> BlockRecord.witness(shards.storage().context().znodes(), log, records.hash())
                                .stream()))
                .toList();
    }

    /**
     * Call it before the dropped ones of these rows are stored again.
     *
     * @throws RetriableException their table has forgotten the block since its commit, so a later repeat would store those rows once more
     */
    void beginRefill(InsertPlan.Routed rows) {
        Optional<Records> records = recordsOf(rows);
        if (records.isPresent() && rows.table().write(rows.block(), List.of(), 0) instanceof TableWrite.Parts write
                && !BlockRecord.beginRefill(shards.storage().context().znodes(), records.get().logs(),
                        records.get().hash(),
                        write.rows().partitions().ids())) {
            throw new RetriableException("a table was truncated meanwhile");
        }
    }

    /** The hash of some rows, and the logs in which their table may have a record of it. */
    private record Records(BlockHash hash, List<TablePath> logs) {}

    private Optional<Records> recordsOf(InsertPlan.Routed rows) {
        if (!(rows.table().write(rows.block().slice(0, 1), List.of(), 0) instanceof TableWrite.Parts write)) {
            return Optional.empty();
        }
        List<TablePath> logs = rows.route() instanceof Route.Direct ? List.of(write.replica().path())
                : shards.logsOf(rows.table().entry());
        return hashes.apply(rows.viewPath(), write.isDeduplicating()).map(hash -> new Records(hash, logs));
    }

    /**
     * Returns a guard for a repeated block whose rows were kept from views created with POPULATE. It fails the commit if the views' source
     * table has forgotten the block's hash meanwhile. That table would otherwise take the block while those views go without it.
     */
    static CommitGuard guardOf(List<InsertPlan.Routed> routed) {
        List<ZnodeOp> checks = routed.stream().flatMap(rows -> rows.witness().stream()).distinct().toList();
        return checks.isEmpty() ? CommitGuard.NONE : new CommitGuard() {
            private boolean isForgotten;

            @Override
            public List<ZnodeOp> ops(Map<TablePath, Versioned<LogHead>> heads) {
                if (isForgotten) {
                    throw new StaleBlockException("the block is no longer a repeat");
                }
                return checks;
            }

            @Override
            public void failed(String path) {
                isForgotten |= checks.stream().anyMatch(check -> check.path().equals(path));
            }
        };
    }
}
