package io.millrace.clustertests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Incremental views on a mirror of {@link Pgbench}'s tables, and their comparison with PostgreSQL. All clients are in the mirror's database. */
final class PgbenchViews {
    /** An average is a float in Millrace, and a decimal in PostgreSQL. All other numbers here have fewer digits. */
    private static final MathContext COMPARED_DIGITS = new MathContext(12);

    /** Both databases run the same text. In PostgreSQL it is a plain view. */
    private record View(String name, String query) {}

    private static final List<View> VIEWS = List.of(new View("by_branch", """
            SELECT b.bid AS branch, count(*) AS accounts, sum(a.abalance) AS total, avg(a.abalance) AS mean, min(a.abalance) AS lowest,
                max(a.abalance) AS highest, max(b.bbalance) AS branch_balance
            FROM pgbench_accounts AS a JOIN pgbench_branches AS b ON b.bid = a.bid GROUP BY b.bid"""),
            new View("wide", """
                    SELECT a.aid AS account, a.bid AS branch, a.abalance AS balance, coalesce(b.bbalance, 0) AS branch_balance
                    FROM pgbench_accounts AS a LEFT JOIN pgbench_branches AS b ON b.bid = a.bid"""),
            new View("by_teller", """
                    SELECT tid AS teller, bid AS branch, count(*) AS payments, sum(delta) AS total, max(delta) AS largest
                    FROM pgbench_history GROUP BY tid, bid"""),
            new View("overdrawn", """
                    SELECT branch, count(*) AS accounts, sum(balance) AS debt, min(balance) AS deepest
                    FROM wide WHERE balance < 0 GROUP BY branch"""));

    private PgbenchViews() {}

    static Stream<String> names() {
        return VIEWS.stream().map(View::name);
    }

    static void create(PostgreSql source, SqlClient sql, int intervalSeconds) throws IOException, InterruptedException {
        for (View view : VIEWS) {
            source.run("CREATE VIEW " + view.name() + " AS " + view.query());
            var _ = sql.run("CREATE MATERIALIZED VIEW " + view.name() + " REFRESH EVERY " + intervalSeconds
                    + " SECOND INCREMENTAL AS "
                    + view.query());
        }
    }

    /** It asks for no round, so the views must catch up by their schedule. Returns the number of rows that were compared. */
    static long awaitEqual(PostgreSql source, List<SqlClient> nodes, String when)
            throws IOException, InterruptedException {
        long rowCount = 0;
        for (View view : VIEWS) {
            String query = "SELECT * FROM " + view.name();
            List<String> expected = canonical(source.ask(query));
            assertThat(expected).as("PostgreSQL's rows of %s", view.name()).isNotEmpty();
            for (SqlClient node : nodes) {
                Await.nothingWrong(
                        view.name() + " on node " + (1 + nodes.indexOf(node)) + " equals PostgreSQL's answer " + when,
                        Mirror.TIMEOUT, () -> difference(expected, canonical(node.run(query))));
                rowCount += expected.size();
            }
        }
        System.out.println(rowCount + " rows are equal " + when);
        return rowCount;
    }

    static Optional<String> difference(List<String> expected, List<String> found) {
        return found.equals(expected) ? Optional.empty()
                : Optional.of(found.size() + " rows for " + expected.size() + "; lacking " + someOnlyIn(expected, found)
                        + ", surplus " + someOnlyIn(found, expected));
    }

    private static List<String> someOnlyIn(List<String> rows, List<String> others) {
        Set<String> known = new HashSet<>(others);
        return rows.stream().filter(row -> !known.contains(row)).limit(3).toList();
    }

    /** Sorts lines of numbers that are separated by tabs, and spells each number in one way. */
    private static List<String> canonical(String lines) {
        return lines.lines()
                .map(line -> Stream.of(line.split("\t", -1))
                        .map(number -> new BigDecimal(number, COMPARED_DIGITS).stripTrailingZeros().toPlainString())
                        .collect(Collectors.joining(" ")))
                .sorted()
                .toList();
    }
}
