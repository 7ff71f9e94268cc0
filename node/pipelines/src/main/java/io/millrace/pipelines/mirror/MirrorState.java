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
 * What a mirror asks, does and has done.
 *
 * @param missingRows how many stored rows the last snapshot lacks
 * @param answers     to the earlier questions about the same event
 * @param planCount   of all plans so far
 * @param log         the last things that happened, oldest first
 * @param gapCount    the offsets that were passed over unread before the last whole snapshot
 */
public record MirrorState(Snapshot snapshot, long missingRows, @Nullable Question question, List<Answer> answers,
        long planCount, @Nullable TablePlan plan, List<LogLine> log, long gapCount) {
    static final MirrorState NEW = new MirrorState(Snapshot.NONE, 0, null, List.of(), 0, null, List.of(), 0);
    private static final int KEPT_LOG_LINES = 50;
    private static final int MAX_TEXT_CHARS = 500;

    public enum Snapshot {
        NONE,
        /** Some messages were never read, and no whole snapshot has come since. */
        MISSED,
        RUNNING,
        /** Its last row has come, and the rows that it lacks are not counted yet. */
        ENDING,
        COMPLETE
    }

    /** @param timeMs when the connector saw it */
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

    /** Whether work is left although no message waits. */
    boolean isUnfinished() {
        return plan != null || (question == null && !answers.isEmpty()) || snapshot == Snapshot.ENDING;
    }

    MirrorState with(Snapshot progress, long missing) {
        return new MirrorState(progress, missing, question, answers, planCount, plan, log, gapCount);
    }

    /** As it stands if the ledgers have passed over so many offsets by now. */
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
