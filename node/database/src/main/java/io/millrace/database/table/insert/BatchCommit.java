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
 * Commits small inserts together: steps 3 to 5 of the package {@code table.asyncinsert}. Only new inserts share parts. Whatever is special,
 * such as a duplicate, takes the path of a normal INSERT. Used once, by one thread.
 */
public final class BatchCommit {
    private static final Logger LOG = LoggerFactory.getLogger(BatchCommit.class);

    private final Map<SmallInsert, RuntimeException> failures = new HashMap<>();
    /** Of the inserts that have succeeded. A batch can be larger than a table's window, so the table may have forgotten them. */
    private final Set<BlockHash> stored = new HashSet<>();
    /** Set when a commit has given up on ZooKeeper, so that the next ones do not each wait as long. */
    private @Nullable UserException outage;

    private BatchCommit() {}

    /**
     * @param inserts of one table, with the same catalog and the same options except the token
     * @return why inserts failed; the others are stored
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
        repeats.forEach(insert -> batch.commit(List.of(insert))); // step 5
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
            // These first: the hashes of the others could push theirs out of the window.
            IntStream.range(0, inserts.size()).filter(e::isAbout).forEach(i -> commit(List.of(inserts.get(i))));
            commit(IntStream.range(0, inserts.size()).filter(i -> !e.isAbout(i)).mapToObj(inserts::get).toList());
        } catch (StaleBlockException e) {
            inserts.forEach(insert -> commit(List.of(insert))); // each is routed again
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

    /** @return false if nothing was written, and fewer inserts may work */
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
            // Step 3. Rows of different inserts are not merged here: if they cancelled out, no commit would store their hashes.
            prepared = writer.prepare(token,
                    InsertPlan.Routed.joined(pieces, each -> List.of(each.viewPath(), each.route())),
                    (_, _) -> Optional.empty(), false);
        } catch (UserException e) {
            LOG.debug("A batch of {} inserts is split: {}", inserts.size(), e.describe());
            return false;
        }
        try (prepared) {
            prepared.alsoCommit(hashes);
            writer.commit(prepared); // step 4
            return true;
        } catch (RequestTooLargeException e) {
            return false;
        }
    }

    /** Each shard's record of a hash names the table partitions of all. */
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
