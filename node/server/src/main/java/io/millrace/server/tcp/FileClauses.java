package io.millrace.server.tcp;

import io.millrace.sql.parser.InfileClause;
import io.millrace.sql.parser.OutfileClause;
import java.nio.charset.StandardCharsets;

/**
 * clickhouse-client handles INTO OUTFILE and FROM INFILE itself, but leaves them in the statement. Other clients do not handle them, so
 * their statements keep the clause and are refused.
 */
final class FileClauses {
    static final String COMMAND_LINE_CLIENT = "ClickHouse client";
    /** The default of {@code max_query_size}. Longer texts are not searched, because their tokens would take memory that is not counted. */
    private static final int MAX_TEXT_BYTES = 256 << 10;

    private FileClauses() {}

    static byte[] removedFor(String clientName, byte[] statement) {
        if (!clientName.equals(COMMAND_LINE_CLIENT) || statement.length > MAX_TEXT_BYTES) {
            return statement;
        }
        String text = new String(statement, StandardCharsets.ISO_8859_1); // keeps bytes that are not UTF-8
        return OutfileClause.find(text)
                .map(OutfileClause::statement)
                .or(() -> InfileClause.find(text)
                        .map(file -> file.hasFormat() ? file.statement() : withFormat(file.statement())))
                .map(rest -> rest.getBytes(StandardCharsets.ISO_8859_1))
                .orElse(statement);
    }

    private static String withFormat(String insert) {
        return insert.replaceFirst(";$", "") + "\nFORMAT Native";
    }
}
