package io.millrace.database.ddl;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.database.catalog.NameQualifier;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.ViewSettings;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SyntaxTrees;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LaterSourcesTest {
    private static Query parse(String sql) {
        return ((Statement.SelectStatement) SqlParser.parse(sql).statement()).query();
    }

    /** Also checks that the stored text reads as the same query. */
    private static boolean needsLevelFive(String sql) {
        Query stored = NameQualifier.qualify(ViewSettings.marked(parse(sql)), "db", Set.of());
        assertThat(parse(SqlText.format(stored))).isEqualTo(stored);
        return SyntaxTrees.any(stored, node -> LaterClauses.of(node).findAny().isPresent());
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT 1 EXCEPT SELECT 2", "(SELECT 1 UNION ALL SELECT 2) INTERSECT DISTINCT SELECT 2",
        "WITH RECURSIVE 1 AS a, t AS (SELECT a) SELECT 1", "WITH t(a, `b c`) AS (SELECT 1, 2) SELECT 1",
        "WITH t AS (SELECT 1) SELECT 1 UNION ALL SELECT * FROM t", "WITH 1 AS a SELECT 1 UNION ALL SELECT a",
        "SELECT 1 FROM a NATURAL FULL JOIN b", "SELECT 1 FROM a PASTE JOIN b",
        "SELECT 1 FROM a ASOF JOIN b USING (k, t)",
        "SELECT 1 FROM length(a = 1)", "SELECT 1 FROM format(CSV, 'a UInt8', '1')", "SELECT {a:UInt8}",
        "SELECT * EXCEPT STRICT a", "SELECT * REPLACE STRICT (1 AS a)", "SELECT * APPLY quantile(0.5) APPLY(max)",
        "SELECT * APPLY x -> x + 1", "SELECT * FROM (SELECT 1 SETTINGS join_use_nulls = 1)"})
    void newFormsNeedLevelFive(String sql) {
        assertThat(needsLevelFive(sql)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"WITH t AS (SELECT 1) SELECT * FROM t UNION ALL SELECT * FROM u",
        "WITH recursive AS (SELECT 1) SELECT 1",
        "WITH recursive - 1 AS a, t AS (SELECT 1) SELECT a", "SELECT 1 FROM a natural LEFT JOIN b paste USING k",
        "SELECT 1 FROM a, b CROSS JOIN c", "SELECT * EXCEPT strict REPLACE (1 AS a) FROM t",
        "SELECT format('{}', 1) FROM numbers(1 = 1)",
        "SELECT 1 FROM view(SELECT 1) SETTINGS final = 1"})
    void releasedFormsDoNot(String sql) {
        assertThat(needsLevelFive(sql)).isFalse();
    }
}
