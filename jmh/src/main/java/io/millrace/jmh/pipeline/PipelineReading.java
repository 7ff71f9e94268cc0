package io.millrace.jmh.pipeline;

import io.millrace.deploy.cli.CommandException;
import io.millrace.jmh.measure.MergesEnd;
import io.millrace.jmh.measure.ProcessUsage;
import io.millrace.jmh.measure.TopicReading;
import io.millrace.jmh.measure.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lets a node or ClickHouse read a topic through a pipeline. Both are asked the same questions at the same pace. Owned by one thread.
 *
 * @param pid of the engine's process
 * @param messageCount in the topic
 */
record PipelineReading(Sql sql, long pid, long messageCount) {
    private static final Duration DEADLINE = Duration.ofMinutes(30);
    private static final int SETTLING_POLLS = 10;
    private static final Pattern CREATED = Pattern.compile("CREATE (?:TABLE|MATERIALIZED VIEW) (\\w+)");

    /** Runs a statement, and returns its rows as TabSeparated. */
    @FunctionalInterface
    interface Sql {
        String run(String statement) throws IOException, InterruptedException;
    }

    /**
     * CPU time of the process since its first view was created.
     *
     * @param visibleSeconds until all rows were visible
     * @param mergedSeconds until the last merge had ended
     */
    record Cost(double visibleSeconds, double mergedSeconds, List<String> answers) {}

    /** @param statements as {@link MeasuredPipeline#statements} gives them */
    Cost read(List<String> statements) throws IOException, InterruptedException {
        runAll(statements, "CREATE TABLE|INSERT");
        awaitIdle();
        double before = cpuSeconds();
        runAll(statements, "CREATE MATERIALIZED VIEW");
        awaitMessages();
        double visible = awaitOtherTargets();
        double merged = MergesEnd.await(() -> numbers(MergesEnd.QUESTION), this::cpuSeconds);
        return new Cost(visible - before, merged - before, runAll(statements, "SELECT"));
    }

    void drop(List<String> statements) throws IOException, InterruptedException {
        for (String statement : statements.reversed()) {
            Matcher created = CREATED.matcher(statement);
            if (created.lookingAt()) {
                sql.run("DROP TABLE " + created.group(1) + " SYNC");
            }
        }
    }

    private List<String> runAll(List<String> statements, String beginning) throws IOException, InterruptedException {
        List<String> answers = new ArrayList<>();
        for (String statement : statements) {
            if (Pattern.compile(beginning).matcher(statement).lookingAt()) {
                answers.add(sql.run(statement).strip());
            }
        }
        return answers;
    }

    private void awaitIdle() throws IOException, InterruptedException {
        Wait.until("the engine is idle", DEADLINE, Duration.ZERO, () -> {
            double before = cpuSeconds();
            Thread.sleep(1000);
            return cpuSeconds() - before < 0.1;
        });
    }

    private void awaitMessages() throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        long seen = 0;
        while (seen != messageCount) {
            long elapsedMs = (System.nanoTime() - startNs) / 1_000_000;
            if (seen > messageCount || elapsedMs > DEADLINE.toMillis()) {
                throw new CommandException("t has " + seen + " rows of " + messageCount + " messages after "
                        + elapsedMs / 1000 + " s");
            }
            Thread.sleep(TopicReading.PACE.pauseMs(seen, messageCount, elapsedMs));
            seen = numbers("SELECT count() FROM t").getFirst();
        }
    }

    /** The last block may reach the other targets later than {@code t}. Returns the CPU time when rows were last added to any table. */
    private double awaitOtherTargets() throws IOException, InterruptedException {
        double seconds = 0;
        long lastRows = 0;
        for (int poll = 0; poll < SETTLING_POLLS; poll++) {
            long rows = numbers("SELECT sum(rows) FROM system.parts WHERE active").getFirst();
            if (rows > lastRows) {
                seconds = cpuSeconds();
            }
            lastRows = rows;
            Thread.sleep(TopicReading.PACE.shortestMs());
        }
        return seconds;
    }

    private List<Long> numbers(String query) throws IOException, InterruptedException {
        return Stream.of(sql.run(query).strip().split("\t")).map(Long::valueOf).toList();
    }

    private double cpuSeconds() throws IOException {
        return ProcessUsage.of(pid).cpuSeconds();
    }
}
