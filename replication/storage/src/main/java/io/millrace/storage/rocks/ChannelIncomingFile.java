package io.millrace.storage.rocks;

import io.millrace.storage.medium.IncomingFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A received file in a directory of the file system. */
final class ChannelIncomingFile implements IncomingFile {
    private final Path path;
    private final String action;
    private final StoreFailures failures;
    private final StoreQuota quota;
    private final FileChannel channel;

    ChannelIncomingFile(Path path, StoreFailures failures, StoreQuota quota) {
        this.path = path;
        this.action = "receiving " + path.getFileName();
        this.failures = failures;
        this.quota = quota;
        this.channel = failures.call(action, () -> FileChannel.open(path, StandardOpenOption.CREATE,
                StandardOpenOption.WRITE, StandardOpenOption.APPEND));
    }

    @Override
    public long sizeBytes() {
        return failures.call(action, channel::size);
    }

    @Override
    public void append(byte[] bytes, int from, int count) {
        failures.run(action, () -> {
            quota.take(count);
            ByteBuffer left = ByteBuffer.wrap(bytes, from, count);
            while (left.hasRemaining()) {
                channel.write(left);
            }
        });
    }

    @Override
    public void force() {
        failures.run(action, () -> {
            try {
                channel.force(true);
            } catch (IOException e) {
                Files.deleteIfExists(path); // the system may drop its pages, and report the next sync as a success
                throw e;
            }
        });
    }

    @Override
    public void close() {
        failures.run(action, channel::close);
    }
}
