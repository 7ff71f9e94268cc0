package io.millrace.jmh.query;

import io.millrace.deploy.cli.CommandException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * ClickBench's table and queries, and rows for them. Its licence keeps its files out of this repository, so they come from a copy.
 *
 * @param create in one line
 */
record ClickBenchFiles(String create, List<String> queries) {
    private static final Pattern COLUMN = Pattern.compile("(\\w+) (\\w+)(?:\\(\\d+\\))? NOT NULL");
    /** A query looks for one id or hash, which no generator would hit by chance. */
    private static final Pattern SOUGHT = Pattern.compile("(\\w+) = (\\d{10,})");

    ClickBenchFiles {
        queries = List.copyOf(queries);
    }

    static ClickBenchFiles read(Path copy) throws IOException {
        Path create = copy.resolve("clickhouse").resolve("create.sql");
        Path queries = create.resolveSibling("queries.sql");
        if (!Files.isRegularFile(create) || !Files.isRegularFile(queries)) {
            throw new CommandException(
                    copy + " is no copy of ClickBench: it lacks clickhouse/create.sql or clickhouse/queries.sql");
        }
        return of(Files.readString(create), Files.readString(queries));
    }

    static ClickBenchFiles of(String create, String queries) {
        return new ClickBenchFiles(bare(create.replaceAll("--.*", "").replaceAll("\\s+", " ")),
                queries.lines().filter(line -> !line.isBlank()).map(ClickBenchFiles::bare).toList());
    }

    private static String bare(String statement) {
        return statement.replace("\uFEFF", "").strip().replaceFirst(";$", "");
    }

    /** The statements that create and fill the table. */
    List<String> fill(WebRows generator, int rowCount) {
        Map<String, String> sought = SOUGHT.matcher(String.join("\n", queries))
                .results()
                .collect(Collectors.toMap(found -> found.group(1), found -> found.group(2), (first, _) -> first));
        List<String> values = new ArrayList<>();
        for (Matcher column = COLUMN.matcher(create); column.find();) {
            String name = column.group(1);
            String value = generator.expression(name, column.group(2), values.size(), rowCount);
            values.add(sought.containsKey(name)
                    ? "if(other % " + (name.endsWith("Hash") ? 7 : 100_003) + " = 0, " + sought.get(name) + ", " + value
                            + ")"
                    : value);
        }
        return List.of(create, "INSERT INTO hits SELECT " + String.join(", ", values) + " FROM ("
                + generator.sources(rowCount) + ")");
    }

    /** The query with all ties broken, and with averages of remainders, since ClickHouse lets the sum of an average overflow. */
    static String settled(String sql, int columnCount) {
        String positions = IntStream.rangeClosed(1, columnCount)
                .mapToObj(Integer::toString)
                .collect(Collectors.joining(", "));
        int end = sql.contains(" LIMIT ") ? sql.lastIndexOf(" LIMIT ") : sql.length();
        return (sql.substring(0, end) + (sql.contains(" ORDER BY ") ? ", " : " ORDER BY ") + positions
                + sql.substring(end))
                .replaceAll("AVG\\((\\w+)\\)", "AVG($1 % 1000003)");
    }
}
