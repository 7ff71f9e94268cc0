package io.millrace.pipelines.mirror;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.formats.debezium.SettingJson;
import io.millrace.ingest.settings.DebeziumSettings;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a mirror, which is a copy of a source table: how far Debezium's snapshot of the source has come, the open question to the
 * user, the plan of table changes that is being carried out, and a log of what has been done. It is stored as JSON in the Kafka table's
 * setting {@code kafka_mirror_state}, so the names of the components must not change.
 *
 * @param missingRows how many stored rows the last snapshot lacks, which SYSTEM PRUNE MIRROR would delete
 * @param answers the user's answers to the earlier questions about the same change of the source
 * @param planCount how many plans the mirror has made so far
 * @param log the latest changes that the mirror has followed, oldest first
 * @param gapCount how many offsets had been skipped unread before the last complete snapshot, which has made up for them
 */
public record MirrorState(Snapshot snapshot, long missingRows, @Nullable Question question, List<Answer> answers,
        long planCount, @Nullable TablePlan plan, List<LogLine> log, long gapCount) {
    static final MirrorState NEW = new MirrorState(Snapshot.NONE, 0, null, List.of(), 0, null, List.of(), 0);
    private static final int KEPT_LOG_LINES = 50;
    private static final int MAX_TEXT_CHARS = 500;

    public enum Snapshot {
        NONE,
        /**
         * The mirror has skipped messages without reading them, and no complete snapshot has come since. So the table may differ from its
         * source.
         */
        MISSED,
        RUNNING,
        /** The snapshot's last row has arrived, but the stored rows that the snapshot lacks have not been counted yet. */
        ENDING,
        COMPLETE
    }

    /**
     * One line of the log in {@code system.mirrors}, which tells what was done to the copy of a source table, such as adding a column.
     *
     * @param timeMs the Unix time at which the connector saw the change, or at which the user ran SYSTEM PRUNE MIRROR to delete the rows
     *     that the source no longer has
     */
    public record LogLine(long timeMs, String text) {}

    public MirrorState {
        Objects.requireNonNull(snapshot);
        answers = List.copyOf(answers);
        log = List.copyOf(log.subList(Math.max(0, log.size() - KEPT_LOG_LINES), log.size()));
    }

    public static MirrorState of(TableEntry queue) {
        return MirrorTables.setting(queue, DebeziumSettings.STATE)
                .map(text -> SettingJson.parse(DebeziumSettings.STATE, text, MirrorState.class))
                .orElse(NEW);
    }

    /**
     * Whether the mirror (a copy of a source table) has work to do even if no message waits: planned changes of its tables to finish, the
     * user's answers about a schema change to apply, or the stored rows to count that a snapshot of the source did not contain.
     */
    public boolean hasWork() {
        return plan != null || (question == null && !answers.isEmpty()) || snapshot == Snapshot.ENDING;
    }

    MirrorState with(Snapshot progress, long missing) {
        return new MirrorState(progress, missing, question, answers, planCount, plan, log, gapCount);
    }

    /**
     * Returns this state, brought up to date with the total number of offsets that the mirror has skipped unread. If offsets were skipped
     * since the last complete snapshot, the snapshot's state becomes MISSED, which says that the table may differ from its source.
     */
    public MirrorState afterGaps(long count) {
        return count > gapCount ? with(Snapshot.MISSED, 0) : this;
    }

    MirrorState withGapCount(long count) {
        return new MirrorState(snapshot, missingRows, question, answers, planCount, plan, log, count);
    }

    MirrorState asking(Question next) {
        return new MirrorState(snapshot, missingRows, next, answers, planCount, plan, log, gapCount);
    }

    MirrorState answered(Answer answer) {
        return new MirrorState(snapshot, missingRows, null, Stream.concat(answers.stream(), Stream.of(answer)).toList(),
                planCount, plan, log, gapCount);
    }

    MirrorState withoutQuestion() {
        return new MirrorState(snapshot, missingRows, null, List.of(), planCount, plan, log, gapCount);
    }

    MirrorState withPlan(@Nullable TablePlan next) {
        return new MirrorState(snapshot, missingRows, null, List.of(), next == null ? planCount : next.number(), next,
                log, gapCount);
    }

    MirrorState logging(long timeMs, String text) {
        String kept = text.length() <= MAX_TEXT_CHARS ? text : text.substring(0, MAX_TEXT_CHARS) + "…";
        return new MirrorState(snapshot, missingRows, question, answers, planCount, plan,
                Stream.concat(log.stream(), Stream.of(new LogLine(timeMs, kept))).toList(), gapCount);
    }
}
