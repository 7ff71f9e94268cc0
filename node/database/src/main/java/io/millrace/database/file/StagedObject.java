package io.millrace.database.file;

import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.object.ObjectWriter;
import io.millrace.storage.s3.S3Limits;
import io.millrace.values.text.ByteSink;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An object that is being uploaded, and becomes visible at the commit. Failures are {@code UserException}s. Owned by one thread. */
public final class StagedObject implements AutoCloseable {
    private static final int FIRST_BUFFER_BYTES = 64 << 10;
    /** Each full buffer is passed to another thread, and on a busy machine that takes milliseconds. */
    private static final int BUFFER_BYTES = 1 << 20;
    /** An upload whose start is interrupted could not be aborted, because its id would never be known. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private final String key;
    private final boolean replaces;
    private final ObjectWriter writer;
    private final Runnable checkRunning;
    private final ByteSink buffer = new ByteSink(FIRST_BUFFER_BYTES);
    private long sizeBytes;
    private boolean isClosed;

    /** @param replaces whether there may be an object with this key; otherwise the commit then fails */
    public StagedObject(ObjectStore store, String key, boolean replaces, Runnable checkRunning) {
        this.key = key;
        this.replaces = replaces;
        this.writer = replaces ? store.create(key, 0) : store.createNew(key, 0);
        this.checkRunning = checkRunning;
    }

    /** The key after the last of the {@link NumberedFiles} that continue this one. */
    public static String nextKey(ObjectStore store, String first, Runnable checkRunning) {
        String folder = first.substring(0, first.lastIndexOf('/') + 1);
        String name = first.substring(folder.length());
        Pattern numbered = NumberedFiles.pattern(name);
        AtomicLong last = new AtomicLong();
        return StoreCall.run(() -> {
            store.listFrom(folder + NumberedFiles.stem(name) + ".", false, object -> {
                Matcher found = numbered.matcher(object.key().substring(folder.length()));
                last.accumulateAndGet(found.matches() ? Long.parseLong(found.group(1)) : 0, Math::max);
                return true;
            });
            return folder + NumberedFiles.name(name, last.get() + 1);
        }, checkRunning, Duration.ZERO);
    }

    public String key() {
        return key;
    }

    /** Its approximate memory use: the bytes that are not sent yet. */
    public long heldBytes(S3Limits ofStore) {
        return buffer.array().length + Math.min(2 * sizeBytes, ofStore.nextPieceBytes(0, sizeBytes));
    }

    /** Closing it leaves this open. Once this is closed, it drops what it gets. */
    public OutputStream stream() {
        return new OutputStream() {
            @Override
            public void write(int value) {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int length) {
                for (int done = 0; done < length && !isClosed;) {
                    int count = Math.min(length - done, BUFFER_BYTES - buffer.length());
                    buffer.put(bytes, from + done, count);
                    done += count;
                    if (buffer.length() == BUFFER_BYTES) {
                        passOn();
                    }
                }
            }
        };
    }

    private void passOn() {
        sizeBytes += buffer.length();
        StoreCall.run(() -> {
            writer.write(ByteBuffer.wrap(buffer.array(), 0, buffer.length()));
            return writer;
        }, checkRunning, GRACE);
        buffer.clear();
    }

    /** The last request is not interrupted, so that its outcome is known. */
    public void commit() {
        passOn();
        checkRunning.run();
        writer.commit();
    }

    public boolean replaces() {
        return replaces;
    }

    /** Without a commit, nothing is left. */
    @Override
    public void close() {
        isClosed = true;
        writer.close();
    }
}
