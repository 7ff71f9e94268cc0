package io.millrace.formats.spreadsheet;

import io.millrace.values.error.UserException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Whether all of a file is UTF-8, and if not, whether it looks like a language of Western Europe. Owned by one thread. */
final class Utf8Survey {
    private static final int CONTEXT_BYTES = 12;
    /** French and Portuguese have two letters with accents in a row, and hardly ever three. */
    private static final int FOREIGN_RUN = 4;
    /** In Windows-1252 these are signs or nothing; the code pages of Central Europe and the Mac have letters there. */
    private static final String NO_LETTERS = "\u0081\u0087\u0088\u008d\u008f\u0090\u009d\u009f\u00a5\u00b3\u00b9";

    private record Place(long line, byte[] bytes) {
        Excerpt in(Charset charset) {
            return new Excerpt(line, "", new String(bytes, charset));
        }
    }

    private long line = 1;
    private int missingBytes;
    private int run;
    private long validCount;
    private long invalidCount;
    private @Nullable Place valid;
    private @Nullable Place invalid;
    private @Nullable Place foreign;

    private Utf8Survey() {}

    static Utf8Survey of(Supplier<byte[]> chunks) {
        Utf8Survey survey = new Utf8Survey();
        byte[] last = {};
        for (byte[] chunk = chunks.get(); chunk.length > 0; chunk = chunks.get()) {
            survey.add(chunk);
            last = chunk;
        }
        if (survey.missingBytes > 0) {
            survey.noteInvalid(last, last.length - 1);
        }
        return survey;
    }

    private void add(byte[] b) {
        for (int p = 0; p < b.length; p++) {
            if (run == 0) {
                int lines = 0;
                while (p < b.length && b[p] >= 0) {
                    lines += b[p++] == '\n' ? 1 : 0;
                }
                line += lines;
            }
            if (p < b.length) {
                add(b, p);
            }
        }
    }

    private void add(byte[] b, int p) {
        int c = b[p] & 0xFF;
        run = c < 0x80 ? 0 : run + 1;
        if (foreign == null && (run >= FOREIGN_RUN || NO_LETTERS.indexOf(c) >= 0 && isInWord(b, p))) {
            foreign = place(b, p);
        }
        if (missingBytes > 0 && (c & 0xC0) == 0x80) {
            if (--missingBytes == 0 && validCount++ == 0) {
                valid = place(b, p);
            }
            return;
        }
        if (missingBytes > 0 || c >= 0x80 && c < 0xC2 || c > 0xF4) {
            noteInvalid(b, Math.max(0, c < 0x80 ? p - 1 : p));
        }
        missingBytes = c < 0xC2 || c > 0xF4 ? 0 : c < 0xE0 ? 1 : c < 0xF0 ? 2 : 3;
        line += c == '\n' ? 1 : 0;
    }

    private static boolean isInWord(byte[] b, int p) {
        return p + 1 < b.length && b[p + 1] >= 'a' && b[p + 1] <= 'z';
    }

    private void noteInvalid(byte[] b, int p) {
        if (invalidCount++ == 0) {
            invalid = place(b, p);
        }
    }

    private Place place(byte[] b, int p) {
        int from = p;
        int to = p + 1;
        while (from > 0 && p - from < CONTEXT_BYTES && b[from - 1] != '\n') {
            from--;
        }
        while (to < b.length && to - p < CONTEXT_BYTES && b[to] != '\n' && b[to] != '\r') {
            to++;
        }
        return new Place(line, Arrays.copyOfRange(b, from, to));
    }

    /** @throws UserException if the file mixes encodings. A few pairs of bytes are UTF-8 by chance in any encoding */
    boolean isUtf8() {
        if (invalid != null && valid != null && (foreign == null || validCount >= invalidCount)) {
            throw invalid.in(TextEncoding.WESTERN)
                    .error("is not UTF-8, but " + valid.in(StandardCharsets.UTF_8).shown()
                            + " is: the file mixes encodings. Save it in one, or choose one with "
                            + LoadOption.ENCODING.shown());
        }
        return invalid == null;
    }

    /** The first text that is not UTF-8. */
    Excerpt western() {
        if (foreign != null) {
            throw new OpenQuestion(LoadOption.ENCODING, foreign.in(TextEncoding.WESTERN),
                    "is not UTF-8, and does not look like a Western language", "windows-1250", "windows-1251",
                    "windows-1252", "shift_jis", "gbk", "euc-kr", "macroman");
        }
        return Objects.requireNonNull(invalid).in(TextEncoding.WESTERN);
    }
}
