package io.millrace.backup.format;

/** @param number from 1 */
public record BackupShard(String name, int number, int weight) {}
