package io.millrace.sql.function.string;

import io.millrace.values.allowance.Allowance;
import java.util.Arrays;

/**
 * Finds one text in another in linear time. What the JDK does for that takes the product of both lengths at worst, and the
 * whole JVM may wait for it.
 */
public final class TextSearch {
    /** The plain search is faster for parts up to here, and bad by this factor at most. */
    private static final int SHORT_PART = 256;

    @FunctionalInterface
    private interface Units {
        int at(int index);
    }

    private TextSearch() {}

    /** As {@link String#indexOf(String, int)}. */
    public static int indexOf(String text, String part, int from) {
        return part.length() <= SHORT_PART
                ? text.indexOf(part, from)
                : indexOfLong(text::charAt, Math.max(0, from), text.length(), part::charAt, part.length());
    }

    /** @return where in {@code text} the part begins, or -1 */
    public static int indexOf(byte[] text, int from, int end, byte[] part, int partFrom, int partEnd) {
        int length = partEnd - partFrom;
        if (length == 0) {
            return from;
        }
        if (length > SHORT_PART) {
            return indexOfLong(i -> text[i], from, end, i -> part[partFrom + i], length);
        }
        byte first = part[partFrom];
        for (int i = from; i <= end - length; i++) {
            if (text[i] == first && Arrays.equals(text, i, i + length, part, partFrom, partEnd)) {
                return i;
            }
        }
        return -1;
    }

    /** The algorithm of Knuth, Morris and Pratt. */
    private static int indexOfLong(Units text, int from, int end, Units part, int length) {
        if (length > end - from) {
            return -1;
        }
        // Of each beginning of the part: how much of its end is a beginning, too.
        int[] borders = new int[Allowance.arrayLength(length, Integer.BYTES)];
        for (int i = 1, same = 0; i < length; i++) {
            while (same > 0 && part.at(i) != part.at(same)) {
                same = borders[same - 1];
            }
            same += part.at(i) == part.at(same) ? 1 : 0;
            borders[i] = same;
        }
        for (int i = from, same = 0; i < end; i++) {
            while (same > 0 && text.at(i) != part.at(same)) {
                same = borders[same - 1];
            }
            same += text.at(i) == part.at(same) ? 1 : 0;
            if (same == length) {
                return i - length + 1;
            }
        }
        return -1;
    }
}
