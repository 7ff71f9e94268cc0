package io.millrace.database.table;

import io.millrace.catalog.ddl.LoggedCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.kafka.KafkaAccess;
import io.millrace.database.table.kafka.KafkaDefinition;
import io.millrace.database.table.kafka.KafkaFeed;
import io.millrace.database.table.kafka.KafkaFeeds;
import io.millrace.ingest.consume.Hindrance;
import io.millrace.ingest.consume.KafkaTableConsumer;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.call.Service;
import io.millrace.storage.part.BinaryCodec;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A node's side of {@code wait_for_kafka}: what the {@link KafkaWait} of each statement shares, and the flushes for other nodes. Any thread. */
public final class KafkaWaits {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);
    private static final Service<Flush, Answer> SERVICE = new Service<>("kafka-flush-1", BinaryCodec.of(Flush.class),
            BinaryCodec.of(Answer.class), CALL_TIMEOUT);

    /** Asks a node to flush a Kafka table as soon as it has read these ranges. */
    record Flush(UUID table, List<SourceRange> ranges) {}

    /** Comes at once. */
    record Answer(Optional<Hindrance> hindrance) {}

    private record Feeds(KafkaFeeds feeds, List<String> shards) {}

    private final TableServices services;
    private final Supplier<Catalog> catalog;
    private final LoggedCatalog logged;
    private final Function<UUID, Optional<TableEngine>> engines;
    private final Consumption consumption;
    private volatile @Nullable Feeds latest;
    private volatile ViewWait views = (_, _, _) -> Optional.of(new Hindrance("does not run on this node", true));

    /** Waits until an incremental view has the rows that its sources have now. */
    @FunctionalInterface
    public interface ViewWait {
        /** Returns why the view has not got them by the deadline; empty if it has. */
        Optional<Hindrance> await(TableEntry view, Deadline deadline, QueryContext statement);
    }

    KafkaWaits(TableServices services, Supplier<Catalog> catalog, LoggedCatalog logged,
            Function<UUID, Optional<TableEngine>> engines,
            Consumption consumption) {
        this.services = services;
        this.catalog = catalog;
        this.logged = logged;
        this.engines = engines;
        this.consumption = consumption;
    }

    /** From now on this node flushes when a query waits. */
    public void serve() {
        SERVICE.serve(services.storage().calls(), flush -> new Answer(
                consumption.running(flush.table()).flatMap(consumer -> consumer.flushUpTo(flush.ranges()))));
    }

    public void waitForViewsBy(ViewWait wait) {
        views = wait;
    }

    ViewWait views() {
        return views;
    }

    public KafkaWait of(QueryContext statement) {
        return new KafkaWait(this, services.storage(), services.kafka().ledgers(), statement);
    }

    /** Returns the catalog whose tables are open on this node. */
    Catalog applied() {
        return catalog.get();
    }

    /** See {@link LoggedCatalog#confirmed}. */
    LoggedCatalog.End confirmed() {
        return logged.confirmed(applied());
    }

    KafkaFeeds feeds() {
        Catalog now = catalog.get();
        List<String> shards = services.storage().topologies().current().names();
        Feeds known = latest;
        if (known == null || !known.feeds().isOf(now) || !known.shards().equals(shards)) {
            known = new Feeds(new KafkaFeeds(now, table -> KafkaFeed.of(table, services.storage().macros(),
                    services.kafka().setup(), services.kafka().defaults(), shards)), shards);
            latest = known;
        }
        return known.feeds();
    }

    /** Whether other nodes may read other topics, which this one cannot know. */
    boolean differsByNode(KafkaFeed feed) {
        Map<String, String> others = new HashMap<>(services.storage().macros().ofNode());
        others.computeIfPresent("replica", (_, name) -> name + "0");
        if (services.storage().topologies().current().names().size() > 1) {
            others.computeIfPresent("shard", (_, name) -> name + "0");
        }
        return !sourceOf(feed, new Macros(others)).equals(sourceOf(feed, services.storage().macros()));
    }

    private Map.Entry<String, List<String>> sourceOf(KafkaFeed feed, Macros macros) {
        KafkaTableSettings settings = KafkaDefinition.of(feed.table(), macros, services.kafka().setup(),
                services.kafka().defaults());
        return Map.entry(settings.brokerList(), settings.topics());
    }

    /** Empty if the table is not open here. */
    Optional<KafkaAccess> access(KafkaFeed feed) {
        return engines.apply(feed.table().uuid())
                .flatMap(
                        engine -> engine instanceof KafkaEngine kafka ? Optional.of(kafka.access()) : Optional.empty());
    }

    /** See {@link KafkaTableConsumer#awaitBlocksInFlight}. */
    boolean awaitBlocksInFlight(KafkaFeed feed, Duration timeout) {
        return consumption.running(feed.table().uuid()).map(each -> each.awaitBlocksInFlight(timeout)).orElse(true);
    }

    /**
     * Asks live nodes to flush. One that does not answer is passed over: the ledgers decide.
     *
     * @param isAsked by a node's name
     * @return what hinders one of them, lasting if anything is
     */
    Optional<Hindrance> flush(KafkaFeed feed, List<SourceRange> ranges, Predicate<String> isAsked,
            Runnable checkRunning) {
        List<NodeInfo> nodes = services.storage()
                .topologies()
                .current()
                .withEmptied()
                .flatMap(shard -> shard.liveNodes().stream())
                .filter(node -> isAsked.test(node.name()))
                .toList();
        return SERVICE
                .askAll(services.storage().calls(), nodes, new Flush(feed.table().uuid(), ranges), CALL_TIMEOUT,
                        checkRunning)
                .answers()
                .entrySet()
                .stream()
                .flatMap(each -> each.getValue()
                        .hindrance()
                        .map(found -> new Hindrance(found.text() + " on node " + each.getKey(), found.isLasting()))
                        .stream())
                .max(Comparator.comparing(Hindrance::isLasting));
    }
}
