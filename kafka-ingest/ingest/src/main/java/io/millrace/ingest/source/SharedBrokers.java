package io.millrace.ingest.source;

import io.millrace.ingest.fetch.Lookout;
import io.millrace.ingest.link.PooledLink;
import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SslConfigs;

/** A share in the connections of all tables that have the same brokers and connection settings. For any thread. */
final class SharedBrokers implements AutoCloseable {
    private static final int WAKES_PER_CORE_SECOND = 10;
    /** Those of the whole process. An entry goes with its last share. */
    private static final Map<List<Object>, Shared> ALL = new ConcurrentHashMap<>();

    private final List<Object> key;
    private final Shared shared;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private record Shared(PooledLink link, Map<IsolationLevel, Lookout> lookouts, WakeTurns turns, int shareCount) {
        Shared plus(int shares) {
            return new Shared(link, lookouts, turns, shareCount + shares);
        }
    }

    /** @throws KafkaException the security settings cannot be used */
    SharedBrokers(AdminClientConfig config) {
        // A table that starts after a key store was renewed must get the new one.
        this.key = List.of(Map.copyOf(config.originals()), changedMs(config, SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG),
                changedMs(config, SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG));
        Shared found = ALL.computeIfPresent(key, (_, known) -> known.plus(1));
        this.shared = found != null ? found : open(key, config);
    }

    private static long changedMs(AdminClientConfig config, String setting) {
        String path = config.getString(setting);
        return path == null ? 0 : new File(path).lastModified();
    }

    private static Shared open(List<Object> key, AdminClientConfig config) {
        PooledLink link = new PooledLink(config); // outside the map's lock, because a login may take long
        WakeTurns turns = new WakeTurns(WAKES_PER_CORE_SECOND * Runtime.getRuntime().availableProcessors(),
                System.nanoTime());
        Shared shared = ALL.merge(key, new Shared(link, new ConcurrentHashMap<>(), turns, 1),
                (known, _) -> known.plus(1));
        if (shared.shareCount() > 1) {
            link.close();
        }
        return shared;
    }

    PooledLink link() {
        return shared.link();
    }

    WakeTurns turns() {
        return shared.turns();
    }

    Lookout lookout(IsolationLevel isolation) {
        return shared.lookouts().computeIfAbsent(isolation, _ -> new Lookout(link(), isolation));
    }

    @Override
    public void close() {
        if (!isClosed.getAndSet(true)
                && ALL.computeIfPresent(key, (_, known) -> known.shareCount() == 1 ? null : known.plus(-1)) == null) {
            link().close();
        }
    }
}
