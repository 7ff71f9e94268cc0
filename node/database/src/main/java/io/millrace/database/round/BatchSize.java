package io.millrace.database.round;

/** The size at which a batch ends. A batch has at least one granule or message, however large that is. */
public record BatchSize(long rowCount, long sizeBytes) {}
