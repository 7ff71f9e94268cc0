package io.millrace.storage.rocks;

import io.millrace.storage.medium.PartFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A part's file in a directory of the file system. */
final class ChannelPartFile implements PartFile {
    private final String action;
    private final StoreFailures failures;
    private final FileChannel channel;

    ChannelPartFile(Path path, StoreFailures failures) throws IOException {
        this.action = "reading " + path.getFileName();
        this.failures = failures;
        this.channel = FileChannel.open(path, StandardOpenOption.READ);
    }

    @Override
    public long sizeBytes() {
        return failures.call(action, channel::size);
    }

    @Override
    public int read(long fromOffset, byte[] into, int at, int count) {
        return failures.call(action, () -> channel.read(ByteBuffer.wrap(into, at, count), fromOffset));
    }

    @Override
    public void close() {
        failures.run(action, channel::close);
    }
}
