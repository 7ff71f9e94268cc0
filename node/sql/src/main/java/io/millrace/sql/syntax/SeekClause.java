package io.millrace.sql.syntax;

import java.util.Optional;
import java.util.OptionalInt;

/**
 * What follows the table in SYSTEM SEEK.
 *
 * @param value the offset's digits or the time's text; otherwise empty
 */
public record SeekClause(Optional<String> topic, OptionalInt partition, To to, String value) {
    /** The word after TO. */
    public enum To {
        EARLIEST, LATEST, OFFSET, TIMESTAMP
    }

    String text() {
        String operand = switch (to) {
            case EARLIEST, LATEST -> "";
            case OFFSET -> " " + value;
            case TIMESTAMP -> " " + SqlText.string(value);
        };
        return topic.map(name -> "TOPIC " + SqlText.string(name) + " ").orElse("")
                + (partition.isPresent() ? "PARTITION " + partition.getAsInt() + " " : "") + "TO " + to + operand;
    }
}
