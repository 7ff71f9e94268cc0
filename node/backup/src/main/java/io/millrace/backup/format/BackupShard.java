package io.millrace.backup.format;

import io.millrace.coordination.codec.JsonCodec;

/** @param number from 1 */
public record BackupShard(String name, int number, int weight) {
    static final JsonCodec<BackupShard> CODEC = JsonCodec.bare(BackupShard.class);
}
