package io.millrace.coordination.commit;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The value of the znode {@code <table>/blocks/<hash>}, which records that a table has had a block, so that a repeated insert is
 * recognised. Older releases write and read only the token.
 *
 * @param token identifies the commit that inserted the block
 * @param partitions the table partitions that the block went into; empty if not known
 * @param dropped the table partitions from which the block's rows have been dropped since
 * @param firstTxn the ZooKeeper transaction that inserted the block. It is stored only when the znode is rewritten or copied, because
 *     that changes the znode's own transaction id
 * @param viewPath the chain of materialized views that brought the rows to this table. It is set only for {@link GatheredHashes}, whose log
 *     entries carry no hash: the token and this chain identify the entry that has the block's rows
 * @param isRefilled whether a repeat has begun to store the dropped rows again. Those get hashes of their own, which a later repeat looks
 *     for only if it finds this record. So not even a TRUNCATE deletes it, since some of those rows may arrive after the TRUNCATE
 */
public record BlockRecord(String token, List<String> partitions, List<String> dropped, long firstTxn, String viewPath,
        boolean isRefilled) {

    /** A placeholder in {@code dropped} for table partitions that were dropped under a partition key that the table no longer has. */
    public static final String OF_FORMER_KEY = "(former key)";

    /** Begins an element of {@code dropped} which says that a lost part of a table partition may have had rows of the block. */
    private static final String LOST = "(lost) ";

    private static final ValueFormat FORMAT = new ValueFormat("block", 1);

    public BlockRecord(String token, List<String> partitions, List<String> dropped, long firstTxn, String viewPath) {
        this(token, partitions, dropped, firstTxn, viewPath, false);
    }

    public static BlockRecord of(LogEntry.PartsAdded entry) {
        return new BlockRecord(entry.token(), entry.parts().stream().map(PartFact::tablePartition).toList(), List.of(),
                0, "");
    }

    /**
     * Evidence that a table has had a block.
     *
     * @param check an operation that makes a ZooKeeper multi fail if the block's record has changed or is gone
     * @param dropped the table partitions from which the block's rows have been dropped since
     */
    public record Witness(ZnodeOp check, List<String> dropped) {
        public boolean isWholeRepeat() {
            return BlockRecord.isWholeRepeat(dropped);
        }
    }

    /**
     * Reads the record that a table has had the block with this hash. The result is empty if the hash is not among the recent ones that the
     * table keeps to recognise repeated inserts.
     */
    public static Optional<Witness> witness(Znodes znodes, TablePath table, BlockHash hash) {
        String path = path(table, hash);
        return znodes.read(path)
                .map(znode -> new Witness(new ZnodeOp.Check(path, znode.version()),
                        decode(znode.text(), path).dropped()));
    }

    /**
     * Notes in the records of a block that its dropped rows are about to be stored again. Returns false if the table has forgotten the block.
     *
     * @param logs those of the table in which a record may be
     * @param partitions the table partitions of the repeat's rows. A record from before a new partition key does not know them
     * @throws RetriableException not all records are known to have the note
     */
    public static boolean beginRefill(Znodes znodes, List<TablePath> logs, BlockHash hash, List<String> partitions) {
        while (true) {
            Map<String, Znode> found = znodes.readExisting(logs.stream().map(log -> path(log, hash)).toList(),
                    path -> path);
            List<ZnodeOp> ops = new ArrayList<>();
            found.forEach((path, znode) -> {
                BlockRecord block = decode(znode.text(), path);
                if (!block.isRefilled) {
                    List<String> all = Stream.concat(block.partitions.stream(), partitions.stream())
                            .distinct()
                            .toList();
                    ops.add(new ZnodeOp.SetData(path, new BlockRecord(block.token, all, block.dropped,
                            insertedTxn(znode, path), block.viewPath, true).encode(), znode.version()));
                }
            });
            try {
                if (!ops.isEmpty()) {
                    znodes.multi(ops);
                }
                return !found.isEmpty();
            } catch (ZnodeConflictException _) {
                // A drop or another repeat has changed a record, so they are read again.
            } catch (UnknownOutcomeException e) {
                throw new RetriableException("the record of block " + hash + " may not be changed", e);
            }
        }
    }

    /**
     * Deletes the record of a block, unless another table has a block with the given hash at that instant. The first table then takes a
     * repeat whenever the other one does.
     *
     * @param logs      those of the first table in which its record may be
     * @param otherLogs the same for the other table. If none exists, that table was dropped, and says nothing about the block
     * @param conditions further operations that must succeed
     * @throws RetriableException it is not known whether the record was deleted
     */
    public static void forgetUnless(Znodes znodes, List<TablePath> logs, BlockHash hash, List<TablePath> otherLogs,
            BlockHash otherHash, List<ZnodeOp> conditions) {
        List<ZnodeOp> ops = new ArrayList<>();
        logs.stream()
                .map(log -> path(log, hash))
                .filter(znodes::exists)
                .forEach(path -> ops.add(new ZnodeOp.Delete(path, Znodes.ANY_VERSION)));
        if (ops.isEmpty()) {
            return;
        }
        List<TablePath> present = otherLogs.stream().filter(log -> znodes.exists(log.blocks())).toList();
        if (present.isEmpty()) {
            return;
        }
        present.forEach(log -> ops.addAll(ZnodeOp.requireAbsent(path(log, otherHash))));
        ops.addAll(conditions);
        try {
            znodes.multi(ops);
        } catch (ZnodeConflictException _) {
            // The other table has the block, a condition has failed, or somebody else has deleted the record.
        } catch (UnknownOutcomeException e) {
            throw new RetriableException("the record of block " + hash + " may not be deleted", e);
        }
    }

    /**
     * Returns whether a repeated insert of a block is skipped entirely, given the table partitions from which the block was dropped. A
     * repeat stores the rows of dropped partitions again, except for partitions of a former partition key.
     */
    public static boolean isWholeRepeat(List<String> dropped) {
        return dropped.stream().allMatch(each -> each.equals(OF_FORMER_KEY) || isLossMark(each));
    }

    static String lossMark(String partition) {
        return LOST + partition;
    }

    static boolean isLossMark(String dropped) {
        return dropped.startsWith(LOST);
    }

    /** Returns the table partitions in which a lost part may have had rows of the block, and which a repeat does not fill again. */
    public static List<String> partitionsInDoubt(List<String> dropped) {
        return dropped.stream()
                .filter(BlockRecord::isLossMark)
                .map(mark -> mark.substring(LOST.length()))
                .filter(partition -> !dropped.contains(partition))
                .toList();
    }

    /** Returns the record of a block of which any row may be lost. */
    BlockRecord afterLoss() {
        Stream<String> marks = (partitions.isEmpty() ? Stream.of(OF_FORMER_KEY) : partitions.stream())
                .map(BlockRecord::lossMark);
        return rewritten(Stream.concat(dropped.stream(), marks).distinct().toList(), firstTxn);
    }

    /** @param insertedTxn see {@link #insertedTxn} */
    BlockRecord rewritten(List<String> allDropped, long insertedTxn) {
        return new BlockRecord(token, partitions, allDropped, insertedTxn, viewPath, isRefilled);
    }

    BlockRecord underAnotherKey() {
        return new BlockRecord(token, List.of(), dropped.isEmpty() ? List.of() : List.of(OF_FORMER_KEY), firstTxn, "");
    }

    static String path(TablePath table, BlockHash hash) {
        return table.blocks() + "/" + hash;
    }

    /** Returns the ZooKeeper transaction that inserted the block, by which a table's block hashes are ordered from oldest to newest. */
    static long insertedTxn(Znode znode, String where) {
        return znode.version() == 0 ? znode.writtenTxn() : decode(znode.text(), where).firstTxn();
    }

    public String encode() {
        Fields fields = new Fields().with("token", token);
        if (!partitions.isEmpty()) {
            fields.withStrings("partitions", partitions);
        }
        if (!dropped.isEmpty()) {
            fields.withStrings("dropped", dropped);
        }
        if (!dropped.isEmpty() || firstTxn != 0) {
            fields.with("firstTxn", firstTxn);
        }
        if (!viewPath.isEmpty()) {
            fields.with("view", viewPath);
        }
        if (isRefilled) {
            fields.with("refilled", true);
        }
        return FORMAT.encode(fields);
    }

    static BlockRecord decode(String text, String where) {
        Fields fields = FORMAT.decode(text, where);
        return new BlockRecord(fields.string("token"),
                fields.has("partitions") ? fields.strings("partitions") : List.of(),
                fields.has("dropped") ? fields.strings("dropped") : List.of(), fields.longValue("firstTxn", 0),
                fields.optionalString("view").orElse(""), fields.has("refilled") && fields.booleanValue("refilled"));
    }
}
