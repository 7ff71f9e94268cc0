package io.millrace.database.ddl;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.codec.FormatLevel;
import io.millrace.database.catalog.Catalogs;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.SqlText;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LaterClausesTest {
    @ParameterizedTest
    @ValueSource(strings = {"SELECT sum(a) OVER (w PARTITION BY a, b ORDER BY c DESC NULLS FIRST ROWS 1 PRECEDING)",
        "SELECT a WINDOW w AS (), v AS (w)", "SELECT a FROM t QUALIFY a", "SELECT count() FROM t WITH TOTALS",
        "SELECT a GROUP BY ALL WITH ROLLUP", "SELECT a GROUP BY CUBE(a)",
        "SELECT a GROUP BY GROUPING SETS ((a, b), a, ())", "SELECT grouping(a) GROUP BY a",
        "SELECT a ORDER BY a WITH FILL FROM 1 TO 2 STEP 3 STALENESS 4 INTERPOLATE (b, c AS c + 1)",
        "SELECT a IN (SELECT a ORDER BY a LIMIT 1 WITH TIES)", "SELECT a SETTINGS extremes = 1"})
    void aViewWithANewClauseNeedsTheFifthLevel(String query) {
        assertThat(levelOf(query)).isEqualTo(FormatLevel.FIFTH);
    }

    /** FETCH is stored as LIMIT. */
    @ParameterizedTest
    @ValueSource(strings = {"SELECT a window, b qualify FROM t rows GROUP BY ALL SETTINGS extremes = false",
        "SELECT a ORDER BY a OFFSET 1 ROW FETCH FIRST 2 ROWS ONLY"})
    void otherViewsDoNot(String query) {
        assertThat(levelOf(query)).isEqualTo(FormatLevel.FIRST);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CREATE TABLE t (s String, INDEX i s TYPE text(tokenizer = array))",
        "ALTER TABLE t ADD INDEX i s TYPE TEXT(tokenizer = ngrams(2))"})
    void aTextIndexNeedsTheFifthLevel(String statement) {
        assertThat(LaterNames.in(Catalogs.parse(statement)).map(LaterFeature::formatLevel)).contains(FormatLevel.FIFTH);
    }

    private static int levelOf(String query) {
        DdlStatement view = Catalogs.parse("CREATE VIEW v AS " + query);
        assertThat(Catalogs.parse(SqlText.format(view))).as("the stored text").isEqualTo(view);
        return LaterNames.in(view).mapToInt(LaterFeature::formatLevel).max().orElse(FormatLevel.FIRST);
    }
}
