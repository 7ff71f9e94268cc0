package io.millrace.client.pipe;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.terminal.TextTable;
import io.millrace.client.folder.LocalFolder;
import io.millrace.client.sql.ClientFailure;
import io.millrace.client.sql.NodeCommand;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;

/** {@code millrace pipe}. */
public final class PipeCommand {
    private PipeCommand() {}

    public static CommandSpec spec() {
        return NodeCommand.spec(new PipeOptions());
    }

    /** Returns the exit status. */
    public static int run(String[] args, PrintStream out, PrintStream err) {
        PipeOptions options = new PipeOptions();
        return NodeCommand.run(options, args, out, err, (_, words, node) -> {
            List<JsonNode> answer = node.rows(options.query(words));
            if (words.size() == 1) {
                printTopics(answer, out, err);
                return 0;
            }
            ProposalScript proposal = new ProposalScript(words.getLast(), answer.stream()
                    .map(row -> new ProposalScript.Row(row.path("kind").asText(), row.path("name").asText(),
                            row.path("value").asText(), row.path("reason").asText()))
                    .toList());
            if (options.folder != null) {
                write(proposal, options.folder, err);
                return 0;
            }
            // Only a script that somebody else will run needs the password.
            out.writeBytes((options.creates ? proposal.withoutPasswords() : proposal).text()
                    .getBytes(StandardCharsets.UTF_8));
            out.flush();
            if (options.creates) {
                new PipelineStart(proposal, node, err).run(Duration.ofSeconds(options.waitSeconds));
            } else {
                err.println("\nNothing was created. Add --create, or run the script with millrace sql.");
            }
            return 0;
        });
    }

    private static void write(ProposalScript proposal, Path folder, PrintStream err) throws ClientFailure, IOException {
        Path file = folder.resolve(LocalFolder.fileName(proposal.topic()) + ".sql");
        if (Files.exists(file)) {
            throw new ClientFailure(file + " is there already. Nothing was written.");
        }
        LocalFolder.create(folder, LocalFolder.usualName(folder));
        // Variables hold for the whole folder, and another topic may have other brokers.
        String prefix = LocalFolder.fileName(proposal.topic()).replaceAll("\\W", "_") + "_secret";
        AtomicInteger secretCount = new AtomicInteger();
        String text = Pattern.compile("\\[HIDDEN]|\\$(?=\\{\\w+})")
                .matcher(proposal.withoutPasswords().text())
                .replaceAll(found -> Matcher.quoteReplacement(
                        found.group().equals("$") ? "$$" : "${" + prefix + secretCount.incrementAndGet() + "}"));
        Files.writeString(file, text);
        err.println("Wrote " + file + ". Nothing was created; millrace apply does that."
                + (secretCount.get() == 0 ? ""
                        : " Its secrets are variables: set MILLRACE_VAR_" + prefix
                                + "1, and so on, in the environment."));
    }

    private static void printTopics(List<JsonNode> topics, PrintStream out, PrintStream err) {
        if (topics.isEmpty()) {
            err.println("The brokers have no topic that this login may see.");
            return;
        }
        TextTable table = TextTable.plain(List.of("topic", "partitions", "messages", "kept"));
        topics.forEach(topic -> table.row(List.of(topic.path("topic").asText(), topic.path("partitions").asText(),
                topic.path("messages").asText(), kept(topic))));
        table.print(out);
    }

    private static String kept(JsonNode topic) {
        JsonNode retention = topic.path("retention_seconds");
        List<String> rules = new ArrayList<>(
                topic.path("is_compacted").asInt() == 1 ? List.of("compacted") : List.of());
        if (!retention.isNull()) {
            long seconds = retention.asLong();
            rules.add(seconds % 86_400 == 0 ? seconds / 86_400 + " d"
                    : seconds % 3600 == 0 ? seconds / 3600 + " h" : seconds + " s");
        }
        return rules.isEmpty() ? "no limit known" : String.join(", ", rules);
    }
}
