package io.millrace.server.it.folder;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.folder.ApplyCommand;
import io.millrace.client.folder.PlanCommand;
import io.millrace.client.folder.PullCommand;
import io.millrace.server.main.TestNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** A folder in a database of its own, with the commands as a user runs them. In its texts, {@code $.} stands for that database. */
final class TestFolder {
    /** @param text standard output, and then standard error */
    record Outcome(int status, String text) {
        String expect(int wanted) {
            assertThat(status).as(text).isEqualTo(wanted);
            return text;
        }
    }

    private static final AtomicInteger COUNT = new AtomicInteger();

    final String database = "db" + COUNT.incrementAndGet();
    final Path directory;
    private final TestNode node;
    private final String broker;

    TestFolder(Path parent, TestNode node, String broker) throws IOException {
        this.node = node;
        this.broker = broker;
        this.directory = Files.createDirectories(parent.resolve(database));
        write("millrace.yaml", "name: " + database + "\ndatabase: " + database + "\nvariables: {brokers: '" + broker
                + "', db: " + database + "}\n");
        write("database.sql", "CREATE DATABASE ${db};");
    }

    void write(String path, String text) throws IOException {
        Files.createDirectories(directory.resolve(path).getParent());
        Files.writeString(directory.resolve(path), text);
    }

    /** Returns a Kafka table on the topic that has the database's name. */
    static String queue(String name, String columns, String format) {
        return "CREATE TABLE " + name + " (" + columns + ") ENGINE = Kafka('${brokers}', '${db}', '${db}', '" + format
                + "');\n";
    }

    Outcome run(String command, String... options) {
        return runIn(directory, "", command, options);
    }

    Outcome runIn(Path folder, String input, String command, String... options) {
        String[] arguments = Stream
                .concat(Stream.of(folder.toString(), "--port", Integer.toString(node.httpPort())), Stream.of(options))
                .toArray(String[]::new);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(out, true, StandardCharsets.UTF_8);
        int status = switch (command) {
            case "plan" -> PlanCommand.run(arguments, both, both);
            case "pull" -> PullCommand.run(arguments, both, both);
            default -> ApplyCommand.run(arguments, new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
                    both, both);
        };
        return new Outcome(status,
                out.toString(StandardCharsets.UTF_8).replace(database + ".", "$.").replace(broker, "BROKER"));
    }

    String plan(String schema, String... options) throws IOException {
        write("schema.sql", schema);
        return run("plan", options).expect(0);
    }

    String mistakesOf(String schema, String... options) throws IOException {
        write("schema.sql", schema);
        return run("plan", options).expect(1).replace(directory + "/", "");
    }

    /** Applies the schema, and checks that no step is left. Returns what the command has printed. */
    String apply(String schema, String... options) throws IOException {
        write("schema.sql", schema);
        String printed = run("apply", Stream.concat(Stream.of("--yes"), Stream.of(options)).toArray(String[]::new))
                .expect(0);
        run("plan", "--check").expect(0);
        return printed;
    }

    /** Returns the statements of a plan, each on one line. */
    static List<String> stepsOf(String plan) {
        return Stream.of(plan.replaceAll("(?m)^(--|SET ).*\\n", "").split(";\n\n", -1))
                .map(step -> step.replaceAll("\\s+", " ").strip())
                .filter(step -> !step.isEmpty())
                .toList();
    }

    /** Pulls the database into another folder, whose plan must have no step. Returns the text of its files. */
    String requirePulledAlike() throws IOException {
        Path pulled = directory.resolveSibling(database + "-pulled");
        runIn(pulled, "", "pull", "--database", database, "--overwrite").expect(0);
        runIn(pulled, "", "plan", "--check").expect(0);
        StringBuilder text = new StringBuilder();
        try (Stream<Path> files = Files.walk(pulled)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                text.append(Files.readString(file));
            }
        }
        return text.toString();
    }

    String ask(String statement) throws IOException, InterruptedException {
        return node.ask(statement.replace("$.", database + "."));
    }

    void sql(String... statements) throws IOException, InterruptedException {
        for (String statement : statements) {
            assertThat(ask(statement)).as(statement).isEmpty();
        }
    }
}
