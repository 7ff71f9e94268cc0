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

/**
 * One read of the hashes of a block that is spread over shards. A repeat may be routed in another way, so a hash in any shard makes it a
 * duplicate in all. Two repeats that go to different shards at the same time still conflict: each raises the <i>stripe</i> of its hash,
 * {@code /cluster/inserts/<n>}, at the version that it read before the hashes.
 *
 * @param found the hashes that a shard has
 * @param ops   raise the stripes of the others
 */
record SpreadHashes(Map<BlockHash, Witness> found, List<ZnodeOp> ops) {
    static final SpreadHashes NONE = new SpreadHashes(Map.of(), List.of());

    private static final String ROOT = "/cluster/inserts";
    private static final int STRIPES = 1024;

    /** @param path of a znode that shows the duplicate */
    record Witness(String path, TargetResult.AlreadyThere result) {
        /** A table partition takes the rows again only if all shards have dropped it. */
        Witness and(Witness other) {
            return new Witness(path, new TargetResult.AlreadyThere(result.existingToken(),
                    result.droppedPartitions().stream().filter(other.result.droppedPartitions()::contains).toList()));
        }
    }

    /**
     * @param logs  for each hash the logs of its table in all shards
     * @param token of the commit; what that has written itself is no duplicate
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
        if (znodes.sessionId() != session) { // the hashes may be older than the stripes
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
