package io.millrace.folders.definition;

import io.millrace.catalog.namedcollection.CollectionArguments;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DictionaryClauses;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SecretText;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SyntaxTrees;
import java.util.Objects;

/** Keeps the secrets of statements out of plans, files and stored hashes. */
public final class Secrets {
    /** What stands in the place of a secret. In a file it means the value that the cluster has. */
    public static final String HIDDEN = "[HIDDEN]";

    private Secrets() {}

    /** Returns a copy with {@link #HIDDEN} for each secret. */
    public static <S extends Statement> S hide(S statement) {
        S hidden = SyntaxTrees.replaceBelow(statement, Record.class, Secrets::hideNode);
        // The arguments of table functions are hidden in the text, as SHOW CREATE does it.
        if (SyntaxTrees.any(hidden, FromItem.Function.class::isInstance)) {
            String text = SqlText.format(hidden);
            String shown = SecretText.hideInQuery(text);
            @SuppressWarnings("unchecked") // the text is that of the same kind of statement
            S parsed = shown.equals(text) ? hidden : (S) SqlParser.parse(shown).statement();
            return parsed;
        }
        return hidden;
    }

    private static Record hideNode(Record node) {
        return switch (node) {
            case Setting setting -> SecretText.shown(setting);
            case DdlStatement.Engine engine -> Objects.requireNonNull(CollectionArguments.shown(engine));
            case DictionaryClauses dictionary -> SecretText.shown(dictionary);
            case DdlStatement.CollectionEntry entry ->
                new DdlStatement.CollectionEntry(entry.key(), new Literal.StringLiteral(HIDDEN), entry.overridable());
            case DdlStatement.ColumnDefinition column -> column;
            default -> SyntaxTrees.replaceBelow(node, Record.class, Secrets::hideNode);
        };
    }

    /** Whether a statement has {@link #HIDDEN} in the place of a secret. */
    public static boolean areMissingIn(Statement statement) {
        return SqlText.format(statement).contains(HIDDEN);
    }
}
