package io.millrace.database.statement.oncluster;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.ddl.DdlResult;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.ShardNode;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.session.ClientLink;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.QueryService;
import io.millrace.database.session.TemporaryTable;
import io.millrace.database.session.UserErrors;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.StatementTasks;
import io.millrace.database.statement.define.LoggedDdl;
import io.millrace.database.statement.oncluster.NodeStatement.Answer;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SystemAction;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.call.FanOut;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.call.PeerLostException;
import io.millrace.storage.call.Replies;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A statement that acts on one node, with ON CLUSTER: all live nodes run it at once. A stopped node does not run it later.
 *
 * @param tasks run it on this node
 */
public record AllNodes(LoggedDdl logged, StatementTasks tasks) implements StatementTask<Statement> {

    /** Commands that one node runs for the whole cluster. */
    private static final Set<SystemAction> OF_CLUSTER = Set.of(SystemAction.SEEK, SystemAction.DROP_REPLICA,
            SystemAction.FLUSH_DISTRIBUTED, SystemAction.RESTORE_REPLICA, SystemAction.RESTORE_DATABASE_REPLICA,
            SystemAction.START_SHARD_REBALANCE, SystemAction.STOP_SHARD_REBALANCE, SystemAction.ANSWER_MIRROR,
            SystemAction.PRUNE_MIRROR, SystemAction.VERIFY_MIRROR);
    /** Commands that one node runs for its whole shard. */
    private static final Set<SystemAction> OF_SHARD = Set.of(SystemAction.REPLAY_DEAD_LETTERS,
            SystemAction.FLUSH_OUTBOX,
            SystemAction.REFRESH_VIEW, SystemAction.STOP_REPLICATED_VIEW, SystemAction.START_REPLICATED_VIEW);

    /** Runs the statements that other nodes send. */
    public static void serve(PeerCalls calls, QueryService statements) {
        NodeStatement.SERVICE.serve(calls,
                (sent, call) -> call.send(Answer.of(statements.execute(sent.request(new ClientLink() {
                    @Override
                    public void started(QueryContext context) {
                        call.raw().onBroken(context::cancel);
                    }
                })))));
    }

    @Override
    public boolean takes(Statement statement, QueryContext context) {
        return OnClusterStatement.isOnCluster(statement) && switch (statement) {
            case Statement.SystemCommand _ -> true;
            case Statement.Kill kill ->
                kill.target() == Statement.KillTarget.QUERY || (kill.mode() == Statement.KillMode.TEST
                        && !logged.storage().isOneShard());
            case DdlStatement.Truncate truncate -> !TemporaryTable.isTargetOf(truncate, context)
                    && isOfNode(truncate.name().inDatabase(context.currentDatabase()));
            default -> false;
        };
    }

    private boolean isOfNode(QualifiedName name) {
        Catalog catalog = logged.catalog().catalog();
        return catalog.attached(name)
                .map(table -> table.innerTable().flatMap(catalog::attached).orElse(table))
                .filter(table -> table.kind() == TableKind.MEMORY || table.kind() == TableKind.FILE)
                .isPresent();
    }

    @Override
    public QueryResult run(Statement written, StatementCall call) {
        Statement statement = forOneNode(written);
        List<Shard> shards = logged.storage()
                .topologies()
                .known()
                .filter(_ -> !logged.storage().rescue().isOn())
                .map(topology -> topology.withEmptied().toList())
                .orElse(List.of());
        if (shards.stream().mapToInt(shard -> shard.nodes().size()).sum() <= 1 || isOneOf(OF_CLUSTER, statement)
                || (statement instanceof Statement.SystemCommand command
                        && command.modifiers().contains("PERMANENTLY"))) {
            return tasks.run(statement, call);
        }
        boolean isOfShard = isOneOf(OF_SHARD, statement)
                || (statement instanceof Statement.Kill kill && kill.target() == Statement.KillTarget.MUTATION);
        Map<ShardNode, String> shardsByNode = new LinkedHashMap<>();
        shards.forEach(shard -> (isOfShard ? List.of(standingFor(shard)) : shard.nodes())
                .forEach(node -> shardsByNode.put(node, shard.name())));
        Replies<Answer> replies = runOn(shardsByNode.keySet(), statement, call);
        return answer(
                shardsByNode.entrySet().stream().map(each -> line(each.getValue(), each.getKey(), replies)).toList(),
                replies, call);
    }

    private ShardNode standingFor(Shard shard) {
        return shard.nodes()
                .stream()
                .min(Comparator.comparing((ShardNode node) -> !isHere(node))
                        .thenComparing(node -> node.live().isEmpty()))
                .orElseThrow();
    }

    private boolean isHere(ShardNode node) {
        return node.name().equals(logged.storage().nodeName());
    }

    /** This node runs the statement on the calling thread, while the others work. */
    private Replies<Answer> runOn(Set<ShardNode> nodes, Statement statement, StatementCall call) {
        QueryContext context = call.context();
        StorageServices storage = logged.storage();
        Deadline deadline = Deadline.after(storage.ticker(), logged.timeout(context));
        NodeStatement message = new NodeStatement(SqlText.format(statement), context.principal(),
                context.currentDatabase(), context.queryId(), context.settings(),
                OnClusterAttributes.parametersOf(statement, context));
        Map<String, Answer> answers = new HashMap<>();
        Map<String, RuntimeException> failures = new HashMap<>();
        try (var others = new FanOut<>(NodeStatement.SERVICE, storage.calls(), context::checkRunning, (_, _) -> {})) {
            others.open(nodes.stream().filter(node -> !isHere(node)).flatMap(node -> node.live().stream()).toList(),
                    _ -> message);
            if (nodes.stream().anyMatch(this::isHere)) {
                try {
                    answers.put(storage.nodeName(), Answer.of(tasks.run(statement, call)));
                } catch (UserException | RetriableException | PeerLostException e) {
                    failures.put(storage.nodeName(), e);
                }
            }
            Replies<Answer> replies = others.await(deadline, (_, _) -> false);
            answers.putAll(replies.answers());
            failures.putAll(replies.failures());
        }
        return new Replies<>(answers, failures);
    }

    private static HostReport.Line line(String shard, ShardNode node, Replies<Answer> replies) {
        Optional<DdlResult> result = replies.answers().containsKey(node.name()) ? Optional.of(DdlResult.OK)
                : Optional.ofNullable(replies.failures().get(node.name()))
                        .filter(_ -> !replies.isLate(node.name()))
                        .map(e -> new DdlResult(
                                (e instanceof PeerLostException ? ErrorCode.NETWORK_ERROR : UserErrors.of(e).code())
                                        .number(),
                                String.valueOf(e.getMessage())));
        String who = "Node " + node.name();
        return new HostReport.Line(who, shard, node, result, node.live().isEmpty(),
                who + (node.live().isEmpty() ? " is stopped, and does not get the statement"
                        : " has not answered within distributed_ddl_task_timeout"));
    }

    private QueryResult answer(List<HostReport.Line> lines, Replies<Answer> replies, StatementCall call) {
        HostReport report = new HostReport(lines);
        List<String> columns = replies.answers()
                .values()
                .stream()
                .map(Answer::columns)
                .max(Comparator.comparingInt(List::size))
                .orElse(List.of());
        if (columns.isEmpty()) {
            return report.answer(call);
        }
        var _ = report.judge(call.context());
        List<List<String>> rows = new ArrayList<>();
        for (HostReport.Line line : lines) {
            String node = line.node().name();
            replies.answers()
                    .getOrDefault(node, Answer.NONE)
                    .rows()
                    .forEach(row -> rows.add(followedBy(row.cells(), node)));
            if (!replies.answers().containsKey(node)) {
                List<String> row = new ArrayList<>(Collections.nCopies(columns.size() - 1, ""));
                row.add(line.text());
                rows.add(followedBy(row, node));
            }
        }
        return call.texts(followedBy(columns, "host"), rows);
    }

    private static List<String> followedBy(List<String> texts, String last) {
        return Stream.concat(texts.stream(), Stream.of(last)).toList();
    }

    private static boolean isOneOf(Set<SystemAction> actions, Statement statement) {
        return statement instanceof Statement.SystemCommand command && actions.contains(command.action());
    }

    private static Statement forOneNode(Statement statement) {
        return switch (statement) {
            case Statement.SystemCommand s -> s.withoutCluster();
            case Statement.Kill s -> new Statement.Kill(s.target(), null, s.where(), s.mode());
            case DdlStatement.Truncate s -> new DdlStatement.Truncate(s.ifExists(), s.name(), null, s.sync());
            default -> throw new IllegalArgumentException("not taken: " + statement.getClass().getSimpleName());
        };
    }
}
