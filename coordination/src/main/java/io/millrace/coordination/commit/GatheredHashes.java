package io.millrace.coordination.commit;

import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The block hashes of several small inserts that are committed together in shared parts. A log entry has room for one hash only, so the
 * entries of such a commit carry none, and the hashes are created through {@link BlockCommit#others}. Not thread-safe; owned by the
 * committing thread.
 */
public final class GatheredHashes {
    private final Znodes znodes;
    private final String token;
    private final List<Hash> hashes = new ArrayList<>();
    private final Map<BlockHash, List<TablePath>> spread = new HashMap<>();
    private boolean wasSent;

    private record Hash(int insert, BlockHash hash, String path, BlockRecord block) {}

    /** Starts an empty set of hashes for the commit that has this token. */
    public GatheredHashes(Znodes znodes, String token) {
        this.znodes = znodes;
        this.token = token;
    }

    /**
     * Adds the block hash of one insert for one table. No other insert of the commit may have the same hash in that table.
     *
     * @param insert the caller's number for the insert, by which {@link HashTakenException} reports a duplicate
     * @param viewPath the chain of views that brought the rows to the table, which identifies their log entry within the commit
     * @param partitions the table partitions that get the insert's rows
     */
    public void add(int insert, TablePath table, String viewPath, BlockHash hash, List<String> partitions) {
        hashes.add(new Hash(insert, hash, BlockRecord.path(table, hash),
                new BlockRecord(token, partitions, List.of(), 0, viewPath)));
    }

    /**
     * Makes the commit look up one of the added hashes in all shards, because a repeat of its insert may have gone to another shard.
     *
     * @param logs the path of the hash's table in each shard
     */
    public void spread(BlockHash hash, List<TablePath> logs) {
        spread.put(hash, logs);
    }

    /**
     * Returns the operations that create the hashes in the next attempt of the commit. The first attempt assumes that no insert is a
     * duplicate, and reads only the hashes that deduplicate across shards. Later attempts read all hashes first.
     *
     * @throws HashTakenException if a hash exists already, so that the attempt would fail
     */
    public List<ZnodeOp> nextTry() {
        SpreadHashes elsewhere = SpreadHashes.read(znodes, spread, token);
        BitSet taken = new BitSet();
        hashes.stream()
                .filter(each -> elsewhere.found().containsKey(each.hash()))
                .forEach(each -> taken.set(each.insert()));
        if (wasSent && !hashes.isEmpty()) {
            List<Optional<Znode>> found = znodes.readAll(hashes.stream().map(Hash::path).toList());
            IntStream.range(0, found.size())
                    .filter(i -> found.get(i).isPresent())
                    .forEach(i -> taken.set(hashes.get(i).insert()));
        }
        if (!taken.isEmpty()) {
            throw new HashTakenException(taken);
        }
        wasSent = true;
        return Stream.concat(hashes.stream()
                .<ZnodeOp> map(
                        hash -> new ZnodeOp.Create(hash.path(), hash.block().encode(), ZnodeOp.CreateMode.PERSISTENT)),
                elsewhere.ops().stream()).toList();
    }
}
