package io.millrace.jmh.query;

import io.millrace.deploy.cli.CommandException;
import io.millrace.jmh.compare.ClickHouse;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.MeasuredProcess;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Teardown;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;

/** A node or ClickHouse, as far as a benchmark of queries needs it. Owned by one thread. */
interface Server {
    Duration MERGE_POLL = Duration.ofSeconds(1);
    /** Large merges start only some seconds after the last insert. */
    int QUIET_POLLS = 12;
    int MOST_MERGE_POLLS = 900;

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
        MeasuredProcess process = teardown
                .add(ClickHouse.installed(System.err::println, teardown).startAnswering(scratch.sub("clickhouse")));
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
        int quietPolls = 0;
        for (int poll = 0; poll < MOST_MERGE_POLLS; poll++) {
            Thread.sleep(MERGE_POLL);
            quietPolls++;
            for (Server server : servers) {
                if (!server.ask("SELECT count() FROM system.merges").rows().strip().equals("0")) {
                    quietPolls = 0;
                }
            }
            if (quietPolls == QUIET_POLLS) {
                return;
            }
        }
        throw new CommandException(
                "merges still run after " + MERGE_POLL.multipliedBy(MOST_MERGE_POLLS).toSeconds() + " s");
    }
}
