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
 * The block hashes of several inserts that share their parts. They go into {@link BlockCommit#others} of a commit whose log entries have
 * no hash. Owned by the committing thread.
 */
public final class GatheredHashes {
    private final Znodes znodes;
    private final String token;
    private final List<Hash> hashes = new ArrayList<>();
    private final Map<BlockHash, List<TablePath>> spread = new HashMap<>();
    private boolean wasSent;

    private record Hash(int insert, BlockHash hash, String path, BlockRecord block) {}

    /** @param token of the commit */
    public GatheredHashes(Znodes znodes, String token) {
        this.znodes = znodes;
        this.token = token;
    }

    /**
     * Adds a hash that no other insert of the commit has in this table.
     *
     * @param insert a number for the insert
     * @param viewPath of the log entry that has its rows
     * @param partitions the table partitions that have its rows
     */
    public void add(int insert, TablePath table, String viewPath, BlockHash hash, List<String> partitions) {
        hashes.add(new Hash(insert, hash, BlockRecord.path(table, hash),
                new BlockRecord(token, partitions, List.of(), 0, viewPath)));
    }

    /** Makes an added hash count in all of these logs; see {@link BlockCommit#spread}. */
    public void spread(BlockHash hash, List<TablePath> logs) {
        spread.put(hash, logs);
    }

    /**
     * The operations for the next try. The first try expects no duplicate, and reads only the hashes that are spread.
     *
     * @throws HashTakenException if the try would fail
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
