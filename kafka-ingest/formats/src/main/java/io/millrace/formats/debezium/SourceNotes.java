package io.millrace.formats.debezium;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What a mirror has learnt about its source besides its columns. Release 0.4 cannot read it, so a mirror gets its notes only when no node has
 * that release. Immutable.
 *
 * @param tables the source tables that have sent changes to the topic. The version of a row has the number of its table, counted from 1
 * @param unsent the columns that a message may lack without being dropped. Its row then has NULL in them
 * @param doubts why the mirror may differ from its source
 * @param truncatedAt for a topic with several source tables, the position of the last TRUNCATE of each, by its number
 */
public record SourceNotes(List<String> tables, List<String> unsent, Set<Flag> flags, List<Doubt> doubts,
        SnapshotTimes times, Map<Integer, ChangePosition> truncatedAt) {
    public static final SourceNotes NONE = new SourceNotes(List.of(), List.of(), Set.of(), List.of(),
            new SnapshotTimes(0, 0, 0), Map.of());

    /**
     * The doubt of a mirror that keeps every change as a row. Equal changes cannot be dropped as repeats, because PostgreSQL gives several
     * rows of one COPY the same place in its log.
     */
    public static final Doubt NO_KEY = new Doubt(
            "The source table has no key, so the mirror has a row twice if the connector sends it twice,"
                    + " as it does in a new snapshot and may after a failure. Give the table a primary key, or accept that.",
            false);

    /** Each new table takes a statement. Rows of further ones have the number 0, as have those of release 0.4. */
    private static final int MAX_TABLES = 100;
    private static final int KEPT_DOUBTS = 20;
    private static final Doubt SEVERAL_TABLES = new Doubt(
            "The topic has changes of several source tables. The mirror asks before one would overwrite another's row.",
            false);
    private static final Doubt EMPTY_UPDATES = new Doubt("An update has come without its document, and none with one."
            + " That is harmless if the document was deleted. But the connector must not have capture.mode = change_streams.",
            false);

    /** Something that the messages have shown, or that the user has decided. */
    public enum Flag {
        /** The topic had one partition when the mirror was made. */
        ONE_PARTITION,
        /** The user has said that the tables of the topic are one. */
        ONE_TABLE,
        /** The user has said that a change with NULL in its key becomes a dead letter. */
        SETS_NULL_KEYS_ASIDE,
        /** A snapshot of MongoDB has begun and not ended. */
        IN_SNAPSHOT,
        /** An update of MongoDB has come without its document. */
        EMPTY_UPDATES,
        /** An update of MongoDB has come with its document, so one without it concerns a deleted document. */
        WHOLE_UPDATES
    }

    /**
     * What tells snapshots apart if the source's changes have no place in a log, as in MongoDB. A time that is not known is 0.
     *
     * @param fromMs a time by which the snapshots before the latest had ended, and the latest had not begun
     * @param lastMarkMs that of the last message of this topic which has ended a snapshot of the whole database
     * @param prunedFromMs {@code fromMs} at the last SYSTEM PRUNE MIRROR
     */
    public record SnapshotTimes(long fromMs, long lastMarkMs, long prunedFromMs) {}

    /** @param isOwed whether a new snapshot mends it */
    public record Doubt(String text, boolean isOwed) {}

    public SourceNotes {
        tables = List.copyOf(tables);
        unsent = unsent.stream().distinct().toList();
        flags = Collections.unmodifiableSet(new TreeSet<>(flags));
        doubts = doubts.stream()
                .distinct()
                .skip(Math.max(0, doubts.stream().distinct().count() - KEPT_DOUBTS))
                .toList();
        truncatedAt = Collections.unmodifiableMap(new TreeMap<>(truncatedAt));
    }

    public boolean has(Flag flag) {
        return flags.contains(flag);
    }

    public boolean hasSeveralTables() {
        return tables.size() > 1 && !has(Flag.ONE_TABLE);
    }

    /** Returns the number of a source table, or 0 if it has none. */
    int numberOf(String table) {
        return tables.indexOf(table) + 1;
    }

    /** Returns these notes if they have the table, or have no room for it. */
    public SourceNotes withTable(String table) {
        if (table.isEmpty() || tables.contains(table) || tables.size() == MAX_TABLES) {
            return this;
        }
        SourceNotes next = new SourceNotes(plus(tables, table), unsent, flags, doubts, times, truncatedAt);
        return tables.size() == 1 ? next.doubting(SEVERAL_TABLES) : next;
    }

    public SourceNotes asOneTable() {
        return with(Flag.ONE_TABLE, true).withoutDoubts(SEVERAL_TABLES::equals);
    }

    /** Returns the notes after an update of MongoDB. They are the same unless it is the first of its kind. */
    SourceNotes afterUpdate(boolean hasDocument) {
        if (has(Flag.WHOLE_UPDATES) || (!hasDocument && has(Flag.EMPTY_UPDATES))) {
            return this;
        }
        return hasDocument ? with(Flag.WHOLE_UPDATES, true).withoutDoubts(EMPTY_UPDATES::equals)
                : with(Flag.EMPTY_UPDATES, true).doubting(EMPTY_UPDATES);
    }

    public SourceNotes with(Flag flag, boolean isSet) {
        Set<Flag> next = new TreeSet<>(flags);
        boolean _ = isSet ? next.add(flag) : next.remove(flag);
        return new SourceNotes(tables, unsent, next, doubts, times, truncatedAt);
    }

    public SourceNotes withUnsent(List<String> columns) {
        return new SourceNotes(tables, columns, flags, doubts, times, truncatedAt);
    }

    public SourceNotes doubting(Doubt doubt) {
        return new SourceNotes(tables, unsent, flags, plus(doubts, doubt), times, truncatedAt);
    }

    public SourceNotes withoutDoubts(Predicate<Doubt> isSettled) {
        return new SourceNotes(tables, unsent, flags, doubts.stream().filter(isSettled.negate()).toList(),
                times, truncatedAt);
    }

    /** Records that the latest snapshot has begun at this time, and no earlier. */
    public SourceNotes withSnapshotFrom(long timeMs) {
        return with(new SnapshotTimes(timeMs, times.lastMarkMs(), times.prunedFromMs()));
    }

    public SourceNotes withLastMark(long timeMs) {
        return with(new SnapshotTimes(times.fromMs(), timeMs, times.prunedFromMs()));
    }

    SourceNotes pruned() {
        return with(new SnapshotTimes(times.fromMs(), times.lastMarkMs(), times.fromMs()));
    }

    private SourceNotes with(SnapshotTimes next) {
        return new SourceNotes(tables, unsent, flags, doubts, next, truncatedAt);
    }

    public SourceNotes truncated(int table, ChangePosition at) {
        Map<Integer, ChangePosition> next = new TreeMap<>(truncatedAt);
        next.put(table, at);
        return new SourceNotes(tables, unsent, flags, doubts, times, next);
    }

    /** Whether a TRUNCATE of only this source table has removed the row of a change, or is that change. */
    boolean hasRemoved(int table, ChangePosition change) {
        ChangePosition at = truncatedAt.isEmpty() ? null : truncatedAt.get(table);
        return at != null && change.isRemovedBy(at);
    }

    private static <T> List<T> plus(List<T> list, T last) {
        return Stream.concat(list.stream(), Stream.of(last)).toList();
    }
}
