package io.millrace.formats.protobuf;

import io.millrace.values.text.ByteSink;
import io.millrace.values.text.SchemaId;
import java.util.ArrayList;
import java.util.List;

/**
 * Confluent's header: a {@link SchemaId}, then the count of message indexes and the indexes, as zigzag varints. A count of 0 means [0].
 */
public record RegistryHeader(SchemaId schemaId, List<Integer> indexes) {
    private static final int MAX_INDEXES = 100;

    public RegistryHeader {
        indexes = List.copyOf(indexes);
    }

    /** @param topic of the message, or empty */
    public static RegistryHeader read(ProtobufWire wire, String topic) {
        int from = wire.position();
        int idBytes = SchemaId.sizeBytes((byte) wire.fixed(1));
        if (idBytes == 0) {
            throw wire.damaged("the schema registry's header must start with a zero byte, or with 1 for a GUID");
        }
        for (int read = 1; read < idBytes; read += Integer.BYTES) {
            var _ = wire.fixed(Integer.BYTES);
        }
        SchemaId id = SchemaId.read(wire.bytes, from, topic);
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
        switch (schemaId) {
            case SchemaId.Numbered id -> {
                out.put(0);
                out.putLittleEndian(Integer.reverseBytes(id.number()), Integer.BYTES);
            }
            case SchemaId.Guid id -> throw new IllegalStateException("only numbers are written, not the " + id);
        }
        List<Integer> written = indexes.equals(List.of(0)) ? List.of() : indexes;
        out.putVarint(ProtobufWire.zigzag(written.size()));
        written.forEach(index -> out.putVarint(ProtobufWire.zigzag(index)));
        return out.copyBytes();
    }
}
