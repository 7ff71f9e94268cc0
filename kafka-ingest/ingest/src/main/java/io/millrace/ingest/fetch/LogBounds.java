package io.millrace.ingest.fetch;

/**
 * What a broker has of a topic partition.
 *
 * @param startOffset        the first offset that retention has left
 * @param endOffsetExclusive as far as messages can be read now
 */
public record LogBounds(long startOffset, long endOffsetExclusive) {}
