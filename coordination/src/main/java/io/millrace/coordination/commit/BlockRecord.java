package io.millrace.coordination.commit;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.util.List;
import java.util.Optional;

/**
 * The value of {@code <table>/blocks/<hash>}. Older releases write and read only the token.
 *
 * @param partitions the table partitions that the block went into; empty if not known
 * @param dropped    the table partitions where its rows were dropped since
 * @param firstTxn   the transaction that inserted the block; kept only with {@code dropped}, since that rewrites the znode
 * @param viewPath   only for {@link GatheredHashes}: with the token, it names the log entry that has the block's rows
 */
public record BlockRecord(String token, List<String> partitions, List<String> dropped, long firstTxn, String viewPath) {

    /** Stands for the dropped table partitions of a partition key that the table no longer has. */
    public static final String OF_FORMER_KEY = "(former key)";

    private static final ValueFormat FORMAT = new ValueFormat("block", 1);

    public static BlockRecord of(LogEntry.PartsAdded entry) {
        return new BlockRecord(entry.token(), entry.parts().stream().map(PartFact::tablePartition).toList(), List.of(),
                0, "");
    }

    /**
     * @param check   fails once the record has changed or is gone
     * @param dropped the table partitions where the block's rows were dropped since
     */
    public record Witness(ZnodeOp check, List<String> dropped) {
        public boolean isWholeRepeat() {
            return BlockRecord.isWholeRepeat(dropped);
        }
    }

    /** Empty unless the table has had the block with this hash. */
    public static Optional<Witness> witness(Znodes znodes, TablePath table, BlockHash hash) {
        String path = path(table, hash);
        return znodes.read(path)
                .map(znode -> new Witness(new ZnodeOp.Check(path, znode.version()),
                        decode(znode.text(), path).dropped()));
    }

    /** Whether a repeat of a block with these dropped table partitions stores nothing. */
    public static boolean isWholeRepeat(List<String> dropped) {
        return dropped.stream().allMatch(OF_FORMER_KEY::equals);
    }

    BlockRecord underAnotherKey() {
        return new BlockRecord(token, List.of(), dropped.isEmpty() ? List.of() : List.of(OF_FORMER_KEY), firstTxn, "");
    }

    static String path(TablePath table, BlockHash hash) {
        return table.blocks() + "/" + hash;
    }

    /** The block's place in the window. */
    static long insertedTxn(Znode znode, String where) {
        return znode.version() == 0 ? znode.writtenTxn() : decode(znode.text(), where).firstTxn();
    }

    public String encode() {
        Fields fields = new Fields().with("token", token);
        if (!partitions.isEmpty()) {
            fields.withStrings("partitions", partitions);
        }
        if (!dropped.isEmpty()) {
            fields.withStrings("dropped", dropped).with("firstTxn", firstTxn);
        }
        if (!viewPath.isEmpty()) {
            fields.with("view", viewPath);
        }
        return FORMAT.encode(fields);
    }

    static BlockRecord decode(String text, String where) {
        Fields fields = FORMAT.decode(text, where);
        return new BlockRecord(fields.string("token"),
                fields.has("partitions") ? fields.strings("partitions") : List.of(),
                fields.has("dropped") ? fields.strings("dropped") : List.of(), fields.longValue("firstTxn", 0),
                fields.optionalString("view").orElse(""));
    }
}
