package io.millrace.database.statement.need;

import io.millrace.catalog.definition.Catalog;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SystemAction;
import java.util.Objects;
import java.util.stream.Stream;

/** SYSTEM commands. One that names no table acts on all, and needs its privilege on all. */
public final class SystemNeeds {
    private SystemNeeds() {}

    static void check(Statement.SystemCommand command, RequestScope scope) {
        QualifiedName name = command.target();
        Privilege privilege = privilegeOf(command.action());
        if (isAboutFolder(command.action())) {
            return; // the grants depend on the objects, and on the steps of the plan
        }
        if (name == null || privilege.level() == Privilege.Level.GLOBAL
                || command.action().words().matches(".* (VIEWS|REPLICAS|BACKGROUND)")) {
            scope.require(GrantTarget.ALL, privilege);
        } else if (command.action() == SystemAction.VERIFY_MIRROR) {
            GrantTarget target = namesDatabase(name, scope.full(name), scope.catalog(), scope.principal())
                    ? GrantTarget.database(name.name())
                    : scope.target(name);
            scope.require(target, privilege);
            if (!command.modifiers().isEmpty()) {
                Stream.of(Privilege.INSERT, Privilege.ALTER_DELETE, Privilege.ALTER_DROP_COLUMN)
                        .forEach(each -> scope.require(target, each));
            }
        } else if (command.action() == SystemAction.DROP_REPLICA) {
            scope.require(switch (String.join(" ", command.modifiers())) {
                case "FROM TABLE" -> scope.target(name);
                case "FROM DATABASE" -> GrantTarget.database(name.name());
                default -> GrantTarget.ALL;
            }, privilege);
        } else if (command.action().words().contains(" DATABASE ")) {
            scope.require(GrantTarget.database(name.name()), privilege);
        } else if (privilege == Privilege.SYSTEM_BACKGROUND) {
            boolean isView = scope.may(name, Privilege.SHOW_TABLES)
                    && scope.entry(name).filter(table -> table.kind().isView()).isPresent();
            scope.require(name, isView ? Privilege.SYSTEM_VIEWS : Privilege.SYSTEM_STREAMING_ENGINES);
        } else if (privilege == Privilege.SYSTEM_MERGES || privilege == Privilege.SYSTEM_TTL_MERGES) {
            AlterNeeds.holdersOfRows(name, scope).forEach(table -> scope.require(table, privilege));
        } else {
            scope.require(name, privilege);
        }
        // Whichever table they name, these recover the whole cluster.
        if (command.action() == SystemAction.RESTORE_REPLICA
                || command.action() == SystemAction.RESTORE_DATABASE_REPLICA) {
            scope.require(GrantTarget.ALL, Privilege.SYSTEM_RECOVER);
        }
    }

    private static boolean isAboutFolder(SystemAction action) {
        return action == SystemAction.APPLY_FOLDER || isRead(action);
    }

    /** Whether the command changes nothing, so that a read-only user may send it. */
    static boolean isRead(SystemAction action) {
        return action == SystemAction.PLAN_FOLDER || action == SystemAction.PULL_FOLDER;
    }

    /** Whether the name after SYSTEM VERIFY MIRROR means a database. A table of the current database comes first. */
    public static boolean namesDatabase(QualifiedName written, QualifiedName asTable, Catalog catalog, Principal user) {
        return written.database() == null && user.maySee(written.name()) && catalog.database(written.name()).isPresent()
                && !(catalog.entry(asTable).isPresent()
                        && user.maySee(Objects.requireNonNull(asTable.database()), asTable.name()));
    }

    private static Privilege privilegeOf(SystemAction action) {
        return switch (action) {
            case STOP, START, PAUSE, CANCEL, REFRESH, STOP_ALL_BACKGROUND, START_ALL_BACKGROUND, PAUSE_ALL_BACKGROUND,
                    CANCEL_ALL_BACKGROUND, REFRESH_ALL_BACKGROUND ->
                Privilege.SYSTEM_BACKGROUND;
            case STOP_VIEW, STOP_VIEWS, STOP_REPLICATED_VIEW, START_VIEW, START_VIEWS, START_REPLICATED_VIEW,
                    PAUSE_VIEW,
                    PAUSE_VIEWS, CANCEL_VIEW, REFRESH_VIEW, WAIT_VIEW ->
                Privilege.SYSTEM_VIEWS;
            case ANSWER_MIRROR -> Privilege.ALTER_DROP_COLUMN;
            case PRUNE_MIRROR -> Privilege.ALTER_DELETE;
            case VERIFY_MIRROR -> Privilege.SELECT;
            case PLAN_FOLDER, APPLY_FOLDER, PULL_FOLDER -> Privilege.SHOW_COLUMNS;
            case SEEK -> Privilege.SYSTEM_SEEK_CONSUMERS;
            case REPLAY_DEAD_LETTERS -> Privilege.SYSTEM_REPLAY_DEAD_LETTERS;
            case START_SHARD_REBALANCE, STOP_SHARD_REBALANCE -> Privilege.SYSTEM_REBALANCE;
            case STOP_MERGES, START_MERGES -> Privilege.SYSTEM_MERGES;
            case STOP_TTL_MERGES, START_TTL_MERGES -> Privilege.SYSTEM_TTL_MERGES;
            case STOP_CLEANUP, START_CLEANUP -> Privilege.SYSTEM_CLEANUP;
            case STOP_DISTRIBUTED_SENDS, START_DISTRIBUTED_SENDS -> Privilege.SYSTEM_DISTRIBUTED_SENDS;
            case STOP_FETCHES, START_FETCHES -> Privilege.SYSTEM_FETCHES;
            case STOP_LISTEN, START_LISTEN -> Privilege.SYSTEM_LISTEN;
            case STOP_MOVES, START_MOVES -> Privilege.SYSTEM_MOVES;
            case STOP_PULLING_REPLICATION_LOG, START_PULLING_REPLICATION_LOG ->
                Privilege.SYSTEM_PULLING_REPLICATION_LOG;
            case STOP_REPLICATED_SENDS, START_REPLICATED_SENDS -> Privilege.SYSTEM_REPLICATED_SENDS;
            case STOP_REPLICATION_QUEUES, START_REPLICATION_QUEUES -> Privilege.SYSTEM_REPLICATION_QUEUES;
            case DROP_DNS_CACHE, CLEAR_DNS_CACHE -> Privilege.SYSTEM_DROP_DNS_CACHE;
            case DROP_FORMAT_SCHEMA_CACHE, DROP_FORMAT_SCHEMA_CACHE_FOR_PROTOBUF, CLEAR_FORMAT_SCHEMA_CACHE ->
                Privilege.SYSTEM_DROP_FORMAT_SCHEMA_CACHE;
            case DROP_FILESYSTEM_CACHE, CLEAR_FILESYSTEM_CACHE -> Privilege.SYSTEM_DROP_FILESYSTEM_CACHE;
            case DROP_MARK_CACHE, CLEAR_MARK_CACHE -> Privilege.SYSTEM_DROP_MARK_CACHE;
            case DROP_UNCOMPRESSED_CACHE, CLEAR_UNCOMPRESSED_CACHE -> Privilege.SYSTEM_DROP_UNCOMPRESSED_CACHE;
            case DROP_COMPILED_EXPRESSION_CACHE -> Privilege.SYSTEM_DROP_COMPILED_EXPRESSION_CACHE;
            case DROP_QUERY_CACHE -> Privilege.SYSTEM_DROP_QUERY_CACHE;
            case DROP_QUERY_CONDITION_CACHE, CLEAR_QUERY_CONDITION_CACHE -> Privilege.SYSTEM_DROP_QUERY_CONDITION_CACHE;
            case DROP_SCHEMA_CACHE -> Privilege.SYSTEM_DROP_SCHEMA_CACHE;
            case DROP_REPLICA, DROP_DATABASE_REPLICA -> Privilege.SYSTEM_DROP_REPLICA;
            case ENABLE_FAILPOINT, DISABLE_FAILPOINT, WAIT_FAILPOINT -> Privilege.SYSTEM_FAILPOINT;
            case FLUSH_ASYNC_INSERT_QUEUE -> Privilege.SYSTEM_FLUSH_ASYNC_INSERT_QUEUE;
            case FLUSH_DISTRIBUTED -> Privilege.SYSTEM_FLUSH_DISTRIBUTED;
            case FLUSH_OUTBOX -> Privilege.INSERT; // which sends what waits, too
            case FLUSH_LOGS -> Privilege.SYSTEM_FLUSH_LOGS;
            case KILL, SHUTDOWN -> Privilege.SYSTEM_SHUTDOWN;
            case RELOAD_CONFIG -> Privilege.SYSTEM_RELOAD_CONFIG;
            case RELOAD_USERS -> Privilege.SYSTEM_RELOAD_USERS;
            case RELOAD_DICTIONARY, RELOAD_DICTIONARIES -> Privilege.SYSTEM_RELOAD_DICTIONARY;
            case RESTART_REPLICA, RESTART_REPLICAS -> Privilege.SYSTEM_RESTART_REPLICA;
            case RESTORE_REPLICA -> Privilege.SYSTEM_RESTORE_REPLICA;
            case RESTORE_DATABASE_REPLICA -> Privilege.SYSTEM_RESTORE_DATABASE_REPLICA;
            case SYNC_REPLICA -> Privilege.SYSTEM_SYNC_REPLICA;
            case SYNC_DATABASE_REPLICA -> Privilege.SYSTEM_SYNC_DATABASE_REPLICA;
            case SYNC_FILE_CACHE -> Privilege.SYSTEM_SYNC_FILE_CACHE;
            case UNFREEZE -> Privilege.SYSTEM_UNFREEZE;
            case WAIT_LOADING_PARTS -> Privilege.SYSTEM_WAIT_LOADING_PARTS;
        };
    }
}
