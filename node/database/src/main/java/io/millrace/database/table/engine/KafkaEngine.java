package io.millrace.database.table.engine;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.KafkaKeyTables;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.log.SourceRange;
import io.millrace.database.system.OutboxStatus;
import io.millrace.database.table.deduplication.KeyExpression;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.KafkaServices;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.kafka.KafkaAccess;
import io.millrace.database.table.kafka.KafkaDefinition;
import io.millrace.database.table.kafka.KafkaFeed;
import io.millrace.database.table.kafka.KafkaSettingNames;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.database.table.outbox.OutboxDestination;
import io.millrace.database.table.outbox.topic.TopicSender;
import io.millrace.ingest.block.BlockSink;
import io.millrace.ingest.block.FlushDelay;
import io.millrace.ingest.block.PreparedInsert;
import io.millrace.ingest.block.SourceBlock;
import io.millrace.ingest.block.VirtualColumn;
import io.millrace.ingest.budget.ConsumerMemory;
import io.millrace.ingest.consume.KafkaTableConsumer;
import io.millrace.ingest.consume.Tuning;
import io.millrace.ingest.pin.ShardRules;
import io.millrace.ingest.produce.KafkaTableProducer;
import io.millrace.ingest.settings.DeduplicationSettings;
import io.millrace.ingest.settings.ErrorMode;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A Kafka topic as a table. Its consumers are owned elsewhere, since they come and go with the views. */
public final class KafkaEngine implements OutboxEngine {
    private final TableEntry entry;
    private final TableServices services;
    private volatile @Nullable KafkaAccess access;
    private volatile @Nullable Outbox outbox;
    private volatile @Nullable KeyExpression compiledKey;

    KafkaEngine(TableEntry entry, TableServices services) {
        this.entry = entry;
        this.services = services;
    }

    @Override
    public TableEntry entry() {
        return entry;
    }

    /** Those that it was opened with: its named collection may have changed since. */
    public KafkaTableSettings settings() {
        KafkaAccess open = access;
        return open == null ? currentSettings() : open.settings();
    }

    /**
     * Whether the configuration has changed for this open table.
     *
     * @throws UserException the change cannot be made on one node alone
     */
    public boolean isOutdated() {
        KafkaTableSettings now = currentSettings();
        if (!now.group().equals(settings().group()) || now.errorMode() != settings().errorMode()
                || now.reading().readsTombstones() != settings().reading().readsTombstones()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "A new kafka_group_name, kafka_handle_error_mode or kafka_read_tombstones needs DETACH TABLE and ATTACH TABLE");
        }
        return !now.equals(settings()) || access().isOutdated();
    }

    private KafkaTableSettings currentSettings() {
        return KafkaDefinition.of(entry, services.storage().macros(), services.kafka().setup(),
                services.kafka().defaults());
    }

    public KafkaAccess access() {
        return Objects.requireNonNull(access, "not open");
    }

    @Override
    public TableDefinition describe() {
        return Definitions.of(entry, virtualColumns(settings()));
    }

    private static List<Field> virtualColumns(KafkaTableSettings settings) {
        return Stream.of(VirtualColumn.values())
                .filter(column -> settings.errorMode() == ErrorMode.STREAM || !column.isErrorColumn())
                .filter(column -> settings.reading().readsTombstones() || column != VirtualColumn.TOMBSTONE)
                .map(column -> new Field(column.columnName(), column.type()))
                .toList();
    }

    @Override
    public void check(Catalog after, boolean isNew) {
        if (isNew) {
            KafkaSettingNames.require(KafkaSettingNames.of(entry));
        }
        // Not checked when the table is opened: the macro may be wrong only on a node that joins later.
        currentSettings().reading().share().fault().ifPresent(fault -> {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, fault);
        });
        checkDeduplication(after);
        checkedCopy().close();
    }

    private void checkDeduplication(Catalog after) {
        if (key().isPresent() && !KafkaKeyTables.deduplicates(entry)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    DeduplicationSettings.KEY + " belongs in the SETTINGS of the table, not in a named collection");
        }
        KafkaFeed own = feedOf(entry);
        boolean isDeduplicating = KafkaKeyTables.deduplicates(entry);
        after.tables()
                .filter(other -> other.kind() == TableKind.KAFKA && !other.uuid().equals(entry.uuid())
                        && (isDeduplicating || KafkaKeyTables.deduplicates(other)))
                .map(this::feedOf)
                .filter(other -> other.sharesMessagesWith(own)
                        && !Collections.disjoint(other.groupNames(), own.groupNames()))
                .findFirst()
                .ifPresent(_ -> {
                    throw new UserException(ErrorCode.BAD_ARGUMENTS, "Another table reads a topic of " + entry.name()
                            + " in the same group. With " + DeduplicationSettings.KEY
                            + " each would miss the keys of the other. Use one table with kafka_num_consumers");
                });
    }

    private KafkaFeed feedOf(TableEntry table) {
        Macros macros = services.storage().macros();
        return KafkaFeed.of(table, macros, services.kafka().setup(), services.kafka().defaults(),
                List.of(macros.shard()));
    }

    /** Empty if the table does not deduplicate. @throws UserException what is wrong with {@code kafka_deduplicate_by} */
    public Optional<KeyExpression> key() {
        KafkaTableSettings settings = settings();
        return settings.reading().deduplication().map(written -> {
            KeyExpression known = compiledKey;
            if (known == null) {
                known = new KeyExpression(written.key(), entry, messageColumns(), virtualColumns(settings),
                        services.contexts());
                compiledKey = known;
            }
            return known;
        });
    }

    /** An open engine for the same table, under the present configuration. @throws UserException when it could not consume */
    public KafkaEngine checkedCopy() {
        KafkaEngine copy = new KafkaEngine(entry, services);
        copy.open(null);
        copy.access().check();
        copy.newConsumer(new BlockSink() {
            @Override
            public Set<String> requiredColumns() {
                return Set.of();
            }

            @Override
            public PreparedInsert prepare(SourceBlock block) {
                throw new IllegalStateException("never started");
            }
        }, ShardRules.NONE).close();
        return copy;
    }

    /** Not started yet; the caller stops it. */
    public KafkaTableConsumer newConsumer(BlockSink sink, ShardRules shards) {
        ReplicaContext node = services.storage().context();
        KafkaServices kafka = services.kafka();
        FormatSettings formats = services.server().formats();
        return kafka.setup()
                .clients()
                .consumer(
                        new KafkaTableConsumer.Identity(node.fence().node(), node.fence().instanceId(),
                                entry.database(),
                                entry.name().name(), access().columns()),
                        settings(), access().config(), sink,
                        new KafkaTableConsumer.Environment(kafka.ledgers(),
                                formats.withSchemas(formats.schemas().withoutWaiting()), Tuning.DEFAULT, node.threads(),
                                node.ticker(), node.clock(), new SplittableRandom(node.threads().random().nextLong()),
                                node.failpoints(),
                                kafka.meters(), kafka.setup().memory(), shards, node.store().pool(),
                                ConsumerMemory.blockBytesFor(Runtime.getRuntime().maxMemory()),
                                kafka.setup().commits()));
    }

    @Override
    public void open(@Nullable TableEngine previous) {
        access = new KafkaAccess(entry, settings(), messageColumns(), services.kafka(), services.server().formats(),
                services.storage().context());
        if (previous instanceof KafkaEngine before) {
            takeOutboxOf(before);
        } else {
            outbox = new Outbox(entry.uuid(), access(), services.storage());
        }
    }

    private Schema messageColumns() {
        return Definitions.declaredSchema(describe().columns()
                .stream()
                .filter(c -> c.kind() == ColumnDefinition.Kind.PLAIN)
                .toList());
    }

    @Override
    public void checkConstants(Block known) {
        KafkaTableProducer.checkWritable(settings(), messageColumns());
    }

    @Override
    public OutboxDestination destination() {
        return access();
    }

    @Override
    public boolean hasSentRows() {
        return !access().ends(KafkaAccess.ANSWER_TIMEOUT).isEmpty();
    }

    @Override
    public TableLayout outboxLayout() {
        return TopicSender.LAYOUT;
    }

    @Override
    public Outbox outbox() {
        return Objects.requireNonNull(outbox, "not open");
    }

    /** Starts the outboxes of the open Kafka tables that views or forwarding tables write to. */
    public static void startOutboxes(Catalog catalog, Map<UUID, TableEngine> tables) {
        catalog.tables()
                .flatMap(table -> table.passesTo()
                        .flatMap(catalog::attached)
                        .stream())
                .forEach(target -> {
                    if (tables.get(target.uuid()) instanceof KafkaEngine kafka) {
                        kafka.outbox().start();
                    }
                });
    }

    /** Call it before the other engine is closed. */
    public void takeOutboxOf(KafkaEngine before) {
        outbox = before.outbox();
        outbox().use(access());
    }

    @Override
    public TableSource rows() {
        return new Topic(describe(), this::access);
    }

    /** The topic as a direct SELECT reads it. */
    private record Topic(TableDefinition definition, Supplier<KafkaAccess> access) implements TableSource {
        @Override
        public BlockStream scan(ScanRequest request, QueryContext context) {
            if (!context.settings().get(QuerySettings.STREAM_LIKE_ENGINE_ALLOW_DIRECT_SELECT)) {
                throw new UserException(ErrorCode.QUERY_NOT_ALLOWED,
                        "Direct select is not allowed. To enable use setting"
                                + " `stream_like_engine_allow_direct_select`. Or create a materialized view that reads from "
                                + definition.fullName() + " into a table, and select from that one");
            }
            return access.get().select(request, context);
        }

        @Override
        public boolean isConsumedByReading() {
            return true;
        }
    }

    @Override
    public TableWrite write(Block rows, List<SourceRange> ranges, long maxPartitions) {
        return new TableWrite.Messages(access(), outbox());
    }

    @Override
    public FlushDelay flushDelay() {
        return FlushDelay.ofQueue(outbox().status().map(OutboxStatus::unsentBlocks).orElse(0),
                TopicSender.RULES.maxOutboxParts() / 4, "the outbox of " + entry.name() + " is behind");
    }

    @Override
    public void clear() {
        if (!outbox().truncate()) {
            OutboxEngine.super.clear();
        }
    }

    @Override
    public void detach() {
        Optional.ofNullable(outbox).ifPresent(Outbox::detach);
        close();
    }

    @Override
    public void drop() {
        Optional.ofNullable(outbox).ifPresent(Outbox::beginDrop);
        detach();
        Outbox.drop(entry, services.storage());
    }

    @Override
    public void close() {
        KafkaAccess open = access;
        if (open != null) {
            outbox().release(open);
            open.close();
        }
    }
}
