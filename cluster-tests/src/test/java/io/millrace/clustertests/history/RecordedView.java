package io.millrace.clustertests.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * A materialized view, and the statements that have changed it. Its query passes each id on, and gives the row the query's version as
 * its value. The first version is 1. Only one client changes a view at a time.
 */
public final class RecordedView {
    /** A REPROCESS of the table partitions with these ids. */
    record Reprocessing(LongPredicate ids, Call job) {}

    /** The view gets no rows from the first call until the second. */
    private record Pause(Call stop, Call resume) {}

    final String source;
    final String target;
    final Call creation;
    final boolean populates;
    final List<Reprocessing> reprocessings = new ArrayList<>();
    private final List<Pause> pauses = new ArrayList<>();
    private final List<Call> modifications = new ArrayList<>();
    private LongPredicate failsOn = _ -> false;

    RecordedView(String source, String target, Call creation, boolean populates) {
        this.source = source;
        this.target = target;
        this.creation = creation;
        this.populates = populates;
    }

    /** The first version of the query makes dead letters of these messages. */
    public void failsOn(LongPredicate ids) {
        failsOn = ids;
    }

    /** DROP or DETACH. */
    public void stopped(Call call) {
        pauses.add(new Pause(call, Call.FAILED));
    }

    /** UNDROP or ATTACH. */
    public void resumed(Call call) {
        pauses.add(new Pause(pauses.removeLast().stop(), call));
    }

    /** MODIFY QUERY, to the next version. */
    public void modified(Call call) {
        modifications.add(call);
    }

    /** The target must have no rows but those of this view, and must not be the source of a job. */
    public void reprocessed(LongPredicate ids, Call job) {
        reprocessings.add(new Reprocessing(ids, job));
    }

    public long version() {
        return 1L + modifications.size();
    }

    boolean hasJobs() {
        return populates || !reprocessings.isEmpty();
    }

    /** If the first query fails on this message, the statement that has corrected it. That is {@link Call#FAILED} if none has. */
    Optional<Call> correctionFor(long id) {
        return failsOn.test(id) ? Optional.of(modifications.isEmpty() ? Call.FAILED : modifications.getFirst())
                : Optional.empty();
    }

    /** Whether it may have got a block that was on its way between these times. */
    boolean mayRun(long fromNs, long toNs) {
        return !creation.hasFailed() && creation.earliestNs() <= toNs && pauses.stream()
                .noneMatch(pause -> pause.stop().certainNs() < fromNs
                        && (pause.resume().hasFailed() || pause.resume().earliestNs() > toNs));
    }

    boolean mayPause(long fromNs, long toNs) {
        return pauses.stream()
                .anyMatch(pause -> !pause.stop().hasFailed() && pause.stop().earliestNs() <= toNs
                        && pause.resume().certainNs() >= fromNs);
    }

    long lowestVersionFrom(long fromNs) {
        return 1 + modifications.stream().filter(call -> call.certainNs() < fromNs).count();
    }

    long highestVersionUntil(long toNs) {
        return 1 + modifications.stream().filter(call -> call.earliestNs() <= toNs).count();
    }
}
