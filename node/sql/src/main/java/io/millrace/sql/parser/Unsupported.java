package io.millrace.sql.parser;

import java.util.List;
import java.util.Locale;
import org.antlr.v4.runtime.Token;

/** ClickHouse's statements that are refused by name. Asked only when the grammar has refused the text already. */
final class Unsupported {

    private static final List<String> STATEMENTS = List.of("CREATE LIVE VIEW",
            "CREATE WINDOW VIEW",
            "ALTER DATABASE", "CHECK ALL", "CHECK DATABASE", "WATCH", "BEGIN", "COMMIT", "ROLLBACK", "EXECUTE AS",
            "CREATE MASKING POLICY", "ALTER MASKING POLICY", "DROP MASKING POLICY",
            "MOVE", "RENAME DATABASE", "EXCHANGE DICTIONARIES", "TRUNCATE DATABASE",
            "TRUNCATE ALL TABLES", "EXPLAIN QUERY TREE",
            "EXPLAIN TABLE OVERRIDE");

    private static final List<String> ALTERATIONS = List.of(
            "ADD STATISTICS", "DROP STATISTICS", "MODIFY STATISTICS", "MODIFY SAMPLE BY", "REMOVE SAMPLE BY",
            "FETCH PARTITION", "FORGET PARTITION");

    private static final List<String> CLAUSES = List.of("INTO OUTFILE", "FROM INFILE",
            "TO INNER UUID",
            "PARALLEL WITH", "IF EMPTY", "UNIQUE KEY", "STATISTICS");

    /** In tokens: how far before the refused token its clause may begin. */
    private static final int LONGEST_PHRASE = 3;

    private Unsupported() {}

    /**
     * Throws NOT_IMPLEMENTED if the statement, or the clause around the token that was refused, is one of ClickHouse's
     * that is known not to be supported here.
     */
    static void check(List<Token> tokens, int refused) {
        for (String statement : STATEMENTS) {
            if (matches(tokens, 0, statement)) {
                throw SyntaxErrors.notSupported(statement);
            }
        }
        boolean alter = matches(tokens, 0, "ALTER TABLE");
        for (int i = Math.max(0, refused - LONGEST_PHRASE); i <= refused; i++) {
            for (String phrase : alter ? ALTERATIONS : CLAUSES) {
                if (matches(tokens, i, phrase)) {
                    throw SyntaxErrors.notSupported(alter ? "ALTER TABLE " + phrase : phrase);
                }
            }
        }
    }

    private static boolean matches(List<Token> tokens, int from, String phrase) {
        String[] words = phrase.split(" ", -1);
        if (from + words.length >= tokens.size()) {
            return false;
        }
        for (int i = 0; i < words.length; i++) {
            if (!tokens.get(from + i).getText().toUpperCase(Locale.ROOT).equals(words[i])) {
                return false;
            }
        }
        return true;
    }
}
