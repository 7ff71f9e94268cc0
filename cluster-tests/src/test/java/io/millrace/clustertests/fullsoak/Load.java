package io.millrace.clustertests.fullsoak;

import io.millrace.clustertests.backup.Clerk;
import io.millrace.clustertests.backup.Shop;
import io.millrace.clustertests.mirror.RandomSource;
import io.millrace.clustertests.oracle.ChangeHistory;
import io.millrace.clustertests.oracle.ChangeProducer;
import io.millrace.clustertests.oracle.ProducerRecordBook;
import io.millrace.clustertests.oracle.RecordingProducer;
import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.shard.RepeatStream;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.time.Duration;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** All that is sent to the cluster, and the record of it. Owned by the test's thread. */
final class Load implements AutoCloseable {
    private static final int CLICKS_PER_SECOND = 50;
    private static final int REPEATS_PER_SECOND = 30;
    private static final String MIRROR = "mirrored";
    private static final Duration CLERK_REST = Duration.ofSeconds(3);

    private final Site site;
    private final ChangeHistory history = new ChangeHistory();
    private final ProducerRecordBook registry = new ProducerRecordBook(Clicks.PARTITIONS);
    private final ChangeProducer changes;
    private final RecordingProducer clicks;
    private final Clerk clerk;
    private final RepeatStream repeats;
    private final RandomSource source;
    private int mutationCount;
    private int jobTurn;

    /** Creates the topics, users and tables, and begins. */
    Load(Site site, long seed, Consumer<String> violations) throws Exception {
        this.site = site;
        String bootstrap = site.cluster().bootstrap();
        Topics.create(bootstrap, ChangeProducer.TOPIC, ChangeHistory.PARTITIONS);
        Topics.create(bootstrap, Clicks.TOPIC, Clicks.PARTITIONS);
        Topics.create(bootstrap, Clicks.OUT_TOPIC, 1);
        Team.create(site.sql());
        Shop.create(owner(), site.cluster().setup());
        Clicks.create(owner(), site.cluster().setup());
        changes = new ChangeProducer(site.cluster(), history, seed, violations);
        clicks = new RecordingProducer(bootstrap, Clicks.TOPIC, registry, new Random(seed), Long.MAX_VALUE,
                CLICKS_PER_SECOND, site.cluster().setup(), Clicks::field);
        clicks.allow(Long.MAX_VALUE);
        clicks.start();
        clerk = new Clerk(site.nodes(), CLERK_REST);
        source = new RandomSource(site.cluster(), MIRROR, new Random(seed));
        owner().run("CREATE DATABASE " + MIRROR + " ENGINE = Debezium('{broker}', '" + source.topics() + "')");
        repeats = new RepeatStream(bootstrap, site.sql(), REPEATS_PER_SECOND, seed);
    }

    private SqlClient owner() {
        return Team.as(Team.OWNER, site.nodes().getFirst()).within(Site.TIMEOUT);
    }

    ChangeHistory history() {
        return history;
    }

    ProducerRecordBook registry() {
        return registry;
    }

    Clerk clerk() {
        return clerk;
    }

    RepeatStream repeats() {
        return repeats;
    }

    RandomSource source() {
        return source;
    }

    int mutationCount() {
        return mutationCount;
    }

    long messageCount() {
        return registry.count() + changeCount();
    }

    private long changeCount() {
        return history.ends().stream().mapToLong(Long::longValue).sum();
    }

    Dashboards.Floor ends() {
        return new Dashboards.Floor(history.ends(),
                IntStream.range(0, Clicks.PARTITIONS).mapToObj(registry::endOffset).toList());
    }

    /** Changes the oldest clicks, which are soon in S3. It does not wait, so that faults can meet the mutation. */
    void mutate() throws IOException, InterruptedException {
        String touched = "sequence < " + Clicks.TOUCHED;
        Await.until("the first clicks are stored", Site.TIMEOUT,
                () -> owner().number("SELECT count() FROM clicks_all WHERE " + touched) == Clicks.TOUCHED);
        owner().run("ALTER TABLE clicks ON CLUSTER default UPDATE touched = touched + 1 WHERE " + touched);
        mutationCount++;
    }

    /** It does not wait, so that faults can meet them. */
    void startJobs() throws IOException, InterruptedException {
        ShopJobs.start(owner(), ++jobTurn, changeCount() / site.shards().size());
    }

    boolean hasRunJobs() {
        return jobTurn > 0;
    }

    /** Returns when the broker has all that is in the records. */
    void pauseStreams() throws InterruptedException {
        changes.pause();
        repeats.pause();
        clicks.quiesce(Site.TIMEOUT);
        clicks.check();
    }

    void resumeStreams() {
        changes.resume();
        repeats.resume();
        clicks.resume();
    }

    @Override
    public void close() throws InterruptedException {
        clerk.close();
        repeats.close();
        clicks.close();
        changes.close();
    }
}
