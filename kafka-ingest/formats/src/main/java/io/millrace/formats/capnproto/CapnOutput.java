package io.millrace.formats.capnproto;

import io.millrace.formats.capnproto.schema.CapnStruct;
import io.millrace.formats.capnproto.schema.CapnType;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.ValueReader;
import java.util.Arrays;

/** Builds one message after another, each in one segment. A struct or list that several columns share is made by the first of them. */
final class CapnOutput {
    private static final int MAX_ELEMENTS = (1 << 29) - 1;

    /** Text and Data are appended here, and then passed to {@link #endBlob}. */
    final ByteSink segment = new ByteSink(256);

    void begin(CapnStruct root, CapnPlace to) {
        segment.clear();
        to.setStruct(allocate(Long.BYTES), 1L << 48);
        struct(to, 0, root, to);
    }

    void end(ByteSink out) {
        out.putLittleEndian(0, Integer.BYTES);
        out.putLittleEndian(segment.length() / Long.BYTES, Integer.BYTES);
        out.put(segment.array(), 0, segment.length());
    }

    void putBits(CapnPlace at, int offsetBits, int widthBits, long value) {
        long bit = at.startBit + offsetBits;
        put((int) (bit / Byte.SIZE), value << bit % Byte.SIZE, Math.ceilDiv(widthBits, Byte.SIZE));
    }

    void struct(CapnPlace at, int index, CapnStruct type, CapnPlace to) {
        int pointerByte = at.pointerByte(index);
        if (word(pointerByte) == 0) {
            // An empty struct points to its own pointer, to differ from null.
            point(pointerByte, words(type) == 0 ? pointerByte : allocate(Long.BYTES * words(type)), sizes(type));
        }
        to.setStruct(CapnPlace.target(pointerByte, word(pointerByte)), sizes(type));
    }

    /** If the list exists already, it keeps its number of elements. */
    void list(CapnPlace at, int index, CapnType element, int count, CapnPlace to) {
        int pointerByte = at.pointerByte(index);
        if (word(pointerByte) == 0) {
            addList(pointerByte, element, count);
        }
        long pointer = word(pointerByte);
        int target = (int) CapnPlace.target(pointerByte, pointer);
        if (element.hasFields()) {
            to.setStructs(target, word(target));
        } else {
            to.setList(target, pointer);
        }
    }

    private void addList(int pointerByte, CapnType element, long count) {
        if (element.hasFields()) {
            CapnStruct type = element.resolveStruct();
            int tagByte = allocate(Long.BYTES * (1 + count * words(type)));
            put(tagByte, count << 2 | sizes(type), Long.BYTES);
            point(pointerByte, tagByte, listSizes(CapnPlace.STRUCTS, count * words(type)));
        } else if (element.isPointer()) {
            point(pointerByte, allocate(Long.BYTES * count), listSizes(CapnPlace.POINTERS, count));
        } else {
            point(pointerByte, allocate(Math.ceilDiv(count * element.widthBits(), Byte.SIZE)),
                    listSizes(CapnPlace.ELEMENT_BITS.indexOf(element.widthBits()), count));
        }
    }

    void endBlob(CapnPlace at, int index, int fromByte) {
        point(at.pointerByte(index), fromByte, listSizes(CapnPlace.BYTES, segment.length() - fromByte));
        allocate(0);
    }

    private static long words(CapnStruct type) {
        return (long) type.dataWords() + type.pointerCount();
    }

    private static long sizes(CapnStruct type) {
        return (long) type.dataWords() << 32 | (long) type.pointerCount() << 48;
    }

    private static long listSizes(long sizeCode, long count) {
        return CapnPlace.LIST | sizeCode << 32 | (long) checked(count) << 35;
    }

    private static int checked(long count) {
        if (count > MAX_ELEMENTS) {
            throw new UserException(ErrorCode.TOO_LARGE_STRING_SIZE,
                    "A Cap'n Proto row may have at most " + MAX_ELEMENTS + " bytes or elements");
        }
        return (int) count;
    }

    /** Appends zeros, up to the end of a word. Returns where they start. */
    private int allocate(long leastBytes) {
        int from = segment.length();
        int end = checked(Math.ceilDiv(from + leastBytes, Long.BYTES) * Long.BYTES);
        Arrays.fill(segment.reserve(end - from), from, end, (byte) 0);
        segment.advance(end - from);
        return from;
    }

    private void point(int pointerByte, int targetByte, long sizes) {
        int offsetWords = (targetByte - pointerByte) / Long.BYTES - 1;
        put(pointerByte, Integer.toUnsignedLong(offsetWords << 2) | sizes, Long.BYTES);
    }

    private long word(int at) {
        return ValueReader.littleEndian(segment.array(), at, segment.length(), Long.BYTES);
    }

    private void put(int at, long value, int widthBytes) {
        for (int i = 0; i < widthBytes; i++) {
            segment.array()[at + i] |= (byte) (value >>> Byte.SIZE * i);
        }
    }
}
