package io.millrace.sql.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.SqlText;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;

/** A line of {@code shown_grants.tsv} has steps and ClickHouse's answer, and for a known difference ours and its topic. */
final class GrantListingTest {

    @ParameterizedTest
    @CsvFileSource(resources = "/io/millrace/sql/execution/shown_grants.tsv", delimiter = '\t', maxCharsPerColumn = 8000)
    void printsWhatClickHousePrints(ArgumentsAccessor cells) {
        String expected = cells.getString(cells.size() > 2 ? 2 : 1);
        assertThat(shown(after(cells.getString(0)))).isEqualTo(expected == null ? "" : expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            GRANT SELECT(a) ON d.t | GRANT SHOW DATABASES ON d.* TO r; GRANT SHOW TABLES, SHOW COLUMNS(a), SELECT(a) ON d.t TO r
            GRANT DROP TABLE ON d.* | GRANT SHOW DATABASES, SHOW TABLES, DROP TABLE, DROP VIEW, FEED VIEW ON d.* TO r
            GRANT INSERT ON *.*; REVOKE INSERT ON d.t | GRANT SHOW DATABASES, SHOW TABLES, SHOW COLUMNS, INSERT ON *.* TO r; \
            REVOKE SHOW TABLES, SHOW COLUMNS, INSERT ON d.t FROM r
            GRANT NAMED COLLECTION ON c | GRANT NAMED COLLECTION ON c TO r
            """)
    void addsWhatFollowsFromTheGrants(String steps, String expected) {
        assertThat(shown(after(steps).withImplicit())).isEqualTo(expected);
    }

    @Test
    void whatIsPrintedGivesTheSameGrantsAgain() {
        List<String> elements = List.of("ALL ON *.*", "ALL ON d.*", "ALL ON d.t", "SELECT, INSERT ON *.*",
                "SELECT ON d*.*", "SELECT ON d.*", "SELECT ON d.t*", "SELECT ON d.t", "SELECT(a, b), INSERT(b) ON d.t",
                "ALTER ON d.t", "ALTER COLUMN(a) ON d.t", "ACCESS MANAGEMENT ON *.*", "ALTER USER ON d",
                "SOURCES ON *.*",
                "READ ON S3", "S3 ON *.*", "NAMED COLLECTION ADMIN ON *", "NAMED COLLECTION ON d*");
        Random random = new Random(30);
        for (int round = 0; round < 300; round++) {
            List<String> steps = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                steps.add(List.of("GRANT %s", "GRANT %s WITH GRANT OPTION", "REVOKE %s", "REVOKE GRANT OPTION FOR %s")
                        .get(random.nextInt(4))
                        .formatted(elements.get(random.nextInt(elements.size()))));
            }
            Grants grants = after(String.join("; ", steps));
            assertThat(after(shown(grants).replaceAll(" (TO|FROM) r\\b", ""))).as("%s", steps).isEqualTo(grants);
        }
    }

    private static String shown(Grants grants) {
        return GrantListing.statements(grants, "r").stream().map(SqlText::format).collect(Collectors.joining("; "));
    }

    /** @param steps without their grantee */
    private static Grants after(String steps) {
        return Grants.of(Stream.of(steps.split("; ", -1))
                .filter(step -> !step.isEmpty())
                .flatMap(GrantListingTest::lines)
                .toList());
    }

    private static Stream<GrantLine> lines(String step) {
        if (step.startsWith("REVOKE")) {
            var revoke = (AccessStatement.RevokePrivileges) SqlParser.parse(step + " FROM r").statement();
            return revoke.elements()
                    .stream()
                    .map(each -> new GrantLine(true, revoke.isOnlyGrantOption(), List.of(each.privilege()),
                            each.target()));
        }
        var grant = (AccessStatement.GrantPrivileges) SqlParser
                .parse(step.replaceFirst("( WITH GRANT OPTION)?$", " TO r$1"))
                .statement();
        return grant.elements()
                .stream()
                .map(each -> new GrantLine(false, grant.withGrantOption(), List.of(each.privilege()), each.target()));
    }
}
