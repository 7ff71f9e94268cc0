package io.millrace.formats.layout;

/** Lines of text. Stateless. */
public final class Lines {
    private Lines() {}

    public static int skip(byte[] b, int p, int end, int count) {
        int q = p;
        for (int i = 0; i < count && q < end; i++) {
            q = Math.min(end, indexOfEnd(b, q, end) + 1);
        }
        return q;
    }

    /** Whether there is a carriage return and no line feed. */
    public static boolean hasOnlyReturns(byte[] b, int p, int end) {
        boolean hasReturn = false;
        for (int q = p; q < end; q++) {
            if (b[q] == '\n') {
                return false;
            }
            hasReturn |= b[q] == '\r';
        }
        return hasReturn;
    }

    /** The end of the line that {@code p} is in, before its carriage return, which would otherwise become part of a string. */
    public static int beforeCrLf(byte[] b, int p, int end, boolean hasEscapes) {
        int q = p;
        while (q < end && b[q] != '\n') {
            q += b[q] == '\\' && hasEscapes && q + 1 < end ? 2 : 1;
        }
        return q > p && b[q - 1] == '\r' ? q - 1 : q;
    }

    public static int indexOfReturn(byte[] b, int p, int end) {
        int q = p;
        while (q < end && b[q] != '\r') {
            q++;
        }
        return q;
    }

    public static int indexOfEnd(byte[] b, int p, int end) {
        int q = p;
        while (q < end && b[q] != '\n') {
            q++;
        }
        return q;
    }
}
