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

    record Truncate() implements SourceEvent {
        @Override
        public String reason() {
            return "the source table was truncated";
        }
    }

    record SnapshotBound(boolean isEnd) implements SourceEvent {
        @Override
        public String reason() {
            return isEnd ? "a snapshot ends" : "a snapshot begins";
        }
    }
}
