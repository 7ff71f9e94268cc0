package io.millrace.jmh.measure;

import io.millrace.deploy.cli.CommandException;
import io.millrace.jmh.workload.EncodedEvents;
import io.millrace.jmh.workload.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * One topic read by a node into a table, through a Kafka table and a view. Owned by one thread.
 *
 * @param database which exists
 * @param table name of the target; the Kafka table and the view are named after it
 * @param createTarget the statement, with {@code $target} for its name
 * @param createQueue the statement, with {@code $queue} for its name
 * @param rows messages in the topic
 */
public record TopicReading(String database, String table, String createTarget, String createQueue, long rows,
        Duration deadline) {
    /** The end is noticed a tenth of a second late, or half a second if the rest comes five times as fast as what came before. */
    public static final Pace PACE = new Pace(100, 500, 5);
    private static final int SETTLE_MS = 500;

    /** A check, run while the rows arrive, that all processes are alive. */
    @FunctionalInterface
    public interface Alive {
        void demand() throws IOException, InterruptedException;
    }

    /** Tells how many rows the target has. */
    @FunctionalInterface
    public interface RowCount {
        long ask() throws IOException, InterruptedException;
    }

    /** Parts of the table and their bytes. */
    public record Stored(long partCount, long sizeBytes) {}

    /** A topic of events into their table, by a consumer group that has not read it before. */
    public static TopicReading of(EncodedEvents events, String database, String topic, String bootstrap, String group,
            List<String> settings, long rows, Duration deadline) {
        Workload workload = events.workload();
        return new TopicReading(database, topic, workload.createTarget("$target"),
                Workload.createQueue("$queue", workload.columns(), bootstrap, topic, group, events.format(),
                        events.queueSettings(settings)),
                rows, deadline);
    }

    private String target() {
        return database + "." + table;
    }

    private String queue() {
        return target() + "_queue";
    }

    /** Creates both tables, but not the view. */
    public void prepare(NodeSql sql) throws IOException, InterruptedException {
        sql.run(createTarget.replace("$target", target()));
        sql.run(createQueue.replace("$queue", queue()));
    }

    /** Creates the view and waits until all rows are seen. */
    public Arrivals read(NodeSql sql, Alive alive) throws IOException, InterruptedException {
        return read(sql, alive, () -> count(sql));
    }

    /** The same for a target that the node cannot read. */
    public Arrivals read(NodeSql sql, Alive alive, RowCount count) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        sql.run(Workload.createView(target() + "_mv", target(), queue()));
        Arrivals arrivals = new Arrivals(rows);
        long seen = 0;
        while (true) {
            Thread.sleep(PACE.pauseMs(seen, rows, (System.nanoTime() - startNs) / 1_000_000));
            seen = count.ask();
            long nowNs = System.nanoTime();
            arrivals.add((nowNs - startNs) / 1e9, seen);
            if (seen >= rows) {
                demandExactly(seen);
                return arrivals;
            }
            alive.demand();
            if (nowNs - startNs > deadline.toNanos()) {
                throw new CommandException("not done after " + Duration.ofNanos(nowNs - startNs).toSeconds() + " s: "
                        + seen + " of " + rows + " rows are in " + target());
            }
        }
    }

    /** Makes sure that no row follows, and drops all but the target. */
    public Stored finish(NodeSql sql) throws IOException, InterruptedException {
        demandNoMore(() -> count(sql));
        List<Long> parts = sql
                .numbers("SELECT count(), sum(bytes_on_disk) FROM system.parts WHERE active AND database = '"
                        + database + "' AND table = '" + table + "'");
        stop(sql);
        return new Stored(parts.getFirst(), parts.getLast());
    }

    /** Waits for a moment, and fails if a surplus row arrives. */
    public void demandNoMore(RowCount count) throws IOException, InterruptedException {
        Thread.sleep(SETTLE_MS);
        demandExactly(count.ask());
    }

    /** Drops the view and the Kafka table. */
    public void stop(NodeSql sql) throws IOException, InterruptedException {
        sql.run("DROP TABLE " + target() + "_mv");
        sql.run("DROP TABLE " + queue());
    }

    private long count(NodeSql sql) throws IOException, InterruptedException {
        return sql.numbers("SELECT count() FROM " + target()).getFirst();
    }

    private void demandExactly(long seen) {
        if (seen != rows) {
            throw new CommandException(target() + " has " + seen + " rows of " + rows
                    + " messages; a figure for a wrong result is worth nothing");
        }
    }
}
