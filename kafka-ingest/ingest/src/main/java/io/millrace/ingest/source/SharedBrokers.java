package io.millrace.ingest.source;

import io.millrace.coordination.thread.Threads;
import io.millrace.ingest.connection.KnownBrokers;
import io.millrace.ingest.connection.PartitionLeader;
import io.millrace.ingest.connection.PooledLink;
import io.millrace.ingest.fetch.FetchSessions;
import io.millrace.ingest.fetch.IdleLogWatcher;
import io.millrace.ingest.fetch.SideChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/** A share in the connections of all tables that have the same brokers and connection settings. For any thread. */
final class SharedBrokers implements AutoCloseable {
    private static final int WAKES_PER_CORE_SECOND = 10;
    /** The leader monitor polls every {@code metadata.max.age.ms}, within these bounds. */
    private static final long SHORTEST_SURVEY_MS = 500;
    private static final long LONGEST_SURVEY_MS = 10_000;
    /** Those of the whole process. An entry goes with its last share. */
    private static final Map<Map<String, Object>, Shared> ALL = new ConcurrentHashMap<>();

    private final Map<String, Object> key;
    private final Shared shared;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private record Shared(PooledLink link, Map<IsolationLevel, IdleLogWatcher> logWatchers,
            Map<IsolationLevel, LeaderMonitor> surveys,
            StaggeredStart turns, int shareCount) {
        Shared plus(int shares) {
            return new Shared(link, logWatchers, surveys, turns, shareCount + shares);
        }
    }

    /** @throws KafkaException the security settings cannot be used */
    SharedBrokers(AdminClientConfig config) {
        this.key = Map.copyOf(config.originals());
        Shared found = ALL.computeIfPresent(key, (_, known) -> known.plus(1));
        this.shared = found != null ? found : open(key, config);
    }

    private SharedBrokers(Map<String, Object> key, Shared shared) {
        this.key = key;
        this.shared = shared;
    }

    /** One more share in the same connections, which its taker closes. */
    SharedBrokers another() {
        Shared found = ALL.computeIfPresent(key, (_, known) -> known.plus(1));
        if (found == null) {
            throw new IllegalStateException("the connections to the brokers are closed");
        }
        return new SharedBrokers(key, found);
    }

    private static Shared open(Map<String, Object> key, AdminClientConfig config) {
        PooledLink link = new PooledLink(config); // outside the map's lock, because a login may take long
        StaggeredStart turns = new StaggeredStart(WAKES_PER_CORE_SECOND * Runtime.getRuntime().availableProcessors(),
                System.nanoTime());
        Shared shared = ALL.merge(key, new Shared(link, new ConcurrentHashMap<>(), new ConcurrentHashMap<>(), turns, 1),
                (known, _) -> known.plus(1));
        if (shared.shareCount() > 1) {
            link.close();
        }
        return shared;
    }

    PooledLink link() {
        return shared.link();
    }

    StaggeredStart turns() {
        return shared.turns();
    }

    IdleLogWatcher logWatcher(IsolationLevel isolation) {
        return shared.logWatchers().computeIfAbsent(isolation, _ -> new IdleLogWatcher(link(), isolation));
    }

    /** @throws KafkaException no name of the bootstrap list can be resolved */
    LeaderMonitor survey(IsolationLevel isolation, Supplier<AdminClientConfig> settings) {
        LeaderMonitor known = shared.surveys().get(isolation);
        if (known != null) {
            return known;
        }
        AdminClientConfig config = settings.get();
        long intervalMs = Math.clamp(config.getLong(AdminClientConfig.METADATA_MAX_AGE_CONFIG), SHORTEST_SURVEY_MS,
                LONGEST_SURVEY_MS);
        // Made outside the map's lock, because it resolves names.
        LeaderMonitor made = new LeaderMonitor(new KnownBrokers(link(), config, LeaderMonitor.CLIENT_ID), isolation,
                Duration.ofMillis(intervalMs));
        return shared.surveys().computeIfAbsent(isolation, _ -> made);
    }

    /** After this share is closed, the channel reports and does nothing. */
    SideChannel sideChannel(IsolationLevel isolation) {
        return new SideChannel() {
            @Override
            public Optional<PartitionLeader> leader(TopicPartition partition) {
                LeaderMonitor survey = shared.surveys().get(isolation);
                return survey == null || isClosed.get() ? Optional.empty() : survey.leader(partition);
            }

            @Override
            public void endSession(Node broker, int sessionId) {
                withOwnShare("kafka-end-session", () -> FetchSessions.end(link(), broker, sessionId));
            }
        };
    }

    /** Does the work in the background, and keeps the connections open for it. */
    private void withOwnShare(String name, Runnable work) {
        if (!isClosed.get() && ALL.computeIfPresent(key, (_, known) -> known.plus(1)) != null) {
            var _ = Threads.PLATFORM.startLight(name, () -> {
                try {
                    work.run();
                } finally {
                    release();
                }
            });
        }
    }

    private void release() {
        var _ = ALL.computeIfPresent(key, (_, known) -> {
            if (known.shareCount() > 1) {
                return known.plus(-1);
            }
            known.link().close(); // does not wait
            return null;
        });
    }

    @Override
    public void close() {
        if (!isClosed.getAndSet(true)) {
            release();
        }
    }
}
