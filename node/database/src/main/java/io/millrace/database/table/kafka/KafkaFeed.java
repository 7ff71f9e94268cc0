package io.millrace.database.table.kafka;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.definition.KafkaSetup;
import io.millrace.database.table.definition.Macros;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.settings.KafkaTableSettings.SessionDefaults;
import io.millrace.ingest.settings.PositionSettings;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.UserException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * A Kafka table, as far as its positions go.
 *
 * @param groups  by shard; they differ if the name has {@code {shard}}. Empty if the table has no group
 * @param atStart {@code earliest}, {@code latest}, {@code none} or {@link #BY_TIME}
 * @param atGap   one of the first three
 * @param fault   why this node cannot read the definition; then the rest is empty
 */
public record KafkaFeed(TableEntry table, String brokers, TopicList topics, Map<String, String> groups, String atStart,
        String atGap, String fault) {
    static final String BY_TIME = "kafka_start_timestamp";
    /** What a backup has in the place of a secret. */
    static final String HIDDEN = "[HIDDEN]";

    public KafkaFeed {
        groups = Map.copyOf(groups);
    }

    /** Pure. */
    public static KafkaFeed of(TableEntry table, Macros macros, KafkaSetup setup, SessionDefaults defaults,
            List<String> shards) {
        try {
            KafkaTableSettings settings = KafkaDefinition.of(table, macros, setup, defaults);
            if (settings.topics().contains(HIDDEN)) {
                return unreadable(table, "its named collection was saved without its values");
            }
            String written = GroupSetting.written(table.storage(), KafkaDefinition.collection(table, setup));
            Map<String, String> groups = new HashMap<>();
            for (String shard : settings.group().isEmpty() ? List.<String> of() : shards) {
                groups.put(shard, written.contains("{shard}") ? macros.expand(written.replace("{shard}", shard), table)
                        : settings.group());
            }
            String reset = new KafkaClientConfig(KafkaDefinition.section(table, settings, setup), settings)
                    .autoOffsetReset();
            PositionSettings positions = settings.positions();
            return new KafkaFeed(table, settings.brokerList(), new TopicList(settings.topics()), groups,
                    positions.startTime().isPresent() ? BY_TIME : reset,
                    positions.gapPolicy().isEmpty() ? reset : positions.gapPolicy(), "");
        } catch (UserException e) {
            return unreadable(table, String.valueOf(e.getMessage()));
        }
    }

    private static KafkaFeed unreadable(TableEntry table, String fault) {
        return new KafkaFeed(table, "", new TopicList(List.of()), Map.of(), "", "", fault);
    }

    public QualifiedName name() {
        return table.name();
    }

    public Set<String> groupNames() {
        return new TreeSet<>(groups.values());
    }

    /** Topics of equal names on other brokers are other topics. */
    public boolean sharesMessagesWith(KafkaFeed other) {
        return brokers.equals(other.brokers) && topics.overlaps(other.topics);
    }

    /** For messages: where a topic partition without a position begins. */
    public String start() {
        return switch (atStart) {
            case "earliest" -> "at the earliest message";
            case "latest" -> "at the end";
            case BY_TIME -> "at " + BY_TIME;
            default -> "only after a SYSTEM SEEK";
        };
    }
}
