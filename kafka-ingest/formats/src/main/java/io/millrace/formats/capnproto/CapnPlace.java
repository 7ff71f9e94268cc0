package io.millrace.formats.capnproto;

import java.util.List;

/** Where a struct or a list is in a message. In a list it stands on one element, which is used like a struct. Reused for each row. */
final class CapnPlace {
    static final int STRUCT = 0;
    static final int LIST = 1;
    static final int FAR = 2;
    // Codes of element sizes.
    static final int BYTES = 2;
    static final int POINTERS = 6;
    static final int STRUCTS = 7;
    /** The data bits of an element, by code. */
    static final List<Integer> ELEMENT_BITS = List.of(0, 1, 8, 16, 32, 64, 0);

    int segment;
    /** From the start of the array. */
    long startBit;
    int dataBits;
    int pointerCount;
    int elementCount;

    /** Takes the sizes from a struct pointer. */
    void setStruct(long startByte, long pointer) {
        startBit = Byte.SIZE * startByte;
        dataBits = Long.SIZE * (int) (pointer >>> 32 & 0xFFFF);
        pointerCount = (int) (pointer >>> 48);
        elementCount = 1;
    }

    /** @param tag the word before the first element */
    void setStructs(long tagByte, long tag) {
        setStruct(tagByte + Long.BYTES, tag);
        elementCount = (int) tag >>> 2;
    }

    /** For all lists but those of structs. */
    void setList(long startByte, long pointer) {
        startBit = Byte.SIZE * startByte;
        dataBits = ELEMENT_BITS.get(sizeCode(pointer));
        pointerCount = sizeCode(pointer) == POINTERS ? 1 : 0;
        elementCount = (int) (pointer >>> 35);
    }

    static int sizeCode(long listPointer) {
        return (int) (listPointer >>> 32) & 7;
    }

    static long target(long pointerByte, long pointer) {
        return pointerByte + Long.BYTES * (1L + ((int) pointer >> 2));
    }

    void nextElement() {
        startBit += elementBits();
    }

    private long elementBits() {
        return dataBits + (long) Long.SIZE * pointerCount;
    }

    long sizeBytes() {
        return Math.ceilDiv(elementBits() * elementCount, Byte.SIZE);
    }

    int startByte() {
        return (int) (startBit / Byte.SIZE);
    }

    int pointerByte(int index) {
        return startByte() + dataBits / Byte.SIZE + Long.BYTES * index;
    }
}
