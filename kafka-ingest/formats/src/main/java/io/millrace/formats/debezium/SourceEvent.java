package io.millrace.formats.debezium;

import java.util.Map;

/**
 * Something that has happened to the source table, such as a new column or a TRUNCATE. The copy of that table (the mirror) must be adapted
 * to it before the message which shows it can be read. The message's topic partition waits until then.
 */
public sealed interface SourceEvent {
    /** Says for people why the message waits. The text is a clause that completes "The message waits, because". */
    String reason();

    /**
     * The source table has other columns, other types or another key than its earlier messages had.
     *
     * @param defaults by the name of a column, the default that the message's schema declares for it
     */
    record NewLayout(SourceLayout layout, Map<String, Default> defaults) implements SourceEvent {
        public NewLayout {
            defaults = Map.copyOf(defaults);
        }

        @Override
        public String reason() {
            return "the source table has other columns or another key";
        }
    }

    /**
     * The default that a message's schema declares for a column.
     *
     * @param isConstant false if the text may be only Debezium's dummy for a default that the source computes, such as {@code now()}
     */
    record Default(String text, boolean isConstant) {}

    /**
     * A value of the source table cannot be stored in the column that copies it, so the column needs another type.
     *
     * @param error the message of the failed conversion, which quotes the value
     */
    record UnfitValue(String column, String error) implements SourceEvent {
        @Override
        public String reason() {
            return "a value does not fit its column: " + error;
        }
    }

    /** A change has NULL in a column of its key, as when Debezium has taken a unique index for the key. */
    record NullKey(String column) implements SourceEvent {
        @Override
        public String reason() {
            return "a row has NULL in its key";
        }
    }

    /** The message shows something that the mirror has to remember, and that changes no table. */
    record NewNotes(SourceNotes notes) implements SourceEvent {
        @Override
        public String reason() {
            return "the mirror takes note of something new about its source";
        }
    }

    /** @param table the number that the source table has in {@link SourceNotes#tables}, or 0 */
    record Truncate(int table) implements SourceEvent {
        @Override
        public String reason() {
            return "the source table was truncated";
        }
    }

    /** A snapshot of the source table starts or ends. */
    record SnapshotBound(Mark mark) implements SourceEvent {
        /** Where the message stands in the snapshot. */
        public enum Mark {
            FIRST, LAST,
            /** It is the last row of all tables. */
            LAST_OF_ALL,
            /** It is the first change after a snapshot whose last row had no mark. */
            AFTER
        }

        boolean isEnd() {
            return mark != Mark.FIRST;
        }

        /** Returns the position of the start or the end, given that of the message. */
        public ChangePosition at(ChangePosition message) {
            return mark == Mark.AFTER ? message.justBefore() : message.asBound(isEnd());
        }

        @Override
        public String reason() {
            return isEnd() ? "a snapshot ends" : "a snapshot begins";
        }
    }
}
