package io.millrace.clustertests.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Follows a page under {@code docs/start} as its reader would, in a database of its own. Owned by the test's thread.
 *
 * <p>The page's fenced blocks are taken in order:
 * <ul>
 * <li>{@code sql}: statements that end with a semicolon at the end of a line. They go to the first node, unless the block
 * begins with {@value #ON_EVERY_NODE} or {@value #ON_CLICKHOUSE}. The latter is not run.
 * <li>{@code text}: the result of the query right before it, as a terminal shows it. Rows take a moment, so it is awaited,
 * unless the query itself waits for Kafka.
 * <li>{@code sh}: {@code ./millrace produce}, or a pipe from ClickHouse into {@code ./millrace sql}.
 * <li>{@code yaml}, like an indented block, is only for reading.
 * </ul>
 */
final class StartPage {
    private static final Path FOLDER = Path.of(System.getProperty("basedir", "."), "../docs/start");
    private static final String ON_EVERY_NODE = "-- On every Millrace node";
    private static final String ON_CLICKHOUSE = "-- On ClickHouse";
    private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```(\\w*)\n(.*?)^ *```$");
    private static final Pattern PRODUCE = Pattern.compile("\\./millrace (produce .*)\n");
    private static final Pattern COPY = Pattern.compile("clickhouse-client .*\\|\n +\\./millrace sql \"(.*)\"\n");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Cluster cluster;
    private final String name;
    private final String database;
    private final SqlClient sql;
    private String lastStatement = "";

    StartPage(Cluster cluster, String name) {
        this.cluster = cluster;
        this.name = name;
        this.database = name.replaceAll("\\W", "_");
        this.sql = cluster.nodes().getFirst().sql(database);
    }

    /** The file names of the pages that have statements. */
    static List<String> names() throws IOException {
        List<String> names = new ArrayList<>();
        try (Stream<Path> pages = Files.list(FOLDER)) {
            for (Path page : pages.sorted().toList()) {
                if (Files.readString(page).contains("```sql")) {
                    names.add(FOLDER.relativize(page).toString());
                }
            }
        }
        return names;
    }

    void follow() throws Exception {
        SqlClient outside = cluster.nodes().getFirst().sql();
        outside.run("CREATE DATABASE " + database);
        FormerConsumer.leaveTopicFor(name, cluster.bootstrap());
        String page = Files.readString(FOLDER.resolve(name)).replace("127.0.0.1:9092", cluster.bootstrap());
        for (MatchResult block : BLOCK.matcher(page).results().toList()) {
            String text = block.group(2);
            switch (block.group(1)) {
                case "sql" -> runStatements(text);
                case "text" -> awaitResult(text);
                case "sh" -> runCommand(text);
                default -> assertThat(block.group(1)).as("language of a block of %s", name).isEqualTo("yaml");
            }
        }
        outside.run("DROP DATABASE " + database);
    }

    private void runStatements(String block) throws IOException, InterruptedException {
        lastStatement = "";
        if (block.startsWith(ON_CLICKHOUSE)) {
            return;
        }
        List<Node> nodes = block.startsWith(ON_EVERY_NODE) ? cluster.nodes() : cluster.nodes().subList(0, 1);
        for (String statement : Pattern.compile(";\n").splitAsStream(block).toList()) {
            for (Node node : nodes) {
                node.sql(database).run(statement);
            }
            lastStatement = statement.strip();
        }
    }

    private void awaitResult(String shown) throws IOException, InterruptedException {
        assertThat(lastStatement).as("the statement of %s before\n%s", name, shown).startsWith("SELECT");
        AtomicReference<String> answer = new AtomicReference<>("");
        if (lastStatement.contains("wait_for_kafka = 1")) {
            assertThat(sql.run(lastStatement + " FORMAT PrettyCompactNoEscapes")).as(lastStatement).isEqualTo(shown);
            return;
        }
        Await.until(name + ": " + lastStatement + " gives\n" + shown, TIMEOUT, () -> {
            answer.set(sql.run(lastStatement + " FORMAT PrettyCompactNoEscapes"));
            return shown.equals(answer.get());
        }, () -> "it gives\n" + answer.get());
    }

    private void runCommand(String block) throws IOException, InterruptedException {
        Matcher produce = PRODUCE.matcher(block);
        Matcher copy = COPY.matcher(block);
        if (produce.matches()) {
            // A rate only gives the reader time to kill a node.
            String command = produce.group(1).replaceFirst(" --rate \\d+", "") + " --bootstrap " + cluster.bootstrap();
            cluster.run(TIMEOUT, command.split(" ", -1));
        } else if (copy.matches()) {
            try (InputStream history = sql.open(FormerConsumer.STORED_ROWS + " FORMAT Native")) {
                sql.insert(copy.group(1), history);
            }
        } else {
            throw new AssertionError(name + " has a command that this test cannot run: " + block);
        }
    }
}
