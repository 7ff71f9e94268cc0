package io.millrace.formats.infer;

import io.millrace.formats.layout.ByteOrderMark;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import java.nio.charset.StandardCharsets;

/** Bytes with a position, and how many rows of them may be looked at. Throws {@link ParseFailure}. Owned by one thread. */
final class Sample {
    /** As deep as the types JSON and Dynamic go. */
    private static final int MAX_DEPTH = 128;
    /** The guesses inside a value stay in memory until it ends. Memory is reserved for this many at once, about 64 bytes each. */
    private static final int ASKED_GUESSES = 1 << 14;

    final byte[] bytes;
    final int end;
    int at;
    long rowCount;
    /** Whether an empty key of JSON is passed over. In a file it is an error, as in ClickHouse. */
    boolean skipsEmptyKeys;
    private final int start;
    private long innerGuesses;
    private long allowedGuesses = ASKED_GUESSES;

    Sample(byte[] bytes, int from, int end) {
        this.bytes = bytes;
        this.start = from;
        this.at = from;
        this.end = end;
    }

    static Sample ofMessage(byte[] message) {
        Sample in = new Sample(message, 0, message.length);
        in.skipsEmptyKeys = true;
        return in;
    }

    boolean isAtEnd() {
        return at >= end;
    }

    /** Whether the limits allow another row. They always allow the first. */
    boolean hasRoom(FormatSettings settings) {
        return hasRoom(rowCount, at - start, settings);
    }

    static boolean hasRoom(long rowCount, long sizeBytes, FormatSettings settings) {
        return rowCount == 0 || (rowCount < settings
                .number(FormatSetting.INPUT_FORMAT_MAX_ROWS_TO_READ_FOR_SCHEMA_INFERENCE)
                && sizeBytes < settings.number(FormatSetting.INPUT_FORMAT_MAX_BYTES_TO_READ_FOR_SCHEMA_INFERENCE));
    }

    boolean sees(char c) {
        return at < end && bytes[at] == c;
    }

    boolean skip(char c) {
        boolean isThere = sees(c);
        at += isThere ? 1 : 0;
        return isThere;
    }

    /** In any letter case. */
    boolean skipWord(String lower) {
        int after = FieldText.afterWord(lower, bytes, at, end);
        at = Math.max(at, after);
        return after >= 0;
    }

    void skipSpace() {
        at = JsonScan.skipSpace(bytes, at, end);
    }

    void skipByteOrderMark() {
        at = ByteOrderMark.skip(bytes, at, end);
    }

    /** Skips the character if it is the next one but for white space, and all white space around it. */
    boolean skipToken(char c) {
        skipSpace();
        boolean isThere = skip(c);
        skipSpace();
        return isThere;
    }

    void expectToken(char c) {
        if (!skipToken(c)) {
            throw expected(String.valueOf(c));
        }
    }

    /** Calls {@code element} for each item between two brackets, with commas between them. */
    void list(char open, char close, Runnable element) {
        expectToken(open);
        if (!sees(close)) {
            do {
                element.run();
            } while (skipToken(','));
        }
        at = JsonScan.expect(close, bytes, at, end);
    }

    /** Moves past some bytes, and returns where they start. */
    int take(long sizeBytes) {
        if (sizeBytes < 0 || sizeBytes > end - at) {
            throw ParseFailure.afterEnd(end);
        }
        at += (int) sizeBytes;
        return at - (int) sizeBytes;
    }

    /** Reads an unsigned number. */
    long bigEndian(int sizeBytes) {
        long value = 0;
        for (int p = take(sizeBytes); p < at; p++) {
            value = (value << Byte.SIZE) | (bytes[p] & 0xFF);
        }
        return value;
    }

    /** To be called before each value. */
    void checkDepth(int depth, FormatSettings settings) {
        innerGuesses = depth == 0 ? 0 : innerGuesses + 1;
        if (innerGuesses > allowedGuesses) {
            Allowance.ask(ASKED_GUESSES * 64L);
            allowedGuesses += ASKED_GUESSES;
        }
        int most = Math.min(MAX_DEPTH, settings.count(FormatSetting.INPUT_FORMAT_JSON_MAX_DEPTH));
        if (depth > most) {
            throw new ParseFailure(ErrorCode.TOO_DEEP_RECURSION, "A value is nested more than " + most + " levels deep",
                    at);
        }
    }

    String text(int from, int to) {
        return new String(bytes, from, to - from, StandardCharsets.UTF_8);
    }

    ParseFailure expected(String what) {
        return ParseFailure.expected(what, bytes, at, end);
    }

    ParseFailure incorrect(String message) {
        return new ParseFailure(ErrorCode.INCORRECT_DATA, message, at);
    }
}
