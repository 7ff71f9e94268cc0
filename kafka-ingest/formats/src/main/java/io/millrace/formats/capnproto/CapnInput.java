package io.millrace.formats.capnproto;

import io.millrace.formats.capnproto.schema.CapnType;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ValueReader;

/** Checked access to one message after another. Throws {@link UserException} for damage. */
final class CapnInput {
    private static final int MAX_SEGMENTS = 512;

    byte[] bytes = {};
    private final long maxMessageBytes;
    /** Where each segment starts, and where the last one ends. */
    private final long[] segmentStarts = new long[MAX_SEGMENTS + 1];
    private int segmentCount;
    private int start;
    /** Pointers may share a target and elements may have no size, so a small message could stand for any amount of data. */
    private long budgetBytes;
    // Of the pointer that was followed last.
    private int pointerByte;
    private long targetByte;

    CapnInput(long maxMessageBytes) {
        this.maxMessageBytes = maxMessageBytes;
    }

    /** Reads the table of segments, and returns where the message ends. */
    int open(byte[] source, int from, int end) {
        bytes = source;
        start = from;
        pointerByte = from;
        requireBytes(Long.BYTES, end);
        long count = unsigned(from, Integer.BYTES) + 1;
        if (count > MAX_SEGMENTS) {
            throw damaged("it has " + count + " segments, but the limit is " + MAX_SEGMENTS
                    + ". Packed messages are not supported");
        }
        segmentCount = (int) count;
        segmentStarts[0] = from + Long.BYTES * (count / 2 + 1);
        requireBytes(segmentStarts[0] - from, end);
        for (int i = 1; i <= segmentCount; i++) {
            segmentStarts[i] = segmentStarts[i - 1]
                    + Long.BYTES * unsigned(from + (long) Integer.BYTES * i, Integer.BYTES);
        }
        long sizeBytes = segmentStarts[segmentCount] - from;
        if (sizeBytes > maxMessageBytes) {
            throw damaged(
                    "it has " + sizeBytes + " bytes, but format_capn_proto_max_message_size is " + maxMessageBytes);
        }
        requireBytes(sizeBytes, end);
        return from + (int) sizeBytes;
    }

    private void requireBytes(long count, int end) {
        if (count > end - start) {
            throw new ParseFailure(ErrorCode.CANNOT_READ_ALL_DATA,
                    "The Cap'n Proto message is cut off: it needs " + count + " bytes" + place(end), end);
        }
    }

    /** Call for each column. */
    void root(CapnPlace to) {
        budgetBytes = 2 * (segmentStarts[segmentCount] - start);
        requireInside(0, segmentStarts[0], Long.BYTES);
        to.segment = 0;
        to.setStruct(segmentStarts[0], 1L << 48);
        struct(to, 0, to);
    }

    long bits(CapnPlace at, int offsetBits, int widthBits) {
        if (offsetBits + widthBits > at.dataBits) {
            return 0;
        }
        long bit = at.startBit + offsetBits;
        return widthBits == 1 ? unsigned(bit / Byte.SIZE, 1) >> bit % Byte.SIZE & 1
                : unsigned(bit / Byte.SIZE, widthBits / Byte.SIZE);
    }

    /** A null pointer gives a struct of defaults. */
    void struct(CapnPlace at, int index, CapnPlace to) {
        long pointer = follow(at, index, CapnPlace.STRUCT, to);
        to.setStruct(targetByte, pointer);
        if (pointer != 0) {
            spend(to);
        }
    }

    /** A null pointer gives an empty list. */
    void list(CapnPlace at, int index, CapnType element, CapnPlace to) {
        long pointer = anyList(at, index, to);
        // A schema may change a list of values into a list of structs that begin with the value, unless it is a Bool.
        boolean fits = element.hasFields() || (element.isPointer() ? to.pointerCount > 0
                : CapnPlace.sizeCode(pointer) == CapnPlace.STRUCTS ? to.dataBits > 0
                        : to.dataBits == element.widthBits());
        if (to.elementCount > 0 && (!fits || (to.dataBits == 1) != (element.widthBits() == 1))) {
            throw damaged("the elements of a list are not " + element.name());
        }
    }

    /** Finds Text, without its last zero, or Data. False for a null pointer. */
    boolean blob(CapnPlace at, int index, boolean isText, CapnPlace to) {
        long pointer = anyList(at, index, to);
        if (pointer == 0) {
            return false;
        }
        if (CapnPlace.sizeCode(pointer) != CapnPlace.BYTES) {
            throw damaged("a string is not a list of bytes");
        }
        if (isText && (--to.elementCount < 0 || bytes[to.startByte() + to.elementCount] != 0)) {
            throw damaged("a Text does not end with a zero byte");
        }
        return true;
    }

    private long anyList(CapnPlace at, int index, CapnPlace to) {
        long pointer = follow(at, index, CapnPlace.LIST, to);
        if (CapnPlace.sizeCode(pointer) == CapnPlace.STRUCTS) {
            long tag = word(to.segment, targetByte);
            to.setStructs(targetByte, tag);
            if ((tag & 3) != CapnPlace.STRUCT || to.sizeBytes() > Long.BYTES * (pointer >>> 35)) {
                throw damaged("the structs of a list do not fit in it");
            }
        } else {
            to.setList(targetByte, pointer);
        }
        if (pointer != 0) {
            spend(to);
        }
        return pointer;
    }

    /** Sets {@link #targetByte} and the segment of {@code to}. Returns the word with the target's sizes, or 0 for null. */
    private long follow(CapnPlace at, int index, int kind, CapnPlace to) {
        if (index >= at.pointerCount) {
            return 0;
        }
        pointerByte = at.pointerByte(index);
        long pointer = unsigned(pointerByte, Long.BYTES);
        to.segment = at.segment;
        targetByte = CapnPlace.target(pointerByte, pointer);
        if ((pointer & 3) == CapnPlace.FAR) {
            long pad = farTarget(pointer, to);
            long first = word(to.segment, pad);
            boolean hasTwoWords = (pointer & 4) != 0;
            pointer = hasTwoWords ? word(to.segment, pad + Long.BYTES) : first;
            targetByte = hasTwoWords ? farTarget(first, to) : CapnPlace.target(pad, first);
        }
        if (pointer != 0 && (pointer & 3) != kind) {
            throw damaged("a pointer does not lead to a " + (kind == CapnPlace.LIST ? "list or string" : "struct"));
        }
        return pointer;
    }

    private long farTarget(long pointer, CapnPlace to) {
        if ((pointer & 3) != CapnPlace.FAR || pointer >>> 32 >= segmentCount) {
            throw damaged("a far pointer does not lead to a segment");
        }
        to.segment = (int) (pointer >>> 32);
        return segmentStarts[to.segment] + (long) Long.BYTES * ((int) pointer >>> 3);
    }

    private void spend(CapnPlace place) {
        long sizeBytes = place.sizeBytes();
        requireInside(place.segment, place.startBit / Byte.SIZE, sizeBytes);
        budgetBytes -= sizeBytes == 0 ? place.elementCount : sizeBytes;
        if (budgetBytes < 0) {
            throw damaged("its pointers lead to more data than it has");
        }
    }

    private long word(int segment, long at) {
        requireInside(segment, at, Long.BYTES);
        return unsigned(at, Long.BYTES);
    }

    private void requireInside(int segment, long from, long length) {
        if (from < segmentStarts[segment] || from + length > segmentStarts[segment + 1]) {
            throw damaged("a pointer leads outside its segment");
        }
    }

    private long unsigned(long at, int widthBytes) {
        return ValueReader.littleEndian(bytes, (int) at, bytes.length, widthBytes)
                & -1L >>> Long.SIZE - Byte.SIZE * widthBytes;
    }

    private UserException damaged(String why) {
        return new UserException(ErrorCode.INCORRECT_DATA,
                "The Cap'n Proto message is damaged or does not match the schema: " + why + place(pointerByte));
    }

    private String place(int at) {
        return ": (at byte " + (at - start) + " of the row)";
    }
}
