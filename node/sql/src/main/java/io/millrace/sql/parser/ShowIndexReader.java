package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlParserGrammar.ShowIndexesContext;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import java.util.Locale;
import java.util.Set;

/** SHOW INDEX, which is short for a query of system tables. */
final class ShowIndexReader {

    private static final Set<String> SUBJECTS = Set.of("INDEX", "INDEXES", "INDICES", "KEYS");

    private ShowIndexReader() {}

    static Statement read(ShowIndexesContext show, TreeReader tree) {
        String subject = show.subject.getText().toUpperCase(Locale.ROOT);
        if (!SUBJECTS.contains(subject)) {
            throw SyntaxErrors.notSupported("SHOW " + subject);
        }
        QualifiedName table = tree.name(show.qualifiedName());
        String database = show.database == null ? table.database() : TreeReader.identifier(show.database);
        Expression where = tree.expressions().orNull(show.aliasedExpression());
        return SqlParser.parse("""
                SELECT %2$s AS `table`, 1 AS non_unique, key_name, seq_in_index, pk_col, collation, 0 AS cardinality, NULL AS sub_part,
                    NULL AS packed, NULL AS `null`, index_type, '' AS comment, '' AS index_comment, 'YES' AS visible, expression
                FROM (
                    SELECT 'PRIMARY' AS key_name, toUInt64(n) AS seq_in_index, pk_col, toNullable('A') AS collation,
                        'PRIMARY' AS index_type, '' AS expression
                    FROM (
                        SELECT splitByString(', ', replaceRegexpOne(primary_key, '^[(]([^()]*)[)]$', '\\\\1')) AS elements
                        FROM system.tables
                        WHERE database = %1$s AND name = %2$s AND primary_key != '')
                    ARRAY JOIN elements AS pk_col, arrayEnumerate(elements) AS n
                    UNION ALL
                    SELECT name, 1, '', NULL, upper(type), expr FROM system.data_skipping_indices WHERE database = %1$s AND `table` = %2$s)
                WHERE %3$s
                ORDER BY index_type, expression, seq_in_index
                """.formatted(database == null ? "currentDatabase()" : SqlText.string(database),
                SqlText.string(table.name()), where == null ? "1" : SqlText.format(where))).statement();
    }
}
