package io.millrace.backup.plan;

/** The parts of a backup that go straight to S3. */
public record ColdAmount(long sizeBytes, long largestPartBytes) {
    public static final ColdAmount NONE = new ColdAmount(0, 0);

    public ColdAmount plus(ColdAmount other) {
        return new ColdAmount(sizeBytes + other.sizeBytes, Math.max(largestPartBytes, other.largestPartBytes));
    }
}
