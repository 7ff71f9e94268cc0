package io.millrace.formats.protobuf;

import io.millrace.formats.protobuf.schema.ProtoField;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ValueReader;
import java.util.Arrays;

/** A cursor over Protobuf bytes, and the rules of their encoding. Owned by one thread. */
public final class ProtobufWire {
    static final int VARINT = 0;
    static final int FIXED64 = 1;
    static final int LENGTH = 2;
    static final int GROUP_START = 3;
    static final int GROUP_END = 4;
    static final int FIXED32 = 5;
    private static final int MAX_GROUP_DEPTH = 100;

    byte[] bytes = new byte[0];
    int at;
    /** Where the innermost message ends. */
    int limit;
    private int start;

    public void open(byte[] source, int from, int endExclusive) {
        bytes = source;
        start = from;
        at = from;
        limit = endExclusive;
    }

    public int position() {
        return at;
    }

    public boolean skipIfNext(byte[] expected) {
        boolean isNext = expected.length <= limit - at
                && Arrays.equals(bytes, at, at + expected.length, expected, 0, expected.length);
        at += isNext ? expected.length : 0;
        return isNext;
    }

    public long varint() {
        int p = at;
        if (p < limit && bytes[p] >= 0) {
            at = p + 1;
            return bytes[p];
        }
        return longVarint();
    }

    private long longVarint() {
        byte[] source = bytes;
        int p = at;
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            if (p >= limit) {
                throw cutOff("a number");
            }
            byte next = source[p++];
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                at = p;
                return value;
            }
        }
        throw damaged("a number has more than 10 bytes");
    }

    /** Reads a length and returns where its bytes end. */
    public int lengthEnd() {
        return endOf(varint());
    }

    private int endOf(long length) {
        if (length < 0 || length > limit - at) {
            throw cutOff("a value of " + Long.toUnsignedString(length) + " bytes");
        }
        return at + (int) length;
    }

    long fixed(int widthBytes) {
        int from = at;
        at = endOf(widthBytes);
        return ValueReader.littleEndian(bytes, from, at, widthBytes);
    }

    int tag() {
        long tag = varint();
        if (tag < 8 || tag >>> 32 != 0) {
            throw damaged((tag >>> 3) + " is not a field number");
        }
        return (int) tag;
    }

    void skip(int tag, int depth) {
        switch (tag & 7) {
            case VARINT -> varint();
            case FIXED64 -> at = endOf(8);
            case FIXED32 -> at = endOf(4);
            case LENGTH -> at = lengthEnd();
            case GROUP_START -> {
                if (depth >= MAX_GROUP_DEPTH) {
                    throw damaged("groups are nested more than " + MAX_GROUP_DEPTH + " deep");
                }
                for (int inner = tag(); inner != tag + 1; inner = tag()) {
                    skip(inner, depth + 1);
                }
            }
            default -> throw damaged("field " + (tag >>> 3) + " has the wire type " + (tag & 7));
        }
    }

    public ParseFailure damaged(String why) {
        return new ParseFailure(ErrorCode.UNKNOWN_PROTOBUF_FORMAT,
                "The Protobuf message is damaged or does not match the schema: " + why + place(), at);
    }

    ParseFailure wrongType(int tag, ProtoField field) {
        return damaged("the field " + field + " has the wire type " + (tag & 7));
    }

    private ParseFailure cutOff(String what) {
        return new ParseFailure(ErrorCode.ATTEMPT_TO_READ_AFTER_EOF,
                "The Protobuf message ends inside " + what + place(), limit);
    }

    private String place() {
        return ": (at byte " + (at - start) + " of the row)";
    }

    static int tagOf(ProtoField field) {
        return field.number() << 3 | switch (field.kind()) {
            case INT32, INT64, UINT32, UINT64, SINT32, SINT64, BOOL, ENUM -> VARINT;
            case FIXED64, SFIXED64, DOUBLE -> FIXED64;
            case FIXED32, SFIXED32, FLOAT -> FIXED32;
            case STRING, BYTES, MESSAGE -> LENGTH;
            case GROUP -> GROUP_START;
        };
    }

    static long zigzag(long value) {
        return value << 1 ^ value >> 63;
    }

    static long unzigzag(long value) {
        return value >>> 1 ^ -(value & 1);
    }

    static void putTag(int tag, ByteSink out) {
        out.putVarint(Integer.toUnsignedLong(tag));
    }
}
