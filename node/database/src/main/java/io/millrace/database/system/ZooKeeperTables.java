package io.millrace.database.system;

import io.millrace.coordination.zookeeper.ZooKeeperInspector;
import io.millrace.sql.access.Need;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;

/** {@code system.zookeeper}: the children of given paths below the cluster's root. And {@code system.zookeeper_connection}. */
final class ZooKeeperTables {
    /** Only these types of values are shown. Others may hold passwords: statements, their errors, or data of other programs. */
    private static final Pattern SHOWN = Pattern.compile(
            "\\{\"millrace\":\"(alive|block|ddl-applied|lease|ledger|ledger-names|log-entry|log-head|node|quorum|receipt|replica|truncation|writer)/");

    private ZooKeeperTables() {}

    static RowTable znodes(NodeFacts node, ZooKeeperInspector zooKeeper) {
        return new RowTable("zookeeper", Disclosure.GRANTED, """
                name String
                value String
                czxid Int64
                mzxid Int64
                ctime DateTime
                mtime DateTime
                version Int32
                cversion Int32
                aversion Int32
                ephemeralOwner Int64
                dataLength Int32
                numChildren Int32
                pzxid Int64
                path String
                """, (sink, scan) -> {
            // Znode names reveal the tables, partitions and parts of all users.
            scan.viewer().require(Need.global(Privilege.SELECT));
            if (node.catalog()
                    .tables()
                    .anyMatch(t -> !t.database().equals(SystemTables.DATABASE)
                            && scan.viewer().rowFilter(t.database(), t.name().name()).isPresent())) {
                throw new UserException(ErrorCode.ACCESS_DENIED, scan.viewer().user()
                        + ": Not enough privileges. system.zookeeper tells of all rows of all tables, and a row policy limits the user to some");
            }
            pathsOf(scan).forEach(path -> addChildren(zooKeeper, path, sink, scan.context()));
        });
    }

    private static List<String> pathsOf(RowTable.Scan scan) {
        Column values = scan.request()
                .predicate()
                .flatMap(predicate -> predicate.requiredValues("path"))
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                        "A query of system.zookeeper needs the condition path = '…' or path IN (…)"));
        return TextRows.of(values).stream().distinct().toList();
    }

    private static void addChildren(ZooKeeperInspector zooKeeper, String written, RowSink sink, QueryContext context) {
        String parent = ("/" + written).replaceAll("/+", "/").replaceFirst("/$", "");
        List<String> names;
        try {
            names = zooKeeper.children(parent.isEmpty() ? "/" : parent);
        } catch (IllegalArgumentException e) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "'" + written + "' is not a path in ZooKeeper: " + e.getMessage(), e);
        }
        for (String name : names) {
            context.checkRunning();
            zooKeeper.read(parent + "/" + name)
                    .ifPresent(znode -> sink.row(name, shown(znode.text()), znode.czxid(), znode.mzxid(),
                            Instant.ofEpochMilli(znode.ctimeMs()), Instant.ofEpochMilli(znode.mtimeMs()),
                            znode.version(), znode.cversion(), znode.aversion(), znode.ephemeralOwner(),
                            znode.dataLength(), znode.numChildren(), znode.pzxid(), written));
        }
    }

    /** The line of JSON, without the checksum. */
    private static String shown(String value) {
        return value.isEmpty() || SHOWN.matcher(value).lookingAt() ? value.lines().findFirst().orElse("") : "[HIDDEN]";
    }

    static RowTable connection(ZooKeeperInspector zooKeeper) {
        return new RowTable("zookeeper_connection", Disclosure.GRANTED, """
                name String
                host String
                port UInt16
                index Nullable(UInt8)
                connected_time DateTime
                session_uptime_elapsed_seconds UInt64
                is_expired UInt8
                client_id Int64
                session_timeout_ms UInt64
                """, (sink, _) -> {
            ZooKeeperInspector.Connection now = zooKeeper.connection();
            sink.row("default", now.host(), now.port(), now.index() < 0 ? null : now.index(), now.connectedAt(),
                    now.sessionAge().toSeconds(), now.isExpired(), now.sessionId(), now.sessionTimeoutMs());
        });
    }
}
