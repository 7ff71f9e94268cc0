package io.millrace.lake.api;

/** @param size the number of buckets, or the width to truncate to; otherwise 0 */
public record LakePartitionField(String column, Transform transform, int size) {
    /** Times are divided in UTC. */
    public enum Transform {
        IDENTITY, YEAR, MONTH, DAY, HOUR, BUCKET, TRUNCATE
    }
}
