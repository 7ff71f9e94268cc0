package io.millrace.clustertests.process;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The two configurations in which faults are tested. The system property {@code millrace.tests.setup} chooses one for a whole run. */
public enum Setup {
    /** Cheap on two cores: no ingest pool, only the JVM's quick compiler, fixed flush intervals, and as few ZooKeeper servers as will do. */
    LEAN,
    /** As nodes run on a larger machine: the ingest pool, both compilers, the default flush, and three ZooKeeper servers. */
    SHIPPED;

    private static final String PROPERTY = "millrace.tests.setup";
    private static final int POOL_THREADS = 3;
    /** A consumer gives a fetch to the pool only if it has 64 KiB of one topic partition, and cuts it into slices of 32 KiB. */
    private static final String PADDING = " ".repeat(33 << 10);
    private static final int PADDED_IN_A_ROW = 4;
    private static final int PADDED_EVERY = 200;

    /**
     * The setups of a run, in their order. A run has both, unless the property names one or it is a short form. The order changes with
     * the seed, so runs with consecutive seeds give each cell both setups.
     */
    public static List<Setup> ofRun(long seed, boolean isShortForm) {
        return ofRun(seed, isShortForm, SHIPPED);
    }

    /** The same for a series that chooses the setup of its short form. */
    public static List<Setup> ofRun(long seed, boolean isShortForm, Setup ofShortForm) {
        return ofRun(System.getProperty(PROPERTY, ""), seed, isShortForm, ofShortForm);
    }

    static List<Setup> ofRun(String named, long seed, boolean isShortForm, Setup ofShortForm) {
        if (!named.isEmpty()) {
            return List.of(valueOf(named.toUpperCase(Locale.ROOT)));
        }
        return isShortForm ? List.of(ofShortForm) : seed % 2 == 0 ? List.of(LEAN, SHIPPED) : List.of(SHIPPED, LEAN);
    }

    /** For a test with one cluster, which is lean unless the property says otherwise. */
    public static Setup namedOrLean() {
        return ofRun(0, false).getFirst();
    }

    /** Gives the cells to the setups in turn. A setup that gets none is left out. */
    public static <T> Map<Setup, List<T>> deal(List<T> cells, List<Setup> setups) {
        Map<Setup, List<T>> dealt = new LinkedHashMap<>();
        for (int i = 0; i < cells.size(); i++) {
            dealt.computeIfAbsent(setups.get(i % setups.size()), _ -> new ArrayList<>()).add(cells.get(i));
        }
        return dealt;
    }

    /** The size of the pool is given in both, so that a setup is the same on every machine. */
    String nodeYaml() {
        return "ingest_pool_size: " + (this == SHIPPED ? POOL_THREADS : 0) + "\n";
    }

    int zooKeeperCount(int least) {
        return this == SHIPPED ? Math.max(3, least) : least;
    }

    /** The SETTINGS clause of a Kafka table, with a space before it. It has the flush interval only in the lean setup. */
    public String kafkaSettings(int leanFlushMs, String... others) {
        List<String> all = Stream.concat(Stream.of(others),
                this == LEAN ? Stream.of("kafka_flush_interval_ms = " + leanFlushMs) : Stream.empty()).toList();
        return all.isEmpty() ? "" : " SETTINGS " + String.join(", ", all);
    }

    /**
     * White space for the JSON message with this number. The streams of the tests are too thin for the pool, so in the shipped setup a few
     * messages in a row are padded now and then. A producer must send such a row to one topic partition.
     */
    public String padding(long messageNumber) {
        return this == SHIPPED && messageNumber % PADDED_EVERY >= PADDED_EVERY - PADDED_IN_A_ROW ? PADDING : "";
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
