package io.millrace.deploy.foldertest;

import io.millrace.client.folder.LocalFolder;
import io.millrace.deploy.cli.CommandException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * The sample messages of one topic, from a file in {@code fixtures} that has the topic's name. Each line is a message.
 *
 * @param messages in the order of the file
 */
record Fixture(String topic, List<Message> messages) {
    /** Lines of {@code .kv} have a key, a tab and a value. Those of {@code .base64} are binary. */
    private static final Pattern FILE = Pattern.compile("(?i)(.+)\\.(jsonl|ndjson|csv|tsv|txt|kv|base64)");
    private static final Pattern OTHER_FILE = Pattern.compile("(?i)\\..*|.*\\.(avsc|proto|capnp|md)");

    /** @param value null for a tombstone */
    @SuppressWarnings("ArrayRecordComponent") // messages are only passed on, and never compared
    record Message(byte @Nullable [] key, byte @Nullable [] value) {}

    static List<Fixture> allIn(Path directory, FixtureRegistry registry) throws IOException {
        List<Fixture> fixtures = new ArrayList<>();
        try (Stream<Path> files = Files.isDirectory(directory) ? Files.list(directory) : Stream.empty()) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                String name = file.getFileName().toString();
                Matcher parts = FILE.matcher(name);
                if (parts.matches() && !name.startsWith(".")) {
                    fixtures.add(read(file, parts.group(1), parts.group(2).toLowerCase(Locale.ROOT), registry));
                } else if (!OTHER_FILE.matcher(name).matches()) {
                    throw new CommandException(file
                            + " would not be sent. Name it TOPIC.jsonl, or .csv, .tsv, .txt, .kv or .base64, with one message on each line");
                }
            }
        }
        return fixtures;
    }

    private static Fixture read(Path file, String topic, String ending, FixtureRegistry registry) throws IOException {
        Path schema = file.resolveSibling(topic + ".avsc");
        Function<String, byte[]> text = line -> line.getBytes(StandardCharsets.UTF_8);
        Function<String, byte[]> encoding = ending.equals("base64") ? line -> Base64.getDecoder().decode(line.strip())
                : Files.exists(schema) ? registry.encoderOf(schema) : text;
        List<Message> messages = new ArrayList<>();
        List<String> lines = LocalFolder.textOf(file).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String[] pair = ending.equals("kv") ? lines.get(i).split("\t", 2) : new String[] {"", lines.get(i)};
            try {
                if (!lines.get(i).isBlank()) {
                    messages.add(new Message(pair[0].isEmpty() ? null : text.apply(pair[0]),
                            pair.length < 2 || pair[1].isEmpty() ? null : encoding.apply(pair[1])));
                }
            } catch (IllegalArgumentException e) {
                throw new CommandException(file + ":" + (i + 1) + ":1: " + e.getMessage(), e);
            }
        }
        return new Fixture(topic, messages);
    }

    Fixture firstHalf() {
        return new Fixture(topic, messages.subList(0, (messages.size() + 1) / 2));
    }

    Fixture secondHalf() {
        return new Fixture(topic, messages.subList(firstHalf().messages.size(), messages.size()));
    }

    static void sendAll(List<Fixture> fixtures, String broker) throws InterruptedException {
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.<String, Object> of(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, broker,
                        ProducerConfig.MAX_REQUEST_SIZE_CONFIG, 32 << 20),
                new ByteArraySerializer(), new ByteArraySerializer())) {
            for (Future<RecordMetadata> sent : fixtures.stream()
                    .flatMap(fixture -> fixture.messages.stream()
                            .map(message -> producer
                                    .send(new ProducerRecord<>(fixture.topic, message.key, message.value))))
                    .toList()) {
                sent.get();
            }
        } catch (ExecutionException e) {
            throw new CommandException("a sample message could not be sent: " + e.getCause(), e);
        }
    }
}
