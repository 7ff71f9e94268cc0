package io.millrace.values.allowance;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Locale;

/** Why memory is refused. */
record Shortage(String what, long wouldUseBytes, long limitBytes) {
    UserException toError(long askedBytes) {
        return new UserException(ErrorCode.MEMORY_LIMIT_EXCEEDED, what + ": would use " + readable(wouldUseBytes)
                + " (attempt to allocate chunk of " + readable(askedBytes) + "), maximum: " + readable(limitBytes));
    }

    private static String readable(long bytes) {
        return bytes < 1 << 20
                ? String.format(Locale.ROOT, "%.2f KiB", bytes / 1024.0)
                : bytes < 1 << 30
                        ? String.format(Locale.ROOT, "%.2f MiB", bytes / 1048576.0)
                        : String.format(Locale.ROOT, "%.2f GiB", bytes / 1073741824.0);
    }
}
