package io.millrace.pipelines.mirror;

import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.formats.debezium.ChangePosition;
import io.millrace.formats.debezium.ChangeSample;
import io.millrace.formats.debezium.SettingJson;
import io.millrace.formats.debezium.SourceHistory;
import io.millrace.formats.debezium.SourceNotes;
import io.millrace.ingest.peek.TopicSummary;
import io.millrace.ingest.settings.DebeziumSettings;
import io.millrace.sql.syntax.SqlText;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * The two settings of its Kafka table in which a mirror (a copy of a source table) keeps all its durable state:
 * {@code kafka_mirror_history} and {@code kafka_mirror_state}. Exactly while the state has an unfinished plan to change the tables, the
 * history has the flag {@code isHeld}, which stops the consumers. Immutable.
 */
record MirrorSettings(SourceHistory history, MirrorState state) {
    MirrorSettings {
        history = history.held(state.plan() != null);
    }

    static MirrorSettings of(MirrorTables mirror) {
        return new MirrorSettings(mirror.history(), MirrorState.of(mirror.queue()));
    }

    /**
     * Returns the state that a new mirror (a copy of a source table) starts with: the source's columns and key from the sample, and whether
     * reading begins inside a snapshot or has already missed messages.
    *
    * @param takesNotes whether all nodes can read {@link SourceNotes}
    */
    static MirrorSettings first(ChangeSample sample, TopicSummary topic, boolean takesNotes) {
        SourceHistory history = SourceHistory.of(MirrorDesign.layoutOf(sample));
        MirrorSettings plain = new MirrorSettings(takesNotes
                ? withFirstNotes(history,
                        sample.notes().with(SourceNotes.Flag.ONE_PARTITION, topic.partitionCount() == 1))
                : history, MirrorState.NEW);
        if (MirrorDesign.missesRows(sample, topic) || sample.beginsWithLaterChange()) {
            return plain.withSnapshotAt(sample.start(), MirrorState.Snapshot.MISSED);
        }
        return sample.beginsInSnapshot() || plain.history.noted().has(SourceNotes.Flag.IN_SNAPSHOT)
                ? plain.withSnapshotAt(sample.start(), MirrorState.Snapshot.RUNNING)
                : plain;
    }

    /** Returns the state of a mirror of release 0.4 with its first notes. That release has left snapshots of MongoDB running for ever. */
    MirrorSettings withNotes() {
        return new MirrorSettings(withFirstNotes(history, SourceNotes.NONE),
                history.layout().hasDocuments() && state.snapshot() == MirrorState.Snapshot.RUNNING
                        ? state.with(MirrorState.Snapshot.NONE, 0)
                        : state);
    }

    private static SourceHistory withFirstNotes(SourceHistory history, SourceNotes notes) {
        return history.with(history.key().isEmpty() ? notes.doubting(SourceNotes.NO_KEY) : notes);
    }

    MirrorSettings noting(UnaryOperator<SourceNotes> change) {
        return new MirrorSettings(history.noting(change), state);
    }

    /**
     * Whether the mirror has missed the first rows of the snapshot that ends at {@code end}. Such a snapshot cannot show which stored rows
     * the source no longer has.
     */
    boolean hasMissedStartOf(ChangePosition end) {
        return state.snapshot() == MirrorState.Snapshot.MISSED && end.hasPlaceOf(history.snapshotAt());
    }

    MirrorSettings with(MirrorState next) {
        return new MirrorSettings(history, next);
    }

    /**
     * Returns the Kafka table's settings {@code kafka_mirror_history} and {@code kafka_mirror_state}, by name. Each value is its JSON text
     * as a SQL string literal.
     */
    Map<String, String> values() {
        return new TreeMap<>(Map.of(DebeziumSettings.HISTORY, SqlText.string(SettingJson.text(history)),
                DebeziumSettings.STATE, SqlText.string(SettingJson.text(state))));
    }

    long nextPlan() {
        return state.planCount() + 1;
    }

    MirrorSettings truncated(ChangePosition at) {
        return new MirrorSettings(history.truncated(at), state.with(state.snapshot(), 0)
                .withPlan(TablePlan.deleting(nextPlan(), at.rowsBefore()))
                .logging(at.timeMs(), "Truncated"));
    }

    /** Only the rows of one of the topic's source tables are removed. */
    MirrorSettings truncated(ChangePosition at, int table) {
        return new MirrorSettings(history.noting(notes -> notes.truncated(table, at)),
                state.with(state.snapshot(), 0)
                        .withPlan(TablePlan.deleting(nextPlan(),
                                at.rowsBefore() + " AND " + ChangePosition.rowsOfTable(table)))
                        .logging(at.timeMs(), "Truncated "
                                + (table == 0 ? "one of the source tables" : history.noted().tables().get(table - 1))));
    }

    MirrorSettings withSnapshotAt(ChangePosition at, MirrorState.Snapshot progress) {
        return new MirrorSettings(history.withSnapshotAt(at), state.withoutQuestion().with(progress, 0));
    }

    MirrorSettings pruned(long nowMs) {
        return new MirrorSettings(history.pruned(), state.with(state.snapshot(), 0)
                .withPlan(TablePlan.deleting(nextPlan(), history.rowsBeforeSnapshot(history.snapshotAt())))
                .logging(nowMs, "Removed the " + state.missingRows() + " rows that the snapshot lacks"));
    }
}
