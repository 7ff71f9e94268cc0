package io.millrace.database.backup.offsets;

import io.millrace.database.catalog.Catalog;
import io.millrace.database.catalog.TableEntry;
import io.millrace.database.catalog.TableKind;
import io.millrace.database.table.definition.KafkaSetup;
import io.millrace.database.table.definition.TableServices;
import java.util.List;

/**
 * A Kafka table whose rows lead to an Iceberg table, through any views and tables.
 *
 * @param group      with {@code *} for {@code {shard}}; empty if the definition has none or cannot be read
 * @param isComplete whether the views and tables after the Kafka table are attached
 */
public record LakeFeed(TableEntry queue, List<String> topics, String group, TableEntry lake, boolean isComplete) {
    private static final String ANY_SHARD = "*";

    public LakeFeed {
        topics = List.copyOf(topics);
    }

    public static List<LakeFeed> allIn(Catalog catalog, TableServices services) {
        if (catalog.tables().noneMatch(table -> table.kind() == TableKind.ICEBERG)) {
            return List.of();
        }
        KafkaSetup setup = services.kafka().setup().under(catalog);
        KafkaFeeds feeds = new KafkaFeeds(catalog,
                table -> KafkaFeed.of(table, services.storage().macros(), setup, services.kafka().defaults(),
                        List.of(ANY_SHARD)));
        return feeds.all()
                .stream()
                .flatMap(feed -> feeds.reachedFrom(feed)
                        .stream()
                        .filter(table -> table.kind() == TableKind.ICEBERG)
                        .map(lake -> new LakeFeed(feed.table(), feed.topics().listed(),
                                feed.groups().getOrDefault(ANY_SHARD, ""), lake,
                                feeds.walk(feeds.viewsOf(feed.name()), table -> !table.isDetached()).contains(lake))))
                .toList();
    }

    /** Whether it reads this topic, or may read some of this pattern. */
    public boolean reads(String topic) {
        return new TopicList(topics).overlaps(new TopicList(List.of(topic)));
    }

    public boolean endsIn(TableEntry table) {
        return lake.uuid().equals(table.uuid());
    }
}
