package io.millrace.storage.shardcommit;

import io.millrace.coordination.failure.RetriableException;

/** No replica of a shard takes rows now. Nothing is committed. */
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
