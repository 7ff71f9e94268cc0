package io.millrace.server.it.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.millrace.server.main.TestNode;
import io.millrace.sql.rule.Rule;
import io.millrace.sql.rule.Rules;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.http.HttpResponse;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs queries in all the ways that must not change an answer, and notes which of these ways came into play. Used by one thread. */
final class EqualAnswers {
    private static final String THREADS = "several threads";
    private static final List<String> SPILLS = List.of("group_by", "sort", "join");
    /** They make small tables take the paths of large ones. */
    private static final String IN_PIECES = "max_block_size=100&group_by_two_level_threshold=200&query_plan_join_swap_table=1";

    private final TestNode node;
    private final long seed;
    private final Set<String> unseen = new TreeSet<>(SPILLS);
    private int queryCount;

    /** @param seed for messages */
    EqualAnswers(TestNode node, long seed) {
        this.node = node;
        this.seed = seed;
        Rules.ALL.forEach(rule -> unseen.add(rule.name()));
        if (Runtime.getRuntime().availableProcessors() > 1) {
            unseen.add(THREADS);
        }
    }

    /** The rules that never fired, the steps that never spilled, and threads if they never worked. */
    Set<String> unseen() {
        return unseen;
    }

    /** Whether it may bring into play what has not been seen yet. */
    boolean isNew(RandomQueries.Query query) throws IOException, InterruptedException {
        return unseen.contains(THREADS) || SPILLS.stream().anyMatch(unseen::contains)
                || fired(query, usualSettings(query)).stream().map(Rule::name).anyMatch(unseen::contains);
    }

    void check(RandomQueries.Query query) throws IOException, InterruptedException {
        String usual = usualSettings(query);
        List<String> rows = rows(query, with(usual, "max_threads=1"));
        long helpedNs = helpedNs();
        requireEqual(query, usual, rows, rows(query, with(usual, "max_threads=4")));
        if (helpedNs() > helpedNs) {
            unseen.remove(THREADS);
        }
        List<String> expected = comparable(query, rows);
        spill(query, usual, expected);
        compare(query, "query_plan_enable_optimizations=0", expected);
        for (Rule rule : fired(query, usual)) {
            compare(query, with(usual, rule.setting().name() + "=0"), expected);
            unseen.remove(rule.name());
        }
        queryCount++;
    }

    /** The tables of two databases have the same rows, in any order. */
    void checkAgainst(RandomQueries.Query query, String trustedDatabase, String database)
            throws IOException, InterruptedException {
        List<String> expected = comparable(query, rows(query, "database=" + trustedDatabase));
        String usual = with(usualSettings(query), "database=" + database);
        compare(query, usual, expected);
        switch (queryCount++ % 4) {
            case 0 -> compare(query, with(usual, "query_plan_enable_optimizations=0"), expected);
            case 1 -> compare(query, with(usual, spillingAll(query)), expected);
            default -> {}
        }
    }

    private String usualSettings(RandomQueries.Query query) {
        return query.isLarge() || queryCount % 3 == 0 ? "" : IN_PIECES;
    }

    private static String with(String settings, String other) {
        String name = other.substring(0, other.indexOf('=') + 1);
        return Stream
                .concat(Stream.of(settings.split("&")).filter(each -> !each.isEmpty() && !each.startsWith(name)),
                        Stream.of(other))
                .collect(Collectors.joining("&"));
    }

    private List<Rule> fired(RandomQueries.Query query, String settings) throws IOException, InterruptedException {
        List<String> words = List
                .of(node.ask(settings, "EXPLAIN actions = 0 " + query.text()).lines().toList().getLast().split(",? "));
        return Rules.ALL.stream().filter(rule -> words.contains(rule.name())).toList();
    }

    /** All steps at once, and each kind alone until it has been seen to spill. */
    private void spill(RandomQueries.Query query, String usual, List<String> expected)
            throws IOException, InterruptedException {
        compare(query, with(usual, spillingAll(query)), expected);
        for (String step : SPILLS) {
            String withoutDisk = with(usual, spilling(step, query) + "&max_temporary_data_on_disk_size_for_query=1");
            if (unseen.contains(step)
                    && node.ask(withoutDisk, query.text() + " FORMAT Null").contains("temporary files")) {
                unseen.remove(step);
            }
        }
    }

    private String spillingAll(RandomQueries.Query query) {
        return SPILLS.stream().map(step -> spilling(step, query)).collect(Collectors.joining("&"));
    }

    private String spilling(String step, RandomQueries.Query query) {
        long bytes = query.isLarge() ? 500_000 : queryCount % 2 == 0 ? 1 : 10_000;
        return "max_bytes_before_external_" + step + "=" + bytes;
    }

    private static long helpedNs() {
        return Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, 0))
                .filter(thread -> thread.getThreadName().startsWith("query-"))
                .mapToLong(thread -> ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.getThreadId()))
                .sum();
    }

    private void compare(RandomQueries.Query query, String settings, List<String> expected)
            throws IOException, InterruptedException {
        requireEqual(query, settings, expected, comparable(query, rows(query, settings)));
    }

    private static List<String> comparable(RandomQueries.Query query, List<String> rows) {
        return query.isOrdered() ? rows : rows.stream().sorted().toList();
    }

    private List<String> rows(RandomQueries.Query query, String settings) throws IOException, InterruptedException {
        HttpResponse<String> response = node.send(settings + "&wait_end_of_query=1", query.text());
        assertThat(response.statusCode()).as(() -> describe(query, settings) + ": " + response.body()).isEqualTo(200);
        return response.body().lines().toList();
    }

    /** Shows only the first difference: an answer may have many rows. */
    private void requireEqual(RandomQueries.Query query, String settings, List<String> expected, List<String> actual) {
        int row = Arrays.mismatch(expected.toArray(), actual.toArray());
        if (row >= 0) {
            fail("%s%nRow %d of %d should be %s, but row %d of %d is %s", describe(query, settings), row,
                    expected.size(),
                    expected.stream().skip(row).limit(1).toList(), row, actual.size(),
                    actual.stream().skip(row).limit(1).toList());
        }
    }

    private String describe(RandomQueries.Query query, String settings) {
        return "With -Dseed=" + seed + " and " + settings + ": " + query.text();
    }
}
