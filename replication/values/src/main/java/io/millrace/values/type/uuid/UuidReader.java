package io.millrace.values.type.uuid;

import io.millrace.values.column.Append;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.Digits;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.type.FixedWidthReader;

/** UUID with its dashes or without. */
final class UuidReader extends FixedWidthReader {

    UuidReader(ReadContext context, ColumnBuilder to) {
        super(context, to, UuidType.UUID);
    }

    @Override
    public int bare(byte[] b, int p, int end) {
        if (p + 32 > end) {
            throw incomplete(b, p, end);
        }
        boolean dashed = b[p + 8] == '-';
        if (dashed && p + 36 > end) {
            throw incomplete(b, p, end);
        }
        int q = p + (dashed ? 36 : 32);
        if (!append(b, p, dashed)) {
            throw new ParseFailure(
                    ErrorCode.CANNOT_PARSE_UUID, "Cannot parse UUID from String: invalid format, expected "
                            + (dashed ? "32 or 36 hexadecimal digits with dashes at positions 8, 13, 18, 23"
                                    : "32 hexadecimal digits"),
                    q);
        }
        return q;
    }

    @Override
    public boolean tryWhole(byte[] b, int from, int endExclusive) {
        int length = endExclusive - from;
        return (length == 32 || length == 36) && append(b, from, length == 36);
    }

    /** Returns false, with nothing appended, if a digit or a dash is wrong. */
    private boolean append(byte[] b, int p, boolean dashed) {
        if (dashed && (b[p + 8] != '-' || b[p + 13] != '-' || b[p + 18] != '-' || b[p + 23] != '-')) {
            return false;
        }
        int gap = dashed ? 1 : 0;
        long first = hex(b, p, 0);
        long second = hex(b, p + 8 + gap, gap);
        long third = hex(b, p + 16 + 3 * gap, gap);
        long fourth = hex(b, p + 24 + 4 * gap, 0);
        if ((first | second | third | fourth) < 0) {
            return false;
        }
        Append.longPair(to, first << 32 | second, third << 32 | fourth);
        return true;
    }

    /** Eight digits, with {@code gap} other bytes in their middle. */
    private static long hex(byte[] b, int p, int gap) {
        return Digits.hexValue(
                (long) JsonScan.LONGS.get(b, p) & 0xFFFF_FFFFL | (long) JsonScan.LONGS.get(b, p + gap) & ~0xFFFF_FFFFL);
    }

    private static ParseFailure incomplete(byte[] b, int p, int end) {
        return new ParseFailure(ErrorCode.CANNOT_PARSE_UUID, "Cannot parse uuid " + ParseFailure.shown(b, p, end, 36),
                end);
    }

    @Override
    public int json(byte[] b, int p, int end) {
        return JsonScan.expect('"', b, bare(b, JsonScan.expect('"', b, p, end), end), end);
    }

    @Override
    public int quoted(byte[] b, int p, int end) {
        return JsonScan.expect('\'', b, bare(b, JsonScan.expect('\'', b, p, end), end), end);
    }

    @Override
    public boolean saysType() {
        return true;
    }
}
