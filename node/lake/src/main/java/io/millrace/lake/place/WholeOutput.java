package io.millrace.lake.place;

import io.millrace.values.text.ByteSink;
import java.util.function.Consumer;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.io.PositionOutputStream;

/** A small file, which is stored when its stream is closed. Its name is random, so no other file has it. */
record WholeOutput(InputFile toInputFile, Consumer<byte[]> target) implements OutputFile {
    @Override
    public String location() {
        return toInputFile.location();
    }

    @Override
    public PositionOutputStream createOrOverwrite() {
        return create();
    }

    @Override
    public PositionOutputStream create() {
        return new PositionOutputStream() {
            private final ByteSink bytes = new ByteSink(8192);
            private boolean isStored;

            @Override
            public long getPos() {
                return bytes.length();
            }

            @Override
            public void write(int value) {
                bytes.put(value);
            }

            @Override
            public void write(byte[] source, int from, int length) {
                bytes.put(source, from, length);
            }

            @Override
            public void close() {
                if (!isStored) {
                    target.accept(bytes.copyBytes());
                    isStored = true;
                }
            }
        };
    }
}
