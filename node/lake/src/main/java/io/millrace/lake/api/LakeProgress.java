package io.millrace.lake.api;

/**
 * How far one writer has come.
 *
 * @param index in the writer's log, of the last entry whose rows are in the table
 * @param mark  tells that entry from one with the same index in another log
 */
public record LakeProgress(long index, String mark) {}
