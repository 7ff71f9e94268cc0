package io.millrace.coordination.ddl;

import io.millrace.coordination.codec.FormatLevel;
import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.failure.CorruptionException;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A statement for all nodes.
 *
 * @param token      random, the same when the same append is repeated
 * @param initiator  the node that appended it
 * @param formatLevel what a node must be able to read to apply it, see {@link FormatLevel}
 * @param attributes what else is needed to apply it: current database, ids fixed by the initiator, settings
 */
public record LoggedStatement(String token, String initiator, String statement,
        @Stored(orElse = "1", last = true) int formatLevel,
        SortedMap<String, String> attributes) {
    /** Version 1 has no format level. */
    private static final JsonCodec<LoggedStatement> CODEC = JsonCodec.of("ddl", 2, LoggedStatement.class);

    public LoggedStatement {
        Objects.requireNonNull(statement, "statement");
        if (token.isEmpty() || initiator.isEmpty()) {
            throw new IllegalArgumentException("token='" + token + "' initiator='" + initiator + "'");
        }
        attributes = Collections.unmodifiableSortedMap(new TreeMap<>(attributes));
    }

    /** A statement that the previous release can apply too. */
    public static LoggedStatement of(String token, String initiator, String statement, Map<String, String> attributes) {
        return new LoggedStatement(token, initiator, statement, FormatLevel.PREVIOUS, new TreeMap<>(attributes));
    }

    /** The same statement, for nodes of this format level and later ones. */
    public LoggedStatement withFormatLevel(int level) {
        return new LoggedStatement(token, initiator, statement, level, attributes);
    }

    /** Without the statement, which may hold a password. */
    @Override
    public String toString() {
        return "LoggedStatement[token=" + token + ", initiator=" + initiator + ", formatLevel=" + formatLevel + "]";
    }

    /** The znode's text. */
    public String encode() {
        return CODEC.text(this);
    }

    /**
     * Reads a znode's text.
     *
     * @throws CorruptionException also when this release cannot apply the statement
     */
    public static LoggedStatement decode(String text, String where) {
        LoggedStatement logged = CODEC.parse(text, where);
        if (logged.formatLevel > FormatLevel.CURRENT) {
            throw new CorruptionException("statement " + where + " is of format level " + logged.formatLevel
                    + "; this release reads up to " + FormatLevel.CURRENT + ": upgrade the node");
        }
        return logged;
    }
}
