package io.millrace.clustertests.simulation;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.clustertests.history.Call;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.ErrorCode;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sends the statements of a world, and tells for the history when each can have taken effect. One thread. */
final class StatementClient {
    private static final long MS = 1_000_000;

    private final World world;
    private final SqlClients clients;
    private final Dice dice;
    /** A request that a killed or disconnected process has sent reaches ZooKeeper within this time, or never. */
    private final long lateWriteNs;
    private @Nullable SqlAnswer lastAnswer;

    StatementClient(World world) {
        this.world = world;
        this.clients = new SqlClients(world);
        this.dice = world.dice("statement client");
        this.lateWriteNs = Math.max(world.plan().sessionTimeout().toNanos(), 2_000 * MS) + 100 * MS;
    }

    SqlClients clients() {
        return clients;
    }

    SimulatedNode anyNode() {
        return clients.anyNode();
    }

    void pause(int fromMs, int toMs) {
        world.fibers().delay(dice.spread(fromMs, toMs) * MS);
    }

    SqlAnswer ask(StatementKind kind, SimulatedNode node, String sql) {
        SqlAnswer answer = clients.ask(node, sql);
        if (answer.isOk()) {
            world.counts().succeeded(kind);
        }
        lastAnswer = answer;
        return answer;
    }

    /** The answer to the caller's own statement, as long as its fiber has not waited since. */
    SqlAnswer lastAnswer() {
        return Objects.requireNonNull(lastAnswer);
    }

    /** Any error but {@code UNKNOWN_STATUS_OF_INSERT} says that nothing was inserted. */
    Call insert(StatementKind kind, SimulatedNode node, String sql) {
        long startNs = world.elapsedNs();
        SqlAnswer answer = ask(kind, node, sql);
        return answer.isOk() ? Call.ok(startNs, world.elapsedNs())
                : answer.isLost() || answer.hasError(ErrorCode.UNKNOWN_STATUS_OF_INSERT)
                        ? Call.unknown(startNs, world.elapsedNs() + lateWriteNs)
                        : Call.FAILED;
    }

    /** One try. After an error the outcome counts as unknown, and the method returns when no request of it can be under way. */
    Call once(StatementKind kind, SimulatedNode node, String sql) {
        long startNs = world.elapsedNs();
        SqlAnswer answer = ask(kind, node, sql);
        if (answer.isOk()) {
            return Call.ok(startNs, world.elapsedNs());
        }
        if (answer.status() == SqlAnswer.Status.NOT_SENT) {
            return Call.FAILED;
        }
        if (answer.isInDoubt()) {
            world.fibers().delay(lateWriteNs);
            lastAnswer = answer;
        }
        return Call.unknown(startNs, world.elapsedNs());
    }

    /** For a statement that may be repeated. */
    Call untilOk(StatementKind kind, Supplier<SimulatedNode> node, String sql) {
        Call call = once(kind, node.get(), sql);
        while (!call.isOk()) {
            pause(100, 1_000);
            call = call.repeatedBy(once(kind, node.get(), sql));
        }
        return call;
    }

    Call untilOk(StatementKind kind, String sql) {
        return untilOk(kind, this::anyNode, sql);
    }

    /** For DDL that must not be repeated once it has taken effect. After an error the client looks at the catalog, as a user would. */
    Call until(StatementKind kind, String sql, Predicate<Catalog> isDone) {
        Call call = once(kind, anyNode(), sql);
        while (!call.isOk()) {
            pause(100, 1_000);
            call = call.repeatedBy(!call.hasFailed() && isDone.test(currentCatalog(this::anyNode))
                    ? Call.ok(world.elapsedNs(), world.elapsedNs())
                    : once(kind, anyNode(), sql));
        }
        return call;
    }

    /** The catalog of a node that has just applied a statement, and so all earlier ones. */
    Catalog currentCatalog(Supplier<SimulatedNode> nodes) {
        while (true) {
            SimulatedNode node = nodes.get();
            if (clients.ask(node, "DROP TABLE IF EXISTS nothing").isOk() && node.isUp()) {
                return node.running().sql().catalog();
            }
            pause(100, 1_000);
        }
    }

    static Optional<TableEntry> entry(Catalog catalog, String table) {
        return catalog.entry(QualifiedName.of(Catalog.DEFAULT_DATABASE, table));
    }

    /**
     * Starts a job and follows it to its end. Now and then it cancels the job.
     *
     * @param subject the view or table that {@code system.jobs} names
     * @return with an unknown outcome if the job has failed or was cancelled, since readers may have seen its rows
     */
    Call runJob(StatementKind kind, String subject, String statement, String settings) {
        Set<String> earlier = jobsOf(subject).map(JobOperator.Stored::id).collect(Collectors.toSet());
        long startNs = world.elapsedNs();
        boolean waits = dice.oneIn(3);
        Call sent = once(kind, anyNode(), statement + " SETTINGS wait_for_job = " + (waits ? 1 : 0)
                + ", max_job_rows_per_second = " + (dice.oneIn(3) ? dice.between(20, 200) : 0) + settings);
        boolean cancels = dice.oneIn(5);
        while (true) {
            Optional<JobOperator.Stored> job = jobsOf(subject).filter(each -> !earlier.contains(each.id())).findFirst();
            if (job.isEmpty()) {
                return sent.isOk() ? sent : Call.FAILED;
            }
            if (!job.get().outcome().isEmpty()) {
                world.trace("the job has ended: " + job.get());
                return job.get().outcome().equals("DONE") ? Call.ok(startNs, world.elapsedNs())
                        : Call.unknown(startNs, world.elapsedNs());
            }
            if (cancels) {
                var _ = ask(StatementKind.CANCEL_JOB, anyNode(), "CANCEL JOB '" + job.get().id() + "'");
            }
            pause(50, 500);
        }
    }

    boolean hasOpenJob(String subject) {
        return jobsOf(subject).anyMatch(JobOperator.Stored::isOpen);
    }

    private Stream<JobOperator.Stored> jobsOf(String subject) {
        return JobOperator.jobs(world).stream().filter(job -> job.name().equals(subject));
    }
}
