package io.millrace.sql.parser;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class OutfileClauseTest {
    @Test
    void leavesTheRestOfTheStatementInPlace() {
        OutfileClause clause = OutfileClause.find("SELECT 'ä' into\noutfile 'ö''s' FORMAT CSV").orElseThrow();
        assertThat(clause.path()).isEqualTo("ö's");
        assertThat(clause.statement()).isEqualTo("SELECT 'ä'     \n" + " ".repeat(16) + "FORMAT CSV");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "SELECT 'INTO OUTFILE ''a'''", "SELECT 1 -- INTO OUTFILE 'a'",
        "INSERT INTO outfile VALUES (1)", "EXPLAIN AST INSERT INTO outfile SELECT 1",
        "SELECT (SELECT 1 INTO OUTFILE 'a')", "INSERT INTO t FORMAT TSV INTO OUTFILE 'a'"})
    void isNotFoundElsewhere(String statement) {
        assertThat(OutfileClause.find(statement)).isEmpty();
    }

    @Test
    void anyWordsAreReadOrRefusedWithACode() {
        String[] words = "'a' ' APPEND TRUNCATE AND STDOUT COMPRESSION LEVEL 1 99999999999 FORMAT ( ä /*".split(" ",
                -1);
        Random random = new Random(1);
        for (int i = 0; i < 2000; i++) {
            String text = "SELECT 1 INTO OUTFILE 'f' " + random.ints(random.nextInt(5), 0, words.length)
                    .mapToObj(n -> words[n])
                    .collect(Collectors.joining(" "));
            try {
                assertThat(OutfileClause.find(text).orElseThrow().statement()).as(text)
                        .matches("SELECT 1( +FORMAT.*)?");
            } catch (UserException e) {
                assertThat(e.code()).as(text).isIn(ErrorCode.SYNTAX_ERROR, ErrorCode.BAD_ARGUMENTS);
            }
        }
    }
}
