package io.millrace.clustertests.mirror;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Testbed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A PostgreSQL server with its default settings, apart from logical decoding and syncing. */
final class PostgreSql implements SourceDatabase {
    private final Path bin = Programs.require("postgresql/bin");
    private final String address;
    private final int port;
    private final Path data;

    PostgreSql(Testbed testbed) throws IOException, InterruptedException {
        address = testbed.address();
        port = testbed.freePort();
        data = testbed.directory().resolve("postgresql");
        var _ = Programs.run(unprivileged("initdb", "--auth=trust", "--username=postgres", "--encoding=UTF8",
                "--locale=C", "--no-sync", data.toString()), "");
        testbed.program("postgresql",
                unprivileged("postgres", "-D", data.toString(), "-p", Integer.toString(port), "-h",
                        Stream.of(Programs.HOST, address).distinct().collect(Collectors.joining(",")), "-k",
                        "",
                        "-c", "wal_level=logical", "-c", "fsync=off", "-c", "timezone=UTC", "-c", "lc_monetary=C"))
                .start();
        Await.until("PostgreSQL answers", Programs.TIMEOUT, () -> ask("SELECT 1").strip().equals("1"));
        run("CREATE PUBLICATION everything FOR ALL TABLES");
    }

    /** It refuses to run as root. The capability lets the other user reach the build directory. */
    private List<String> unprivileged(String program, String... arguments) {
        List<String> command = new ArrayList<>();
        if (System.getProperty("user.name").equals("root")) {
            command.addAll(
                    List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "--inh-caps=+dac_override",
                            "--ambient-caps=+dac_override", "--pdeathsig=keep"));
        }
        command.add(bin.resolve(program).toString());
        command.addAll(List.of(arguments));
        return command;
    }

    String ask(String sql) throws IOException, InterruptedException {
        return Programs
                .run(List.of(bin.resolve("psql").toString(), "--no-psqlrc", "--quiet", "--no-align", "--tuples-only",
                        "--field-separator=\t", "--set=ON_ERROR_STOP=1",
                        connection()), sql);
    }

    /** The command that runs pgbench on this server. */
    List<String> pgbench(String... options) {
        List<String> command = new ArrayList<>(List.of(bin.resolve("pgbench").toString()));
        command.addAll(List.of(options));
        command.add(connection());
        return command;
    }

    private String connection() {
        return "host=" + Programs.HOST + " port=" + port + " user=postgres client_encoding=UTF8";
    }

    @Override
    public void run(String sql) throws IOException, InterruptedException {
        var _ = ask(sql);
    }

    @Override
    public Map<String, List<SourceColumn>> tables() throws IOException, InterruptedException {
        Map<String, List<SourceColumn>> tables = new TreeMap<>();
        ask("SELECT table_name, column_name, udt_name FROM information_schema.columns WHERE table_schema = 'public' ORDER BY ordinal_position")
                .lines()
                .map(line -> line.split("\t", -1))
                .forEach(row -> tables.computeIfAbsent(row[0], _ -> new ArrayList<>()).add(column(row[1], row[2])));
        return tables;
    }

    private static SourceColumn column(String name, String type) {
        String quoted = '"' + name + '"';
        return new SourceColumn(name, switch (type.replaceFirst("^_", "")) {
            case "int2", "int4", "int8" -> Kind.INTEGER;
            case "numeric", "money", "float4", "float8", "interval" -> Kind.NUMBER;
            case "date" -> Kind.DATE;
            case "timestamp", "timestamptz" -> Kind.TIMESTAMP;
            case "time" -> Kind.TIME;
            case "bytea" -> Kind.BYTES;
            default -> Kind.TEXT;
        }, type.startsWith("_"), switch (type) {
            case "money" -> quoted + "::numeric";
            case "interval" -> "extract(epoch FROM " + quoted + ")";
            case "bytea" -> "encode(" + quoted + ", 'hex')";
            case "json", "jsonb" -> quoted + "::text";
            default -> quoted;
        });
    }

    @Override
    public Map<String, List<String>> rows(Map<String, List<SourceColumn>> tables)
            throws IOException, InterruptedException {
        StringBuilder sql = new StringBuilder();
        tables.forEach((table, columns) -> sql.append(columns.stream()
                .map(SourceColumn::expression)
                .collect(Collectors.joining(", ", "SELECT '" + table + "', jsonb_build_array(",
                        ") FROM \"" + table + "\";\n"))));
        return SourceDatabase.byTable(ask(sql.toString()));
    }

    @Override
    public Map<String, String> connector(String name) {
        return Map.of("connector.class", "io.debezium.connector.postgresql.PostgresConnector", "plugin.name",
                "pgoutput",
                "database.hostname", Programs.HOST, "database.port", Integer.toString(port), "database.user",
                "postgres",
                "database.password", "none", "database.dbname", "postgres", "slot.name", name, "publication.name",
                "everything");
    }

    @Override
    public String readOnlyLogin() throws IOException, InterruptedException {
        run("CREATE USER reader PASSWORD '" + PASSWORD + "'; GRANT pg_read_all_data TO reader");
        Path rules = data.resolve("pg_hba.conf");
        Files.writeString(rules, "host all reader all scram-sha-256\n" + Files.readString(rules));
        run("SELECT pg_reload_conf()");
        return "host = '" + address + "', port = " + port
                + ", database = 'postgres', user = 'reader', password = '" + PASSWORD + "'";
    }

    @Override
    public String schema() {
        return "public";
    }
}
