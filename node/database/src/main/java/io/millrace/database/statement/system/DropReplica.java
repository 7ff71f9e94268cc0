package io.millrace.database.statement.system;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.ddl.NodeRemoval;
import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.replica.ReplicaRegistry;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Znodes;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.mergetree.MergeTreeDefinition;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;
import io.millrace.storage.replica.TableReplica;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** SYSTEM DROP REPLICA. It changes only ZooKeeper, and may be repeated until it has succeeded. Any thread. */
public record DropReplica(Supplier<Catalog> catalog,
        StorageServices storage) implements StatementTask<Statement.SystemCommand> {
    private static final Logger LOG = LoggerFactory.getLogger(DropReplica.class);
    private static final String FORCE = "FORCE";

    @Override
    public QueryResult run(Statement.SystemCommand command, StatementCall call) {
        String replica = command.argument();
        if (replica == null) {
            throw syntaxError();
        }
        if (replica.isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The replica name is empty");
        }
        try {
            List<ReplicaRegistry> tables = paths(command, call.context().currentDatabase()).stream()
                    .map(path -> new ReplicaRegistry(znodes(), path))
                    .toList();
            drop(replica, tables, command.target() == null,
                    new ShardDeparture(storage, catalog.get(), command.modifiers().contains(FORCE),
                            call.context()::notice));
            if (command.target() == null) {
                storage.topologies().forgetDropped();
            }
            return call.done();
        } catch (RetriableException e) {
            throw new UserException(ErrorCode.KEEPER_EXCEPTION,
                    "Replica " + replica + " may not be dropped yet; repeat the statement. Cause: " + e.getMessage(),
                    e);
        } catch (ConflictException e) {
            throw new UserException(ErrorCode.TABLE_WAS_NOT_DROPPED,
                    "Cannot drop replica " + replica + ": " + e.getMessage(), e);
        }
    }

    private void drop(String replica, List<ReplicaRegistry> tables, boolean withNode, ShardDeparture departure) {
        List<String> nodes = tables.stream()
                .flatMap(table -> table.find(replica).stream())
                .map(found -> found.state().node())
                .distinct()
                .toList();
        NodeRemoval removal = new NodeRemoval(znodes());
        if (nodes.isEmpty() && !(withNode && knownNodes().contains(replica))) {
            if (departure.giveUpAwayShardsOf(replica)) {
                return;
            }
            throw unknown(replica, withNode);
        }
        if (nodes.isEmpty()) {
            removal.requireStopped(replica);
            departure.release(replica);
            dropNode(replica, tables, removal);
            return;
        }
        nodes.forEach(removal::requireStopped);
        if (withNode) {
            nodes.forEach(departure::release);
            // Remove the node first: a repeated statement can tell which node is meant only by its replicas.
            nodes.forEach(removal::remove);
        }
        tables.forEach(table -> table.removeStopped(replica));
        LOG.info("Dropped replica {}; it belonged to {}", replica, nodes);
    }

    /** Its replicas may have another name than the node. They go first: a repeated statement recognizes the node only by its fence. */
    private static void dropNode(String node, List<ReplicaRegistry> tables, NodeRemoval removal) {
        for (ReplicaRegistry table : tables) {
            table.list()
                    .stream()
                    .filter(each -> each.state().node().equals(node))
                    .forEach(each -> table.removeStopped(each.replica()));
        }
        removal.remove(node);
        LOG.info("Dropped node {}", node);
    }

    private List<String> knownNodes() {
        return KnownWriter.list(znodes()).stream().map(KnownWriter::node).toList();
    }

    private UserException unknown(String replica, boolean withNode) {
        if (!withNode) {
            return new UserException(ErrorCode.NO_SUCH_REPLICA, "There is no replica '" + replica
                    + "' to drop from there; see replica_is_active in system.replicas");
        }
        List<String> live = Members.live(znodes()).stream().map(NodeInfo::name).toList();
        return new UserException(ErrorCode.NO_SUCH_REPLICA, "There is no node '" + replica
                + "', and no replica of that name in this shard. The stopped nodes are "
                + knownNodes().stream().filter(node -> !live.contains(node)).toList());
    }

    private List<TablePath> paths(Statement.SystemCommand command, String currentDatabase) {
        QualifiedName target = command.target();
        String form = String.join(" ", command.modifiers());
        if (target == null && (form.isEmpty() || form.equals(FORCE))) {
            return pathsOf(catalog.get().storedTables());
        }
        if (target == null || (target.database() != null && !form.equals("FROM TABLE"))) {
            throw syntaxError();
        }
        return switch (form) {
            case "FROM TABLE" -> List.of(pathOf(catalog.get().require(target.inDatabase(currentDatabase)))
                    .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                            "Table " + target + " is not replicated")));
            case "FROM DATABASE" -> {
                catalog.get().requireDatabase(target.name());
                yield pathsOf(catalog.get().storedTables().filter(table -> table.database().equals(target.name())));
            }
            case "FROM ZKPATH" -> List.of(tableAt(target.name()));
            default -> throw syntaxError();
        };
    }

    private List<TablePath> pathsOf(Stream<TableEntry> tables) {
        return tables.flatMap(table -> pathOf(table).stream()).toList();
    }

    /** A detached table has no open replica. */
    private Optional<TablePath> pathOf(TableEntry table) {
        return storage.replicas()
                .find(table.uuid())
                .or(() -> storage.replicas().find(Outbox.idOf(table.uuid())))
                .map(TableReplica::path)
                .or(() -> MergeTreeDefinition.path(table, storage.macros()));
    }

    private TablePath tableAt(String text) {
        String problem = "There is no table at '" + text + "'; see zookeeper_path in system.replicas";
        try {
            TablePath path = new TablePath(text.endsWith("/") ? text.substring(0, text.length() - 1) : text);
            if (!znodes().exists(path.replicas())) {
                throw new UserException(ErrorCode.TABLE_WAS_NOT_DROPPED, problem);
            }
            return path;
        } catch (IllegalArgumentException e) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, problem, e);
        }
    }

    private Znodes znodes() {
        return storage.context().znodes();
    }

    private static UserException syntaxError() {
        return new UserException(ErrorCode.SYNTAX_ERROR,
                "Syntax error: expected SYSTEM DROP REPLICA 'name' [FORCE | FROM TABLE t | FROM DATABASE d | FROM ZKPATH 'path']");
    }
}
