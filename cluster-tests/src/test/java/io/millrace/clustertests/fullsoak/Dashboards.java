package io.millrace.clustertests.fullsoak;

import io.millrace.clustertests.oracle.ChangeHistory;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.SqlClient;
import io.millrace.clustertests.sql.SqlException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Queries one node after the other, on its own thread. An answer may be an error while a fault lasts. But it must never have a row twice,
 * lack a row of the last check, or show the tenant another's rows.
 */
final class Dashboards implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofSeconds(1);
    /** LOGICAL_ERROR, ACCESS_DENIED, AUTHENTICATION_FAILED and STD_EXCEPTION: no fault excuses these. */
    private static final Set<Integer> BUGS = Set.of(49, 497, 516, 1001);
    private static final String WHOLE = " SETTINGS fallback_to_stale_replicas_for_distributed_queries = 0";

    /** The offsets below which all messages are stored. */
    record Floor(List<Long> changes, List<Long> clicks) {}

    private final Supplier<List<Node>> nodes;
    private final ChangeHistory history;
    private final Consumer<String> violations;
    private final AtomicLong answerCount = new AtomicLong();
    private final Map<Integer, Integer> refusals = new ConcurrentSkipListMap<>();
    private final Thread thread;
    private volatile Floor floor;

    Dashboards(Supplier<List<Node>> nodes, ChangeHistory history, Floor floor, Consumer<String> violations) {
        this.nodes = nodes;
        this.history = history;
        this.floor = floor;
        this.violations = violations;
        thread = Thread.ofPlatform().name("dashboards").start(this::run);
    }

    void raise(Floor stored) {
        floor = stored;
    }

    long answerCount() {
        return answerCount.get();
    }

    /** The errors by their code; 0 stands for a broken connection. */
    Map<Integer, Integer> refusals() {
        return Map.copyOf(refusals);
    }

    private void run() {
        try {
            for (int turn = 0; true; turn++) {
                Node node = nodes.get().get(turn % nodes.get().size());
                if (node.process().isAlive() && !node.process().isSuspended()) {
                    tryToRead(node);
                }
                Thread.sleep(PAUSE);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void tryToRead(Node node) throws InterruptedException {
        try {
            read(node, floor).ifPresent(wrong -> violations.accept("a dashboard on " + node + ": " + wrong));
            answerCount.incrementAndGet();
        } catch (IOException failed) {
            int code = failed instanceof SqlException refused ? refused.code() : 0;
            refusals.merge(code, 1, Integer::sum);
            if (BUGS.contains(code)) {
                violations.accept("a dashboard on " + node + ": " + failed);
            }
        } catch (RuntimeException unreadable) {
            violations.accept("a dashboard on " + node + " got an answer that is none: " + unreadable);
        }
    }

    private Optional<String> read(Node node, Floor known) throws IOException, InterruptedException {
        SqlClient reader = Team.as(Team.READER, node);
        List<List<String>> lanes = reader.rows("SELECT countIf(position < " + known.clicks()
                + "[lane + 1]), count() - uniqExact(position) FROM clicks_all GROUP BY lane ORDER BY lane" + WHOLE);
        if (!lanes.equals(known.clicks().stream().map(end -> List.of(end.toString(), "0")).toList())) {
            return Optional
                    .of("the lanes have these old and doubled rows: " + lanes + "; stored were " + known.clicks());
        }
        String seen = Team.as(Team.TENANT, node).run("SELECT lane FROM clicks_all GROUP BY lane" + WHOLE);
        if (!seen.equals("0\n")) {
            return Optional.of("the tenant sees the lanes " + seen);
        }
        return history.judgeLatest(reader.rows("SELECT key, offset FROM latest_all FINAL WHERE NOT deleted" + WHOLE)
                .stream()
                .map(row -> new ChangeHistory.Latest(Integer.parseInt(row.getFirst()), Long.parseLong(row.getLast())))
                .toList(), known.changes());
    }

    @Override
    public void close() throws InterruptedException {
        thread.interrupt();
        thread.join();
    }
}
