package io.millrace.backup.format;

import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.log.MutationList;

/**
 * What one table has in one shard. {@link BackupReader#parts} lists the parts.
 *
 * @param shard     empty if the table is one log for all shards
 * @param rowCount  before pending mutations
 * @param mutations only those that a saved part lacks
 * @param list      the piece that names the parts
 */
public record BackupRows(String shard, @Stored("parts") long partCount, @Stored("rows") long rowCount,
        @Stored("bytes") long sizeBytes, MutationList mutations, BackupFile list) {}
