package io.millrace.database.system;

import io.millrace.coordination.codec.Stored;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the last committed round of an incremental view has left. It is a part of the view's state in ZooKeeper, from format level 9 on.
 * Times are Unix milliseconds.
 *
 * @param fingerprint stands for the query and the definitions of its tables. With another one, the stored result cannot be updated
 * @param bounds for the path of each log that the view reads, the index up to which the result has its rows
 * @param receiver stands for the table, and its columns, that has got all changes so far; empty if the view has no TO
 * @param version the highest version that a row of the result has
 * @param asOfMs the result has every row that was committed before this time
 * @param epochMs the time of the first round since the view was created, restored or recovered, or since its table has lost rows
 * @param rowCount the rows that readers of the view see
 * @param totals of all rounds of the view
 * @param fullComputations the latest ones, the oldest first
 */
public record RoundState(@Stored(orElse = "\"\"", omitDefault = true) String fingerprint,
        @Stored(orElse = "{}", omitDefault = true) Map<String, Long> bounds,
        @Stored(orElse = "\"\"", omitDefault = true) String receiver,
        @Stored(orElse = "0", omitDefault = true) long version, @Stored(orElse = "0", omitDefault = true) long asOfMs,
        @Stored(orElse = "0", omitDefault = true) long epochMs, @Stored(orElse = "0", omitDefault = true) long rowCount,
        @Stored(orElse = "{}", omitDefault = true) Totals totals,
        @Stored(orElse = "[]", omitDefault = true) List<FullComputation> fullComputations) {

    public static final RoundState NONE = new RoundState("", Map.of(), "", 0, 0, 0, 0, new Totals(0, 0, 0, 0),
            List.of());

    private static final int KEPT_FULL_COMPUTATIONS = 10;

    /** @param changedRows the rows that were added to the result, replaced in it or removed from it */
    public record Totals(@Stored(orElse = "0", omitDefault = true) long fullComputations,
            @Stored(orElse = "0", omitDefault = true) long durationMs,
            @Stored(orElse = "0", omitDefault = true) long readRows,
            @Stored(orElse = "0", omitDefault = true) long changedRows) {

        private Totals plus(Totals more) {
            return new Totals(fullComputations + more.fullComputations, durationMs + more.durationMs,
                    readRows + more.readRows, changedRows + more.changedRows);
        }
    }

    /** A round that has run the whole query, and why it had to. */
    public record FullComputation(long atMs, String reason) {}

    public RoundState {
        bounds = Map.copyOf(bounds);
        fullComputations = List.copyOf(fullComputations);
    }

    /** Returns the state of the next round, before its cost is counted. */
    public RoundState at(String nextFingerprint, Map<String, Long> nextBounds, String nextReceiver, long nextVersion,
            long nextAsOfMs) {
        return new RoundState(nextFingerprint, nextBounds, nextReceiver, nextVersion, nextAsOfMs, epochMs, rowCount,
                totals, fullComputations);
    }

    public RoundState withRows(long nextEpochMs, long nextRowCount) {
        return new RoundState(fingerprint, bounds, receiver, version, asOfMs, nextEpochMs, nextRowCount, totals,
                fullComputations);
    }

    /** @param reason why the round has run the whole query; empty if it has not */
    public RoundState counting(Optional<String> reason, long durationMs, long readRows, long changedRows) {
        List<FullComputation> all = Stream
                .concat(fullComputations.stream(), reason.map(why -> new FullComputation(asOfMs, why)).stream())
                .toList();
        return new RoundState(fingerprint, bounds, receiver, version, asOfMs, epochMs, rowCount,
                totals.plus(new Totals(reason.isPresent() ? 1 : 0, durationMs, readRows, changedRows)),
                all.subList(Math.max(0, all.size() - KEPT_FULL_COMPUTATIONS), all.size()));
    }
}
