package io.millrace.catalog.definition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Query;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NameQualifierTest {
    @ParameterizedTest
    @ValueSource(strings = {"SELECT 1 FROM $", "SELECT 1 WHERE 1 IN $", "SELECT 1 ORDER BY (SELECT n FROM $)",
        "SELECT 1 LIMIT (SELECT n FROM $)", "SELECT 1 LIMIT 1 OFFSET (SELECT n FROM $)",
        "SELECT 1 LIMIT (SELECT n FROM $) BY (SELECT n FROM $)", "SELECT topK((SELECT n FROM $))(1)",
        "SELECT topK((SELECT n FROM $))(1) OVER ()"})
    void aTableGetsItsDatabaseInEveryClause(String text) {
        assertThat(NameQualifier.qualify(query(text.replace("$", "t")), "d", Set.of("t")))
                .isEqualTo(query(text.replace("$", "d.t")));
    }

    private static Query query(String text) {
        return ((Expression.Subquery) SqlParser.parseExpression("(" + text + ")")).query();
    }
}
