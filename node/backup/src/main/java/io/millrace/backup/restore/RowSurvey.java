package io.millrace.backup.restore;

import io.millrace.backup.plan.PresentRows;
import io.millrace.backup.plan.RowAmount;
import io.millrace.catalog.definition.KeeperMapDefinition;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.keyvalue.ZnodeMap;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.Shard;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.distributed.ReplicaCatchUp;
import io.millrace.database.table.engine.OutboxEngine;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.storage.call.Replies;
import io.millrace.storage.call.Service;
import io.millrace.storage.replica.ReplicaPhase;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;

/** Asks all live nodes what they have of some tables, and answers such calls. Changes nothing. Any thread. */
final class RowSurvey {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    static final Service<Question, PresentRows.OfNode> SERVICE = new Service<>("restore-survey-2",
            JsonCodec.of("restore-survey", 2, Question.class),
            JsonCodec.of("restore-survey", 2, PresentRows.OfNode.class), TIMEOUT);
    private static final String ALL_PARTITIONS = "";

    private final LiveTables tables;
    private final StorageServices storage;

    /** @param isWhole a node first waits until it has the table's parts, and not only their names */
    record Question(List<UUID> tables, boolean isByPartition, boolean isWhole) {}

    RowSurvey(LiveTables tables, StorageServices storage) {
        this.tables = tables;
        this.storage = storage;
    }

    void serve() {
        SERVICE.serve(storage.calls(), this::answer);
    }

    /**
     * A node that does not answer is left out.
     *
     * @throws RetriableException no node of some shard has answered
     */
    PresentRows ask(List<Shard> shards, Question question, Runnable checkCancelled) {
        List<NodeInfo> nodes = shards.stream().flatMap(shard -> shard.liveNodes().stream()).toList();
        Replies<PresentRows.OfNode> replies = SERVICE
                .askAll(storage.calls(), nodes, question, Service.NO_TIMEOUT, checkCancelled)
                .requireNoUserError();
        for (Shard shard : shards) {
            List<String> names = shard.liveNodes().stream().map(NodeInfo::name).toList();
            if (names.stream().noneMatch(replies.answers()::containsKey)) {
                throw new RetriableException("shard " + shard.name() + " does not answer: "
                        + (names.isEmpty() ? "none of its nodes is running"
                                : Objects.requireNonNull(replies.failures().get(names.getLast())).getMessage()));
            }
        }
        return new PresentRows(List.copyOf(replies.answers().values()));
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
                    throw e; // another replica may answer
                }
                problems.put(id, String.valueOf(e.getMessage()));
                break; // a node that is far behind would take as long for each further table
            }
        }
        amounts.values().removeIf(Map::isEmpty); // an empty replica must not hide the problem of another one
        return new PresentRows.OfNode(storage.nodeName(), storage.macros().shard(),
                storage.replicas().diskRoom().freeBytes(),
                amounts, problems);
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
            var _ = storage.merging().merges().find(table.uuid()).map(merges -> merges.sync(TIMEOUT));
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
}
