package io.millrace.jmh.query;

import io.millrace.jmh.compare.ClickHouse;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.MeasuredProcess;
import io.millrace.jmh.measure.MergesEnd;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Teardown;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/** A node or ClickHouse, as far as a benchmark of queries needs it. Owned by one thread. */
interface Server {
    /** @param sql in one line */
    TimedAnswer ask(String sql) throws IOException, InterruptedException;

    static Server of(NodeSql node) {
        return sql -> {
            long startNs = System.nanoTime();
            String rows = node.run(sql);
            return new TimedAnswer(rows, (System.nanoTime() - startNs) / 1e6);
        };
    }

    /** A new node, which {@code teardown} ends. */
    static Server startNode(NodeOptions options, Scratch scratch, Teardown teardown)
            throws IOException, InterruptedException {
        return of(teardown.add(new NodeSql(FreshNode.start(options.fresh(), scratch.sub("node"), teardown).http())));
    }

    /** A new ClickHouse, which {@code teardown} ends. */
    static Server startClickHouse(Scratch scratch, Teardown teardown) throws IOException, InterruptedException {
        return of(startClickHouseProcess(scratch, teardown));
    }

    static MeasuredProcess startClickHouseProcess(Scratch scratch, Teardown teardown)
            throws IOException, InterruptedException {
        return teardown
                .add(ClickHouse.installed(System.err::println, teardown).startAnswering(scratch.sub("clickhouse")));
    }

    static Server of(MeasuredProcess process) {
        return sql -> {
            process.tell(sql);
            String[] answer = (process.line("answer ") + " ").split(" ", -1);
            return new TimedAnswer(new String(Base64.getDecoder().decode(answer[1]), StandardCharsets.UTF_8),
                    Double.parseDouble(answer[0]));
        };
    }

    default void run(List<String> statements) throws IOException, InterruptedException {
        for (String statement : statements) {
            ask(statement);
        }
    }

    /** Merges would take a core from the queries of all servers. */
    static void awaitMerges(List<Server> servers) throws IOException, InterruptedException {
        var _ = MergesEnd.await(() -> {
            long[] sums = new long[2];
            for (Server server : servers) {
                String[] cells = server.ask(MergesEnd.QUESTION).rows().strip().split("\t", -1);
                Arrays.setAll(sums, i -> sums[i] + Long.parseLong(cells[i]));
            }
            return List.of(sums[0], sums[1]);
        }, () -> true);
    }
}
