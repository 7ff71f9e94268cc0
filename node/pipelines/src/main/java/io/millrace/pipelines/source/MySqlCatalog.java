package io.millrace.pipelines.source;

import io.millrace.formats.debezium.ConnectType;
import io.millrace.formats.debezium.ConnectType.Kind;
import io.millrace.pipelines.source.SourceField.Reading;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads MySQL's catalog, and says how Debezium sends its types and what it will not send. */
record MySqlCatalog(MySqlConnection source) {

    private static final String TABLES = " FROM information_schema.tables WHERE table_type = 'BASE TABLE'"
            + " AND table_schema NOT IN ('mysql', 'sys', 'performance_schema')";

    /** A row of {@code information_schema.columns}. */
    private record Described(String name, String kind, String type, boolean isNullable, int precision, int scale,
            int timeDigits, boolean isReadable) {

        boolean isUnsigned() {
            return List.of(type.split(" ", -1)).contains("unsigned");
        }
    }

    List<String> tableNames() {
        return source.ask("SELECT CONCAT(table_schema, '.', table_name)" + TABLES + " ORDER BY 1")
                .stream()
                .map(List::getFirst)
                .toList();
    }

    List<String> serverNotes() {
        List<String> row = source.ask("SELECT @@global.binlog_format, @@global.binlog_row_image").getFirst();
        return row.equals(List.of("ROW", "FULL")) ? List.of()
                : List.of(
                        "The binary log lacks whole rows. Run: SET PERSIST binlog_format = 'ROW', PERSIST binlog_row_image = 'FULL'");
    }

    Optional<SourceTable> table(String name) {
        return source
                .ask("SELECT table_schema, table_name" + TABLES
                        + " AND CAST(CONCAT(table_schema, '.', table_name) AS BINARY) = " + MySqlConnection.text(name))
                .stream()
                .findFirst()
                .map(row -> table(row.getFirst(), row.getLast()));
    }

    private SourceTable table(String database, String table) {
        String isOwn = " = " + MySqlConnection.text(database) + " AND table_name = " + MySqlConnection.text(table);
        List<Described> columns = source.ask(
                "SELECT column_name, data_type, column_type, is_nullable, IFNULL(numeric_precision, 0), IFNULL(numeric_scale, 0),"
                        + " IFNULL(datetime_precision, 0), FIND_IN_SET('select', privileges) FROM information_schema.columns WHERE table_schema"
                        + isOwn + " ORDER BY ordinal_position")
                .stream()
                .map(row -> new Described(row.get(0), row.get(1), row.get(2), row.get(3).equals("YES"),
                        Integer.parseInt(row.get(4)),
                        Integer.parseInt(row.get(5)), Integer.parseInt(row.get(6)), !row.get(7).equals("0")))
                .toList();
        Map<String, List<List<String>>> indexes = source
                .ask("SELECT index_name, column_name, nullable FROM information_schema.statistics"
                        + " WHERE non_unique = 0 AND table_schema" + isOwn + " ORDER BY index_name, seq_in_index")
                .stream()
                .collect(Collectors.groupingBy(List::getFirst, LinkedHashMap::new, Collectors.toList()));
        List<String> notes = new ArrayList<>(cascadeNotes(isOwn));
        columns.stream()
                .filter(column -> column.kind().equals("bigint") && column.isUnsigned())
                .forEach(column -> notes.add("Values of " + column.name()
                        + " from 2^63 on arrive as negative numbers, unless the connector has bigint.unsigned.handling.mode = precise."));
        return new SourceTable(database + "." + table, quoted(database) + "." + quoted(table), 0,
                columns.stream().map(MySqlCatalog::column).toList(),
                indexes.getOrDefault("PRIMARY", List.of()).stream().map(row -> row.get(1)).toList(),
                indexes.values()
                        .stream()
                        .filter(rows -> rows.stream().allMatch(row -> row.get(2).isEmpty()))
                        .map(rows -> rows.stream().map(row -> row.get(1)).collect(Collectors.toUnmodifiableSet()))
                        .toList(),
                false,
                !source.mayRead(quoted(database) + "." + quoted(table)), notes);
    }

    /** Since MySQL 9.6 the server logs the rows of a cascade, unless it is told to leave them to InnoDB. That release has added the variable. */
    private List<String> cascadeNotes(String isOwn) {
        List<List<String>> cascades = source.ask(
                "SELECT constraint_name FROM information_schema.referential_constraints WHERE constraint_schema" + isOwn
                        + " AND (delete_rule IN ('CASCADE', 'SET NULL') OR update_rule IN ('CASCADE', 'SET NULL')) ORDER BY 1");
        boolean areLogged = cascades.isEmpty() || source.ask("SHOW GLOBAL VARIABLES LIKE 'innodb_native_foreign_keys'")
                .stream()
                .anyMatch(row -> row.getLast().equals("OFF"));
        return areLogged ? List.of()
                : cascades.stream()
                        .map(row -> "The rows that the foreign key " + row.getFirst()
                                + " changes or deletes do not arrive. Use MySQL 9.6 without innodb_native_foreign_keys, or set kafka_mirror_repair = 1.")
                        .toList();
    }

    private static String quoted(String name) {
        return "`" + name.replace("`", "``") + "`";
    }

    private static SourceField column(Described column) {
        Optional<Reading> reading = Optional.ofNullable(readingOf(column));
        String whyUnread = !column.isReadable() ? "the connection's user may not read it"
                : reading.isEmpty() ? "it has the type " + column.type() : "";
        return new SourceField(column.name(), 0, column.type(), column.isNullable(),
                reading.filter(_ -> whyUnread.isEmpty()), whyUnread, Optional.empty());
    }

    /** Every expression gives bytes, which the client passes on as they are. */
    private static @Nullable Reading readingOf(Described column) {
        String name = "t." + quoted(column.name());
        BiFunction<ConnectType, String, Reading> as = (encoding, value) -> new Reading(encoding,
                "CAST(CONVERT(" + value + " USING utf8mb4) AS BINARY)",
                // An enum is ordered by its numbers, but compared by its labels.
                Set.of("enum", "set").contains(column.kind()) ? "CAST(" + name + " AS CHAR)" : name, "",
                column.kind().equals("json"));
        // A date with zeros in it has no distance from 1970.
        UnaryOperator<String> unlessZero = ticks -> "IF(" + name + " <=> NULL, NULL, IFNULL(" + ticks + ", '"
                + SourceField.UNSENDABLE + "'))";
        String micros = "TIMESTAMPDIFF(MICROSECOND, '1970-01-01', " + name + ")";
        String number = name + " + 0"; // without the zeros of ZEROFILL
        return switch (column.kind()) {
            case "tinyint" -> as.apply(ConnectType.of(Kind.INT16), number);
            case "smallint" -> as.apply(ConnectType.of(column.isUnsigned() ? Kind.INT32 : Kind.INT16), number);
            case "mediumint", "year" -> as.apply(ConnectType.of(Kind.INT32), number);
            case "int" -> as.apply(ConnectType.of(column.isUnsigned() ? Kind.INT64 : Kind.INT32), number);
            case "bigint" -> as.apply(ConnectType.of(Kind.INT64), number);
            case "bit" -> column.precision() == 1 ? as.apply(ConnectType.of(Kind.BOOLEAN), number) : null;
            case "float" -> as.apply(ConnectType.of(Kind.FLOAT32), "CAST(" + name + " AS DOUBLE)");
            case "double" -> as.apply(ConnectType.of(Kind.FLOAT64), "CAST(" + name + " AS DOUBLE)");
            case "decimal" -> as.apply(ConnectType.decimal(column.precision(), column.scale()), number);
            case "char", "varchar", "tinytext", "text", "mediumtext", "longtext", "enum", "set", "json" ->
                as.apply(ConnectType.of(Kind.TEXT), name);
            case "binary", "varbinary", "tinyblob", "blob", "mediumblob", "longblob" ->
                new Reading(ConnectType.of(Kind.BYTES), "CAST(" + name + " AS BINARY)", name, "", false);
            case "date" ->
                as.apply(ConnectType.of(Kind.DATE), unlessZero.apply("DATEDIFF(" + name + ", '1970-01-01')"));
            case "datetime" -> column.timeDigits() <= 3
                    ? as.apply(ConnectType.ticks(Kind.TIMESTAMP, 3), unlessZero.apply(micros + " DIV 1000"))
                    : as.apply(ConnectType.ticks(Kind.TIMESTAMP, 6), unlessZero.apply(micros));
            case "timestamp" -> as.apply(ConnectType.ticks(Kind.TIMESTAMP, 6), unlessZero.apply(micros));
            case "time" -> as.apply(ConnectType.ticks(Kind.TIME, 6),
                    "TIME_TO_SEC(" + name + ") * 1000000 + SIGN(" + name + " + 0) * MICROSECOND(" + name + ")");
            default -> null;
        };
    }
}
