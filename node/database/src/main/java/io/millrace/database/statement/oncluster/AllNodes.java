package io.millrace.database.statement.oncluster;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.ddl.DdlResult;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.ShardNode;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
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
import io.millrace.storage.call.PeerCall;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.call.PeerLostException;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A statement that acts on one node, with ON CLUSTER: all live nodes run it at once. A stopped node does not run it later.
 *
 * @param tasks run it on this node
 */
public record AllNodes(LoggedDdl logged, StatementTasks tasks) implements StatementTask<Statement> {

    private static final String SERVICE = "statement";
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration POLL = Duration.ofMillis(100);
    /** One node does them for all. */
    private static final Set<SystemAction> OF_CLUSTER = Set.of(SystemAction.SEEK, SystemAction.DROP_REPLICA,
            SystemAction.FLUSH_DISTRIBUTED, SystemAction.RESTORE_REPLICA, SystemAction.RESTORE_DATABASE_REPLICA);
    /** One node does them for its shard. */
    private static final Set<SystemAction> OF_SHARD = Set.of(SystemAction.REPLAY_DEAD_LETTERS,
            SystemAction.FLUSH_OUTBOX,
            SystemAction.REFRESH_VIEW, SystemAction.STOP_REPLICATED_VIEW, SystemAction.START_REPLICATED_VIEW);

    /** Runs the statements that other nodes send. */
    public static void serve(PeerCalls calls, QueryService statements, Ticker ticker) {
        calls.serve(SERVICE, call -> {
            NodeStatement sent = NodeStatement.decode(call.receive(Deadline.after(ticker, CONNECT_TIMEOUT)));
            call.send(Answer.of(statements.execute(sent.request(new ClientLink() {
                @Override
                public void started(QueryContext context) {
                    call.onBroken(context::cancel);
                }
            }))).encode());
        });
    }

    @Override
    public boolean takes(Statement statement, QueryContext context) {
        return OnClusterStatement.isOnCluster(statement) && switch (statement) {
            case Statement.SystemCommand _ -> true;
            case Statement.Kill kill ->
                kill.target() == Statement.KillTarget.QUERY || (kill.mode() == Statement.KillMode.TEST
                        && !desk().isOneShard());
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
        List<Shard> shards = desk().storage()
                .topologies()
                .known()
                .filter(_ -> !desk().storage().rescue().isOn())
                .map(topology -> topology.withEmptied().toList())
                .orElse(List.of());
        if (shards.stream().mapToInt(shard -> shard.nodes().size()).sum() <= 1 || isOneOf(OF_CLUSTER, statement)) {
            return tasks.run(statement, call);
        }
        boolean isOfShard = isOneOf(OF_SHARD, statement)
                || (statement instanceof Statement.Kill kill && kill.target() == Statement.KillTarget.MUTATION);
        List<Visit> visits = shards.stream()
                .flatMap(shard -> (isOfShard ? Stream.of(standingFor(shard)) : shard.nodes().stream())
                        .map(node -> new Visit(shard.name(), node)))
                .toList();
        try {
            visit(visits, statement, call);
        } finally {
            visits.forEach(Visit::close);
        }
        return answer(visits, call);
    }

    private ShardNode standingFor(Shard shard) {
        return shard.nodes()
                .stream()
                .min(Comparator.comparing((ShardNode node) -> !isHere(node))
                        .thenComparing(node -> node.live().isEmpty()))
                .orElseThrow();
    }

    private boolean isHere(ShardNode node) {
        return node.name().equals(desk().storage().nodeName());
    }

    private void visit(List<Visit> visits, Statement statement, StatementCall call) {
        QueryContext context = call.context();
        StorageServices storage = desk().storage();
        Deadline deadline = Deadline.after(storage.ticker(), logged.timeout(context));
        byte[] message = new NodeStatement(SqlText.format(statement), context.principal(), context.currentDatabase(),
                context.queryId(), context.settings(), OnClusterAttributes.parametersOf(statement, context)).encode();
        for (Visit visit : visits) {
            visit.node.live()
                    .filter(_ -> !isHere(visit.node))
                    .ifPresent(node -> visit.attempt(() -> {
                        PeerCall opened = storage.calls()
                                .open(node, SERVICE, Deadline.after(storage.ticker(), CONNECT_TIMEOUT));
                        visit.call = opened;
                        opened.send(message);
                        return Optional.empty();
                    }));
        }
        visits.stream()
                .filter(visit -> isHere(visit.node))
                .forEach(visit -> visit.attempt(() -> Optional.of(Answer.of(tasks.run(statement, call)))));
        for (Visit visit : visits) {
            PeerCall opened = visit.call;
            for (boolean isLast = false; opened != null && visit.result.isEmpty() && !isLast;) {
                context.checkRunning();
                isLast = deadline.isPassed();
                visit.attempt(() -> opened.poll(Deadline.after(storage.ticker(), POLL)).map(Answer::decode));
            }
        }
    }

    private QueryResult answer(List<Visit> visits, StatementCall call) {
        HostReport report = new HostReport(visits.stream().map(Visit::line).toList());
        List<String> columns = visits.stream()
                .map(visit -> visit.answer.columns())
                .max(Comparator.comparingInt(List::size))
                .orElseThrow();
        if (columns.isEmpty()) {
            return report.answer(call, logged.tables());
        }
        var _ = report.judge(call.context());
        List<List<String>> rows = new ArrayList<>();
        for (Visit visit : visits) {
            visit.answer.rows().forEach(row -> rows.add(followedBy(row, visit.node.name())));
            if (!visit.result.equals(Optional.of(DdlResult.OK))) {
                List<String> row = new ArrayList<>(Collections.nCopies(columns.size() - 1, ""));
                row.add(visit.line().text());
                rows.add(followedBy(row, visit.node.name()));
            }
        }
        return call.texts(followedBy(columns, "host"), rows);
    }

    private static List<String> followedBy(List<String> texts, String last) {
        return Stream.concat(texts.stream(), Stream.of(last)).toList();
    }

    /** The statement on one node. Owned by the statement's thread. */
    private static final class Visit {

        private final String shard;
        private final ShardNode node;
        private @Nullable PeerCall call;
        private Optional<DdlResult> result = Optional.empty();
        private Answer answer = new Answer(List.of(), List.of());

        Visit(String shard, ShardNode node) {
            this.shard = shard;
            this.node = node;
        }

        void attempt(Supplier<Optional<Answer>> step) {
            try {
                step.get().ifPresent(given -> {
                    answer = given;
                    result = Optional.of(DdlResult.OK);
                });
            } catch (UserException | RetriableException e) {
                result = Optional.of(new DdlResult(UserErrors.of(e).code().number(), String.valueOf(e.getMessage())));
            } catch (PeerLostException e) {
                result = Optional.of(new DdlResult(ErrorCode.NETWORK_ERROR.number(), String.valueOf(e.getMessage())));
            }
        }

        HostReport.Line line() {
            String who = "Node " + node.name();
            return new HostReport.Line(who, shard, node, result, node.live().isEmpty(),
                    who + (node.live().isEmpty() ? " is stopped, and does not get the statement"
                            : " has not answered within distributed_ddl_task_timeout"));
        }

        void close() {
            if (call != null) {
                call.close();
            }
        }
    }

    private static boolean isOneOf(Set<SystemAction> actions, Statement statement) {
        return statement instanceof Statement.SystemCommand command && actions.contains(command.action());
    }

    private static Statement forOneNode(Statement statement) {
        return switch (statement) {
            case Statement.SystemCommand s ->
                new Statement.SystemCommand(s.action(), s.target(), s.argument(), null, s.modifiers(), s.seek());
            case Statement.Kill s -> new Statement.Kill(s.target(), null, s.where(), s.mode());
            case DdlStatement.Truncate s -> new DdlStatement.Truncate(s.ifExists(), s.name(), null, s.sync());
            default -> throw new IllegalArgumentException("not taken: " + statement.getClass().getSimpleName());
        };
    }

    private OnClusterContext desk() {
        return new OnClusterContext(logged);
    }
}
