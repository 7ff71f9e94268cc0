package io.millrace.storage.s3;

import java.time.Duration;

/**
 * How patient a store is, and how it divides its work.
 *
 * @param tries      of each request, and of a download that brings no further byte
 * @param firstPause before the second try, at most. It doubles from try to try, up to a hundred times this
 * @param silence    how long a connection may bring nothing
 * @param pieceBytes the least size of an upload's pieces; a writer holds one in memory
 * @param pageKeys   in one page of a listing, and in one deletion
 */
public record S3Limits(int tries, Duration firstPause, Duration silence, int pieceBytes, int pageKeys) {
    /** The pauses add up to about half a minute. */
    public static final S3Limits USUAL = new S3Limits(10, Duration.ofMillis(200), Duration.ofSeconds(30), 8 << 20,
            1000);
    /** For cold parts. The pauses add up to 13 seconds at most, so that a query learns the cause before its own patience ends. */
    public static final S3Limits OF_A_DISK = new S3Limits(8, Duration.ofMillis(100), Duration.ofSeconds(30), 8 << 20,
            1000);

    private static final int MAX_PIECES = 10_000;
    private static final int MAX_PIECE_BYTES = 1 << 30;

    /**
     * The size of an upload's next piece. Pieces are equal up to the expected size, as some stores demand. Beyond it they grow, so that
     * 10,000 are enough.
     */
    int nextPieceBytes(long expectedBytes, long sentBytes) {
        long equal = Math.max(pieceBytes, Math.ceilDiv(expectedBytes, MAX_PIECES / 2));
        return (int) Math.min(MAX_PIECE_BYTES, sentBytes <= expectedBytes ? equal : Math.max(equal, sentBytes / 400));
    }

    Duration longestPause() {
        return firstPause.multipliedBy(100);
    }
}
