package io.millrace.database.system;

import io.millrace.catalog.definition.TableEntry;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A refreshable view as this node sees it. Times are Unix milliseconds; 0 is none.
 *
 * @param counts of this node's latest attempt
 * @param round  {@link RoundState#NONE} unless it is an incremental view that has finished a round
 */
public record RefreshStatus(TableEntry view, Phase phase, long successStartMs, long successEndMs, long attemptAtMs,
        String attemptNode, long nextMs, String error, long failures, Counts counts, RoundState round) {

    private static final Disclosure SHOWN = Disclosure.GRANTED
            .where((viewer, row) -> viewer.maySee(row.text("database"), row.text("view")))
            .withholding(
                    "read_rows read_bytes total_rows written_rows written_bytes rounds_read_rows rounds_changed_rows",
                    (viewer, row) -> viewer.seesWhole(row.text("database"), row.text("view")))
            .withholding("exception", (viewer, row) -> viewer.seesErrorsOf(row.text("database"), row.text("view")));

    public enum Phase {
        SCHEDULING("Scheduling"), SCHEDULED("Scheduled"), DISABLED("Disabled"), RUNNING("Running"),
        ELSEWHERE("RunningOnAnotherReplica"), WAITING("WaitingForDependencies"), MISSING("MissingDependencies");

        private final String shown;

        Phase(String shown) {
            this.shown = shown;
        }
    }

    public record Counts(long readRows, long readBytes, long writtenRows, long writtenBytes) {
        public static final Counts NONE = new Counts(0, 0, 0, 0);
    }

    static RowTable table(NodeFacts node) {
        return new RowTable("view_refreshes", SHOWN, """
                database String
                view String
                uuid UUID
                status String
                last_success_time Nullable(DateTime)
                last_success_duration_ms Nullable(UInt64)
                last_refresh_time Nullable(DateTime)
                last_refresh_replica String
                next_refresh_time Nullable(DateTime)
                exception String
                retry UInt64
                progress Nullable(Float64)
                read_rows Nullable(UInt64)
                read_bytes Nullable(UInt64)
                total_rows Nullable(UInt64)
                written_rows Nullable(UInt64)
                written_bytes Nullable(UInt64)
                is_incremental UInt8
                delay_ms Nullable(UInt64)
                rounds_duration_ms Nullable(UInt64)
                rounds_read_rows Nullable(UInt64)
                rounds_changed_rows Nullable(UInt64)
                full_computations Nullable(UInt64)
                full_computation_times Array(DateTime)
                full_computation_reasons Array(String)
                """, (sink, scan) -> node.viewRefreshes()
                .forEach(status -> status.write(sink, scan.context().now().toEpochMilli())));
    }

    private void write(RowSink sink, long nowMs) {
        boolean isRunning = phase == Phase.RUNNING; // then the total is not known yet
        sink.row(view.database(), view.name().name(), view.uuid(), phase.shown, time(successStartMs),
                successEndMs == 0 ? null : successEndMs - successStartMs,
                time(attemptAtMs), attemptNode, time(nextMs), error, failures,
                isRunning ? null : local(Long.signum(counts.readRows())),
                local(counts.readRows()), local(counts.readBytes()), isRunning ? null : local(counts.readRows()),
                local(counts.writtenRows()), local(counts.writtenBytes()), view.isIncremental(),
                ofRounds(delayMs(nowMs)), ofRounds(round.totals().durationMs()), ofRounds(round.totals().readRows()),
                ofRounds(round.totals().changedRows()),
                ofRounds(round.totals().fullComputations()),
                round.fullComputations().stream().map(full -> time(full.atMs())).toList(),
                round.fullComputations().stream().map(RoundState.FullComputation::reason).toList());
    }

    /** How long ago the last committed round of an incremental view began. The view has all rows that are older. */
    public long delayMs(long nowMs) {
        return Math.max(0, nowMs - round.asOfMs());
    }

    public boolean hasRounds() {
        return round.asOfMs() > 0;
    }

    private @Nullable Long ofRounds(long value) {
        return hasRounds() ? value : null;
    }

    private @Nullable Long local(long count) {
        return phase == Phase.ELSEWHERE ? null : count;
    }

    private static @Nullable Instant time(long ms) {
        return ms <= 0 ? null : Instant.ofEpochSecond(Math.min(ms / 1000, 0xFFFF_FFFFL));
    }
}
