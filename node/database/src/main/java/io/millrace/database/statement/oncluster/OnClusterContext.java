package io.millrace.database.statement.oncluster;

import io.millrace.catalog.ddl.DdlService;
import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.failure.RequestTooLargeException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.oncluster.ClusterQueue;
import io.millrace.coordination.oncluster.ClusterStatement;
import io.millrace.coordination.oncluster.OnClusterFailpoints;
import io.millrace.coordination.oncluster.ShardProgress;
import io.millrace.coordination.shard.ShardNode;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.database.statement.define.LoggedDdl;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/** Logs ON CLUSTER statements and waits for the shards, on the node that got the statement. Any thread. */
record OnClusterContext(LoggedDdl logged) {

    private static final Duration LOG_TIMEOUT = Duration.ofSeconds(15);
    /** The most unfinished statements of one shard, because its queue is listed in one request. */
    private static final int MAX_OPEN = 10_000;

    StorageServices storage() {
        return logged.storage();
    }

    /** Queues the statement. Returns when all live shards have finished it, or at {@code distributed_ddl_task_timeout}. */
    HostReport give(Statement statement, OnClusterAttributes terms, Catalog catalog, String lane,
            QueryContext context) {
        return give(order(statement, terms, catalog, lane), (order, deadline) -> Optional
                .of(storage().orders().log(order, deadline)), context).orElseThrow();
    }

    /**
     * Queues a statement of the kind CHECK.
     *
     * @param isNeeded whether the statement fails without the answer of this shard, which has given none
     * @throws UserException with the code of the first shard that refuses
     */
    void check(Statement statement, OnClusterAttributes terms, Catalog catalog, QueryContext context,
            Predicate<HostReport.Line> isNeeded) {
        String refused = "Nothing was changed, because not every shard has agreed. ";
        HostReport report;
        try {
            report = give(statement, terms, catalog, "", context);
        } catch (UserException e) {
            throw new UserException(e.code(), refused + "The check has not ended. " + e.getMessage(), e);
        }
        for (HostReport.Line shard : report.lines()) {
            if (shard.hasFailed()) {
                throw new UserException(DdlService.codeOf(shard.result().orElseThrow().errorCode()),
                        refused + shard.who() + " has failed: " + shard.text());
            }
        }
        for (HostReport.Line shard : report.lines()) {
            if (shard.result().isEmpty() && isNeeded.test(shard)) {
                throw shard.isStopped() ? new UserException(ErrorCode.ABORTED, refused + shard.who() + " is stopped")
                        : new UserException(ErrorCode.TIMEOUT_EXCEEDED, refused + shard.who()
                                + " has not answered in time (setting distributed_ddl_task_timeout)");
            }
        }
    }

    /** As {@link #give}, but all shards run it with exactly this catalog. Empty if it is too late for that; then nothing was logged. */
    Optional<HostReport> giveInPlace(Statement statement, OnClusterAttributes terms, Catalog catalog, String lane,
            QueryContext context) {
        return give(order(statement, terms, catalog, lane), storage().orders()::logInPlace, context);
    }

    private ClusterStatement order(Statement statement, OnClusterAttributes terms, Catalog catalog, String lane) {
        return new ClusterStatement(UUID.randomUUID().toString(), storage().nodeName(), SqlText.format(statement),
                catalog.ddlIndex(), storage().topologies().fresh().names(),
                OnClusterStatement.isForEachReplica(statement), lane, terms.attributes());
    }

    private Optional<HostReport> give(ClusterStatement order,
            BiFunction<ClusterStatement, Deadline, Optional<Long>> write,
            QueryContext context) {
        storage().context().failpoints().reach(OnClusterFailpoints.BEFORE_LOG);
        return log(order, write).map(number -> {
            storage().context().failpoints().reach(OnClusterFailpoints.AFTER_LOG);
            return await(number, order, context);
        });
    }

    private Optional<Long> log(ClusterStatement order, BiFunction<ClusterStatement, Deadline, Optional<Long>> write) {
        ClusterQueue orders = storage().orders();
        try {
            for (String shard : order.shards()) {
                if (orders.openCount(shard) >= MAX_OPEN) {
                    throw new UserException(ErrorCode.LIMIT_EXCEEDED, "Nothing was changed: shard " + shard + " has "
                            + MAX_OPEN + " ON CLUSTER statements to run. Start it, or drop its nodes");
                }
            }
            return write.apply(order, Deadline.after(storage().ticker(), LOG_TIMEOUT));
        } catch (RequestTooLargeException e) {
            throw new UserException(ErrorCode.TOO_BIG_AST,
                    "The statement is too large with the values of its subqueries. Split it into several", e);
        } catch (RetriableException e) {
            throw new UserException(ErrorCode.KEEPER_EXCEPTION,
                    "The statement was not run in any shard, and may be sent again. Cause: " + e.getMessage(), e);
        } catch (UnknownOutcomeException e) {
            throw new UserException(ErrorCode.UNFINISHED, "The statement may or may not run. Look in"
                    + " system.distributed_ddl_queue before you send it again. Cause: " + e.getMessage(), e);
        }
    }

    private HostReport await(long number, ClusterStatement order, QueryContext context) {
        Duration timeout = logged.timeout(context);
        String late = " has not finished within " + timeout.toSeconds()
                + " s (setting distributed_ddl_task_timeout), and goes on; see system.distributed_ddl_queue";
        Deadline deadline = Deadline.after(storage().ticker(), timeout);
        Retry retry = Retry.doubling(Duration.ofMillis(2), Duration.ofMillis(200));
        Map<String, ShardProgress> ended = new HashMap<>();
        for (long round = 0;; round++) {
            try {
                storage().orders()
                        .progress(number, order.shards().stream().filter(each -> !ended.containsKey(each)).toList())
                        .forEach((shard, progress) -> progress.result().ifPresent(_ -> ended.put(shard, progress)));
                // This node has seen all events from before the statement. A shard that starts later finds the statement by itself.
                HostReport report = report(order, ended, storage().topologies().current(), late);
                if (report.lines().stream().noneMatch(HostReport.Line::isLate)) {
                    return report;
                }
            } catch (RetriableException e) {
                round += 100; // the connection may come back before the deadline
            }
            if (deadline.isPassed() || !deadline.sleep(retry.pauseAfter(round / 4))) {
                return report(order, ended, storage().topologies().current(), late);
            }
            checkRunning(context);
        }
    }

    private static void checkRunning(QueryContext context) {
        try {
            context.checkRunning();
        } catch (UserException e) {
            throw new UserException(e.code(), "The statement is logged and every shard will run it; only the wait has"
                    + " ended. Cause: " + e.getMessage(), e);
        }
    }

    /** Without the shards that were dropped or emptied since. */
    private static HostReport report(ClusterStatement order, Map<String, ShardProgress> ended, Topology topology,
            String late) {
        return new HostReport(order.shards().stream().flatMap(name -> topology.find(name).stream()).map(shard -> {
            Optional<ShardProgress> progress = Optional.ofNullable(ended.get(shard.name()));
            List<String> doneBy = progress.map(ShardProgress::doneBy).orElse(List.of());
            ShardNode host = shard.nodes()
                    .stream()
                    .filter(node -> doneBy.contains(node.name()))
                    .findFirst()
                    .orElse(shard.nodes().getFirst());
            String who = "Shard " + shard.name();
            boolean isStopped = shard.liveNodes().isEmpty();
            return new HostReport.Line(who, shard.name(), host, progress.flatMap(ShardProgress::result), isStopped,
                    who + (isStopped ? " is stopped, and will run the statement when it returns" : late));
        }).toList());
    }
}
