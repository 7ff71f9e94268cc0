package io.millrace.formats.avro;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ValueReader;

/** Reads Avro's primitive values. Throws {@link ParseFailure}, with the position of the end if bytes are missing. Owned by one thread. */
final class AvroCursor {
    private static final int MAX_DEPTH = 200;
    /** Values without bytes, such as those of an array of nulls, between two calls of {@link #open}. */
    private static final int MAX_EMPTY_VALUES = 1 << 24;

    byte[] bytes = new byte[0];
    int position;
    private int end;
    private int depth;
    private long emptyValuesLeft;

    void open(byte[] source, int from, int endExclusive) {
        bytes = source;
        position = from;
        end = endExclusive;
        depth = 0;
        emptyValuesLeft = MAX_EMPTY_VALUES;
    }

    int remaining() {
        return end - position;
    }

    long readLong() {
        int p = position;
        if (p < end && bytes[p] >= 0) {
            position = p + 1;
            return (bytes[p] >> 1) ^ -(bytes[p] & 1);
        }
        return readLongerNumber(p);
    }

    private long readLongerNumber(int from) {
        long zigzag = 0;
        for (int p = from, shift = 0; p < end; shift += 7) {
            byte next = bytes[p++];
            if (shift == 63 && (next & 0xfe) != 0) {
                throw damaged("a number has more than 64 bits");
            }
            zigzag |= (next & 0x7fL) << shift;
            if (next >= 0) {
                position = p;
                return (zigzag >>> 1) ^ -(zigzag & 1);
            }
        }
        throw cutOff();
    }

    int readInt() {
        long value = readLong();
        if (value != (int) value) {
            throw damaged(value + " is too large for an int");
        }
        return (int) value;
    }

    boolean readBoolean() {
        byte value = bytes[take(1)];
        if (value != 0 && value != 1) {
            throw damaged(value + " is not a boolean");
        }
        return value == 1;
    }

    long readLittleEndian(int widthBytes) {
        return ValueReader.littleEndian(bytes, take(widthBytes), end, widthBytes);
    }

    /** Of a union's branch or an enum's symbol. */
    int readIndex(int count, String kind) {
        long index = readLong();
        if (index < 0 || index >= count) {
            throw new ParseFailure(ErrorCode.INCORRECT_DATA,
                    "Avro " + kind + " index " + index + " is out of range: the schema has " + count + " choices",
                    position);
        }
        return (int) index;
    }

    /** A length whose bytes are there. */
    int readLength() {
        return checkCount(readLong(), false);
    }

    /** The size of the next run of items in an array or a map; 0 at its end. */
    int readItemCount(boolean areEmpty) {
        long count = readLong();
        if (count < 0) {
            var _ = readLength(); // the run's size in bytes
            count = -count;
        }
        return checkCount(count, areEmpty);
    }

    int checkCount(long count, boolean areEmpty) {
        if (count < 0) {
            throw damaged("the length " + count + " is negative");
        }
        if (areEmpty) {
            emptyValuesLeft -= count;
            if (emptyValuesLeft < 0) {
                throw damaged("more than " + MAX_EMPTY_VALUES + " values have no bytes");
            }
        } else if (count > remaining()) {
            throw cutOff();
        }
        return (int) count;
    }

    /** Skips bytes, and returns where they begin. */
    int take(int length) {
        if (length > remaining()) {
            throw cutOff();
        }
        position += length;
        return position - length;
    }

    void enter() {
        if (++depth > MAX_DEPTH) {
            throw damaged("values are nested more than " + MAX_DEPTH + " deep");
        }
    }

    void leave() {
        depth--;
    }

    ParseFailure damaged(String why) {
        return new ParseFailure(ErrorCode.AVRO_EXCEPTION, "Cannot read Avro: " + why, position);
    }

    private ParseFailure cutOff() {
        return new ParseFailure(ErrorCode.AVRO_EXCEPTION, "Cannot read Avro: the data ends too early", end);
    }
}
