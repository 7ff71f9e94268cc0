package io.millrace.server.main;

import io.millrace.api.rpc.proto.Consumer;
import io.millrace.api.rpc.proto.Member;
import io.millrace.api.rpc.proto.QueueEntry;
import io.millrace.api.rpc.proto.Replica;
import io.millrace.api.rpc.proto.Table;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.replica.ReplicaStatus;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.statement.system.ControlConsumers;
import io.millrace.database.table.Consumption;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.ingest.consume.ConsumerCommand;
import io.millrace.ingest.consume.ConsumerStatus;
import io.millrace.ingest.consume.KafkaTableConsumer;
import io.millrace.ingest.seek.SeekCommand;
import io.millrace.ingest.seek.SeekTarget;
import io.millrace.ingest.seek.TableSeek;
import io.millrace.server.rpc.AdminSource;
import io.millrace.server.rpc.Answers;
import io.millrace.server.rpc.DrainService;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.TableSource;
import io.millrace.storage.replica.Fetch;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** The node as its admin RPC sees it. Stateless; any thread. */
record RunningNodeAdmin(RunningNode node, Ledgers ledgers, Ticker ticker,
        Optional<DrainService> drain) implements AdminSource {
    private static final Comparator<TableEntry> BY_NAME = Comparator.comparing(TableEntry::database)
            .thenComparing(entry -> entry.name().name());

    @Override
    public String nodeName() {
        return node.nodeName();
    }

    @Override
    public List<Member> members() {
        StorageServices storage = node.services().storage();
        return Answers.members(node.membership().live(), KnownWriter.list(storage.context().znodes()),
                storage.topologies().current(), nodeName());
    }

    // ------------------------------------------------------------------------------------------------------ consumers

    @Override
    public List<Consumer> consumers(TableFilter filter) {
        filter.database().ifPresent(node.tables()::requireDatabase);
        LedgerCounters counters = new LedgerCounters();
        return node.tables()
                .consumption()
                .consumed()
                .stream()
                .filter(consumed -> accepts(filter, consumed.table()))
                .sorted(Comparator.comparing(Consumption.Consumed::table, BY_NAME))
                .flatMap(consumed -> consumed.consumers()
                        .stream()
                        .sorted(Comparator.comparingInt(status -> status.index()))
                        .map(status -> Answers.consumer(status, consumed.group(), counters::of)))
                .toList();
    }

    /** Reads ledgers for one answer; after one failure to reach ZooKeeper it does not try again. Owned by the call's thread. */
    private final class LedgerCounters {
        private boolean isUnreachable;

        Optional<Counters> of(ConsumerStatus.Assignment assignment) {
            return assignment.ledger().flatMap(this::read);
        }

        private Optional<Counters> read(LedgerKey key) {
            if (isUnreachable) {
                return Optional.empty();
            }
            try {
                return ledgers.read(key).map(ledger -> ledger.value().counters());
            } catch (RetriableException e) {
                isUnreachable = true; // the rest of the answer is valid without them
                return Optional.empty();
            }
        }
    }

    @Override
    public void pauseConsumption(TableRef table, Optional<TopicPartitionRef> topicPartition) {
        KafkaTableConsumer consumer = consumer(table);
        topicPartition.ifPresentOrElse(p -> consumer.pause(p.topic(), p.topicPartition()), consumer::pause);
    }

    @Override
    public void resumeConsumption(TableRef table, Optional<TopicPartitionRef> topicPartition) {
        KafkaTableConsumer consumer = consumer(table);
        topicPartition.ifPresentOrElse(p -> consumer.resume(p.topic(), p.topicPartition()),
                () -> node.tables().consumption().give(entry(table), ConsumerCommand.START));
    }

    @Override
    public Optional<String> seekWarning(TableRef table, SeekTarget target) {
        return ControlConsumers.seekWarning(entry(table), target);
    }

    @Override
    public List<TableSeek.Moved> moveLedgers(TableRef table, SeekCommand order) {
        return new ControlConsumers(node::catalog, node.tables(), ticker).seek(entry(table).name(), order);
    }

    @Override
    public void seekConsumption(TableRef table, TopicPartitionRef topicPartition, long offset) {
        consumer(table).seek(topicPartition.topic(), topicPartition.topicPartition(), offset);
    }

    private KafkaTableConsumer consumer(TableRef table) {
        return node.tables().consumption().require(entry(table));
    }

    // --------------------------------------------------------------------------------------------------------- tables

    @Override
    public List<Table> tables(TableFilter filter) {
        filter.database().ifPresent(node.tables()::requireDatabase);
        return node.catalog()
                .tables()
                .filter(table -> accepts(filter, table))
                .sorted(BY_NAME)
                .map(this::table)
                .toList();
    }

    /** Its sizes are what queries on this node see. */
    private Table table(TableEntry table) {
        Table.Builder out = Table.newBuilder()
                .setDatabase(table.database())
                .setName(table.name().name())
                .setEngine(table.engineName())
                .setUuid(table.uuid().toString())
                .setSchemaVersion(table.schemaVersion())
                .setDetached(table.isDetached());
        TableReplica replica = node.replicas().find(table.uuid()).orElse(null);
        if (replica == null) {
            node.tables().find(table.uuid()).flatMap(TableSource::exactRowCount).ifPresent(out::setRows);
            return out.build();
        }
        try (PartSnapshot snapshot = replica.storage().snapshot()) {
            return out.setReplicatedPath(replica.path().path())
                    .setRows(snapshot.rowCount())
                    .setParts(snapshot.parts().size())
                    .setBytes(snapshot.sizeBytes())
                    .build();
        }
    }

    @Override
    public List<Replica> replicas(TableRef table) {
        TableReplica own = replica(table);
        List<ReplicaStatus> all = own.registry().list();
        long logEnd = own.log().lastIndex().orElse(-1);
        return all.stream()
                .map(status -> Answers.replica(status,
                        logEnd,
                        status.replica().equals(own.replica()) ? Optional.of(own.view()) : Optional.empty()))
                .toList();
    }

    @Override
    public List<PartRecord> parts(TableRef table) {
        TableReplica replica = replica(table);
        return Stream.concat(replica.storage().partSet().stream(), replica.storage().prepared().stream())
                .sorted(Comparator.comparing(PartRecord::fact, Comparator.comparing(PartFact::tablePartition)
                        .thenComparingLong(PartFact::minBlock)
                        .thenComparing(fact -> fact.partId().toString())))
                .toList();
    }

    @Override
    public List<QueueEntry> queue(TableFilter filter) {
        filter.database().ifPresent(node.tables()::requireDatabase);
        Map<UUID, TableEntry> byId = new HashMap<>();
        node.catalog().tables().filter(table -> accepts(filter, table)).forEach(table -> byId.put(table.uuid(), table));
        long nowNs = ticker.nanoTime();
        List<QueueEntry> queue = new ArrayList<>();
        for (Fetch fetch : node.fetches()) {
            TableEntry table = byId.get(fetch.table().tableId());
            if (table != null) {
                queue.add(Answers.queueEntry(table, fetch, nowNs));
            }
        }
        return queue;
    }

    private TableReplica replica(TableRef table) {
        TableEntry entry = entry(table);
        return node.replicas()
                .find(entry.uuid())
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS, "Table " + table + " with engine "
                        + entry.engineName() + " has no parts on node " + nodeName()
                        + ": only open MergeTree tables have parts"));
    }

    private TableEntry entry(TableRef table) {
        return node.catalog().require(QualifiedName.of(table.database(), table.table()));
    }

    private static boolean accepts(TableFilter filter, TableEntry table) {
        return filter.accepts(table.database(), table.name().name());
    }
}
