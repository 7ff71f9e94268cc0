package io.millrace.storage.cold;

import io.millrace.coordination.thread.Task;
import io.millrace.coordination.thread.Threads;
import io.millrace.storage.medium.PartOutput;
import io.millrace.storage.object.ObjectWriter;
import io.millrace.storage.part.ColumnCodec;
import io.millrace.storage.part.FileHash;
import io.millrace.storage.sst.SstTable;
import io.millrace.storage.sst.StoredBlock;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes a part's file straight into an object. Owned by one thread; close it in any case. */
final class ColdOutput implements PartOutput {
    /** An interrupted request ends at once, unless it is looking up a name. */
    private static final Duration REQUEST_ENDS_WITHIN = Duration.ofMinutes(1);

    private final DiskRequests line;
    private final ColdCounts counts;
    private final Threads threads;
    private final String key;
    private final ObjectWriter writer;
    private final SstTable table = new SstTable();
    private final FileHash hash = new FileHash();
    private long sizeBytes;
    /** The thread of a call that has not returned. It may still use the writer. */
    private @Nullable Task failed;
    private boolean isCommitted;
    private boolean isClosed;

    ColdOutput(DiskRequests line, ColdCounts counts, Threads threads, String key, long expectedBytes) {
        line.requirePresent();
        this.line = line;
        this.counts = counts;
        this.threads = threads;
        this.key = key;
        this.writer = line.objects().create(key, expectedBytes);
    }

    @Override
    public void compressWith(Map<Integer, ColumnCodec> codecs) {
        table.compressWith(codecs);
    }

    @Override
    public void put(byte[] pairKey, byte[] value, int length) {
        table.put(pairKey, value, length, this::append);
    }

    @Override
    public void putBlock(StoredBlock block) {
        table.putBlock(block, this::append);
    }

    private void append(byte[] bytes, int length) {
        hash.update(bytes, 0, length);
        sizeBytes += length;
        call(() -> writer.write(ByteBuffer.wrap(bytes, 0, length)));
        counts.uploadedBytes().add(length);
    }

    private void call(Runnable work) {
        if (failed != null) {
            throw new IllegalStateException("the upload of " + key + " has failed before");
        }
        line.run(key, work, thread -> failed = thread);
        failed = null;
    }

    @Override
    public Finished finish() {
        table.finish(this::append);
        call(() -> {
            writer.commit();
            line.objects().sync();
        });
        isCommitted = true;
        return new Finished(sizeBytes, hash.finish());
    }

    /** An unfinished upload is aborted in the background, as that too waits for the store. */
    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        if (isCommitted) {
            writer.close();
        } else {
            Task running = failed;
            threads.startLight("cold-abort", () -> abortAfter(running));
        }
    }

    private void abortAfter(@Nullable Task running) {
        try {
            if (running == null || running.join(REQUEST_ENDS_WITHIN)) {
                writer.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
