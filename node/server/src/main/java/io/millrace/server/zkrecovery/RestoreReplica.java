package io.millrace.server.zkrecovery;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.server.zkrecovery.ZkRecovery.Outcome;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SystemAction;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.replica.ReplicaPhase;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * SYSTEM RESTORE REPLICA and SYSTEM RESTORE DATABASE REPLICA: recover the whole cluster. Scripts for ClickHouse send them for every table
 * to every node, so after a recovery each succeeds once more. For any thread.
 */
public final class RestoreReplica implements StatementTask<Statement.SystemCommand> {
    public static final Set<SystemAction> ACTIONS = Set.of(SystemAction.RESTORE_REPLICA,
            SystemAction.RESTORE_DATABASE_REPLICA);
    private static final ZkRecoveryRequest ALL_NODES = new ZkRecoveryRequest(true, List.of(), Set.of(),
            Optional.empty(), ZkRecoveryChoices.NONE);
    /** How long to wait for a recovery that another statement has begun. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final ZkRecoveryNode node;
    private final ZkRecovery recovery;

    private final Set<String> answered = ConcurrentHashMap.newKeySet();

    public RestoreReplica(ZkRecoveryNode node, ZkRecovery recovery) {
        this.node = node;
        this.recovery = recovery;

    }

    @Override
    public QueryResult run(Statement.SystemCommand command, StatementCall call) {
        String subject = subject(command, call);
        if (node.adopted().isPresent() && !hasLostALog() && answered.add(subject)) {
            return call.done();
        }
        Outcome outcome = recover(call.context());
        if (outcome == Outcome.SOUND || (outcome == Outcome.RECOVERED_BEFORE && !node.restart().isBegun())) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Replica must be readonly: ZooKeeper has all of " + subject + ", so there is nothing to restore");
        }
        return call.done();
    }

    private boolean hasLostALog() {
        return node.fence().rescue().isOn() || node.replicas()
                .all()
                .stream()
                .anyMatch(replica -> replica.view().phase() == ReplicaPhase.GONE);
    }

    private String subject(Statement.SystemCommand command, StatementCall call) {
        if (command.target() == null) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "SYSTEM " + command.action().words() + " needs a name");
        }
        if (command.action() == SystemAction.RESTORE_DATABASE_REPLICA) {
            return "database " + node.catalog().get().requireDatabase(command.target().name()).name();
        }
        TableEntry table = node.catalog().get().require(call.fullName(command.target()));
        if (!table.kind().has(TableKind.Feature.REPLICA)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Table " + table.name() + " is not replicated");
        }
        return "table " + table.name();
    }

    private Outcome recover(QueryContext context) {
        ZkRecoveryListener notices = new ZkRecoveryListener() {
            @Override
            public void plan(List<NodeState> nodes, List<String> lines, List<String> warnings) {
                warnings.forEach(context::notice);
            }

            @Override
            public void step(String done) {
                // The steps are already in the server's log.
            }
        };
        Deadline deadline = Deadline.after(Ticker.SYSTEM, TIMEOUT);
        Retry retry = Retry.doubling(Duration.ofMillis(100), Duration.ofSeconds(2));
        while (true) {
            try {
                return recovery.run(ALL_NODES, notices);
            } catch (UserException e) {

                context.checkRunning();
                if (e.code() != ErrorCode.ABORTED || !retry.pause(deadline)) {
                    throw e;
                }
            }
        }
    }
}
