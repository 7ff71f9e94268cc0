package io.millrace.pipelines.state;

import io.millrace.coordination.codec.Codec;
import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Values one after the other, without their count. */
record SequenceCodec<T>(BiConsumer<T, ByteWriter> writer, Function<ByteReader, T> reader) implements Codec<List<T>> {
    @Override
    public byte[] encode(List<T> values) {
        ByteWriter out = new ByteWriter(8192);
        values.forEach(value -> writer.accept(value, out));
        return out.copyBytes();
    }

    @Override
    public List<T> decode(byte[] bytes) {
        List<T> values = new ArrayList<>();
        for (ByteReader in = new ByteReader(bytes); in.remaining() > 0;) {
            values.add(reader.apply(in));
        }
        return values;
    }
}
