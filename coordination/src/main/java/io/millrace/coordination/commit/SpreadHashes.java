package io.millrace.coordination.commit;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The result of looking up, in all shards, the hashes of a block whose rows are spread over shards. A repeated insert may be routed
 * differently, so a hash that is found in any shard makes the block a duplicate in all shards.
 *
 * <p>Two inserts of the same block that go to different shards at the same time must conflict too. So each hash maps to one of a fixed
 * number of znodes, its <i>stripe</i> {@code /cluster/inserts/<n>}. The stripe's version is read before the hashes, and the commit checks
 * and increments that version.
 *
 * @param found the hashes that some shard has already
 * @param ops the operations that increment the versions of the stripes of the hashes that were not found
 */
record SpreadHashes(Map<BlockHash, Witness> found, List<ZnodeOp> ops) {
    static final SpreadHashes NONE = new SpreadHashes(Map.of(), List.of());

    private static final String ROOT = "/cluster/inserts";
    private static final int STRIPES = 1024;

    /**
     * Evidence that a shard has the block already.
     *
     * @param path the znode of the block's hash in that shard
     */
    record Witness(String path, TargetResult.AlreadyThere result) {
        /**
         * Combines the evidence of two shards. A table partition counts as dropped, and takes the rows again, only if both shards dropped
         * it. A loss in either shard counts.
         */
        Witness and(Witness other) {
            Stream<String> inBoth = result.droppedPartitions()
                    .stream()
                    .filter(other.result.droppedPartitions()::contains);
            Stream<String> losses = Stream
                    .concat(result.droppedPartitions().stream(), other.result.droppedPartitions().stream())
                    .filter(BlockRecord::isLossMark);
            return new Witness(path, new TargetResult.AlreadyThere(result.existingToken(),
                    Stream.concat(inBoth, losses).distinct().toList()));
        }
    }

    /**
     * Looks up each block hash in every shard. Before that, it reads the versions of the shared znodes that these hashes map to, so that
     * the commit fails if the same block is committed elsewhere in the meantime.
     *
     * @param logs for each hash, the paths of its table in all shards
     * @param token the commit's token. A hash that the commit has written itself does not count as a duplicate
     */
    static SpreadHashes read(Znodes znodes, Map<BlockHash, List<TablePath>> logs, String token) {
        if (logs.isEmpty()) {
            return NONE;
        }
        SortedSet<BlockHash> hashes = new TreeSet<>(logs.keySet());
        List<String> stripes = hashes.stream().map(SpreadHashes::stripeOf).distinct().toList();
        List<String> paths = new ArrayList<>(stripes);
        List<BlockHash> asked = new ArrayList<>();
        for (BlockHash hash : hashes) {
            for (TablePath table : Objects.requireNonNull(logs.get(hash))) {
                paths.add(BlockRecord.path(table, hash));
                asked.add(hash);
            }
        }
        long session = znodes.sessionId();
        List<Optional<Znode>> read = znodes.readAll(paths);
        if (znodes.sessionId() != session) {
            // The new session may use a server that lags, so the hashes that were read may be older than the versions that were read before
            // them.
            throw new RetriableException("the ZooKeeper session changed while reading: before=" + session);
        }
        Map<BlockHash, Witness> found = new HashMap<>();
        for (int i = stripes.size(); i < paths.size(); i++) {
            String path = paths.get(i);
            BlockHash hash = asked.get(i - stripes.size());
            read.get(i)
                    .map(znode -> BlockRecord.decode(znode.text(), path))
                    .filter(block -> !block.token().equals(token))
                    .ifPresent(block -> found.merge(hash,
                            new Witness(path, new TargetResult.AlreadyThere(block.token(), block.dropped())),
                            Witness::and));
        }
        hashes.removeAll(found.keySet());
        List<ZnodeOp> ops = hashes.stream()
                .map(SpreadHashes::stripeOf)
                .distinct()
                .map(stripe -> ZnodeOp.put(stripe, "", read.get(stripes.indexOf(stripe)).map(Znode::version)))
                .toList();
        if (ops.stream().anyMatch(ZnodeOp.Create.class::isInstance) && !znodes.exists(ROOT)) {
            znodes.ensurePath(ROOT);
        }
        return new SpreadHashes(found, ops);
    }

    private static String stripeOf(BlockHash hash) {
        return ROOT + "/" + Long.remainderUnsigned(hash.low(), STRIPES);
    }
}
