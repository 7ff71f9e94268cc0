package io.millrace.ingest.pin;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices that a pinned topic gains partitions. Owned by one thread, but for {@link #warnings}. */
public final class TopicGrowth {
    public static final String FORMAT = "Topic {} of Kafka table {} has grown from {} to {} partitions. Producers now send some"
            + " keys to other shards than before, where table {} does not have their earlier rows. Write through a Distributed table";
    private static final Logger LOG = LoggerFactory.getLogger(TopicGrowth.class);

    private final String table;
    private final Map<String, Integer> counts = new HashMap<>();
    private volatile Map<String, String> warnings = Map.of();

    public TopicGrowth(String table) {
        this.table = table;
    }

    /** @param partitions of the table's topics; a topic may be missing */
    public void look(Set<TopicPartition> partitions, ShardRule rule) {
        Map<String, Integer> now = new HashMap<>();
        partitions.forEach(each -> now.merge(each.topic(), each.partition() + 1, Math::max));
        Map<String, String> next = new HashMap<>(warnings);
        now.forEach((topic, count) -> {
            int before = counts.getOrDefault(topic, count);
            counts.put(topic, Math.max(before, count));
            if (count > before && rule.terms().isPinned()) {
                String warning = FORMAT.replace("{}", "%s").formatted(topic, table, before, count, rule.pinnedBy());
                LOG.warn("{}", warning);
                next.put(topic, warning);
            }
        });
        warnings = rule.isPinned() ? Map.copyOf(next) : Map.of();
    }

    public List<String> warnings() {
        return warnings.values().stream().sorted().toList();
    }
}
