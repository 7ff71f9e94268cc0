package io.millrace.database.activity;

import io.millrace.database.session.ClientFacts;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Statement;
import java.time.Instant;
import java.util.Optional;

/**
 * What is known of a statement when it starts. It holds no secret.
 *
 * @param kind as ClickHouse's {@code query_kind}; empty if the text could not be parsed
 * @param partOf the query of which it is a fragment
 */
public record QueryFacts(String id, String user, ClientFacts client, String database, Instant startedAt,
        LoggedText text, String kind, SettingValues settings, Optional<InitialQuery> partOf) {
    /** What the client sent: the statement itself, unless it is a fragment. */
    public InitialQuery initial() {
        return partOf.orElseGet(() -> new InitialQuery(id, client.address(), startedAt, text.text(), text.hasSecret()));
    }

    /** An upper estimate of its memory. */
    long sizeBytes() {
        long chars = (long) id.length() + database.length() + text.text().length() + client.name().length()
                + client.osUser().length() + client.hostName().length() + client.userAgent().length();
        for (String value : settings.texts().values()) {
            chars += 64 + value.length();
        }
        return 256 + 2 * chars;
    }

    static String kindOf(Statement statement) {
        return switch (statement) {
            case Statement.Kill _ -> "KillQuery";
            case DdlStatement.Truncate _,DdlStatement.Detach _ -> "Drop";
            case DdlStatement.Attach _ -> "Create";
            case DdlStatement.Exchange _ -> "Rename";
            // The records are named after their first keyword: CreateTable, ShowColumns.
            default -> firstWord(statement.getClass().getSimpleName());
        };
    }

    private static String firstWord(String name) {
        int end = 1;
        while (end < name.length() && Character.isLowerCase(name.charAt(end))) {
            end++;
        }
        return name.substring(0, end);
    }
}
