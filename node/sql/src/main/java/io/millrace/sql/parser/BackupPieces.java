package io.millrace.sql.parser;

import io.millrace.sql.syntax.BackupClause;
import io.millrace.sql.syntax.BackupElement;
import io.millrace.sql.syntax.ParsedStatement;
import io.millrace.sql.syntax.Statement;
import java.util.List;

/** Reads pieces of a BACKUP statement that are given alone, as in a configuration. It throws as {@link SqlParser} does. */
public final class BackupPieces {
    private BackupPieces() {}

    /** {@code TABLE t, DATABASE d}. */
    public static List<BackupElement> elements(String text) {
        return bare("BACKUP " + text + "\nTO File('')", "a list such as ALL, DATABASE d or TABLE t").elements();
    }

    /** {@code File('monday')}. */
    public static BackupClause.Place place(String text) {
        return bare("BACKUP ALL TO " + text, "a place such as File('monday') or S3('https://…')").clause().place();
    }

    private static Statement.Backup bare(String statement, String expected) {
        ParsedStatement parsed = SqlParser.parse(statement);
        if (parsed.statement() instanceof Statement.Backup backup && backup.clause().settings().isEmpty()
                && backup.clause().base() == null
                && parsed.format() == null && !backup.clause().place().arguments().isEmpty()) {
            return backup;
        }
        throw SyntaxErrors.because("expected " + expected + ", and nothing else");
    }
}
