package io.millrace.clustertests.cell;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.MissedDeadline;
import io.millrace.clustertests.process.Node;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** kill -9 at the steps of a refresh. */
final class RefreshCells {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int ROWS = 5000;
    private static final int REFRESHES_SEEN = 3;

    private RefreshCells() {}

    static List<Cell> all() {
        return Stream
                .of("refresh.1.before", "refresh.1.after", "refresh.2.after", "refresh.3.before", "refresh.3.after",
                        "refresh.4.after")
                .map(failpoint -> new Cell("V1." + failpoint,
                        "kill -9 at " + failpoint + " of a view with APPEND and of one without", false,
                        (rig, random) -> {
                            Node victim = rig.nodes().get(random.nextInt(rig.nodes().size()));
                            appendsOnce(rig, victim, "appended_" + random.nextInt(1_000_000), failpoint);
                            swapsWhole(rig, victim, "swapped_" + random.nextInt(1_000_000), failpoint);
                        }))
                .toList();
    }

    /** The view has one slot, which a refresh of its dependency makes due. */
    private static void appendsOnce(Rig rig, Node victim, String view, String failpoint) throws Exception {
        create(victim, view, "DEPENDS ON " + view + "_first APPEND");
        sendAll(rig.nodes(), "SYSTEM PAUSE VIEW " + view);
        create(victim, view + "_first", "AFTER 1 YEAR");
        victim.sql().run("SYSTEM WAIT VIEW " + view + "_first");
        dieRefreshing(rig, victim, view, failpoint);
        Node other = rig.others(victim).getFirst();
        Await.until("the slot of " + view + " is done", TIMEOUT,
                () -> other.sql()
                        .number("SELECT count(last_success_time) FROM system.view_refreshes WHERE view = '" + view
                                + "'") == 1,
                () -> other.explain(15));
        rig.comeBack(victim);
        for (Node node : rig.nodes()) {
            node.sql().run("SYSTEM WAIT VIEW " + view);
            requireOneRefresh(node, view);
        }
        victim.sql().run("DROP VIEW " + view + ", " + view + "_first SYNC");
    }

    private static void swapsWhole(Rig rig, Node victim, String view, String failpoint) throws Exception {
        create(victim, view, "EVERY 1 SECOND");
        sendAll(rig.nodes(), "SYSTEM WAIT VIEW " + view);
        sendAll(rig.nodes(), "SYSTEM STOP VIEW " + view);
        dieRefreshing(rig, victim, view, failpoint);
        readThroughRefreshes(rig.others(victim), view);
        rig.comeBack(victim);
        readThroughRefreshes(rig.nodes(), view);
        victim.sql().run("DROP VIEW " + view + " SYNC");
    }

    private static void create(Node node, String view, String refresh) throws Exception {
        node.sql()
                .run("CREATE MATERIALIZED VIEW " + view + " REFRESH " + refresh
                        + " ENGINE = MergeTree PARTITION BY n % 5 ORDER BY n"
                        + " AS SELECT number AS n, now64(3) AS made FROM numbers(" + ROWS + ")");
    }

    private static void dieRefreshing(Rig rig, Node victim, String view, String failpoint) throws Exception {
        MergeCells.dieIn(rig, victim, "SYSTEM START VIEW " + view, failpoint);
        sendAll(rig.others(victim), "SYSTEM START VIEW " + view);
    }

    private static void sendAll(List<Node> nodes, String statement) throws Exception {
        for (Node node : nodes) {
            node.sql().run(statement);
        }
    }

    private static void readThroughRefreshes(List<Node> nodes, String view) throws Exception {
        long endNs = System.nanoTime() + TIMEOUT.toNanos();
        Map<Node, Set<String>> seen = new HashMap<>();
        do {
            if (System.nanoTime() > endNs) {
                throw new MissedDeadline(view + " does not go on refreshing: " + seen, null);
            }
            for (Node node : nodes) {
                seen.computeIfAbsent(node, _ -> new HashSet<>()).add(requireOneRefresh(node, view));
            }
        } while (seen.values().stream().anyMatch(refreshes -> refreshes.size() < REFRESHES_SEEN));
    }

    /** Returns a text that tells refreshes apart. */
    private static String requireOneRefresh(Node node, String view) throws Exception {
        String rows = node.sql()
                .value("SELECT concat(toString((count(), uniqExact(made))), toString(max(made))) FROM " + view);
        assertThat(rows).as("the rows and refreshes that %s shows of %s", node, view).startsWith("(" + ROWS + ",1)");
        return rows;
    }
}
