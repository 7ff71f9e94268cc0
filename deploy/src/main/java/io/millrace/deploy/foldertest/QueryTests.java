package io.millrace.deploy.foldertest;

import io.millrace.client.folder.LocalFolder;
import io.millrace.client.sql.ClientFailure;
import io.millrace.client.sql.NodeSession;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.parser.SqlScript;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.table.TopicCall;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs the files {@code tests/NAME.sql} of a folder, and compares their answers with those in {@code NAME.tsv}.
 *
 * @param updates whether it stores the answers instead
 * @param isMigration whether an older folder was applied first. {@code NAME.migrated.tsv} then counts, if there is one
 */
record QueryTests(Path directory, NodeSession node, boolean updates, boolean isMigration) {
    private static final String SETUP = "setup.sql";

    boolean hasSetup() {
        return Files.exists(directory.resolve(SETUP));
    }

    void setUp() throws ClientFailure, IOException, InterruptedException {
        var _ = answerOf(directory.resolve(SETUP));
    }

    List<Path> files() throws IOException {
        try (Stream<Path> all = Files.isDirectory(directory) ? Files.walk(directory) : Stream.empty()) {
            return all
                    .filter(file -> LocalFolder.isSql(file) && !file.equals(directory.resolve(SETUP))
                            && !file.getFileName().toString().startsWith("."))
                    .sorted()
                    .toList();
        }
    }

    TestResult run(Path file) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        String failure;
        try {
            failure = compare(answerOf(file), file);
        } catch (ClientFailure e) {
            failure = String.valueOf(e.getMessage());
        }
        return new TestResult(withEnding(directory.relativize(file), "").toString().replace(File.separatorChar, '/'),
                Duration.ofNanos(System.nanoTime() - startNs), failure);
    }

    private String compare(String answer, Path file) throws IOException {
        Path usual = withEnding(file, ".tsv");
        Path migrated = withEnding(file, ".migrated.tsv");
        if (updates) {
            boolean isUsual = !isMigration || !Files.exists(usual) || isSame(LocalFolder.textOf(usual), answer);
            Files.writeString(isUsual ? usual : migrated, answer);
            if (isMigration && isUsual) {
                Files.deleteIfExists(migrated);
            }
            return "";
        }
        Path stored = isMigration && Files.exists(migrated) ? migrated : usual;
        if (!Files.exists(stored)) {
            return "There is no stored answer. If this one is right, store it with --update:\n"
                    + TestResult.differences("", answer);
        }
        String expected = LocalFolder.textOf(stored);
        return isSame(expected, answer) ? ""
                : "The answer differs from " + stored + ":\n" + TestResult.differences(expected, answer);
    }

    /** An editor may add a line end at the end of a file, or remove it. */
    private static boolean isSame(String stored, String answer) {
        return stored.lines().toList().equals(answer.lines().toList());
    }

    private static Path withEnding(Path file, String ending) {
        String name = file.getFileName().toString();
        return file.resolveSibling(name.substring(0, name.length() - ".sql".length()) + ending);
    }

    private String answerOf(Path file) throws ClientFailure, IOException, InterruptedException {
        StringBuilder answer = new StringBuilder();
        for (String statement : SqlScript.split(LocalFolder.textOf(file))) {
            try {
                requireHarmless(SqlParser.parse(statement).statement());
                answer.append(node.text(statement, "TabSeparatedWithNames"));
            } catch (UserException e) {
                throw new ClientFailure(file + ": " + e.describe(), e);
            } catch (ClientFailure e) {
                throw new ClientFailure(file + ": " + e.getMessage(), e);
            }
        }
        return answer.toString();
    }

    /** Only the folder's own statements are pointed at the test's broker. One here would reach the broker that it names. */
    private static void requireHarmless(Statement statement) {
        boolean defines = statement instanceof DdlStatement.CreateTableOrView
                || statement instanceof DdlStatement.CreateDatabase
                || statement instanceof DdlStatement.AlterNamedCollection
                || SyntaxTrees.any(statement, AlterAction.ModifySetting.class::isInstance);
        if (defines || TopicCall.isIn(statement)) {
            throw new UserException(ErrorCode.QUERY_NOT_ALLOWED,
                    "A test may not create objects, change their settings or look at topics. Declare objects in the folder");
        }
    }
}
