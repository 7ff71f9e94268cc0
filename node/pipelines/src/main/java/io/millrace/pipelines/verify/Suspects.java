package io.millrace.pipelines.verify;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.formats.debezium.ChangePosition;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Tells which suspects are differences and which were lag (steps 3 to 5 in {@code package-info}). It is used once, by the verification's thread. */
final class Suspects {

    /** Takes what is found, as it is found. */
    interface Outcome {
        void add(RowFindings findings);

        /**
         * @param which the keys of {@code rows} that differ
         * @param seen the keys of {@code rows} with their versions
         * @param latestTimeMs see {@link MirrorReads#latestTimeMs}, as it was before the proven place; 0 unless it is wanted
         * @return whether one of the keys has got a change before it could be repaired
         */
        boolean differ(RowPairs rows, int[] which, VersionedKeys seen, long latestTimeMs, ConnectorProof proof);
    }

    private static final int MOST_LATER_ROUNDS = 5;

    private final TablePair pair;
    private final ComparedColumns columns;
    private int sliceRows;
    private final LongConsumer pace;
    private final boolean wantsLatestTime;
    private final Outcome outcome;
    /** The proof of the first round. Once it is given, the mirror has no older lag. */
    private @Nullable ConnectorProof firstProof;

    /**
     * @param sliceRows how many whole rows to read at a time
     * @param pace pauses after so many rows were read
     */
    Suspects(TablePair pair, ComparedColumns columns, int sliceRows, LongConsumer pace, boolean wantsLatestTime,
            Outcome outcome) {
        this.pair = pair;
        this.columns = columns;
        this.sliceRows = sliceRows;
        this.pace = pace;
        this.wantsLatestTime = wantsLatestTime;
        this.outcome = outcome;
    }

    /** @throws Undecided if no proof comes in time */
    void judge(Block keys) {
        Deadline deadline = pair.newDeadline();
        Block open = keys;
        int laterRounds = 0;
        while (open.rowCount() > 0) {
            boolean hadProof = firstProof != null && firstProof.obstacle().isEmpty();
            if (firstProof != null && !hadProof && deadline.isPassed()) {
                throw firstProof.missing();
            }
            if (hadProof && ++laterRounds > MOST_LATER_ROUNDS) {
                throw Undecided.because("A large value may differ where " + columns.exampleOf(open, 0)
                        + ", but that row changes too often to tell.");
            }
            open = round(open, hadProof, hadProof ? pair.newDeadline() : deadline);
        }
    }

    /**
     * Returns the keys that need another round, because they have got a change that may be older than the read, or may have left out the value that differs.
     *
     * @param hadProof whether an earlier round's proof is given, so that every further change was made during this verification
     */
    private Block round(Block keys, boolean hadProof, Deadline deadline) {
        List<Block> again = new ArrayList<>(List.of(keys.slice(0, 0)));
        List<Block> large = new ArrayList<>(again);
        VersionedKeys open = stillDiffering(keys, large); // step 3
        if (open.count() == 0) {
            return again.getFirst();
        }
        long latestTimeMs = wantsLatestTime ? pair.stored().latestTimeMs() : 0;
        ConnectorProof proof = new ConnectorProof(pair);
        firstProof = Objects.requireNonNullElse(firstProof, proof);
        Retry pauses = Retry.doubling(Duration.ofMillis(200), Duration.ofSeconds(3));
        for (boolean isProven = false; !isProven && open.count() > 0;) { // step 4
            pair.pause(pauses.nextPause());
            pair.requireSameMirror(pair.node().catalog().get());
            isProven = proof.obstacle().isEmpty();
            FixedBytesColumn now = VersionedKeys.read(pair.stored(), columns, open.keys()).versions();
            IntPredicate isSame = open.sameIn(now);
            int[] largeAt = columns.match(open.keys(), Columns.concat(large));
            Block older = open.only(key -> !isSame.test(key)
                    && (largeAt[key] >= 0 || (!hadProof && !proof.place().isReachedBy(ChangePosition.of(now, key)))))
                    .keys();
            VersionedKeys same = open.only(isSame);
            outcome.add(RowFindings.ofChanged((long) open.count() - same.count() - older.rowCount()));
            again.add(older);
            open = same;
            if (!isProven && open.count() > 0 && deadline.isPassed()) {
                throw proof.missing();
            }
        }
        VersionedKeys proven = open;
        forSlices(proven.keys(),
                (from, rows) -> again.add(confirm(rows, proven.slice(from, from + rows.count()), latestTimeMs, proof))); // step 5
        return Columns.concat(again);
    }

    /** @param large gets the keys whose difference a change may carry on */
    private VersionedKeys stillDiffering(Block keys, List<Block> large) {
        List<VersionedKeys> parts = new ArrayList<>();
        forSlices(keys, (from, rows) -> {
            VersionedKeys read = new VersionedKeys(keys.slice(from, from + rows.count()), rows.versions());
            parts.add(read.only(rows::differs));
            large.add(read.only(rows::differsInLargeValue).keys());
        });
        return VersionedKeys.concat(parts);
    }

    /** Returns the keys whose large value differs, if a change has come in between. It may have carried the wrong value on. */
    private Block confirm(RowPairs rows, VersionedKeys seen, long latestTimeMs, ConnectorProof proof) {
        pair.requireSame();
        IntPredicate isSame = seen.sameIn(rows.versions());
        outcome.add(
                RowFindings.ofChanged(seen.only(key -> !isSame.test(key) && !rows.differsInLargeValue(key)).count()));
        boolean wasOvertaken = outcome.differ(rows,
                IntStream.range(0, seen.count()).filter(isSame.and(rows::differs)).toArray(), seen,
                latestTimeMs, proof);
        return seen.only(key -> rows.differsInLargeValue(key) && (wasOvertaken || !isSame.test(key))).keys();
    }

    /** Reads both sides for as many keys at a time as fit in memory. The taker gets the position of the first. */
    private void forSlices(Block keys, BiConsumer<Integer, RowPairs> taker) {
        for (int from = 0; from < keys.rowCount();) {
            Block slice = keys.slice(from, Math.min(keys.rowCount(), from + sliceRows));
            try {
                taker.accept(from, pair.source().use(connection -> new RowPairs(pair, connection, columns, slice)));
                from += slice.rowCount();
            } catch (RowsTooLarge _) {
                sliceRows = Math.max(1, slice.rowCount() / 4);
            }
            pace.accept(slice.rowCount());
        }
    }
}
