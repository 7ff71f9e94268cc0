package io.millrace.database.table.kafka;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.SourceRange;
import io.millrace.database.system.OutboxStatus;
import io.millrace.database.table.definition.KafkaServices;
import io.millrace.database.table.definition.ReadingClients;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.database.table.outbox.OutboxDestination;
import io.millrace.database.table.outbox.OutboxKind;
import io.millrace.database.table.outbox.OutboxQueue;
import io.millrace.database.table.outbox.OutboxRules;
import io.millrace.database.table.outbox.OutboxSender;
import io.millrace.database.table.outbox.topic.TopicSender;
import io.millrace.ingest.consume.HistoryReader;
import io.millrace.ingest.consume.KafkaTableReader;
import io.millrace.ingest.produce.KafkaInsert;
import io.millrace.ingest.produce.KafkaTableProducer;
import io.millrace.ingest.produce.Restamped;
import io.millrace.ingest.produce.TransactionalTopic;
import io.millrace.ingest.seek.SeekCommand;
import io.millrace.ingest.seek.TableSeek;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.settings.TopicPattern;
import io.millrace.ingest.settings.ViewDelivery;
import io.millrace.ingest.source.KafkaConnection;
import io.millrace.sql.access.Need;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What statements do with the topic of one Kafka table: write rows to it, read from it outside the group. The producer's
 * client is made at the first INSERT. Any thread; closed with the table.
 */
public final class KafkaAccess implements OutboxDestination, AutoCloseable {
    public static final Duration ANSWER_TIMEOUT = ReadingClients.ANSWER_TIMEOUT;

    private final TableEntry entry;
    private final String table;
    private final KafkaTableSettings settings;
    private final KafkaClientConfig config;
    /** The configuration that the clients were made with, including the contents of the certificate files at that time. */
    private final List<Object> told;
    private final Schema columns;
    private final KafkaServices kafka;
    private final FormatSettings formats;
    private final ReplicaContext node;
    private final KafkaTableProducer producer;
    /** Made for the first query that waits for the topics. Guarded by this. */
    private @Nullable KafkaConnection brokers;
    private boolean isClosed;

    public KafkaAccess(TableEntry entry, KafkaTableSettings settings, Schema columns, KafkaServices kafka,
            FormatSettings formats, ReplicaContext node) {
        this.entry = entry;
        this.table = entry.name().toString();
        this.settings = settings;
        this.config = new KafkaClientConfig(KafkaDefinition.section(entry, settings, kafka.setup()), settings);
        this.told = told(config);
        this.columns = columns;
        this.kafka = kafka;
        this.formats = formats;
        this.node = node;
        this.producer = new KafkaTableProducer(settings, config, columns, formats,
                "millrace-" + node.fence().node() + "-" + table);
    }

    public KafkaClientConfig config() {
        return config;
    }

    /** Whether clients that are made now would get another configuration, such as another password. */
    public boolean isOutdated() {
        return !told.equals(
                told(new KafkaClientConfig(KafkaDefinition.section(entry, settings, kafka.setup()), settings)));
    }

    private static List<Object> told(KafkaClientConfig config) {
        try {
            return List.of(config.consumer(), config.producer());
        } catch (UserException e) {
            return List.of(e.describe()); // the error is thrown when a client is made
        } catch (UncheckedIOException e) {
            return List.of(String.valueOf(e.getMessage())); // likewise: a certificate's file may be there by then
        }
    }

    /** Checks now what the clients would refuse only when they are made. @throws io.millrace.values.error.UserException with the reason */
    public void check() {
        config.check();
        producer.check();
    }

    /** The columns that messages have. */
    public Schema columns() {
        return columns;
    }

    @Override
    public OutboxKind kind() {
        return OutboxKind.TOPIC;
    }

    @Override
    public TableLayout layout() {
        return TopicSender.LAYOUT;
    }

    @Override
    public OutboxRules rules() {
        return TopicSender.RULES;
    }

    @Override
    public String table() {
        return table;
    }

    @Override
    public ViewDelivery delivery() {
        return settings.output().viewDelivery();
    }

    @Override
    public Block pack(Block rows) {
        return producer.pack(rows);
    }

    @Override
    public void requireSendable(Block packed) {
        topic().requireSendable(packed, node.ticker());
    }

    @Override
    public Optional<String> probe(String senderId) {
        return topic().probeTransactions(senderId);
    }

    @Override
    public OutboxSender newSender(OutboxQueue queue, String senderId) {
        return new TopicSender(queue, table, largestBytes -> topic().openTransactions(senderId, largestBytes),
                node.ticker(), node.failpoints());
    }

    /** Returns when the brokers have all rows. @throws io.millrace.values.error.UserException when they do not take them */
    public void produce(Block rows) {
        node.failpoints().reach(ProduceFailpoints.BEFORE_PRODUCE);
        KafkaInsert insert = producer.begin();
        insert.write(rows);
        node.failpoints().reach(ProduceFailpoints.BEFORE_FLUSH);
        insert.finish();
        node.failpoints().reach(ProduceFailpoints.AFTER_PRODUCE);
    }

    /** As {@link #produce}, for the rows of a view that has no outbox. */
    public void deliver(Block rows) {
        node.failpoints().reach(ProduceFailpoints.BEFORE_PRODUCE);
        producer.deliver(rows, () -> node.failpoints().reach(ProduceFailpoints.BEFORE_FLUSH));
        node.failpoints().reach(ProduceFailpoints.AFTER_PRODUCE);
    }

    @Override
    public OutboxStatus.OfTopic details() {
        Restamped restamped = producer.restamped();
        return new OutboxStatus.OfTopic(restamped.messageCount(), restamped.last());
    }

    /** The ledgers of the table's group and topics, read from ZooKeeper. */
    public Map<LedgerKey, LedgerState> ledgers() {
        return settings.group().isEmpty() ? Map.of()
                : askZooKeeper(() -> kafka.ledgers()
                        .readGroup(settings.group(), TopicPattern.of(settings.topics()).asMatchPredicate()));
    }

    /** See {@link KafkaConnection#ends}. */
    public List<SourceRange> ends(Duration timeout) {
        return brokers().ends(settings.topics(), timeout);
    }

    private synchronized KafkaConnection brokers() {
        if (isClosed) {
            throw new RetriableException("it is being changed");
        }
        if (brokers == null) {
            String client = settings.clientId().isEmpty() ? "millrace-wait-" + table : settings.clientId();
            brokers = new KafkaConnection(config, settings.group(), client, client, 1, 1, ANSWER_TIMEOUT);
        }
        return brokers;
    }

    /** The caller closes it. */
    public HistoryReader newHistoryReader() {
        return kafka.setup().clients().historyReader(settings, config, "millrace-job-" + node.fence().node());
    }

    /** Moves the group's positions, whichever node consumes them. */
    public List<TableSeek.Moved> seek(SeekCommand order) {
        return kafka.setup().clients().seek(settings, config, "millrace-seek-" + table, kafka.ledgers(), order);
    }

    private TransactionalTopic topic() {
        return kafka.setup().topicOf(settings, producer);
    }

    private <T> T askZooKeeper(Supplier<T> question) {
        try {
            return question.get();
        } catch (RetriableException e) {
            throw new UserException(ErrorCode.KEEPER_EXCEPTION,
                    "The ledgers of " + table + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** The rows from where the group stands to where the topics end now. */
    public BlockStream select(ScanRequest request, QueryContext context) {
        boolean commits = settings.reading().commitsOnSelect();
        if (commits) {
            requireMayCommit(context);
            context.forbidReadingAhead(); // reaching the end commits
        }
        KafkaTableReader reader = KafkaTableReader.open(settings, config, table, columns, Set.copyOf(request.columns()),
                formats, kafka.ledgers(), ANSWER_TIMEOUT);
        Schema schema = SmallRows.schema(reader.schema(), request.columns());
        Supplier<@Nullable Block> blocks = () -> {
            context.checkRunning();
            Block block = reader.next();
            if (block == null) {
                if (commits) {
                    requireMayCommit(context);
                    reader.commit(Instant.now());
                }
                return null;
            }
            context.addRead(block.rowCount(), block.sizeBytes());
            return SmallRows.pick(block, schema);
        };
        return BlockStream.of(schema, blocks, reader::close);
    }

    @Override
    public void close() {
        KafkaConnection opened;
        synchronized (this) {
            isClosed = true;
            opened = brokers;
        }
        try (opened) {
            producer.close();
        }
    }

    public KafkaTableSettings settings() {
        return settings;
    }

    private void requireMayCommit(QueryContext context) {
        if (context.principal().isReadOnly() || context.settings().get(QuerySettings.READONLY) != 0) {
            throw new UserException(ErrorCode.READONLY,
                    "Cannot read " + table + " in readonly mode: it has kafka_commit_on_select = 1");
        }
        context.principal().require(new Need(Privilege.SYSTEM_SEEK_CONSUMERS, GrantTarget.table(entry.name())));
        // Hidden rows would be lost to those who may see them.
        context.principal().requireUnfiltered(entry.database(), entry.name().name());
        if (kafka.setup().hasViews(entry)) {
            throw new UserException(ErrorCode.QUERY_NOT_ALLOWED, "Cannot read " + table
                    + " with kafka_commit_on_select = 1: its materialized views would miss the messages");
        }
    }
}
