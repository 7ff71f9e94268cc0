package io.millrace.values.type.dynamic;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.BinaryScan;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ValueReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** A position in binary input that is not trusted. Owned by one thread. */
final class BinaryCursor {
    byte[] bytes = new byte[0];
    int at;
    private int end;
    /** Whether the types in the input are those of new Dynamic values. */
    boolean isForDynamic;

    BinaryCursor open(byte[] source, int from, int endExclusive) {
        bytes = source;
        at = from;
        end = endExclusive;
        return this;
    }

    /** Returns where the skipped bytes start. */
    int skip(int count) {
        if (count > end - at) {
            throw ValueReader.allData(at, end, count);
        }
        at += count;
        return at - count;
    }

    int readByte() {
        return bytes[skip(1)] & 0xFF;
    }

    int readSigned(int widthBytes) {
        return (int) ValueReader.littleEndian(bytes, skip(widthBytes), end, widthBytes);
    }

    int readVarint() {
        long read = BinaryScan.varint(bytes, at, end);
        at = BinaryScan.position(read);
        return BinaryScan.value(read);
    }

    String readText() {
        int length = readVarint();
        return new String(bytes, skip(length), length, StandardCharsets.UTF_8);
    }

    /** A count, and so many elements. Each must take at least one byte. */
    <T> List<T> readList(Supplier<T> element) {
        List<T> list = new ArrayList<>();
        for (int left = readVarint(); left > 0; left--) {
            list.add(element.get());
        }
        return list;
    }

    void checkDepth(int depth) {
        if (depth > Packing.MAX_DEPTH) {
            throw incorrect("A Dynamic or JSON value is nested more than " + Packing.MAX_DEPTH + " levels deep");
        }
    }

    ParseFailure incorrect(String message) {
        return new ParseFailure(ErrorCode.INCORRECT_DATA, message, at);
    }
}
