package io.millrace.storage.s3;

import io.millrace.storage.object.StoredObject;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.UserException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** The bytes of an object. If an answer ends early, it asks for the rest of the same object. For one thread. */
final class ObjectDownload extends InputStream {
    private static final int RANGE_AFTER_THE_END = 416;

    private final Bucket bucket;
    private final String key;
    private final int tries;
    private final String tag;
    private final long endExclusive;
    private ResponseInputStream<GetObjectResponse> body;
    private long bodyEndExclusive;
    private long position;

    private ObjectDownload(Bucket bucket, String key, int tries, long offset, long askedEndExclusive,
            ResponseInputStream<GetObjectResponse> body) {
        this.bucket = bucket;
        this.key = key;
        this.tries = tries;
        this.body = body;
        this.position = offset;
        this.tag = body.response().eTag();
        AnsweredRange range = answered(askedEndExclusive);
        this.bodyEndExclusive = range.bodyEndExclusive();
        this.endExclusive = range.wantedEndExclusive();
    }

    /** The range of a body that has just arrived. */
    private AnsweredRange answered(long askedEndExclusive) {
        try {
            return AnsweredRange.of(position, askedEndExclusive, body.response().contentRange(),
                    body.response().contentLength());
        } catch (IOException e) {
            body.abort();
            throw bucket.failure("read", key, e);
        }
    }

    /** Of a range, which may begin or end after the object. */
    static Optional<InputStream> open(Bucket bucket, String key, long offset, long lengthBytes, int tries) {
        long endExclusive = offset + Math.min(lengthBytes, AnsweredRange.OPEN_END - offset);
        String range = offset == 0 && endExclusive == AnsweredRange.OPEN_END ? null
                : AnsweredRange.header(offset, endExclusive);
        return bucket.callUnless(404, "read", key, s3 -> {
            try {
                return new ObjectDownload(bucket, key, tries, offset, endExclusive,
                        s3.getObject(of -> of.bucket(bucket.name()).key(key).range(range)));
            } catch (AwsServiceException e) {
                if (e.statusCode() == RANGE_AFTER_THE_END) {
                    return InputStream.nullInputStream();
                }
                throw e;
            }
        });
    }

    static byte[] readUnchanged(Bucket bucket, String key, StoredObject object, long offset, int lengthBytes,
            int tries) {
        try (InputStream range = open(bucket, key, offset, lengthBytes, tries)
                .orElseGet(InputStream::nullInputStream)) {
            byte[] bytes = new byte[lengthBytes];
            if (!(range instanceof ObjectDownload download
                    && (!bucket.comparesTags() || version(download.tag).equals(object.version())))
                    || range.readNBytes(bytes, 0, lengthBytes) < lengthBytes) {
                throw changed(bucket, key);
            }
            return bytes;
        } catch (IOException e) {
            throw bucket.failure("read", key, e);
        }
    }

    /** Some servers quote a tag in one answer and not in another. */
    static String version(@Nullable String tag) {
        return tag == null ? "" : tag.replace("\"", "");
    }

    private static UserException changed(Bucket bucket, String key) {
        return bucket.failure("read", key, new IOException("it has changed or gone meanwhile"));
    }

    @Override
    public int read() {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        if (position == endExclusive) {
            return length == 0 ? 0 : -1;
        }
        if (position == bodyEndExclusive) {
            askForTheRest();
        }
        for (int tried = 1;; tried++) {
            try {
                int count = body.read(into, offset, (int) Math.min(length, bodyEndExclusive - position));
                if (count < 0) {
                    throw new EOFException("the answer ends after " + position + " of " + endExclusive + " bytes");
                }
                position += count;
                return count;
            } catch (IOException | SdkException e) {
                if (tried >= tries || Thread.currentThread().isInterrupted()) {
                    body.abort();
                    throw bucket.failure("read", key, e);
                }
                askForTheRest();
            }
        }
    }

    private void askForTheRest() {
        body.abort();
        Allowance.checkCurrent();
        String rest = AnsweredRange.header(position, endExclusive);
        body = bucket
                .callUnless(412, "read", key,
                        s3 -> s3.getObject(of -> of.bucket(bucket.name()).key(key).range(rest).ifMatch(tag)))
                .orElseThrow(() -> changed(bucket, key));
        // Not every server heeds the condition.
        if (!version(body.response().eTag()).equals(version(tag))) {
            body.abort();
            throw changed(bucket, key);
        }
        bodyEndExclusive = answered(endExclusive).bodyEndExclusive();
    }

    /** Closing an unread body would read it to its end. */
    @Override
    public void close() throws IOException {
        if (position < endExclusive) {
            body.abort();
        } else {
            body.close();
        }
    }
}
