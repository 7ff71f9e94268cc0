package io.millrace.storage.s3;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;

/**
 * A store's retries and timeouts, and how it divides its work.
 *
 * @param tries      of each request, and of a download that brings no further byte
 * @param firstPause before the second try, at most. It doubles from try to try, up to a hundred times this
 * @param silence    how long a connection may bring nothing
 * @param pieceBytes the least size of an upload's pieces; a writer holds one in memory
 * @param pageKeys   in one page of a listing, and in one deletion
 * @param isStrict   whether pieces have exactly {@code pieceBytes}, however large the upload becomes
 */
public record S3Limits(int tries, Duration firstPause, Duration silence, int pieceBytes, int pageKeys,
        boolean isStrict) {
    /** The pauses add up to about half a minute. */
    public static final S3Limits USUAL = new S3Limits(10, Duration.ofMillis(200), Duration.ofSeconds(30), 8 << 20,
            1000);
    /** For cold parts. The pauses add up to 13 seconds at most, so that a query learns the cause before its own timeout. */
    public static final S3Limits OF_A_DISK = new S3Limits(8, Duration.ofMillis(100), Duration.ofSeconds(30), 8 << 20,
            1000);

    private static final int MAX_PIECES = 10_000;
    private static final int MIN_PIECE_BYTES = 5 << 20;
    private static final int EQUAL_PIECES = 6_000;
    private static final int MAX_PIECE_BYTES = 1 << 30;

    public S3Limits(int tries, Duration firstPause, Duration silence, int pieceBytes, int pageKeys) {
        this(tries, firstPause, silence, pieceBytes, pageKeys, false);
    }

    /** @param bytes the value of {@code s3_strict_upload_part_size}; 0 changes nothing */
    public S3Limits withStrictPieces(long bytes) {
        if (bytes != 0 && (bytes < MIN_PIECE_BYTES || bytes > MAX_PIECE_BYTES)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "s3_strict_upload_part_size is " + bytes + ", but must be 0, or from "
                            + MIN_PIECE_BYTES + " to " + MAX_PIECE_BYTES);
        }
        return bytes == 0 ? this : new S3Limits(tries, firstPause, silence, (int) bytes, pageKeys, true);
    }

    /**
     * The size of an upload's next piece. Some stores demand equal pieces, so the first 6,000 are, and they hold a fifth more than is
     * expected. Later ones grow, so that 10,000 are enough.
     */
    public int nextPieceBytes(long expectedBytes, long sentBytes) {
        if (isStrict) {
            return pieceBytes;
        }
        long equal = Math.max(pieceBytes, Math.ceilDiv(expectedBytes, MAX_PIECES / 2));
        return (int) Math.min(MAX_PIECE_BYTES, sentBytes / equal < EQUAL_PIECES ? equal : sentBytes / 400);
    }

    Duration longestPause() {
        return firstPause.multipliedBy(100);
    }
}
