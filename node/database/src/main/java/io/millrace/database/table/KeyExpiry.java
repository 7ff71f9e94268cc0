package io.millrace.database.table;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.KafkaKeyTables;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.log.TableGoneException;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.Versioned;
import io.millrace.database.table.deduplication.Deduplicator;
import io.millrace.database.table.deduplication.ExpiredParts;
import io.millrace.database.table.definition.KafkaServices;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.database.table.kafka.KafkaFeed;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.ingest.consume.HistoryReader;
import io.millrace.ingest.source.TopicIds;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.TableStorage;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Background cleanup of key tables, the hidden tables that store the keys for {@code kafka_deduplicate_by}. It drops the parts that have
 * expired, and the key tables that no Kafka table uses any more. Not thread-safe; owned by the thread {@code key-expiry}.
 */
public final class KeyExpiry {
    private static final Logger LOG = LoggerFactory.getLogger(KeyExpiry.class);
    private static final Duration INTERVAL = Duration.ofSeconds(20);
    /**
     * How often the brokers are asked when the only old parts are those that record repeats. Such parts stay as long as Kafka keeps their
     * messages, so asking in every round would be wasted.
     */
    private static final Duration REPEATS_INTERVAL = Duration.ofMinutes(10);
    /** How long a key table is kept after no Kafka table uses it. A Kafka table that is created again within this time keeps its keys. */
    private static final Duration KEPT_WITHOUT_OWNER = Duration.ofHours(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final LiveTables tables;
    private final StorageServices storage;
    private final CurrentCatalog catalog;
    private final Consumer<DdlStatement> ddl;
    /** When each key table, by its UUID, was first found to have no Kafka table. */
    private final Map<UUID, Instant> ownerlessSince = new HashMap<>();
    private final Map<UUID, Instant> askedAt = new HashMap<>();

    /**
     * Creates the cleanup; {@link #start} starts its thread.
     *
     * @param ddl runs a DDL statement on all nodes
     */
    public KeyExpiry(LiveTables tables, CurrentCatalog catalog, Consumer<DdlStatement> ddl) {
        this.tables = tables;
        this.storage = tables.services().storage();
        this.catalog = catalog;
        this.ddl = ddl;
    }

    public Loop start() {
        ReplicaContext context = storage.context();
        return context.loops()
                .create(LoopSpec.of("key-expiry", "expiring the keys of Kafka tables", OnFailure.RETRY, INTERVAL),
                        _ -> doWork(context.links().clock().instant()))
                .start();
    }

    /** Runs one round of the cleanup over all key tables. If a table's data is damaged or unavailable, a later round tries again. */
    public void doWork(Instant now) {
        tables.inserts().freeIdle();
        Catalog applied = catalog.applied().get();
        List<TableEntry> all = applied.tables().filter(table -> KafkaKeyTables.isKeyTable(table.name())).toList();
        Set<UUID> ids = all.stream().map(TableEntry::uuid).collect(Collectors.toSet());
        ownerlessSince.keySet().retainAll(ids);
        askedAt.keySet().retainAll(ids);
        for (TableEntry keys : all) {
            try {
                if (!storage.rescue().isOn()) {
                    KafkaKeyTables.ownerOf(keys.name(), applied).ifPresentOrElse(owner -> {
                        ownerlessSince.remove(keys.uuid());
                        expire(keys, owner, applied, now);
                    }, () -> dropIfDue(keys, now));
                }
            } catch (CorruptionException e) {
                LOG.warn("The keys in {} cannot expire while its data is damaged", keys.name(), e);
            } catch (RetriableException | UnknownOutcomeException | TableGoneException | UserException e) {
                LOG.info("The keys in {} expire later: {}", keys.name(), e.getMessage());
            }
        }
    }

    private void dropIfDue(TableEntry keys, Instant now) {
        if (ownerlessSince.computeIfAbsent(keys.uuid(), _ -> now).plus(KEPT_WITHOUT_OWNER).isBefore(now)
                && catalog.require().entry(keys.name()).isPresent()) {
            LOG.info("Dropping {}, which no Kafka table needs", keys.name());
            ddl.accept(new DdlStatement.Drop(DdlStatement.EntityKind.TABLE, false, true, List.of(keys.name()), null,
                    true));
        }
    }

    private void expire(TableEntry keys, TableEntry owner, Catalog applied, Instant now) {
        Optional<TableMerges> merges = storage.merging().merges().find(keys.uuid());
        if (owner.isDetached() || merges.isEmpty() || !(tables.liveOf(owner) instanceof KafkaEngine kafka)) {
            return;
        }
        Optional<Deduplicator> source = tables.inserts().deduplicatorOf(kafka, applied);
        TableStorage stored = ((MergeTreeSource) tables.liveOf(keys).rows()).replica().storage();
        try (PartSnapshot parts = stored.snapshot()) {
            boolean areRepeatsDue = askedAt.getOrDefault(keys.uuid(), Instant.EPOCH)
                    .plus(REPEATS_INTERVAL)
                    .isBefore(now);
            if (source.isEmpty() || parts.parts()
                    .stream()
                    .noneMatch(part -> ExpiredParts.isOld(part, source.get().window(), now)
                            && (areRepeatsDue || ExpiredParts.hasKeys(part)))
                    || !merges.get().isExecutorOf(parts.parts().getFirst().fact().tablePartition())) {
                return;
            }
            askedAt.put(keys.uuid(), now);
            ExpiredParts expired = ask(kafka, source.get(), now);
            Set<PartId> ids = parts.parts()
                    .stream()
                    .filter(expired::includes)
                    .map(VisiblePart::partId)
                    .collect(Collectors.toSet());
            // Drop nothing while this replica lacks a part. If that part is lost, its repair decides its rows again, which needs the
            // earlier keys.
            if (!ids.isEmpty() && isWhole(stored, merges.get().sync(TIMEOUT))) {
                var _ = merges.get()
                        .drop(part -> ids.contains(part.partId()), () -> requireSame(owner), "expired keys", TIMEOUT);
            }
        }
    }

    private boolean isWhole(TableStorage stored, long upToIndex) {
        return Retry.every(Duration.ofMillis(50))
                .await(Deadline.after(storage.ticker(), Duration.ofSeconds(2)),
                        () -> stored.index().holds(0, upToIndex), () -> {});
    }

    /** Aborts the drop if the Kafka table was changed meanwhile. Its window may have grown, so the keys may not have expired after all. */
    private void requireSame(TableEntry owner) {
        if (!catalog.require().entry(owner.name()).equals(Optional.of(owner))) {
            throw new UserException(ErrorCode.ABORTED, "Table " + owner.name() + " has changed");
        }
    }

    /**
     * Asks the brokers and the ledgers which messages still exist and which are unread, since that decides which parts have expired. If
     * each shard has a consumer group of its own, the group that is furthest behind counts.
     */
    private ExpiredParts ask(KafkaEngine kafka, Deduplicator source, Instant now) {
        KafkaServices services = tables.services().kafka();
        Ledgers ledgers = services.ledgers();
        Set<String> groups = KafkaFeed
                .of(kafka.entry(), storage.macros(), services.setup(), services.defaults(),
                        storage.topologies().current().names())
                .groupNames();
        try (HistoryReader topics = kafka.access().newHistoryReader()) {
            String cluster = topics.cluster();
            List<SourceRange> held = topics.holdings();
            List<SourceRange> unread = new ArrayList<>();
            for (SourceRange range : held) {
                groups.stream()
                        .flatMap(group -> ledgers
                                .read(ledgers.names().find(cluster, group, range.topic(), range.topicPartition()))
                                .stream())
                        .map(Versioned::value)
                        .filter(ledger -> !TopicIds.areOfTwo(ledger.topicId(), range.topicId()))
                        .mapToLong(ledger -> Math.max(ledger.nextOffset(), range.firstOffset()))
                        .filter(next -> next < range.endOffsetExclusive())
                        .min()
                        .ifPresent(next -> unread
                                .add(new SourceRange(range.topicId(), range.topic(), range.topicPartition(), next,
                                        range.endOffsetExclusive())));
            }
            return new ExpiredParts(source, now, held, topics.earliestTimesMs(unread));
        }
    }
}
