package io.millrace.database.table.insert;

import io.millrace.coordination.commit.GatheredHashes;
import io.millrace.coordination.commit.HashTakenException;
import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.failure.RequestTooLargeException;
import io.millrace.coordination.log.BlockHash;
import io.millrace.storage.shardcommit.ShardAwayException;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits a batch of small asynchronous inserts together, in shared parts and one ZooKeeper transaction. An insert that needs special
 * handling, such as a duplicate, is committed alone like a normal INSERT. An instance is used once, by one thread.
 */
public final class BatchCommit {
    private static final Logger LOG = LoggerFactory.getLogger(BatchCommit.class);

    private final Map<SmallInsert, RuntimeException> failures = new HashMap<>();
    /**
     * The block hashes of this batch's inserts that have succeeded. They are kept here because a batch can be larger than a table's
     * deduplication window, so the table may already have forgotten them.
     */
    private final Set<BlockHash> stored = new HashSet<>();
    /**
     * The error of a commit that gave up on ZooKeeper. The batch's remaining inserts fail with it at once, instead of each waiting as long.
     */
    private @Nullable UserException outage;

    private BatchCommit() {}

    /**
     * Commits a batch of inserts, together where possible.
     *
     * @param inserts inserts into one table, planned with the same catalog and the same options, except for the deduplication token
     * @return the error of each insert that failed; all other inserts are stored
     */
    public static Map<SmallInsert, RuntimeException> run(List<SmallInsert> inserts) {
        BatchCommit batch = new BatchCommit();
        Set<BlockHash> seen = new HashSet<>();
        List<SmallInsert> firsts = new ArrayList<>();
        List<SmallInsert> repeats = new ArrayList<>();
        for (SmallInsert insert : inserts) {
            (Collections.disjoint(seen, insert.hashes()) ? firsts : repeats).add(insert);
            seen.addAll(insert.hashes());
        }
        batch.commit(firsts);
        // An insert that repeats an earlier one of the batch is committed afterwards, alone (step 5 of an asynchronous insert).
        repeats.forEach(insert -> batch.commit(List.of(insert)));
        return batch.failures;
    }

    private void commit(List<SmallInsert> inserts) {
        if (inserts.isEmpty()) {
            return;
        }
        try {
            if (outage != null) {
                throw outage;
            } else if (inserts.size() == 1) {
                inserts.getFirst().without(stored).ifPresent(SmallInsert::commitAlone);
            } else if (!commitTogether(inserts)) {
                commit(inserts.subList(0, inserts.size() / 2));
                commit(inserts.subList(inserts.size() / 2, inserts.size()));
                return;
            }
            inserts.forEach(insert -> stored.addAll(insert.hashes()));
        } catch (HashTakenException e) {
            // Commit the duplicates first, because the hashes of the new inserts could push their hashes out of the deduplication window.
            IntStream.range(0, inserts.size()).filter(e::isAbout).forEach(i -> commit(List.of(inserts.get(i))));
            commit(IntStream.range(0, inserts.size()).filter(i -> !e.isAbout(i)).mapToObj(inserts::get).toList());
        } catch (StaleBlockException e) {
            // Commit the inserts one by one, which routes the rows of each again.
            inserts.forEach(insert -> commit(List.of(insert)));
        } catch (ShardAwayException e) {
            inserts.stream()
                    .filter(insert -> insert.needs(e.shard()))
                    .forEach(insert -> failures.put(insert, TableWriter.awayError(e)));
            inserts.stream().filter(insert -> !insert.needs(e.shard())).forEach(insert -> commit(List.of(insert)));
        } catch (RuntimeException e) {
            inserts.forEach(insert -> failures.put(insert, e));
            if (e instanceof UserException user
                    && (user.code() == ErrorCode.TABLE_IS_READ_ONLY
                            || user.code() == ErrorCode.UNKNOWN_STATUS_OF_INSERT)) {
                outage = user;
            }
        }
    }

    /**
     * Writes the rows of several inserts into shared parts, and commits them in one transaction.
     *
     * @return false if the batch was refused and nothing was committed; a smaller batch may succeed
     */
    private static boolean commitTogether(List<SmallInsert> inserts) {
        TableWriter writer = inserts.getFirst().writer();
        String token = UUID.randomUUID().toString();
        GatheredHashes hashes = new GatheredHashes(writer.shards().storage().context().znodes(), token);
        for (int i = 0; i < inserts.size(); i++) {
            addHashes(i, inserts.get(i), hashes);
        }
        List<InsertPlan.Routed> pieces = inserts.stream()
                .flatMap(insert -> insert.pieces().stream())
                .map(SmallInsert.Piece::rows)
                .toList();
        PreparedWrites prepared;
        try {
            // Write the shared parts (step 3). Rows of different inserts are not merged here: if they cancelled out, no commit would store
            // their block hashes.
            prepared = writer.prepare(token,
                    InsertPlan.Routed.joined(pieces, each -> List.of(each.viewPath(), each.route())),
                    (_, _) -> Optional.empty(), false);
        } catch (UserException e) {
            LOG.debug("A batch of {} inserts is split: {}", inserts.size(), e.describe());
            return false;
        }
        try (prepared) {
            prepared.alsoCommit(hashes);
            writer.commit(prepared); // step 4: one transaction for the parts and the block hashes of all inserts
            return true;
        } catch (RequestTooLargeException e) {
            return false;
        }
    }

    /**
     * Registers the block hashes of one insert for the shared commit. If the rows of a hash go to several shards, the record of the hash in
     * each shard lists the table partitions of all of them.
     */
    private static void addHashes(int number, SmallInsert insert, GatheredHashes hashes) {
        Map<BlockHash, List<SmallInsert.Piece>> byHash = new LinkedHashMap<>();
        insert.pieces()
                .forEach(piece -> piece.hash()
                        .ifPresent(hash -> byHash.computeIfAbsent(hash, _ -> new ArrayList<>()).add(piece)));
        byHash.forEach((hash, pieces) -> {
            InsertPlan.Routed rows = pieces.getFirst().rows();
            List<String> partitions = pieces.stream().flatMap(piece -> piece.partitions().stream()).distinct().toList();
            pieces.stream()
                    .map(SmallInsert.Piece::table)
                    .distinct()
                    .forEach(log -> hashes.add(number, log, rows.viewPath(), hash, partitions));
            if (insert.isSpread()) {
                hashes.spread(hash, insert.writer().shards().logsOf(rows.table().entry()));
            }
        });
    }
}
