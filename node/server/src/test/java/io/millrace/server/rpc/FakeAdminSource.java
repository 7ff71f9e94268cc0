package io.millrace.server.rpc;

import io.millrace.api.rpc.CurrentSslContext;
import io.millrace.api.rpc.proto.Consumer;
import io.millrace.api.rpc.proto.Member;
import io.millrace.api.rpc.proto.QueueEntry;
import io.millrace.api.rpc.proto.Replica;
import io.millrace.api.rpc.proto.Table;
import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.Principals;
import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.replica.ReplicaState;
import io.millrace.coordination.replica.ReplicaStatus;
import io.millrace.database.audit.AuditTrail;
import io.millrace.ingest.consume.ConsumerState;
import io.millrace.ingest.consume.ConsumerStatus;
import io.millrace.ingest.consume.PartitionPhase;
import io.millrace.ingest.seek.SeekCommand;
import io.millrace.ingest.seek.SeekTarget;
import io.millrace.ingest.seek.TableSeek;
import io.millrace.server.failpoint.ArmedFailpoints;
import io.millrace.server.login.Authentication;
import io.millrace.server.login.ConfiguredLogins;
import io.millrace.storage.replica.ReplicaPhase;
import io.millrace.storage.replica.ReplicaSummary;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node with one Kafka table {@code default.queue} on topic {@code github}, of which it has the topic partitions it was given,
 * and one replicated table {@code default.github} with three parts. For any thread.
 */
public final class FakeAdminSource implements AdminSource {
    public static final Instant STARTED = Instant.parse("2026-03-01T12:00:00Z");
    public static final UUID TABLE_ID = UUID.fromString("11111111-2222-3333-4444-555555555555");

    /** The calls that change something, in order. */
    public final List<String> changes = new CopyOnWriteArrayList<>();
    /** Thrown by every call while set. */
    public final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
    /** Published addresses of the admin RPC, by node, in the order of {@link #members}. */
    public final Map<String, String> rpcAddresses = new TreeMap<>();
    /** Replicas that publish another hash than the others. */
    public final List<String> differing = new CopyOnWriteArrayList<>();

    private final String node;
    private final List<Integer> topicPartitions;

    public FakeAdminSource(String node, Integer... topicPartitions) {
        this.node = node;
        this.topicPartitions = List.of(topicPartitions);
        rpcAddresses.put(node, "127.0.0.1:1");
    }

    /** Serves clients on this machine, on a free port, without TLS or failpoints. */
    public AdminServer serve() {
        return serve("127.0.0.1", 0);
    }

    public AdminServer serve(String host, int port) {
        return serve(host, port, ConfiguredLogins.ofThisMachine(), Optional.empty(), Optional.empty());
    }

    /** Serves without the rebalance, the recovery and backups. */
    public AdminServer serve(String host, int port, Authentication authentication, Optional<CurrentSslContext> tls,
            Optional<ArmedFailpoints> failpoints) {
        CallRights rights = new CallRights(Principals.of(() -> Directory.EMPTY), AuditTrail.NONE);
        return AdminServer.start(host, port, this, authentication, rights, tls, failpoints, Optional.empty(),
                Optional.empty(), Optional.empty());
    }

    @Override
    public String nodeName() {
        return node;
    }

    @Override
    public List<Member> members() {
        failIfAsked();
        return rpcAddresses.entrySet()
                .stream()
                .map(each -> each.getValue().isEmpty() ? Answers.stoppedMember(each.getKey(), node)
                        : Answers.liveMember(NodeInfo.of(each.getKey(), "installation", "instance-" + each.getKey(),
                                "0.1.0",
                                STARTED.toEpochMilli(), Map.of("http", "127.0.0.1:8123", "rpc", each.getValue()),
                                Map.of("shard", "01", "replica", each.getKey())), node))
                .toList();
    }

    @Override
    public List<Consumer> consumers(TableFilter filter) {
        failIfAsked();
        if (!filter.accepts("default", "queue")) {
            return List.of();
        }
        List<ConsumerStatus.Assignment> assignments = topicPartitions.stream()
                .map(partition -> new ConsumerStatus.Assignment("github", partition, PartitionPhase.RUNNING,
                        partition == 2, 1500, partition == 3 ? OptionalLong.empty() : OptionalLong.of(1000),
                        partition == 3 ? OptionalLong.empty() : OptionalLong.of(250), 7))
                .toList();
        ConsumerStatus status = new ConsumerStatus("default", "queue", 0, "millrace-" + node + "-default-queue",
                assignments.isEmpty() ? ConsumerState.UNASSIGNED : ConsumerState.CONSUMING,
                assignments.isEmpty() ? "more consumers than topic partitions" : "", false, assignments,
                List.of(new ConsumerStatus.ExceptionEntry(STARTED, "Code: 117. first line\nsecond line\u001B[31m",
                        Optional.empty())),
                STARTED, null, STARTED, null, new ConsumerStatus.Counts(11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22,
                        23, 24, 25));
        return List.of(Answers.consumer(status, "group1", partition -> partition.topicPartition() == 3
                ? Optional.empty()
                : Optional.of(new Counters(1000, 900, 50, 30, 15, 5))));
    }

    @Override
    public void pauseConsumption(TableRef table, Optional<TopicPartitionRef> topicPartition) {
        failIfAsked();
        requireKafka(table);
        changes.add("pause " + table + topicPartition.map(each -> " " + each).orElse(""));
    }

    @Override
    public void resumeConsumption(TableRef table, Optional<TopicPartitionRef> topicPartition) {
        failIfAsked();
        requireKafka(table);
        changes.add("resume " + table + topicPartition.map(each -> " " + each).orElse(""));
    }

    @Override
    public Optional<String> seekWarning(TableRef table, SeekTarget target) {
        return Optional.empty();
    }

    @Override
    public List<TableSeek.Moved> moveLedgers(TableRef table, SeekCommand order) {
        failIfAsked();
        requireKafka(table);
        changes.add("move " + table + " " + order.topic().orElse("*") + " " + order.target());
        return List.of(new TableSeek.Moved("github", order.topicPartition().orElse(0), OptionalLong.empty(), 42));
    }

    @Override
    public void seekConsumption(TableRef table, TopicPartitionRef topicPartition, long offset) {
        failIfAsked();
        changes.add("seek " + table + " " + topicPartition + " " + offset);
    }

    private static void requireKafka(TableRef table) {
        switch (table.toString()) {
            case "default.queue" -> {
            }
            case "default.github" ->
                throw new UserException(ErrorCode.QUERY_NOT_ALLOWED, table + " is not a Kafka table");
            default -> throw unknown(table);
        }
    }

    private static UserException unknown(TableRef table) {
        return new UserException(ErrorCode.UNKNOWN_TABLE, "Table " + table + " does not exist");
    }

    @Override
    public List<Table> tables(TableFilter filter) {
        failIfAsked();
        Table github = Table.newBuilder()
                .setDatabase("default")
                .setName("github")
                .setEngine("ReplicatedMergeTree")
                .setUuid(TABLE_ID.toString())
                .setReplicatedPath("/millrace/tables/" + TABLE_ID + "/01")
                .setSchemaVersion(2)
                .setRows(200_000)
                .setParts(3)
                .setBytes(1_610_612_736L)
                .build();
        Table queue = Table.newBuilder()
                .setDatabase("default")
                .setName("queue")
                .setEngine("Kafka")
                .setUuid("22222222-2222-3333-4444-555555555555")
                .setDetached(true)
                .build();
        return Stream.of(github, queue)
                .filter(each -> filter.accepts(each.getDatabase(), each.getName()))
                .toList();
    }

    @Override
    public List<Replica> replicas(TableRef table) {
        failIfAsked();
        requireGithub(table);
        return rpcAddresses.keySet()
                .stream()
                .map(name -> Answers.replica(new ReplicaStatus(name, new ReplicaState(name, 41,
                        differing.contains(name) ? "ffff" : "abcdef0123456789abcdef"), true),
                        42,
                        name.equals(node) ? Optional.of(
                                new ReplicaSummary(ReplicaPhase.FOLLOWING, 41, "", "", 2, "lost a peer"))
                                : Optional.empty()))
                .toList();
    }

    private static void requireGithub(TableRef table) {
        if (!table.toString().equals("default.github")) {
            throw unknown(table);
        }
    }

    @Override
    public List<PartRecord> parts(TableRef table) {
        failIfAsked();
        requireGithub(table);
        return Stream.of(1L, 2L, 3L).map(FakeAdminSource::part).toList();
    }

    private static PartRecord part(long number) {
        PartState state = switch ((int) number) {
            case 1 -> PartState.LOCAL;
            case 2 -> PartState.KNOWN;
            default -> PartState.PREPARED;
        };
        PartFact fact = PartFact.inserted(new PartId(0, number), "202603", 10_000 * number, 1536 * number,
                new ContentChecksum(number, 2), "00112233445566778899aabbccddeeff", 2,
                List.of(new SourceRange("topicid", "github", 0, 10_000 * (number - 1), 10_000 * number)));
        return new PartRecord(TABLE_ID, state == PartState.PREPARED ? fact : fact.at(number), state, "token",
                state == PartState.PREPARED ? "" : "node1", STARTED.toEpochMilli());
    }

    @Override
    public List<QueueEntry> queue(TableFilter filter) {
        failIfAsked();
        QueueEntry entry = QueueEntry.newBuilder()
                .setDatabase("default")
                .setTable("github")
                .setPartName("202603_2_2_0")
                .setPartId("00000000000000000000000000000002")
                .setState("FETCHING")
                .setAgeMs(184_500)
                .setTries(3)
                .setLastError("node1 refused: part is gone")
                .setOrigin("node1")
                .setBytes(3072)
                .build();
        return filter.accepts("default", "github") ? List.of(entry) : List.of();
    }

    private void failIfAsked() {
        RuntimeException failed = failure.get();
        if (failed != null) {
            throw failed;
        }
    }
}
