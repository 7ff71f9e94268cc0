package io.millrace.jmh.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ClickBenchFilesTest {
    @Test
    void fillsEachColumnAndPlantsWhatQueriesSeek() {
        ClickBenchFiles files = ClickBenchFiles.of("""
                CREATE TABLE hits\r
                (Id BIGINT NOT NULL, -- Old TEXT NOT NULL\r
                 EventDate Date NOT NULL, Name VARCHAR(9) NOT NULL) ENGINE = Memory; -- the end\r
                """, "SELECT 1 FROM hits WHERE Id = 12345678901;\r\n\r\n");

        assertThat(files.queries()).containsExactly("SELECT 1 FROM hits WHERE Id = 12345678901");
        List<String> fill = files.fill(WebRows.WEB, 77);
        assertThat(fill.getFirst()).isEqualTo(
                "CREATE TABLE hits (Id BIGINT NOT NULL, EventDate Date NOT NULL, Name VARCHAR(9) NOT NULL) ENGINE = Memory");
        assertThat(fill.getLast())
                .startsWith(
                        "INSERT INTO hits SELECT if(other % 100003 = 0, 12345678901, visitor % 2), toDate(seen), if(")
                .endsWith("FROM numbers(77))");
        assertThat(files.fill(WebRows.INDEPENDENT, 77).getLast()).doesNotContain("$")
                .contains("toDate('2013-07-01') + intHash64(number + " + (18L << 32) + ") % 31");
    }

    @Test
    void breaksTiesByAllColumns() {
        assertThat(ClickBenchFiles.settled("SELECT a, b FROM t ORDER BY b DESC LIMIT 3 OFFSET 1", 2))
                .isEqualTo("SELECT a, b FROM t ORDER BY b DESC, 1, 2 LIMIT 3 OFFSET 1");
        assertThat(ClickBenchFiles.settled("SELECT a FROM t LIMIT 3", 1))
                .isEqualTo("SELECT a FROM t ORDER BY 1 LIMIT 3");
        assertThat(ClickBenchFiles.settled("SELECT AVG(a) FROM t", 1))
                .isEqualTo("SELECT AVG(a % 1000003) FROM t ORDER BY 1");
    }
}
