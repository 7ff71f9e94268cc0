package io.millrace.deploy.foldertest;

import io.millrace.client.folder.Application;
import io.millrace.client.folder.FolderSession;
import io.millrace.client.folder.LocalFolder;
import io.millrace.client.folder.PlanAnswer;
import io.millrace.client.sql.ClientFailure;
import io.millrace.client.sql.NodeSession;
import io.millrace.deploy.produce.Topics;
import io.millrace.sql.syntax.SqlText;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One test of a folder, on a cluster that has just been started. Owned by one thread.
 *
 * @param former the folder that is applied first, to try the way from it
 */
record FolderRun(LocalFolder folder, Optional<LocalFolder> former, String broker, String registry, NodeSession node,
        QueryTests tests, PrintStream out) {
    private static final Duration MIRROR_WAIT = Duration.ofSeconds(30);

    /** Applies the folder, and sends the messages. */
    void prepare(List<Fixture> fixtures) throws ClientFailure, IOException, InterruptedException {
        FolderSession first = sessionOf(former.orElse(folder));
        createTopics(first, fixtures);
        Settling settling = new Settling(node, broker,
                fixtures.stream().map(Fixture::topic).collect(Collectors.toSet()));
        List<Fixture> early = former.isPresent() ? fixtures.stream().map(Fixture::firstHalf).toList() : fixtures;
        // A mirror makes its tables from the messages, so they come first unless the setup must.
        if (!tests.hasSetup()) {
            Fixture.sendAll(early, broker);
        }
        apply(first);
        if (!folder.database().isEmpty()) {
            var _ = node.rows("USE " + SqlText.quotedIdentifier(folder.database()));
        }
        if (tests.hasSetup()) {
            tests.setUp();
            var _ = node.rows("SYSTEM RELOAD DICTIONARIES");
            Fixture.sendAll(early, broker);
        }
        if (former.isPresent()) {
            settling.run();
            FolderSession second = sessionOf(folder);
            createTopics(second, List.of());
            out.println("Half of the messages are read. From " + former.get() + " to " + folder + ":");
            new Application(second, () -> true,
                    new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8), out, false,
                    MIRROR_WAIT).run();
            Fixture.sendAll(fixtures.stream().map(Fixture::secondHalf).toList(), broker);
        }
        settling.run();
    }

    /** Both folders get one name, so that the new one owns what the old one has made. */
    private FolderSession sessionOf(LocalFolder files) throws IOException {
        return new FolderSession(node, files,
                Map.of("name", folder.name(), "allow_drop", "1", "test_broker", broker, "test_registry", registry));
    }

    /** Each has one partition, so that the messages are read in the order of their file. */
    private void createTopics(FolderSession session, List<Fixture> fixtures)
            throws ClientFailure, IOException, InterruptedException {
        for (String topic : Stream
                .concat(session.plan().of("topic").stream().map(PlanAnswer.Row::object),
                        fixtures.stream().map(Fixture::topic))
                .distinct()
                .toList()) {
            var _ = Topics.ensure(broker, topic, 1);
        }
    }

    private void apply(FolderSession session) throws ClientFailure, IOException, InterruptedException {
        PrintStream none = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        new Application(session, () -> true, none, none, false, MIRROR_WAIT).run();
    }

}
