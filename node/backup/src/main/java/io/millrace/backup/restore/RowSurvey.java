package io.millrace.backup.restore;

import io.millrace.backup.plan.PresentRows;
import io.millrace.backup.plan.RowAmount;
import io.millrace.catalog.definition.KeeperMapDefinition;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.keyvalue.ZnodeMap;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.distributed.ReplicaCatchUp;
import io.millrace.database.table.engine.OutboxEngine;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.storage.call.PeerCall;
import io.millrace.storage.call.PeerLostException;
import io.millrace.storage.replica.ReplicaPhase;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Asks all live nodes what they have of some tables, and answers such calls. Changes nothing. Any thread.
 *
 * <pre>
 * restore-survey/1   the question: tables, byPartition, whole
 *                    the answer:   free, amounts (table, partition, rows, bytes), problems (by table)
 * </pre>
 */
final class RowSurvey {
    private static final String SERVICE = "restore-survey";
    private static final ValueFormat FORMAT = new ValueFormat(SERVICE, 1);
    private static final Duration PATIENCE = Duration.ofSeconds(15);
    private static final Duration LOOK_UP_EVERY = Duration.ofMillis(200);
    private static final String ALL_PARTITIONS = "";

    private final LiveTables tables;
    private final StorageServices storage;

    /** @param isWhole a node first waits until it has the table's parts, and not only their names */
    record Question(List<UUID> tables, boolean isByPartition, boolean isWhole) {
        byte[] encode() {
            return bytes(new Fields().withStrings("tables", tables.stream().map(UUID::toString).toList())
                    .with("byPartition", isByPartition)
                    .with("whole", isWhole));
        }

        static Question decode(byte[] message) {
            Fields fields = fields(message);
            return new Question(fields.strings("tables").stream().map(UUID::fromString).toList(),
                    fields.booleanValue("byPartition"), fields.booleanValue("whole"));
        }
    }

    RowSurvey(LiveTables tables) {
        this.tables = tables;
        this.storage = tables.services().storage();
    }

    void serve() {
        storage.calls()
                .serve(SERVICE, call -> call
                        .send(encode(
                                answer(Question.decode(call.receive(Deadline.after(storage.ticker(), PATIENCE)))))));
    }

    /**
     * A node that does not answer is left out.
     *
     * @throws RetriableException no node of some shard has answered
     */
    PresentRows ask(List<Shard> shards, Question question, Runnable checkCancelled) {
        List<PresentRows.OfNode> answers = new ArrayList<>();
        Map<String, String> failures = new HashMap<>();
        Map<PeerCall, Shard> calls = new LinkedHashMap<>();
        try {
            for (Shard shard : shards) {
                shard.liveNodes().forEach(node -> attempt(shard, failures, () -> {
                    PeerCall call = storage.calls().open(node, SERVICE, Deadline.after(storage.ticker(), PATIENCE));
                    calls.put(call, shard);
                    call.send(question.encode());
                }));
            }
            calls.forEach((call, shard) -> attempt(shard, failures,
                    () -> answers.add(decode(call.peer(), shard.name(), await(call, checkCancelled)))));
        } finally {
            calls.keySet().forEach(PeerCall::close);
        }
        for (Shard shard : shards) {
            if (answers.stream().noneMatch(answer -> answer.shard().equals(shard.name()))) {
                throw new RetriableException("shard " + shard.name() + " does not answer: "
                        + failures.getOrDefault(shard.name(), "none of its nodes is running"));
            }
        }
        return new PresentRows(answers);
    }

    private static void attempt(Shard shard, Map<String, String> failures, Runnable action) {
        try {
            action.run();
        } catch (PeerLostException | RetriableException e) {
            failures.put(shard.name(), String.valueOf(e.getMessage()));
        }
    }

    private byte[] await(PeerCall call, Runnable checkCancelled) {
        while (true) {
            checkCancelled.run();
            Optional<byte[]> answer = call.poll(Deadline.after(storage.ticker(), LOOK_UP_EVERY));
            if (answer.isPresent()) {
                return answer.get();
            }
        }
    }

    private PresentRows.OfNode answer(Question question) {
        Map<UUID, Map<String, RowAmount>> amounts = new HashMap<>();
        Map<UUID, String> problems = new HashMap<>();
        for (UUID id : question.tables()) {
            try {
                amounts.put(id, count(tables.engine(id)
                        .orElseThrow(() -> new UserException(ErrorCode.UNKNOWN_TABLE, "the table is not open")),
                        question));
            } catch (UserException e) {
                problems.put(id, String.valueOf(e.getMessage()));
            } catch (RetriableException e) {
                if (!question.isWhole()) {
                    throw e; // another replica may tell
                }
                problems.put(id, String.valueOf(e.getMessage()));
                break; // a node that is far behind would take as long for each further table
            }
        }
        return new PresentRows.OfNode(storage.nodeName(), storage.macros().shard(), tables.diskRoom().freeBytes(),
                amounts,
                problems);
    }

    private Map<String, RowAmount> count(TableEngine engine, Question question) {
        TableEntry table = engine.entry();
        if (table.kind() == TableKind.KEEPER_MAP) {
            return Map.of(ALL_PARTITIONS, new RowAmount(new ZnodeMap(storage.context().znodes(),
                    storage.context().fence(), KeeperMapDefinition.of(table).mapId()).keys().size(), 0));
        }
        OutboxEngine.outboxOf(engine).ifPresent(Outbox::requireSent);
        if (question.isWhole()) {
            ReplicaCatchUp.await(engine.rows(), storage);
        } else {
            storage.replicas().find(table.uuid()).ifPresent(RowSurvey::requireLog);
            var _ = storage.merging().merges().find(table.uuid()).map(merges -> merges.sync(PATIENCE));
        }
        return storage.replicas()
                .find(table.uuid())
                .stream()
                .flatMap(replica -> replica.storage().partSet().stream())
                .map(PartRecord::fact)
                .collect(Collectors.toMap(part -> question.isByPartition() ? part.tablePartition() : ALL_PARTITIONS,
                        part -> new RowAmount(part.rowCount(), part.sizeBytes()), RowAmount::plus));
    }

    /** Waiting may never help, as in a shard that has lost all its disks. Such a table must still be replaceable. */
    private static void requireLog(TableReplica replica) {
        ReplicaPhase phase = replica.view().phase();
        if (phase == ReplicaPhase.CLONING || phase == ReplicaPhase.GONE) {
            throw new UserException(ErrorCode.CANNOT_RESTORE_TABLE,
                    "its replica is " + phase + "; see system.replicas");
        }
    }

    static byte[] encode(PresentRows.OfNode answer) {
        List<Fields> amounts = new ArrayList<>();
        answer.tables()
                .forEach((table, partitions) -> partitions.forEach((partition, amount) -> amounts
                        .add(new Fields().with("table", table.toString())
                                .with("partition", partition)
                                .with("rows", amount.rowCount())
                                .with("bytes", amount.sizeBytes()))));
        Map<String, String> problems = new TreeMap<>();
        answer.problems().forEach((table, problem) -> problems.put(table.toString(), problem));
        return bytes(new Fields().with("free", answer.freeBytes())
                .withObjects("amounts", amounts)
                .withMap("problems", problems));
    }

    static PresentRows.OfNode decode(String node, String shard, byte[] message) {
        Fields fields = fields(message);
        Map<UUID, Map<String, RowAmount>> amounts = new HashMap<>();
        for (Fields each : fields.objects("amounts")) {
            amounts.computeIfAbsent(UUID.fromString(each.string("table")), _ -> new HashMap<>())
                    .put(each.string("partition"), new RowAmount(each.longValue("rows"), each.longValue("bytes")));
        }
        Map<UUID, String> problems = new HashMap<>();
        fields.map("problems").forEach((table, problem) -> problems.put(UUID.fromString(table), problem));
        return new PresentRows.OfNode(node, shard, fields.longValue("free"), amounts, problems);
    }

    private static byte[] bytes(Fields fields) {
        return FORMAT.encode(fields).getBytes(StandardCharsets.UTF_8);
    }

    private static Fields fields(byte[] message) {
        return FORMAT.decode(new String(message, StandardCharsets.UTF_8), "a call");
    }
}
