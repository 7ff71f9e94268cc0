package io.millrace.coordination.table;

import io.millrace.coordination.codec.JsonCodec;

/**
 * The value of a table's {@code truncated} znode.
 *
 * @param firstKeptIndex entries below this log index have been, or are being, deleted
 */
public record TruncationMark(long firstKeptIndex) {
    /** Nothing has been deleted. */
    public static final TruncationMark NONE = new TruncationMark(0);

    public static final JsonCodec<TruncationMark> CODEC = JsonCodec.of("truncation", 1, TruncationMark.class);

    public TruncationMark {
        if (firstKeptIndex < 0) {
            throw new IllegalArgumentException("firstKeptIndex=" + firstKeptIndex);
        }
    }

    /** The znode's text. */
    public String encode() {
        return CODEC.text(this);
    }
}
