package io.millrace.coordination.shard;

/** Whether a shard takes its share of new rows. */
public enum ShardState {
    ACTIVE,
    /** It is read, but takes no new rows except those that a placement or a job gives it. */
    LEAVING
}
