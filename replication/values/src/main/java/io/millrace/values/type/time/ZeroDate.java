package io.millrace.values.type.time;

import io.millrace.values.text.JsonScan;

/** MySQL's {@code 0000-00-00}, with a time of day or without, which Maxwell and Debezium pass on for "no date". Stateless. */
final class ZeroDate {
    private static final int DATE_LENGTH = 10;

    private ZeroDate() {}

    /** The end of a zero date at {@code p}, or -1. */
    static int end(byte[] b, int p, int end) {
        if (end - p < DATE_LENGTH || b[p] != '0' || b[p + 4] != '-' || b[p + 7] != '-') {
            return -1;
        }
        for (int i = 0; i < DATE_LENGTH; i++) {
            if (b[p + i] != '0' && i != 4 && i != 7) {
                return -1;
            }
        }
        int q = p + DATE_LENGTH;
        if (q + 1 < end && (b[q] == ' ' || b[q] == 'T') && b[q + 1] == '0') {
            q++;
            while (q < end && (b[q] == '0' || b[q] == ':' || b[q] == '.')) {
                q++;
            }
            q += q < end && b[q] == 'Z' ? 1 : 0;
        }
        // Any other digit makes it a time of the year zero.
        return q < end && JsonScan.isDigit(b[q]) ? -1 : q;
    }
}
