package io.millrace.coordination.commit;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.log.IndexedEntry;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogReader;
import io.millrace.coordination.log.LogTruncatedException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.TableGoneException;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Removes the hashes of dropped blocks from a table's deduplication window, the set of hashes by which it recognises repeated inserts, so
 * that their rows can be inserted again. Call it only after the drop is in the log: if a hash went first, a repeated insert could store the
 * rows twice. Every call is safe to repeat. Stateless and thread-safe.
 */
public record DroppedBlocks(Znodes znodes, WriterFence fence, TablePath table, String incarnation) {

    private static final int BATCH = 100;

    private record Hash(String path, BlockRecord block, int version, long insertedTxn) {
        /**
         * Returns the table partitions from which this block's rows were dropped, or empty if {@code logged} lacks the block's log entry.
         */
        Optional<List<String>> droppedIn(Map<EntryName, List<String>> logged) {
            return Optional.ofNullable(logged.get(new EntryName(block.token(), path, "")))
                    .or(() -> Optional.ofNullable(logged.get(new EntryName(block.token(), "", block.viewPath())))
                            .map(gone -> gone.stream().filter(block.partitions()::contains).toList()));
        }
    }

    /**
     * The key that matches a block hash to the log entry of its insert: the commit's token and the path of the hash. An entry that several
     * small inserts share carries no hash, so the chain of views that brought its rows is used instead.
     */
    private record EntryName(String token, String hashPath, String viewPath) {
        static EntryName of(TablePath table, LogEntry.PartsAdded entry) {
            return entry.blockHash()
                    .map(hash -> new EntryName(entry.token(), BlockRecord.path(table, hash), ""))
                    .orElseGet(() -> new EntryName(entry.token(), "", entry.viewPath()));
        }
    }

    /**
     * Deletes or marks the block hashes of the inserts whose rows went with a dropped table partition, or with all of them. A repeat of
     * such an insert then stores those rows again, instead of being skipped as a duplicate.
     *
     * @param partition the dropped table partition; empty if all were dropped
     * @param upToIndex the log index up to which all inserts into the partition were dropped
     * @param dropped the dropped parts, which may also hold inserts above {@code upToIndex}
     * @throws RetriableException if the hashes were not updated, or only some of them
     */
    public void forgetPartition(Optional<String> partition, long upToIndex, List<PartFact> dropped) {
        // Read the block hashes before the log, so that no hash is newer than the log entries that are read.
        List<Hash> hashes = window();
        Map<EntryName, List<String>> later = droppedOfLogged(upToIndex, dropped);
        List<ZnodeOp> ops = new ArrayList<>();
        for (Hash hash : hashes) {
            List<String> all = hash.block().partitions();
            Optional<List<String>> gone = hash.droppedIn(later);
            if (gone.isPresent()) {
                forget(hash, gone.get(), ops);
            } else if (partition.isEmpty() && hash.block().isRefilled()) {
                // All its rows are dropped now, so the marks of a loss or of a former key go.
                ops.add(new ZnodeOp.SetData(hash.path(), hash.block().rewritten(all, hash.insertedTxn()).encode(),
                        hash.version()));
            } else if (partition.isEmpty()) {
                ops.add(new ZnodeOp.Delete(hash.path(), hash.version()));
            } else if (all.isEmpty() || all.contains(partition.get())) {
                forget(hash, List.of(partition.get()), ops);
            }
        }
        write(ops);
    }

    /**
     * Deletes or marks the block hashes of the inserts whose rows went with a dropped part, so that those rows can be inserted again. Only
     * the log tells which blocks the part held, so a hash stays if its log entry has been truncated.
     */
    public void forgetPart(PartFact part) {
        forgetPart(part, List.of(part));
    }

    /**
     * Lets the rows of a dropped, merged part be inserted again, by deleting or marking only the block hashes of {@code origins}, the parts
     * that it was merged from. An insert that lies between the origins, and whose part was dropped earlier, keeps its hash.
     */
    public void forgetPart(PartFact part, List<PartFact> origins) {
        List<Hash> hashes = window();
        Map<EntryName, List<String>> logged;
        try {
            logged = droppedOfLogged(part.minBlock() - 1, origins);
        } catch (LogTruncatedException e) {
            logged = droppedOfLogged(e.firstKeptIndex() - 1, origins);
        }
        List<ZnodeOp> ops = new ArrayList<>();
        for (Hash hash : hashes) {
            forget(hash, hash.droppedIn(logged).orElse(List.of()), ops);
        }
        write(ops);
    }

    /**
     * Works like {@link #forgetPart(PartFact, List)} for a part that is declared lost. It also marks each hash whose block may have had
     * rows in the part and would still count as a duplicate, so that a repeat of it fails instead of being dropped. Needs format level 9.
     *
     * @param hasOtherShards whether another shard may have the hash too, which then keeps a repeat out of all shards
     */
    public void forgetLostPart(PartFact part, List<PartFact> origins, boolean hasOtherShards) {
        List<Hash> hashes = window();
        long firstLogged = Math.max(part.minBlock(), new TableLog(znodes, table).firstKeptIndex());
        Map<EntryName, List<String>> logged;
        try {
            logged = droppedOfLogged(firstLogged - 1, origins);
        } catch (LogTruncatedException e) {
            throw new RetriableException("the log of " + table + " was truncated just now", e);
        }
        String partition = part.tablePartition();
        List<ZnodeOp> ops = new ArrayList<>();
        for (Hash hash : hashes) {
            Optional<List<String>> gone = hash.droppedIn(logged);
            List<String> all = hash.block().partitions();
            if (gone.isPresent() && (gone.get().isEmpty() || !hasOtherShards)) {
                forget(hash, gone.get(), ops);
            } else if (gone.isPresent()) {
                mark(hash, List.of(partition, BlockRecord.lossMark(partition)), ops);
            } else if (firstLogged > part.minBlock() && (all.isEmpty() || all.contains(partition))) {
                mark(hash, List.of(BlockRecord.lossMark(partition)), ops);
            }
        }
        write(ops);
    }

    private static void forget(Hash hash, List<String> gone, List<ZnodeOp> ops) {
        BlockRecord block = hash.block();
        if (block.dropped().containsAll(gone)) {
            return;
        }
        // A hash that already lists dropped partitions is never deleted here: the rows of those partitions may have been inserted again.
        if (block.dropped().isEmpty() && !block.isRefilled() && !block.partitions().isEmpty()
                && gone.containsAll(block.partitions())) {
            ops.add(new ZnodeOp.Delete(hash.path(), hash.version()));
        } else {
            mark(hash, gone, ops);
        }
    }

    private static void mark(Hash hash, List<String> marks, List<ZnodeOp> ops) {
        BlockRecord block = hash.block();
        List<String> dropped = Stream.concat(block.dropped().stream(), marks.stream()).distinct().toList();
        ops.add(new ZnodeOp.SetData(hash.path(),
                block.rewritten(dropped, hash.insertedTxn()).encode(),
                hash.version()));
    }

    private List<Hash> window() {
        List<Hash> hashes = new ArrayList<>();
        for (List<String> names : batches(znodes.children(table.blocks()))) {
            znodes.readExisting(names, name -> table.blocks() + "/" + name).forEach((name, znode) -> {
                String path = table.blocks() + "/" + name;
                BlockRecord block = BlockRecord.decode(znode.text(), path);
                hashes.add(new Hash(path, block, znode.version(), BlockRecord.insertedTxn(znode, path)));
            });
        }
        return hashes;
    }

    /**
     * Returns, for each insert in the log above the given index, the table partitions in which the dropped parts held rows of that insert.
     */
    private Map<EntryName, List<String>> droppedOfLogged(long fromIndexExclusive, List<PartFact> dropped) {
        List<PartFact> recent = dropped.stream().filter(part -> part.maxBlock() > fromIndexExclusive).toList();
        Map<EntryName, List<String>> found = new HashMap<>();
        LogReader log = new TableLog(znodes, table).newReader();
        List<IndexedEntry> entries = log.read(fromIndexExclusive, BATCH);
        while (!entries.isEmpty()) {
            for (IndexedEntry each : entries) {
                if (each.entry() instanceof LogEntry.PartsAdded added) {
                    found.put(EntryName.of(table, added),
                            recent.stream()
                                    .filter(part -> part.minBlock() <= each.index() && each.index() <= part.maxBlock())
                                    .map(PartFact::tablePartition)
                                    .filter(BlockRecord.of(added).partitions()::contains)
                                    .toList());
                } else if (each.entry() instanceof LogEntry.PartsReplaced overwrite && keepsSome(overwrite, recent)) {
                    String partition = overwrite.result().tablePartition();
                    found.replaceAll((_, gone) -> gone.stream().filter(other -> !other.equals(partition)).toList());
                }
            }
            entries = log.isAtEnd() ? List.of() : log.read(entries.getLast().index(), BATCH);
        }
        return found;
    }

    /**
     * Returns whether rows of earlier inserts may survive the drop, because an overwrite wrote several parts and the last of them is not
     * dropped. The first result of an overwrite covers the block numbers of all earlier inserts, but holds only some of the rows.
     */
    private static boolean keepsSome(LogEntry.PartsReplaced overwrite, List<PartFact> dropped) {
        PartFact last = overwrite.results().getLast();
        return overwrite.results().size() > 1 && dropped.stream()
                .noneMatch(part -> part.tablePartition().equals(last.tablePartition())
                        && part.maxBlock() >= last.maxBlock());
    }

    private void write(List<ZnodeOp> ops) {
        ZnodeOp sameLife = new Tables(znodes).head(table, incarnation)
                .orElseThrow(() -> new TableGoneException(table))
                .value()
                .sameLife(table);
        try {
            batches(ops).forEach(some -> fence.writeOnce(Stream.concat(Stream.of(sameLife), some.stream()).toList()));
        } catch (ZnodeConflictException | UnknownOutcomeException e) {
            throw new RetriableException("the dedup window of " + table + " could not be updated", e);
        }
    }

    private static <T> List<List<T>> batches(List<T> all) {
        return all.stream().gather(Gatherers.windowFixed(BATCH)).toList();
    }
}
