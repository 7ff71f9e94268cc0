package io.millrace.clustertests.shard;

import io.millrace.clustertests.oracle.ChangeHistory;
import io.millrace.clustertests.oracle.ChangeHistory.Latest;
import io.millrace.clustertests.oracle.ChangeHistory.Offsets;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.shard.Pipelines.Target;
import io.millrace.clustertests.sql.Answer;
import io.millrace.clustertests.sql.SqlException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Reads all tables again and again, on its own thread, from one node after the other. An answer may be an error while a fault lasts.
 * But it must never have a row twice, or lack one that {@link ShownRows} demands. Every other round has the default settings, under which
 * an answer with a notice may lack any row.
 */
final class ShardReader implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(400);

    private final ChangeHistory history;
    private final Consumer<String> violations;
    private final AtomicLong rowCount = new AtomicLong();
    private final Thread thread;
    private final ShownRows shown = new ShownRows();
    private final Map<String, Long> answerCounts = new ConcurrentHashMap<>();
    private volatile boolean hasOlderRelease;
    private volatile List<Node> nodes;
    private volatile String lastError = "none";

    ShardReader(List<Node> nodes, boolean hasOlderRelease, ChangeHistory history, Consumer<String> violations) {
        this.nodes = nodes;
        this.hasOlderRelease = hasOlderRelease;
        this.history = history;
        this.violations = violations;
        thread = Thread.ofPlatform().name("reader").start(this::run);
    }

    void follow(List<Node> asked) {
        nodes = asked;
    }

    /** Call it when no node has the older release any more. */
    void upgraded() {
        hasOlderRelease = false;
    }

    /** How often this node has answered for all tables. */
    long answerCount(Node node) {
        return answerCounts.getOrDefault(node.name(), 0L);
    }

    /** Rows that were compared. */
    long rowCount() {
        return rowCount.get();
    }

    /** By topic partition, the offset after the newest message that was seen. */
    List<Long> floor() {
        return shown.committed();
    }

    String lastError() {
        return lastError;
    }

    private void run() {
        try {
            for (int turn = 0; true; turn++) {
                List<Node> asked = nodes;
                Node node = asked.get(turn % asked.size());
                if (node.process().isAlive() && !node.process().isSuspended()) {
                    tryToRead(node, turn / asked.size() % 2 == 0 ? "" : Answer.WHOLE);
                }
                Thread.sleep(PAUSE);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void tryToRead(Node node, String settings) throws InterruptedException {
        try {
            for (Target target : Pipelines.TARGETS) {
                read(node, target, shown.floor(node.name(), target.name(), hasOlderRelease), settings);
            }
            answerCounts.merge(node.name(), 1L, Long::sum);
        } catch (IOException failed) {
            lastError = node + ": " + failed;
            if (failed instanceof SqlException refused && refused.isBug()) {
                violations.accept(lastError);
            }
        }
    }

    /** Compares all tables with the history, on the caller's thread. All messages below the floor must be there. */
    void readWhole(Node node, List<Long> floor) throws IOException, InterruptedException {
        for (Target target : Pipelines.TARGETS) {
            read(node, target, floor, Answer.WHOLE);
        }
    }

    private void read(Node node, Target target, List<Long> floor, String settings)
            throws IOException, InterruptedException {
        Answer answer = node.sql()
                .answer((target.isKeyed() ? "SELECT key, offset FROM " + target.whole() + " FINAL WHERE NOT deleted"
                        : "WITH offset < " + floor + "[partition + 1] AS old SELECT partition,"
                                + " countIf(old), uniqExactIf(offset, old), maxIf(offset + 1, old), sumIf(key, old),"
                                + " count(), uniqExact(offset), max(offset + 1), sum(key) FROM " + target.whole()
                                + " GROUP BY partition")
                        + settings);
        boolean mayLackRows = answer.mayLackRows() && settings.isEmpty();
        List<Long> owed = mayLackRows ? ShownRows.NO_FLOOR : floor;
        Optional<String> wrong = target.isKeyed() ? judgeLatest(answer, owed)
                : judgeRows(node, target, answer, mayLackRows ? List.of() : offsets(answer, 1), owed);
        wrong.ifPresent(what -> violations
                .accept(target.whole() + " on " + node + settings + ": " + what + "; notices: " + answer.notices()));
    }

    private Optional<String> judgeRows(Node node, Target target, Answer answer, List<Offsets> older, List<Long> floor) {
        List<Offsets> all = offsets(answer, 5);
        shown.add(node.name(), target.name(), all);
        all.forEach(each -> rowCount.addAndGet(each.rowCount()));
        return history.judgeRows(older, all, floor);
    }

    private static List<Offsets> offsets(Answer answer, int from) {
        return answer.rows().stream().map(row -> offsets(row, from)).toList();
    }

    private static Offsets offsets(List<String> row, int from) {
        long[] values = row.stream().skip(from).mapToLong(Long::parseLong).toArray();
        return new Offsets(Integer.parseInt(row.getFirst()), values[0], values[1], values[2], values[3]);
    }

    private Optional<String> judgeLatest(Answer answer, List<Long> floor) {
        List<Latest> rows = answer.rows()
                .stream()
                .map(row -> new Latest(Integer.parseInt(row.getFirst()), Long.parseLong(row.getLast())))
                .toList();
        rowCount.addAndGet(rows.size());
        return history.judgeLatest(rows, floor);
    }

    @Override
    public void close() throws InterruptedException {
        thread.interrupt();
        thread.join();
    }
}
