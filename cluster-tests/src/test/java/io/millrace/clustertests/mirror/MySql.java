package io.millrace.clustertests.mirror;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A MySQL server with its default settings, and the database {@code shop}. */
final class MySql implements SourceDatabase {
    private final Path bin = Programs.require("mysql/bin");
    private final int port;
    private final String bootstrap;

    MySql(Cluster cluster, String... options) throws IOException, InterruptedException {
        port = cluster.freePorts().http();
        bootstrap = cluster.bootstrap();
        List<String> server = List.of(bin.resolve("mysqld").toString(), "--no-defaults",
                "--user=" + System.getProperty("user.name"),
                "--datadir=" + cluster.directory().resolve("mysql"));
        var _ = Programs.run(Stream.concat(server.stream(), Stream.of("--initialize-insecure")).toList(), "");
        cluster.program("mysql",
                Stream.of(server, List.of("--port=" + port, "--bind-address=" + Programs.HOST,
                        "--socket=mysql.sock", "--mysqlx=OFF", "--default-time-zone=+00:00"), List.of(options))
                        .flatMap(List::stream)
                        .toList())
                .start();
        Await.until("MySQL answers", Programs.TIMEOUT,
                () -> send("CREATE DATABASE shop; SELECT 1").strip().equals("1"));
    }

    private String send(String sql) throws IOException, InterruptedException {
        return Programs.run(
                List.of(bin.resolve("mysql").toString(), "--no-defaults", "--host=" + Programs.HOST, "--port=" + port,
                        "--user=root", "--batch", "--raw", "--skip-column-names", "--default-character-set=utf8mb4"),
                sql);
    }

    @Override
    public void run(String sql) throws IOException, InterruptedException {
        var _ = send("USE shop; " + sql);
    }

    @Override
    public Map<String, List<SourceColumn>> tables() throws IOException, InterruptedException {
        Map<String, List<SourceColumn>> tables = new TreeMap<>();
        send("SELECT table_name, column_name, data_type FROM information_schema.columns WHERE table_schema = 'shop' ORDER BY ordinal_position")
                .lines()
                .map(line -> line.split("\t", -1))
                .forEach(row -> tables.computeIfAbsent(row[0], _ -> new ArrayList<>()).add(column(row[1], row[2])));
        return tables;
    }

    private static SourceColumn column(String name, String type) {
        return new SourceColumn(name, switch (type) {
            case "tinyint", "int", "bigint" -> Kind.INTEGER;
            case "decimal", "double" -> Kind.NUMBER;
            case "date" -> Kind.DATE;
            case "datetime", "timestamp" -> Kind.TIMESTAMP;
            case "time" -> Kind.TIME;
            case "binary" -> Kind.BYTES;
            default -> Kind.TEXT;
        }, false, type.equals("binary") ? "lower(hex(`" + name + "`))"
                : type.equals("json") ? "CAST(`" + name + "` AS char)" : "`" + name + "`");
    }

    @Override
    public Map<String, List<String>> rows(Map<String, List<SourceColumn>> tables)
            throws IOException, InterruptedException {
        StringBuilder sql = new StringBuilder();
        tables.forEach((table, columns) -> sql.append(columns.stream()
                .map(SourceColumn::expression)
                .collect(Collectors.joining(", ", "SELECT '" + table + "', JSON_ARRAY(",
                        ") FROM shop.`" + table + "`;\n"))));
        return SourceDatabase.byTable(send(sql.toString()));
    }

    @Override
    public Map<String, String> connector(String name) {
        return Map.of("connector.class", "io.debezium.connector.mysql.MySqlConnector", "database.hostname",
                Programs.HOST,
                "database.port", Integer.toString(port), "database.user", "root", "database.password", "",
                "database.server.id", Integer.toString(name.hashCode() & 0xffffff), "database.include.list", "shop",
                "schema.history.internal.kafka.bootstrap.servers", bootstrap, "schema.history.internal.kafka.topic",
                "history-" + name,
                "include.schema.changes", "false");
    }

    @Override
    public String readOnlyLogin() throws IOException, InterruptedException {
        run("CREATE USER reader IDENTIFIED BY '" + PASSWORD
                + "'; GRANT SELECT ON shop.* TO reader; GRANT REPLICATION CLIENT, REPLICATION SLAVE ON *.* TO reader");
        return "engine = 'mysql', host = '" + Programs.HOST + "', port = " + port + ", user = 'reader', password = '"
                + PASSWORD + "'";
    }

    @Override
    public String schema() {
        return "shop";
    }
}
