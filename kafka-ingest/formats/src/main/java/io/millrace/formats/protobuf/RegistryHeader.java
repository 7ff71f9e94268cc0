package io.millrace.formats.protobuf;

import io.millrace.values.text.ByteSink;
import java.util.ArrayList;
import java.util.List;

/**
 * Confluent's header: a zero byte, the schema id in 4 big-endian bytes, then the count of message indexes and the indexes, as zigzag
 * varints. A count of 0 means [0].
 */
public record RegistryHeader(int schemaId, List<Integer> indexes) {
    private static final int MAX_INDEXES = 100;

    public RegistryHeader {
        indexes = List.copyOf(indexes);
    }

    public static RegistryHeader read(ProtobufWire wire) {
        if (wire.fixed(1) != 0) {
            throw wire.damaged("the schema registry's header must start with a zero byte");
        }
        int id = Integer.reverseBytes((int) wire.fixed(4));
        long count = ProtobufWire.unzigzag(wire.varint());
        if (count < 0 || count > MAX_INDEXES) {
            throw wire.damaged("the header has " + count + " message indexes");
        }
        List<Integer> indexes = new ArrayList<>();
        while (indexes.size() < count) {
            indexes.add(Math.clamp(ProtobufWire.unzigzag(wire.varint()), -1, Integer.MAX_VALUE));
        }
        return new RegistryHeader(id, count == 0 ? List.of(0) : indexes);
    }

    public byte[] encode() {
        ByteSink out = new ByteSink(16);
        out.put(0);
        out.putLittleEndian(Integer.reverseBytes(schemaId), 4);
        List<Integer> written = indexes.equals(List.of(0)) ? List.of() : indexes;
        out.putVarint(ProtobufWire.zigzag(written.size()));
        written.forEach(index -> out.putVarint(ProtobufWire.zigzag(index)));
        return out.copyBytes();
    }
}
