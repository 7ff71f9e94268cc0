package io.millrace.formats.debezium;

import java.util.Map;

/** What a message of a mirror waits for: the tables must follow it before the message can be read. */
public sealed interface SourceEvent {
    /** Follows "The message waits, because". */
    String reason();

    /** @param defaults by column, where the schema has one */
    record NewLayout(SourceLayout layout, Map<String, Default> defaults) implements SourceEvent {
        public NewLayout {
            defaults = Map.copyOf(defaults);
        }

        @Override
        public String reason() {
            return "the source table has other columns or another key";
        }
    }

    /** @param isConstant false if it may stand for a default that the source computes, such as {@code now()} */
    record Default(String text, boolean isConstant) {}

    /** @param error has the value */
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
