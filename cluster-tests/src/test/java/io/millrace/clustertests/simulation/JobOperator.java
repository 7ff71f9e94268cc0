package io.millrace.clustertests.simulation;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A user who populates, rebuilds and reprocesses some tables, one job after the other. Owned by its fiber. */
final class JobOperator {
    private static final long MS = 1_000_000;
    private static final String JOBS = "/cluster/jobs";
    private static final ObjectMapper JSON = new ObjectMapper();

    private final World world;
    private final SqlClients clients;
    private final Dice dice;
    /** Of the tables that have their history. All operators share it. */
    private final Map<JobTarget, Integer> worths;
    private final Set<String> cancelled = new HashSet<>();
    private final Set<String> emptied = new HashSet<>();

    /**
     * As ZooKeeper has it, whatever a node shows.
     *
     * @param outcome empty while it runs
     * @param isOpen  it runs, or keeps a former table
     */
    record Stored(String id, String name, String outcome, String error, boolean isOpen) {}

    JobOperator(World world, SqlClients clients, Dice dice, Map<JobTarget, Integer> worths) {
        this.world = world;
        this.clients = clients;
        this.dice = dice;
        this.worths = worths;
    }

    /** What ZooKeeper has of the jobs that have not ended, which includes what they wait for. */
    static List<String> openJobTexts(World world) {
        return jobs(world).stream()
                .filter(Stored::isOpen)
                .map(job -> world.zooKeeper().read(JOBS + "/" + job.id()).orElseThrow().text())
                .toList();
    }

    static List<Stored> jobs(World world) {
        return world.zooKeeper().read(JOBS).stream().flatMap(_ -> world.zooKeeper().children(JOBS).stream()).map(id -> {
            try {
                JsonNode job = JSON.readTree(world.zooKeeper().read(JOBS + "/" + id).orElseThrow().text());
                return new Stored(id, job.at("/subject/name").asText(), job.at("/end/outcome").asText(),
                        job.at("/end/error").asText(), !job.has("end") || !job.at("/progress/logs").isEmpty());
            } catch (JsonProcessingException e) {
                throw new UncheckedIOException(e);
            }
        }).toList();
    }

    /** Populates all of them, and changes those that have their history until the chaos is over. */
    void run(List<JobTarget> own) {
        Deque<JobTarget> empty = new ArrayDeque<>(own);
        for (int turn = 1; world.isChaos() || !empty.isEmpty(); turn++) {
            world.fibers().delay(dice.spread(10, 1_500) * MS);
            List<JobTarget> filled = own.stream().filter(worths::containsKey).toList();
            if (!empty.isEmpty() && (filled.isEmpty() || !world.isChaos() || dice.oneIn(2))) {
                populate(empty.removeFirst());
            } else if (!filled.isEmpty()) {
                JobTarget target = filled.get(dice.between(0, filled.size() - 1));
                if (target.source().isEmpty() || dice.oneIn(2)) {
                    rebuild(target, turn);
                } else {
                    reprocess(target);
                }
            }
        }
    }

    private void populate(JobTarget target) {
        if (!target.source().isEmpty()) {
            // Its source comes first, which may be another operator's.
            while (!target.source().equals(JobTarget.QUEUE)
                    && worths.keySet().stream().noneMatch(each -> each.name().equals(target.source()))) {
                world.fibers().delay(200 * MS);
            }
            runJob(target.view(), target.populate(1), "", () -> recreate(target));
        }
        worths.put(target, 1);
    }

    private void recreate(JobTarget target) {
        clients.sendUntilDone("DROP TABLE IF EXISTS " + target.whole());
        clients.sendUntilDone("DROP TABLE IF EXISTS " + target.name());
        target.tables(() -> world.uuid(dice))
                .forEach(clients::sendUntilDone);
    }

    private void rebuild(JobTarget target, int turn) {
        runJob(target.name(), target.rebuild(turn), ", keep_former_table_seconds = " + dice.between(0, 4));
        String end = "REBUILD TABLE " + target.name() + (dice.oneIn(3) ? " COMMIT" : " ROLLBACK");
        boolean waits = dice.oneIn(4);
        while (jobsOf(target.name()).anyMatch(Stored::isOpen)) {
            world.fibers().delay(dice.spread(10, 1_500) * MS);
            var _ = waits ? Optional.empty() : clients.send(clients.anyNode(), end);
        }
    }

    private void reprocess(JobTarget target) {
        int worth = worths.get(target) + 1;
        clients.sendUntilDone("ALTER TABLE " + target.view() + " MODIFY QUERY " + target.query(worth));
        worths.put(target, worth);
        runJob(target.view(), "REPROCESS VIEW " + target.view() + " PARTITION ALL" + (dice.oneIn(2) ? " CASCADE" : ""),
                "");
    }

    private Stream<Stored> jobsOf(String name) {
        return jobs(world).stream().filter(job -> job.name().equals(name));
    }

    private void runJob(String name, String statement, String settings) {
        runJob(name, statement, settings, () -> world
                .report(new Violation(Violation.Kind.STUCK, statement + " has left rows behind")));
    }

    /**
     * Sends the statement until one of its jobs is done. Now and then it cancels one.
     *
     * @param emptyTarget for a cancelled job that says that its rows stay
     */
    private void runJob(String name, String statement, String settings, Runnable emptyTarget) {
        Set<String> earlier = jobsOf(name).map(Stored::id).collect(Collectors.toSet());
        while (jobsOf(name).noneMatch(job -> job.outcome().equals("DONE") && !earlier.contains(job.id()))) {
            Optional<Stored> running = jobsOf(name).filter(job -> job.outcome().isEmpty()).findFirst();
            if (running.isEmpty()) {
                if (jobsOf(name).filter(job -> job.error().contains("those stay"))
                        .anyMatch(job -> emptied.add(job.id()))) {
                    emptyTarget.run();
                }
                var _ = clients.send(clients.anyNode(),
                        statement + " SETTINGS wait_for_job = " + (dice.oneIn(4) ? 1 : 0)
                                + ", max_job_rows_per_second = " + (dice.oneIn(3) ? dice.between(20, 200) : 0)
                                + settings);
            } else if (world.isChaos() && dice.oneIn(25)) {
                cancelled.add(running.get().id());
                var _ = clients.send(clients.anyNode(), "CANCEL JOB '" + running.get().id() + "'");
            }
            world.fibers().delay(dice.spread(10, 600) * MS);
            jobsOf(name)
                    .filter(job -> (job.outcome().equals("FAILED") && !hasMetFullDisk(job))
                            || (job.outcome().equals("CANCELLED") && !cancelled.contains(job.id())))
                    .forEach(job -> world
                            .report(new Violation(Violation.Kind.STUCK, statement + " has ended as " + job)));
        }
    }

    /** A rebuild must fail at once then. */
    private boolean hasMetFullDisk(Stored job) {
        return world.plan().faults().contains(FaultKind.DISK_FULL) && job.error().contains("no room for a second copy");
    }
}
