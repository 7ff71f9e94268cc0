package io.millrace.server.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.server.main.TestNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The statements of docs/operate/access.md#share-a-cluster, as they stand there, on a new node. */
final class TeamRecipe {
    private static final Pattern BLOCK = Pattern
            .compile("(?s)```(sql|json)\n(?:-- as (\\w+)\n)?(.*?)\n```(?:\n\n```text\n(.*?)\n```)?");
    private static final Pattern PASSWORD = Pattern.compile("CREATE USER (\\w+) IDENTIFIED BY '([^']+)'");

    private TeamRecipe() {}

    static void run(Path directory, EmbeddedBroker broker) throws Exception {
        String guide = Files.readString(Path.of(System.getProperty("basedir", "."), "../../docs/operate/access.md"));
        int start = guide.indexOf("## Share a cluster");
        int end = guide.indexOf("\n## ", start);
        String page = guide.substring(start, end).replace("localhost:9092", broker.bootstrap());
        Map<String, String> passwords = PASSWORD.matcher(page)
                .results()
                .collect(Collectors.toMap(user -> user.group(1), user -> user.group(2)));
        assertThat(passwords).containsOnlyKeys("ada", "olga", "grafana", "acme");
        broker.createTopic("orders", 1);
        try (TestNode node = TestNode.alone(directory, "")) {
            for (MatchResult block : BLOCK.matcher(page).results().toList()) {
                if (block.group(1).equals("json")) {
                    produce(broker, block.group(3).lines().toList());
                    node.await("SELECT count() FROM shop.orders", "3");
                    continue;
                }
                String login = "user=" + block.group(2) + "&password=" + passwords.getOrDefault(block.group(2), "");
                StringBuilder answers = new StringBuilder();
                for (String statement : block.group(3).replaceFirst(";$", "").split(";\n", -1)) {
                    answers.append(node.ask(login, statement)).append('\n');
                }
                String expected = Objects.requireNonNullElse(block.group(4), "");
                if (expected.startsWith("Code: ")) {
                    assertThat(answers.toString()).as(block.group(3)).contains(expected);
                } else {
                    assertThat(answers.toString().strip()).as(block.group(3)).isEqualTo(expected);
                }
            }
        }
    }

    private static void produce(EmbeddedBroker broker, List<String> messages) throws Exception {
        try (KafkaProducer<String, byte[]> producer = broker.producer(Map.of())) {
            for (String message : messages) {
                producer.send(new ProducerRecord<>("orders", message.getBytes(StandardCharsets.UTF_8))).get();
            }
        }
    }
}
