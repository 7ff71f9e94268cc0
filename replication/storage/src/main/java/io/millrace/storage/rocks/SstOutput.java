package io.millrace.storage.rocks;

import io.millrace.storage.medium.PartOutput;
import io.millrace.storage.part.ColumnCodec;
import io.millrace.storage.part.FileHash;
import io.millrace.storage.sst.SstTable;
import io.millrace.storage.sst.StoredBlock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Queue;

/** Writes one part file. Owned by one thread; close it in any case. */
final class SstOutput implements PartOutput {
    private static final int BUFFERS_KEPT = 4;

    private final StoreFailures failures;
    private final StoreQuota quota;
    private final Path path;
    private final Queue<WriteBuffers> spareBuffers;
    private final WriteBuffers buffers;
    private final FileChannel channel;
    private final FileHash hash = new FileHash();
    private long sizeBytes;
    private boolean isClosed;

    /** @param spareBuffers memory that is reused from file to file */
    SstOutput(StoreFailures failures, StoreQuota quota, Path path, Queue<WriteBuffers> spareBuffers) {
        this.failures = failures;
        this.quota = quota;
        this.path = path;
        this.spareBuffers = spareBuffers;
        this.channel = failures.call("opening " + path.getFileName(), () -> FileChannel.open(path,
                StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING));
        WriteBuffers spare = spareBuffers.poll();
        this.buffers = spare == null ? new WriteBuffers() : spare;
        buffers.table.reset();
    }

    @Override
    public void put(byte[] key, byte[] value, int length) {
        takeRoom(key.length + length);
        buffers.table.put(key, value, length, this::append);
    }

    @Override
    public void putBlock(StoredBlock block) {
        takeRoom(block.contents().sizeBytes());
        buffers.table.putBlock(block, this::append);
    }

    private void takeRoom(long bytes) {
        try {
            quota.take(bytes);
        } catch (IOException e) {
            throw failures.of(e, "writing " + path.getFileName());
        }
    }

    @Override
    public void compressWith(Map<Integer, ColumnCodec> codecs) {
        buffers.table.compressWith(codecs);
    }

    private void append(byte[] bytes, int length) {
        hash.update(bytes, 0, length);
        sizeBytes += length;
        try {
            for (int from = 0; from < length; from += buffers.direct.capacity()) {
                buffers.direct.clear();
                buffers.direct.put(bytes, from, Math.min(buffers.direct.capacity(), length - from)).flip();
                while (buffers.direct.hasRemaining()) {
                    channel.write(buffers.direct);
                }
            }
        } catch (IOException e) {
            throw failures.of(e, "writing " + path.getFileName());
        }
    }

    @Override
    public Finished finish() {
        Finished file = finishUnsynced();
        failures.run("finishing " + path.getFileName(), () -> channel.force(false));
        return file;
    }

    @Override
    public Finished finishUnsynced() {
        buffers.table.finish(this::append);
        return new Finished(sizeBytes, hash.finish());
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            buffers.table.trim();
            if (spareBuffers.size() < BUFFERS_KEPT) {
                spareBuffers.add(buffers);
            }
            failures.run("closing " + path.getFileName(), channel::close);
        }
    }

    /** Memory for one file at a time. Owned by one thread. */
    static final class WriteBuffers {
        private final SstTable table = new SstTable();
        private final ByteBuffer direct = ByteBuffer.allocateDirect(1 << 18);
    }
}
