package io.millrace.database.table.move;

/**
 * What a committed move has added to the target.
 *
 * @param sizeBytes on the disk of one replica
 */
public record MoveResult(int partCount, long rowCount, long sizeBytes) {}
