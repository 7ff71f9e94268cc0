package io.millrace.values.type.ip;

import io.millrace.values.column.Append;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.JsonScan;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * One address that changes in place, so that loops allocate nothing. An IPv4 address is held as {@code ::ffff:a.b.c.d}. Owned by one
 * thread.
 */
public final class IpAddress {
    private static final int NO_ADDRESS = -1;
    private static final int GROUPS = 8;

    private final byte[] bytes = new byte[16];
    private final ByteBuffer view = ByteBuffer.wrap(bytes);

    /** Takes a row of 16 bytes as IPv6, and a row of integers as IPv4. */
    public void load(Column column, int row) {
        if (column instanceof ConstColumn c) {
            load(c.single(), 0);
        } else if (column instanceof FixedBytesColumn c) {
            System.arraycopy(c.bytes(), c.startAt(row), bytes, 0, bytes.length);
        } else {
            markAsV4();
            view.putInt(12, (int) Cells.integer(column, row, false));
        }
    }

    public void appendTo(IpType type, ColumnBuilder to) {
        if (type == IpType.IPV4) {
            Append.bits(to, view.getInt(12));
        } else {
            Append.bytes(to, bytes, 0, bytes.length);
        }
    }

    public boolean isV4() {
        return view.getLong(0) == 0 && view.getInt(8) == 0xFFFF;
    }

    /** The first 64 bits. */
    public long highBits() {
        return view.getLong(0);
    }

    public long lowBits() {
        return view.getLong(Long.BYTES);
    }

    public boolean isSame(IpAddress other) {
        return Arrays.equals(bytes, other.bytes);
    }

    /** Sets or clears the last 0 to 128 bits. */
    public void fillLastBits(int bitCount, boolean withOnes) {
        for (int i = 0; i * 8 < bitCount; i++) {
            int mask = (1 << Math.min(8, bitCount - i * 8)) - 1;
            bytes[15 - i] = (byte) (withOnes ? bytes[15 - i] | mask : bytes[15 - i] & ~mask);
        }
    }

    private void markAsV4() {
        view.putLong(0, 0).putInt(8, 0xFFFF);
    }

    /** Returns the position after the address, or -1 if none starts at {@code p}. An IPv4 address is a valid IPv6 too. */
    public int parse(IpType type, byte[] b, int p, int end) {
        if (type == IpType.IPV6) {
            return parseGroups(b, p, end);
        }
        markAsV4();
        return parseOctets(b, p, end, 12);
    }

    private int parseOctets(byte[] b, int p, int end, int firstByte) {
        int q = p;
        for (int i = 0; i < 4; i++) {
            if (i > 0 && !isAt('.', b, q++, end)) {
                return NO_ADDRESS;
            }
            int start = q;
            int octet = 0;
            while (q < end && q - start < 4 && JsonScan.isDigit(b[q])) {
                octet = octet * 10 + b[q++] - '0';
            }
            if (q == start || octet > 255) {
                return NO_ADDRESS;
            }
            bytes[firstByte + i] = (byte) octet;
        }
        return q;
    }

    private int parseGroups(byte[] b, int p, int end) {
        int q = p;
        int count = 0;
        int gapAt = -1;
        do {
            if (isAt(':', b, q, end) && isAt(':', b, q + 1, end)) {
                if (gapAt >= 0) {
                    return NO_ADDRESS;
                }
                gapAt = count;
                q += 2;
            }
            boolean hasColon = isAt(':', b, q, end);
            int start = hasColon ? q + 1 : q;
            int group = 0;
            for (q = start; q < end && q - start < 4 && HexFormat.isHexDigit(b[q]); q++) {
                group = group << 4 | HexFormat.fromHexDigit(b[q]);
            }
            if (hasColon && (count == 0 || q == start)) {
                return NO_ADDRESS;
            }
            if (q == start) {
                break;
            }
            if (isAt('.', b, q, end) && count <= GROUPS - 2) {
                if (start == p) {
                    return b[p] == '0' && q > p + 1 ? NO_ADDRESS : parse(IpType.IPV4, b, p, end);
                }
                q = parseOctets(b, start, end, 2 * count);
                count += 2;
                break;
            }
            view.putShort(2 * count++, (short) group);
        } while (count < GROUPS && isAt(':', b, q, end));
        if (gapAt < 0) {
            return count == GROUPS ? q : NO_ADDRESS;
        }
        int tailBytes = 2 * (count - gapAt);
        System.arraycopy(bytes, 2 * gapAt, bytes, bytes.length - tailBytes, tailBytes);
        Arrays.fill(bytes, 2 * gapAt, bytes.length - tailBytes, (byte) 0);
        return q;
    }

    private static boolean isAt(char wanted, byte[] b, int p, int end) {
        return p < end && b[p] == wanted;
    }

    /** IPv6 has the short form of RFC 5952. */
    public void write(IpType type, ByteSink out) {
        if (type == IpType.IPV4) {
            writeOctets(out);
        } else if (isV4() || view.getLong(0) == 0 && view.getInt(8) == 0 && group(6) != 0) {
            out.put(isV4() ? "::ffff:" : "::");
            writeOctets(out);
        } else {
            writeWithGap(out);
        }
    }

    private void writeOctets(ByteSink out) {
        for (int i = 12; i < bytes.length; i++) {
            if (i > 12) {
                out.put('.');
            }
            out.putLong(bytes[i] & 0xFF);
        }
    }

    private void writeWithGap(ByteSink out) {
        int gapAt = GROUPS;
        int longest = 1;
        int zeros = 0;
        for (int i = 0; i < GROUPS; i++) {
            zeros = group(i) == 0 ? zeros + 1 : 0;
            if (zeros > longest) {
                longest = zeros;
                gapAt = i + 1 - zeros;
            }
        }
        writeGroups(0, gapAt, out);
        if (gapAt < GROUPS) {
            out.put("::");
            writeGroups(gapAt + longest, GROUPS, out);
        }
    }

    private void writeGroups(int from, int endExclusive, ByteSink out) {
        for (int i = from; i < endExclusive; i++) {
            if (i > from) {
                out.put(':');
            }
            for (int shift = 12; shift >= 0; shift -= 4) {
                if (shift == 0 || group(i) >> shift != 0) {
                    out.put(Character.forDigit(group(i) >> shift & 15, 16));
                }
            }
        }
    }

    private int group(int index) {
        return view.getChar(2 * index);
    }
}
