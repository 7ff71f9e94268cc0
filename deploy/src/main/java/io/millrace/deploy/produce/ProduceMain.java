package io.millrace.deploy.produce;

import io.millrace.api.terminal.UsageException;
import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.Tool;
import io.millrace.deploy.events.EventSource;
import io.millrace.deploy.events.GithubEvents;
import io.millrace.deploy.events.UserEvents;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code millrace produce}: generated events into a topic. */
@Command(name = "millrace produce", header = "Generated events into a Kafka topic.", description = """
        Writes JSON events, one per message, into a topic. An existing topic keeps its
        partitions; a missing one is created. Events depend only on the seed and their
        index: --from continues where an earlier run ended, and the same command always
        sends the same bytes. Event i goes to topic partition i modulo their number.
        With --events 0, it only creates the topic.
        """, footer = """

        Examples
          ./millrace produce --events 1m --expected /tmp/expected.tsv
          ./millrace produce --kind user --rate 1000 --events 60k""")
public final class ProduceMain {
    private static final Set<String> CODECS = Set.of("none", "lz4", "zstd", "snappy", "gzip");

    @Option(names = "--bootstrap", paramLabel = "HOST:PORT", description = "Kafka's address")
    private String bootstrap = "127.0.0.1:9092";
    @Option(names = "--kind", paramLabel = "K", description = """
            github: 25 columns, about 650 bytes; user: UserID, Action, EventDate, Version, about 77 bytes""")
    private String kind = GithubEvents.NAME;
    @Option(names = "--topic", paramLabel = "T", description = "(github, or user_events_topic)")
    private @Nullable String givenTopic;
    @Option(names = "--partitions", paramLabel = "N", description = "of a topic that has to be created")
    @Within(least = 1, most = 10_000)
    private int partitions = 5;
    @Option(names = "--events", paramLabel = "N", description = "how many; 2m means two million")
    @Within(least = 0, most = Long.MAX_VALUE / 2)
    private long count = 200_000;
    @Option(names = "--from", paramLabel = "N", description = "index of the first event")
    @Within(least = 0, most = Long.MAX_VALUE / 2)
    private long from;
    @Option(names = "--seed", paramLabel = "N", description = "random seed")
    @Within(least = Long.MIN_VALUE, most = Long.MAX_VALUE)
    private long seed = 1;
    @Option(names = "--rate", paramLabel = "N", description = "events per second; 0 is unlimited")
    @Within(least = 0, most = 100_000_000)
    private long rate;
    @Option(names = "--compression", paramLabel = "C", description = "none, lz4, zstd, snappy or gzip")
    private String compression = "lz4";
    @Option(names = "--expected", paramLabel = "FILE", description = """
            the producer's record: partition, offset, event index and CRC-32C of each acknowledged message, to \
            compare a table with""")
    private @Nullable Path expected;
    @Option(names = "--quiet", description = "print no summary")
    private boolean isQuiet;

    public static void main(String[] args) {
        Tool.exit(new ProduceMain(), args, ProduceMain::run);
    }

    private int run() throws IOException, InterruptedException {
        if (!kind.equals(GithubEvents.NAME) && !kind.equals(UserEvents.NAME)) {
            throw new UsageException(
                    "--kind is " + GithubEvents.NAME + " or " + UserEvents.NAME + ", not '" + kind + "'");
        }
        if (!CODECS.contains(compression)) {
            throw new UsageException("--compression is none, lz4, zstd, snappy or gzip, not '" + compression + "'");
        }
        String topic = Objects.requireNonNullElse(givenTopic,
                kind.equals(GithubEvents.NAME) ? "github" : "user_events_topic");
        EventSource source = EventSource.named(kind, seed);
        Topics.Found found = Topics.find(bootstrap, topic, partitions);
        EventProducer.Plan plan = new EventProducer.Plan(bootstrap, topic, found.partitions(), from, count, rate,
                compression, expected);
        long startNs = System.nanoTime();
        new EventProducer(plan, source).run(acknowledged -> {
        });
        double seconds = Math.max(1e-3, (System.nanoTime() - startNs) / 1e9);
        if (!isQuiet) {
            String place = "%s topic %s, %d %s, on %s".formatted(found.isNew() ? "the new" : "the", topic,
                    found.partitions(), found.partitions() == 1 ? "partition" : "partitions", bootstrap);
            System.out.println(count == 0 ? (found.isNew() ? "Created " : "Found ") + place
                    : String.format(Locale.ROOT, "%,d %s events in %s: %.1f s, %,.0f events/s%s", count, kind, place,
                            seconds, count / seconds, expected == null ? "" : "; record in " + expected));
        }
        return Tool.OK;
    }
}
