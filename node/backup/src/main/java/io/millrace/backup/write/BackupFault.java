package io.millrace.backup.write;

/**
 * A file of a backup that is damaged or missing.
 *
 * @param place of the backup, or of the base that holds the file
 */
public record BackupFault(String place, String file, String problem) {}
