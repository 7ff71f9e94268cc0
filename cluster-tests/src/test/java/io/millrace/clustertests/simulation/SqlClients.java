package io.millrace.clustertests.simulation;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Sends statements from outside the cluster, and waits until they are answered or their process has ended. One thread. */
final class SqlClients {
    private static final long MS = 1_000_000;

    private final World world;
    private final Dice dice;
    /** By fiber, for the report of a world that is stuck. */
    private final Map<String, String> lastFailures = new TreeMap<>();

    private final Map<String, String> lastStatements = new TreeMap<>();

    SqlClients(World world) {
        this.world = world;
        this.dice = world.dice("sql clients");
    }

    SimulatedNode anyNode() {
        return world.nodes().get(dice.between(0, world.nodes().size() - 1));
    }

    /** Empty after a failure. The statement may then have had its effect. */
    Optional<List<List<Long>>> send(SimulatedNode node, String sql) {
        world.fibers().delay(dice.spread(1, 20) * MS);
        return Optional.of(ask(node, sql)).filter(SqlAnswer::isOk).map(SqlAnswer::rows);
    }

    /** Sends the statement at once. */
    SqlAnswer ask(SimulatedNode node, String sql) {
        Fibers fibers = world.fibers();
        if (!node.isUp()) {
            return SqlAnswer.NOT_CONNECTED;
        }
        NodeProcess process = node.running();
        Fibers.Fiber client = fibers.current();
        CompletableFuture<SqlAnswer> answer = new CompletableFuture<>();
        lastStatements.put(client.name(), sql);
        process.spawn("statement", () -> {
            answer.complete(run(process, client.name(), sql));
            client.wake();
        });
        while (!answer.isDone() && !process.process().isDead()) {
            client.park(fibers.nowNs() + 200 * MS);
        }
        return answer.getNow(SqlAnswer.LOST);
    }

    private SqlAnswer run(NodeProcess process, String client, String sql) {
        world.trace(process.process(), "runs " + sql);
        try {
            SqlAnswer answer = process.sql().run(sql);
            world.trace(process.process(),
                    "has answered " + sql + " with " + answer.rows().size() + " rows " + answer.notices());
            return answer;
        } catch (RetriableException | UnknownOutcomeException | SupersededException | UserException e) {
            if (e instanceof UserException user && user.code() == ErrorCode.LOGICAL_ERROR) {
                throw e;
            }
            world.trace(process.process(), "fails " + sql + ": "
                    + (e instanceof UserException user ? user.code() + " " : "") + e.getMessage());
            lastFailures.put(client, sql + ": " + e.getMessage());
            return e instanceof UserException user ? SqlAnswer.failed(user.code()) : SqlAnswer.LOST;
        }
    }

    /** Only for a statement that may be repeated. */
    void sendUntilDone(String sql) {
        while (send(anyNode(), sql).isEmpty()) {
            world.fibers().delay(dice.spread(20, 500) * MS);
        }
    }

    String lastFailureOf(String client) {
        return lastFailures.getOrDefault(client, "none");
    }

    String lastStatementOf(String client) {
        return lastStatements.getOrDefault(client, "none");
    }
}
