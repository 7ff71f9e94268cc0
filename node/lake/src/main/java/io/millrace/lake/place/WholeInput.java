package io.millrace.lake.place;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.apache.iceberg.io.ByteBufferInputStream;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.SeekableInputStream;
import org.jspecify.annotations.Nullable;

/** A small file, which is read at its first use. */
final class WholeInput implements InputFile {
    private final String location;
    private final Supplier<byte[]> source;
    private byte @Nullable [] bytes;

    WholeInput(String location, Supplier<byte[]> source) {
        this.location = location;
        this.source = source;
    }

    private byte[] bytes() {
        if (bytes == null) {
            bytes = source.get();
        }
        return bytes;
    }

    @Override
    public String location() {
        return location;
    }

    @Override
    public long getLength() {
        return bytes().length;
    }

    @Override
    public boolean exists() {
        try {
            return getLength() >= 0;
        } catch (UserException e) {
            if (e.code() == ErrorCode.FILE_DOESNT_EXIST) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public SeekableInputStream newStream() {
        return ByteBufferInputStream.wrap(ByteBuffer.wrap(bytes()));
    }
}
