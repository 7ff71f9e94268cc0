package io.millrace.values.type.ip;

import io.millrace.values.column.Append;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.ShortBytes;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.Digits;
import java.util.HexFormat;

/**
 * One address that changes in place, so that loops allocate nothing. An IPv4 address is held as {@code ::ffff:a.b.c.d}. Owned by one
 * thread.
 */
public final class IpAddress {
    private static final int NO_ADDRESS = -1;
    private static final int GROUPS = 8;

    private static final long V4_MARK = 0xFFFFL << Integer.SIZE;
    private static final int MOST_OCTET_DIGITS = 4;

    private long high;
    private long low;
    private boolean hasPaddedOctet;
    private boolean hasLongOctet;

    /** Takes a row of 16 bytes as IPv6, and a row of integers as IPv4. */
    public void load(Column column, int row) {
        if (column instanceof ConstColumn c) {
            load(c.single(), 0);
        } else if (column instanceof FixedBytesColumn c) {
            high = Long.reverseBytes(c.wordAt(row, 0));
            low = Long.reverseBytes(c.wordAt(row, 1));
        } else {
            high = 0;
            low = V4_MARK | Cells.integer(column, row, false) & 0xFFFF_FFFFL;
        }
    }

    public void appendTo(IpType type, ColumnBuilder to) {
        if (type == IpType.IPV4) {
            Append.bits(to, low);
        } else {
            Append.longPair(to, Long.reverseBytes(high), Long.reverseBytes(low));
        }
    }

    public boolean isV4() {
        return high == 0 && low >>> Integer.SIZE == 0xFFFF;
    }

    /** The first 64 bits. */
    public long highBits() {
        return high;
    }

    public long lowBits() {
        return low;
    }

    public boolean isSame(IpAddress other) {
        return high == other.high && low == other.low;
    }

    /** Whether a number in the IPv4 address that was parsed last has a leading zero. */
    public boolean hasPaddedOctet() {
        return hasPaddedOctet;
    }

    /** Whether a number in the IPv4 address that was parsed last has more than three digits. */
    public boolean hasLongOctet() {
        return hasLongOctet;
    }

    /** Sets or clears the last 0 to 128 bits. */
    public void fillLastBits(int bitCount, boolean withOnes) {
        long ofHigh = lastBits(bitCount - Long.SIZE);
        long ofLow = lastBits(bitCount);
        high = withOnes ? high | ofHigh : high & ~ofHigh;
        low = withOnes ? low | ofLow : low & ~ofLow;
    }

    private static long lastBits(int count) {
        return count <= 0 ? 0 : -1L >>> Math.max(0, Long.SIZE - count);
    }

    /** Returns the position after the address, or -1 if none starts at {@code p}. An IPv4 address is a valid IPv6 too. */
    public int parse(IpType type, byte[] b, int p, int end) {
        high = 0;
        low = type == IpType.IPV6 ? 0 : V4_MARK >>> Integer.SIZE;
        return type == IpType.IPV6 ? parseGroups(b, p, end) : parseOctets(b, p, end);
    }

    /** Moves the address to the left, and adds so many bits at its end. */
    private void shiftIn(long bits, int bitCount) {
        high = high << bitCount | low >>> Long.SIZE - bitCount;
        low = low << bitCount | bits;
    }

    private int parseOctets(byte[] b, int p, int end) {
        int q = p;
        long octets = 0;
        // The sign of this number tells whether any octet had a leading zero, so that no branch depends on the digits.
        int padding = 0;
        int counts = 0;
        for (int i = 0; i < 4; i++) {
            if (i > 0 && !isAt('.', b, q++, end)) {
                return NO_ADDRESS;
            }
            long word = ShortBytes.wordAt(b, q, end);
            int count = Math.min(Digits.count(word), MOST_OCTET_DIGITS);
            int octet = Digits.value(word, count);
            if (count == 0 || octet > 255) {
                return NO_ADDRESS;
            }
            padding |= ((int) word & 0xF) - 1 & 1 - count;
            counts |= count;
            octets = octets << Byte.SIZE | octet;
            q += count;
        }
        hasPaddedOctet = padding < 0;
        hasLongOctet = counts >= MOST_OCTET_DIGITS;
        shiftIn(octets, Integer.SIZE);
        return q;
    }

    private int parseGroups(byte[] b, int p, int end) {
        if (isAt('.', b, p + Digits.count(ShortBytes.wordAt(b, p, end)), end)) {
            return b[p] == '0' && b[p + 1] != '.' ? NO_ADDRESS : parse(IpType.IPV4, b, p, end);
        }
        int q = p;
        int count = 0;
        boolean hasGap = false;
        long highBeforeGap = 0;
        long lowBeforeGap = 0;
        do {
            if (isAt(':', b, q, end) && isAt(':', b, q + 1, end)) {
                if (hasGap) {
                    return NO_ADDRESS;
                }
                for (int i = count; i < GROUPS; i++) {
                    shiftIn(0, Short.SIZE);
                }
                hasGap = true;
                highBeforeGap = high;
                lowBeforeGap = low;
                high = 0;
                low = 0;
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
                q = parseOctets(b, start, end);
                count += 2;
                break;
            }
            shiftIn(group, Short.SIZE);
            count++;
        } while (count < GROUPS && isAt(':', b, q, end));
        high |= highBeforeGap;
        low |= lowBeforeGap;
        return hasGap || count == GROUPS ? q : NO_ADDRESS;
    }

    private static boolean isAt(char wanted, byte[] b, int p, int end) {
        return p < end && b[p] == wanted;
    }

    /** IPv6 has the short form of RFC 5952. */
    public void write(IpType type, ByteSink out) {
        if (type == IpType.IPV4) {
            writeOctets(out);
        } else if (isV4() || high == 0 && low >>> Integer.SIZE == 0 && group(6) != 0) {
            out.put(isV4() ? "::ffff:" : "::");
            writeOctets(out);
        } else {
            writeWithGap(out);
        }
    }

    private void writeOctets(ByteSink out) {
        for (int shift = 24; shift > 0; shift -= Byte.SIZE) {
            out.putUnsigned(low >>> shift & 0xFF);
            out.put('.');
        }
        out.putUnsigned(low & 0xFF);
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
        return (int) ((index < GROUPS / 2 ? high : low) >>> Short.SIZE * (3 - index % 4)) & 0xFFFF;
    }
}
