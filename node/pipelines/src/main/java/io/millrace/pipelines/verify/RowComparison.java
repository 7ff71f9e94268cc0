package io.millrace.pipelines.verify;

import io.millrace.coordination.time.Ticker;
import io.millrace.formats.debezium.ChangePosition;
import io.millrace.pipelines.mirror.MirrorFailpoints;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Compares the rows of a table from the stored cursor to its end, and repairs them if it is to (steps 2 to 7 in {@code package-info}). It is used once. */
final class RowComparison implements Suspects.Outcome {

    private static final int MOST_SUSPECTS = 200_000;
    private static final long MOST_SUSPECT_BYTES = 8 << 20;
    private static final int MOST_SLICE_ROWS = 20_000;
    private static final Duration MOST_CLOCK_SKEW = Duration.ofMinutes(1);
    private static final Duration SAVE_INTERVAL = Duration.ofSeconds(2);
    /** The cursor can be stored only when no suspect lies before it, and judging suspects may take a minute. */
    private static final Duration SAVE_INTERVAL_WITH_SUSPECTS = Duration.ofSeconds(60);

    private final TablePair pair;
    private final ComparedColumns columns;
    private final boolean mayBeMasked;
    private final long rowsPerSecond;
    private final StoredRun run;
    private final RangeScan scan;
    private final Set<String> unfitColumns = new TreeSet<>();

    /**
     * @param mayBeMasked whether a repair might copy a text that the connector keeps out of the messages
     * @param rowsPerSecond 0 for no limit
     */
    RowComparison(TablePair pair, ComparedColumns columns, boolean hasSameOrder, boolean mayBeMasked,
            long rowsPerSecond, StoredRun run) {
        this.pair = pair;
        this.columns = columns;
        this.mayBeMasked = mayBeMasked;
        this.rowsPerSecond = rowsPerSecond;
        this.run = run;
        this.scan = new RangeScan(pair, columns, hasSameOrder, rowsPerSecond);
    }

    void run() {
        Ticker ticker = pair.node().context().ticker();
        List<Block> suspects = new ArrayList<>();
        long savedAtNs = ticker.nanoTime();
        for (ScanCursor cursor = run.cursor(); cursor.sweep() != ScanCursor.Sweep.DONE;) {
            RangeScan.Range range = scan.after(cursor);
            pair.requireSameMirror(pair.node().catalog().get());
            cursor = range.next();
            if (range.suspects().rowCount() > 0) {
                suspects.add(range.suspects());
            }
            pace(range.readRows());
            if (cursor.sweep() == ScanCursor.Sweep.DONE
                    || suspects.stream().mapToLong(Block::rowCount).sum() >= MOST_SUSPECTS
                    || suspects.stream().mapToLong(Block::sizeBytes).sum() >= MOST_SUSPECT_BYTES
                    || ticker.nanoTime()
                            - savedAtNs >= (suspects.isEmpty() ? SAVE_INTERVAL : SAVE_INTERVAL_WITH_SUSPECTS)
                                    .toNanos()) {
                if (!suspects.isEmpty()) {
                    new Suspects(pair, columns, Math.min(MOST_SLICE_ROWS, scan.wholeRowLimit()), this::pace,
                            run.repairs(), this).judge(Columns.concat(suspects));
                    suspects.clear();
                }
                run.advance(cursor); // step 7
                pair.node().context().failpoints().reach(MirrorFailpoints.AFTER_RANGES);
                savedAtNs = ticker.nanoTime();
            }
        }
    }

    private void pace(long rowCount) {
        pair.pause(pair.source().pauseAfter(rowCount, rowsPerSecond));
    }

    @Override
    public void add(RowFindings findings) {
        run.add(findings);
    }

    @Override
    public boolean differ(RowPairs rows, int[] which, VersionedKeys seen, long latestTimeMs, ConnectorProof proof) {
        IntStream.of(which).forEach(key -> rows.unfitColumn(key).ifPresent(unfitColumns::add));
        IntPredicate isRepaired = key -> run.repairs() && rows.unfitColumn(key).isEmpty();
        run.add(rows.findings(IntStream.of(which).filter(isRepaired.negate()).toArray()));
        if (run.repairs() && which.length > 0) {
            repairObstacle(latestTimeMs, proof).ifPresent(reason -> {
                run.add(rows.findings(IntStream.of(which).filter(isRepaired).toArray()));
                throw Undecided.warning(reason);
            });
        }
        byte[] version = ChangePosition.versionAfter(latestTimeMs,
                pair.mirror().history().noted().tables().indexOf(pair.table().name()) + 1);
        int changedCount = new RowRepair(pair, columns, rows, seen, version, proof.ledgers())
                .run(IntStream.of(which).filter(isRepaired).toArray(), run::commitRepair);
        run.add(RowFindings.ofChanged(changedCount));
        return changedCount > 0;
    }

    private Optional<String> repairObstacle(long latestTimeMs, ConnectorProof proof) {
        if (mayBeMasked) {
            return Optional.of(
                    "Nothing can be repaired until a message shows which columns the connector masks, and the topic is empty."
                            + " Change one row of the source table.");
        }
        // A repaired row would be above the changes that follow.
        return latestTimeMs > proof.place().timeMs() + MOST_CLOCK_SKEW.toMillis()
                ? Optional.of("Nothing can be repaired until the source's clock reaches "
                        + Instant.ofEpochMilli(latestTimeMs) + ", the time that the connector has given to a change.")
                : Optional.empty();
    }

    Collection<String> notes() {
        return scan.notes();
    }

    /** Returns a sentence about the differences that no repair can mend; empty if there are none. */
    String unfitText() {
        return unfitColumns.isEmpty() ? ""
                : "The mirror's type of " + String.join(", ", unfitColumns)
                        + " cannot hold some values of the source, so those rows cannot be repaired.";
    }
}
