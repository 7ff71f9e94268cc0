package io.millrace.values.text;

import java.nio.ByteBuffer;
import java.util.UUID;

/** How a message names its schema in a registry. On the wire it is a magic byte and then the number or the GUID, big-endian. */
public sealed interface SchemaId {
    /** The Kafka header that may have the id in place of the start of the value. */
    String HEADER = "__value_schema_id";

    /**
     * Magic byte 0. A number is unique only within one context of a registry.
     *
     * @param topic of the message, by which the registry finds the context; empty for data that is not from Kafka
     */
    record Numbered(int number, String topic) implements SchemaId {
        @Override
        public String toString() {
            return "schema id " + number;
        }
    }

    /** Magic byte 1. It means the same schema in all contexts. */
    record Guid(UUID value) implements SchemaId {
        @Override
        public String toString() {
            return "schema GUID " + value;
        }
    }

    /** The length of an id that starts with this byte, which is included; 0 if none does. */
    static int sizeBytes(byte magic) {
        return magic == 0 ? 1 + Integer.BYTES : magic == 1 ? 1 + 2 * Long.BYTES : 0;
    }

    /** The caller has checked that {@link #sizeBytes} bytes are there. */
    static SchemaId read(byte[] bytes, int at, String topic) {
        ByteBuffer in = ByteBuffer.wrap(bytes, at + 1, sizeBytes(bytes[at]) - 1);
        return bytes[at] == 0 ? new Numbered(in.getInt(), topic) : new Guid(new UUID(in.getLong(), in.getLong()));
    }
}
