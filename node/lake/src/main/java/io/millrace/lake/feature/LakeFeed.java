package io.millrace.lake.feature;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.definition.KafkaSetup;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.kafka.KafkaFeed;
import io.millrace.database.table.kafka.KafkaFeeds;
import io.millrace.database.table.kafka.TopicList;
import java.util.List;

/**
 * A Kafka table whose rows lead to an Iceberg table, through any views and tables.
 *
 * @param group      with {@code *} for {@code {shard}}; empty if the definition has none or cannot be read
 * @param isComplete whether the views and tables after the Kafka table are attached
 */
record LakeFeed(TableEntry queue, List<String> topics, String group, TableEntry lake, boolean isComplete) {
    private static final String ANY_SHARD = "*";

    LakeFeed {
        topics = List.copyOf(topics);
    }

    static List<LakeFeed> allIn(Catalog catalog, TableServices services) {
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
    boolean reads(String topic) {
        return new TopicList(topics).overlaps(new TopicList(List.of(topic)));
    }

    boolean endsIn(TableEntry table) {
        return lake.uuid().equals(table.uuid());
    }
}
