package io.millrace.coordination.shard;

import java.math.BigInteger;

/** Orders names as people count: {@code s2} before {@code s10}. Names that differ only in leading zeros are ordered as text. */
final class NaturalOrder {
    private NaturalOrder() {}

    static int compare(String left, String right) {
        int l = 0;
        int r = 0;
        while (l < left.length() && r < right.length()) {
            int leftEnd = endOfDigits(left, l);
            int rightEnd = endOfDigits(right, r);
            boolean areNumbers = leftEnd > l && rightEnd > r;
            int order = areNumbers
                    ? new BigInteger(left.substring(l, leftEnd)).compareTo(new BigInteger(right.substring(r, rightEnd)))
                    : Character.compare(left.charAt(l), right.charAt(r));
            if (order != 0) {
                return order;
            }
            l = areNumbers ? leftEnd : l + 1;
            r = areNumbers ? rightEnd : r + 1;
        }
        int byRest = Integer.compare(left.length() - l, right.length() - r);
        return byRest != 0 ? byRest : left.compareTo(right);
    }

    private static int endOfDigits(String name, int from) {
        int end = from;
        while (end < name.length() && name.charAt(end) >= '0' && name.charAt(end) <= '9') {
            end++;
        }
        return end;
    }
}
