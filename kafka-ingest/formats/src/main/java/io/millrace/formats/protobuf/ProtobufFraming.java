package io.millrace.formats.protobuf;

/** How messages are framed. Lengths are varints. */
public enum ProtobufFraming {
    /** Protobuf: each row has its length before it. */
    DELIMITED,
    /** ProtobufSingle: all bytes are one row. */
    SINGLE,
    /** ProtobufList: a length, then a message that has the rows in a repeated field. */
    LIST,
    /** ProtobufConfluent: a {@link RegistryHeader}, then one row. */
    CONFLUENT
}
