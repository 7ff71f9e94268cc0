package io.millrace.storage.journal;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The frame around each of the journal's records: four letters, a version, the body, and a CRC-32C of all that.
 *
 * @param magic four ASCII letters
 */
record RecordFormat(String magic, int version) {

    private static final int HEAD_BYTES = 5;

    byte[] encode(Consumer<ByteWriter> body) {
        ByteWriter out = new ByteWriter(1024);
        out.raw(magic.getBytes(StandardCharsets.US_ASCII), 0, magic.length());
        out.u8(version);
        body.accept(out);
        out.appendChecksum();
        return out.copyBytes();
    }

    /** @throws CorruptionException the bytes are damaged, or of a later release */
    <T> T decode(byte[] bytes, Function<ByteReader, T> body) {
        int end = bytes.length - Integer.BYTES;
        if (end < HEAD_BYTES || new ByteReader(bytes, end, Integer.BYTES).i32() != ByteWriter.checksum(bytes, end)
                || !new String(bytes, 0, magic.length(), StandardCharsets.US_ASCII).equals(magic)) {
            throw new CorruptionException(
                    "a record of the journal is damaged: type=" + magic + " bytes=" + bytes.length);
        }
        if (bytes[magic.length()] != version) {
            throw new CorruptionException(
                    "a record of the journal has version " + bytes[magic.length()] + " of " + magic
                            + "; this release reads " + version + ": upgrade the node");
        }
        ByteReader in = new ByteReader(bytes, HEAD_BYTES, end - HEAD_BYTES);
        T value = body.apply(in);
        in.expectEnd();
        return value;
    }

    static <T> void writeAll(ByteWriter out, Collection<T> items, Consumer<T> each) {
        out.i32(items.size());
        items.forEach(each);
    }

    static <T> List<T> readAll(ByteReader in, Supplier<T> each) {
        List<T> items = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            items.add(each.get());
        }
        return items;
    }

    static <T> void writeMap(ByteWriter out, Map<String, T> items, Consumer<T> each) {
        writeAll(out, items.entrySet(), item -> {
            out.text(item.getKey());
            each.accept(item.getValue());
        });
    }

    static <T> SortedMap<String, T> readMap(ByteReader in, Supplier<T> each) {
        SortedMap<String, T> items = new TreeMap<>();
        for (int left = in.count(); left > 0; left--) {
            items.put(in.text(), each.get());
        }
        return items;
    }
}
