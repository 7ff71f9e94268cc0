package io.millrace.storage.shardcommit;

import io.millrace.coordination.failure.RetriableException;

/** An insert was not committed in any shard, because no replica of one shard can take its rows now. */
public final class ShardAwayException extends RetriableException {
    private static final long serialVersionUID = 1L;

    private final String shard;

    public ShardAwayException(String shard, String why) {
        super("shard " + shard + " cannot take rows: " + why);
        this.shard = shard;
    }

    public String shard() {
        return shard;
    }
}
