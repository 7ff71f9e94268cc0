package io.millrace.clustertests.fullsoak;

import io.millrace.clustertests.oracle.ChangeHistory;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.Answer;
import io.millrace.clustertests.sql.SqlException;
import java.io.IOException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Queries one node after the other, on its own thread. An error or a notice must be explained by a fault. An answer must never have
 * a row twice or show the tenant another's rows. Without a notice it must have every row that is older than one of an earlier answer.
 * Every other round has the default settings, and the rest asks for an error in place of a notice.
 */
final class Dashboards implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(500);

    /** The offsets below which all messages are stored. */
    record Floor(List<Long> changes, List<Long> clicks) {}

    /** What an answer has of one topic partition of the clicks. */
    record Lane(int number, long countBelowFloor, long repeatCount, long endExclusive) {}

    private final Supplier<List<Node>> nodes;
    private final ChangeHistory history;
    private final Consumer<String> violations;
    private final Excuses excuses = new Excuses();
    /** By node, when the last round began that it has answered whole. */
    private final Map<String, Long> answeredNs = new ConcurrentHashMap<>();
    private final AtomicLong answerCount = new AtomicLong();
    private final Map<Integer, Integer> refusals = new ConcurrentSkipListMap<>();
    private final Thread thread;
    /** By topic partition. A row that an answer has shown proves that all before it are committed. Owned by the thread. */
    private final List<Long> changesFloor;
    private final List<Long> clicksFloor;

    Dashboards(Supplier<List<Node>> nodes, ChangeHistory history, Floor floor, Consumer<String> violations) {
        this.nodes = nodes;
        this.history = history;
        this.changesFloor = new ArrayList<>(floor.changes());
        this.clicksFloor = new ArrayList<>(floor.clicks());
        this.violations = violations;
        thread = Thread.ofPlatform().name("dashboards").start(this::run);
    }

    /** Call it before the fault. */
    void expect(Excuses.Kind kind, List<Node> hit) {
        excuses.begin(kind, hit);
    }

    /** Call it when all faults are healed. Every node must answer whole again, and from then on they explain nothing. */
    void awaitRecovery() throws InterruptedException {
        long healedNs = System.nanoTime();
        for (Node node : nodes.get()) {
            Await.until("a dashboard on " + node + " gets whole answers", Site.TIMEOUT,
                    () -> answeredNs.getOrDefault(node.name(), healedNs) - healedNs > 0,
                    () -> "errors by code: " + refusals);
        }
        excuses.end(System.nanoTime());
    }

    long answerCount() {
        return answerCount.get();
    }

    /** The errors by their code; 0 stands for a broken connection, and -1 for a notice. */
    Map<Integer, Integer> refusals() {
        return Map.copyOf(refusals);
    }

    private void run() {
        try {
            for (int turn = 0; true; turn++) {
                Node node = nodes.get().get(turn % nodes.get().size());
                if (node.process().isAlive() && !node.process().isSuspended()) {
                    tryToRead(node, turn / nodes.get().size() % 2 == 0 ? "" : Answer.WHOLE);
                }
                Thread.sleep(PAUSE);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void tryToRead(Node node, String settings) throws InterruptedException {
        long sentNs = System.nanoTime();
        try {
            List<String> notices = new ArrayList<>();
            for (Panel panel : List.<Panel> of(this::readClicks, Dashboards::readAsTenant, this::readLatest)) {
                panel.read(node, settings, notices)
                        .ifPresent(wrong -> violations.accept("a dashboard on " + node + settings + ": " + wrong));
            }
            answerCount.incrementAndGet();
            if (notices.isEmpty()) {
                answeredNs.put(node.name(), sentNs);
            } else if (settings.isEmpty()) {
                demandExcuse(node, Excuses.NOTICE, sentNs, notices.toString());
            } else {
                violations.accept("a dashboard on " + node + " got a notice instead of an error: " + notices);
            }
        } catch (IOException failed) {
            demandExcuse(node, failed instanceof SqlException refused ? refused.code() : Excuses.NO_CONNECTION, sentNs,
                    failed.toString());
        } catch (RuntimeException unreadable) {
            violations.accept("a dashboard on " + node + " got an answer that is none: " + unreadable);
        }
    }

    private void demandExcuse(Node node, int code, long sentNs, String text) {
        refusals.merge(code, 1, Integer::sum);
        if (!excuses.explain(node.name(), code, sentNs)) {
            violations.accept("no fault explains what a dashboard on " + node + " got at "
                    + LocalTime.now(ZoneOffset.UTC) + ": " + text);
        }
    }

    /** One query. It adds the answer's notices, and returns what is wrong with it. */
    private interface Panel {
        Optional<String> read(Node node, String settings, List<String> notices)
                throws IOException, InterruptedException;
    }

    private Optional<String> readClicks(Node node, String settings, List<String> notices)
            throws IOException, InterruptedException {
        Answer answer = Team.as(Team.READER, node)
                .answer("SELECT lane, countIf(position < " + clicksFloor
                        + "[lane + 1]), count() - uniqExact(position), max(position) + 1 FROM clicks_all GROUP BY lane"
                        + settings);
        notices.addAll(answer.notices());
        List<Lane> lanes = answer.rows()
                .stream()
                .map(row -> new Lane(Integer.parseInt(row.get(0)), Long.parseLong(row.get(1)),
                        Long.parseLong(row.get(2)), Long.parseLong(row.get(3))))
                .toList();
        Optional<String> wrong = judge(lanes, answer.mayLackRows() ? List.of() : clicksFloor);
        lanes.forEach(lane -> raise(clicksFloor, lane.number(), lane.endExclusive()));
        return wrong;
    }

    /** @param floor empty if the answer may lack rows */
    static Optional<String> judge(List<Lane> lanes, List<Long> floor) {
        if (lanes.stream().anyMatch(lane -> lane.repeatCount() > 0)) {
            return Optional.of("it has clicks twice: " + lanes);
        }
        boolean isWhole = IntStream.range(0, floor.size())
                .allMatch(number -> floor.get(number) == lanes.stream()
                        .filter(lane -> lane.number() == number)
                        .mapToLong(Lane::countBelowFloor)
                        .sum());
        return isWhole ? Optional.empty() : Optional.of("it lacks clicks below " + floor + ": " + lanes);
    }

    private static Optional<String> readAsTenant(Node node, String settings, List<String> notices)
            throws IOException, InterruptedException {
        Answer answer = Team.as(Team.TENANT, node).answer("SELECT lane FROM clicks_all GROUP BY lane" + settings);
        notices.addAll(answer.notices());
        boolean isRight = answer.rows().equals(List.of(List.of("0")))
                || (answer.mayLackRows() && answer.rows().isEmpty());
        return isRight ? Optional.empty() : Optional.of("the tenant sees the lanes " + answer.rows());
    }

    private Optional<String> readLatest(Node node, String settings, List<String> notices)
            throws IOException, InterruptedException {
        Answer answer = Team.as(Team.READER, node)
                .answer("SELECT key, offset FROM latest_all FINAL WHERE NOT deleted" + settings);
        notices.addAll(answer.notices());
        List<ChangeHistory.Latest> rows = answer.rows()
                .stream()
                .map(row -> new ChangeHistory.Latest(Integer.parseInt(row.getFirst()), Long.parseLong(row.getLast())))
                .toList();
        Optional<String> wrong = history.judgeLatest(rows,
                answer.mayLackRows() ? Collections.nCopies(ChangeHistory.PARTITIONS, 0L) : changesFloor);
        rows.forEach(row -> raise(changesFloor, row.key() % ChangeHistory.PARTITIONS, row.offset() + 1));
        return wrong;
    }

    private static void raise(List<Long> floor, int partition, long endExclusive) {
        floor.set(partition, Math.max(floor.get(partition), endExclusive));
    }

    @Override
    public void close() throws InterruptedException {
        thread.interrupt();
        thread.join();
    }
}
