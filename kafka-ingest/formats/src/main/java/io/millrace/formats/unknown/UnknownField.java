package io.millrace.formats.unknown;

import java.util.regex.Pattern;

/**
 * A field that some messages have and no column takes.
 *
 * @param name    cut at {@link #MAX_NAME_BYTES}; {@link #OTHERS} for all the names that there was no room for
 * @param example a value as JSON, cut at {@link #MAX_EXAMPLE_BYTES}
 * @param type    of a column that takes all values seen; empty while there were only nulls and empty arrays
 */
public record UnknownField(String name, long messages, Origin first, String example, String type) {
    public static final int MAX_NAME_BYTES = 128;
    public static final int MAX_EXAMPLE_BYTES = 256;
    public static final String OTHERS = "…";

    /** No dots, which mean nested columns, and no quotes or control characters. */
    private static final Pattern PLAIN_NAME = Pattern
            .compile("[\\p{L}\\p{M}\\p{N}_@$#-]+( [\\p{L}\\p{M}\\p{N}_@$#-]+)*");

    /** @param timestampMs negative if the message has none */
    public record Origin(String topic, int partition, long offset, long timestampMs) {}

    /** A name that was cut is not plain. */
    public static boolean isPlainName(String name) {
        return PLAIN_NAME.matcher(name).matches();
    }

    /** Adds the messages of a later report of the same field. */
    public UnknownField plus(UnknownField later) {
        UnknownField typed = type.isEmpty() ? later : this;
        return new UnknownField(name, messages + later.messages, first, typed.example, typed.type);
    }

    /** For a name that there is no room for. */
    public UnknownField asOther() {
        return new UnknownField(OTHERS, messages, first, "", "");
    }

    /** For messages that are not stored yet, and will be read again. */
    public UnknownField uncounted() {
        return new UnknownField(name, 0, first, example, type);
    }
}
