package io.millrace.storage.s3;

import io.millrace.storage.object.ObjectWriter;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/** An object on its way: one request if it fits into one piece, else a multipart upload. For one thread. */
final class Upload implements ObjectWriter {
    private static final Logger LOG = LoggerFactory.getLogger(Upload.class);
    /** The store is likely to be unreachable when an upload is given up. */
    private static final Duration ABORT_WITHIN = Duration.ofSeconds(5);
    private static final String TAKEN = "somebody else has written it meanwhile";

    private final Bucket bucket;
    private final String key;
    private final S3Limits limits;
    private final long expectedBytes;
    private final boolean mustBeNew;
    /** Distinguishes this upload's object from another writer's, and from an earlier one. */
    private final Map<String, String> mark = Map.of("millrace-writer", UUID.randomUUID().toString());
    private final List<CompletedPart> pieces = new ArrayList<>();
    private byte[] piece;
    private int filled;
    private long sentBytes;
    /** Set while S3 has an open upload. */
    private @Nullable String uploadId;

    Upload(Bucket bucket, String key, S3Limits limits, long expectedBytes, boolean mustBeNew) {
        this.bucket = bucket;
        this.key = key;
        this.limits = limits;
        this.expectedBytes = expectedBytes;
        this.mustBeNew = mustBeNew;
        this.piece = new byte[Math.clamp(expectedBytes, 1, limits.nextPieceBytes(expectedBytes, 0))];
    }

    @Override
    public void write(ByteBuffer bytes) {
        while (bytes.hasRemaining()) {
            int pieceBytes = limits.nextPieceBytes(expectedBytes, sentBytes);
            if (filled == pieceBytes) {
                sendPiece();
                continue;
            }
            if (filled == piece.length) {
                piece = Arrays.copyOf(piece, (int) Math.min(pieceBytes, Math.max(2L * filled, 1 << 16)));
            }
            int length = Math.min(bytes.remaining(), piece.length - filled);
            bytes.get(piece, filled, length);
            filled += length;
        }
    }

    private void sendPiece() {
        if (uploadId == null) {
            uploadId = bucket
                    .call("write", key,
                            s3 -> s3.createMultipartUpload(to -> to.bucket(bucket.name())
                                    .key(key)
                                    .metadata(mark)
                                    .overrideConfiguration(bucket::encrypt)))
                    .uploadId();
        }
        int number = pieces.size() + 1;
        String tag = bucket.call("write", key, s3 -> s3.uploadPart(
                to -> to.bucket(bucket.name())
                        .key(key)
                        .uploadId(uploadId)
                        .partNumber(number)
                        .contentMD5(Bucket.md5(piece, filled)),
                Bucket.body(piece, filled))).eTag();
        pieces.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
        sentBytes += filled;
        filled = 0;
    }

    @Override
    public void commit() {
        if (uploadId != null) {
            sendPiece();
            bucket.call("write", key, this::complete).ifPresent(this::requireThere);
            uploadId = null;
        } else if (!bucket.put(key, piece, filled, mark, mustBeNew)) {
            requireThere(TAKEN);
        }
        bucket.checkUpload(key, sentBytes + filled);
    }

    /** Empty if S3 confirms the object; else what its answer seems to say. */
    private Optional<String> complete(S3Client s3) {
        try {
            String tag = bucket.conditionally(key, mustBeNew,
                    ifNoneMatch -> s3.completeMultipartUpload(to -> to.bucket(bucket.name())
                            .key(key)
                            .uploadId(uploadId)
                            .multipartUpload(all -> all.parts(pieces))
                            .ifNoneMatch(ifNoneMatch)
                            .overrideConfiguration(request -> request.addPlugin(bucket.withoutRetryOfConflicts()))))
                    .eTag();
            // The status 200 is sent before the work is done, and the client takes an empty body for a success.
            return tag == null ? Optional.of("S3 has not confirmed the end of its upload") : Optional.empty();
        } catch (AwsServiceException e) {
            return switch (e.statusCode()) {
                case 404 -> Optional.of("somebody has aborted its upload");
                // Only the caller can begin again, since the pieces are not kept.
                case 409 -> Optional.of("somebody else has written or deleted it at the same moment. Try again");
                case 412 -> Optional.of(TAKEN);
                default -> throw e;
            };
        }
    }

    /** A request whose reply was lost finds no upload when it is repeated, or finds its own object in the way. */
    private void requireThere(String otherwise) {
        if (bucket.head(key)
                .filter(head -> head.metadata().values().containsAll(mark.values()))
                .isEmpty()) {
            throw bucket.failure("write", key, new IOException(otherwise));
        }
    }

    @Override
    public void close() {
        if (uploadId == null) {
            return;
        }
        boolean wasInterrupted = Thread.interrupted(); // the client sends nothing for an interrupted thread
        try {
            bucket.callUnless(404, "abort the upload of", key,
                    s3 -> s3.abortMultipartUpload(of -> of.bucket(bucket.name())
                            .key(key)
                            .uploadId(uploadId)
                            .overrideConfiguration(request -> request.apiCallTimeout(ABORT_WITHIN))));
        } catch (UserException e) {
            LOG.warn("An unfinished upload stays in S3. {}", e.getMessage());
        } finally {
            uploadId = null;
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
