package io.millrace.database.round;

/**
 * The limits of a batch, the rows that a job reads and commits at a time. The batch ends when it reaches either limit, but has at least one
 * granule of a part or one Kafka message, however large that is.
 */
public record BatchSize(long rowCount, long sizeBytes) {}
