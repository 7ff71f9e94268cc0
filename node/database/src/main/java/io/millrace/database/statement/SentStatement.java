package io.millrace.database.statement;

import io.millrace.sql.parser.InlineData;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.ParsedStatement;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A statement as it was sent: SQL that is parsed whole, and behind an INSERT its data, which are not held when they are long. Read
 * once, by one thread.
 */
public final class SentStatement {
    /** SQL without data is refused above this; {@code max_query_size} usually does it before. */
    private static final int MAX_SQL_BYTES = 64 << 20;
    /** Text shorter than this is parsed without a prior check. */
    private static final int SHORT_BYTES = 64 << 10;
    /** Heap that the tree of a list of short numbers takes for each byte of its text, while it is being made. */
    private static final int TREE_BYTES_EACH = 100;

    private final ParsedStatement parsed;
    private final byte[] head;
    /** What comes behind {@link #head}; null when that is all. */
    private final @Nullable InputStream rest;

    private SentStatement(ParsedStatement parsed, byte[] head, @Nullable InputStream rest) {
        this.parsed = parsed;
        this.head = head;
        this.rest = rest;
    }

    /**
     * Reads the SQL, and the data too if both fit into {@code headBytes}.
     *
     * @param maxSqlBytes {@code max_query_size}: no more is read and parsed; 0 for as much as is possible. Data do not count.
     * @param beforeParsing gets what was read
     * @throws UserException the SQL is wrong or too long, or the text cannot be read
     */
    static SentStatement read(InputStream text, int headBytes, long maxSqlBytes, Map<String, String> parameters,
            Consumer<byte[]> beforeParsing) {
        int sqlBytes = maxSqlBytes == 0 ? MAX_SQL_BYTES : (int) Math.min(maxSqlBytes, MAX_SQL_BYTES);
        int firstBytes = Math.min(headBytes, sqlBytes + 1);
        byte[] head = readNBytes(text, firstBytes);
        boolean isWhole = head.length < firstBytes;
        int dataOffset = isWhole && head.length <= SHORT_BYTES ? -1 : InlineData.offset(head);
        if (!isWhole && dataOffset < 0) {
            head = readMore(head, text, sqlBytes + 1);
            isWhole = head.length <= sqlBytes;
            dataOffset = InlineData.offset(head);
        }
        if (!isWhole && dataOffset >= 0 && head.length < headBytes) {
            head = readMore(head, text, headBytes);
            isWhole = head.length < headBytes;
        }
        beforeParsing.accept(head);
        int sqlLength = dataOffset < 0 ? head.length : dataOffset;
        if (sqlLength > sqlBytes) {
            throw new UserException(ErrorCode.SYNTAX_ERROR, "Max query size exceeded: the statement has more than "
                    + sqlBytes + " bytes (can be increased with the `max_query_size` setting)");
        }
        if (sqlLength > SHORT_BYTES) {
            Allowance.ask((long) sqlLength * TREE_BYTES_EACH);
        }
        return new SentStatement(MixedSettings.separate(SqlParser.parse(head, parameters)), head,
                isWhole ? null : text);
    }

    private static byte[] readMore(byte[] head, InputStream text, int bytes) {
        byte[] more = readNBytes(text, bytes - head.length);
        byte[] whole = Arrays.copyOf(head, head.length + more.length);
        System.arraycopy(more, 0, whole, head.length, more.length);
        return whole;
    }

    private static byte[] readNBytes(InputStream text, int count) {
        try {
            return text.readNBytes(count);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    public static UserException unreadable(IOException e) {
        return new UserException(ErrorCode.CANNOT_READ_ALL_DATA,
                "The statement could not be read: " + e.getMessage(), e);
    }

    public ParsedStatement parsed() {
        return parsed;
    }

    /** Whether the data are in memory, from {@link ParsedStatement#dataOffset} of {@link #bytes} on. */
    public boolean isWhole() {
        return rest == null;
    }

    /** Whether an INSERT has more than white space and a semicolon behind its head. */
    public boolean hasData() {
        return rest != null || IntStream.range(parsed.dataOffset(), head.length)
                .anyMatch(i -> head[i] != ';' && !Character.isWhitespace(head[i]));
    }

    /** All that was read so far. */
    public byte[] bytes() {
        return head;
    }

    /** The data of an INSERT, read as they come; once. */
    public InputStream data() {
        InputStream inHead = new ByteArrayInputStream(head, parsed.dataOffset(), head.length - parsed.dataOffset());
        return rest == null ? inHead : new SequenceInputStream(inHead, rest);
    }
}
