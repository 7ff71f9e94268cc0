package io.millrace.database.system;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.replica.ReplicaStatus;
import io.millrace.storage.replica.Fetch;
import io.millrace.storage.replica.FetchState;
import io.millrace.storage.replica.ReplicaPhase;
import io.millrace.storage.replica.ReplicaSummary;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** {@code system.replicas}. */
final class ReplicaTables {
    private static final Disclosure SHOWN = Disclosure.GRANTED.rowsOfTables()
            .quoting("oldest_part_to_get oldest_part_to_merge_to last_exception last_queue_update_exception");

    private ReplicaTables() {}

    static RowTable replicas(NodeFacts node) {
        return new RowTable("replicas", SHOWN, """
                database String
                table String
                engine String
                is_leader UInt8
                can_become_leader UInt8
                is_readonly UInt8
                readonly_reason String
                is_session_expired UInt8
                phase String
                zookeeper_path String
                replica_name String
                replica_path String
                queue_size UInt32
                log_max_index UInt64
                log_pointer UInt64
                applied_index Int64
                state_hash String
                total_replicas UInt32
                active_replicas UInt32
                replicas_agree UInt8
                parts_to_check UInt32
                lost_part_count UInt64
                damaged_parts_total UInt64
                last_exception String
                zookeeper_exception String
                uuid UUID
                readonly_start_time Nullable(DateTime)
                future_parts UInt32
                zookeeper_name String
                columns_version Int32
                inserts_in_queue UInt32
                merges_in_queue UInt32
                part_mutations_in_queue UInt32
                queue_oldest_time DateTime
                inserts_oldest_time DateTime
                merges_oldest_time DateTime
                part_mutations_oldest_time DateTime
                oldest_part_to_get String
                oldest_part_to_merge_to String
                oldest_part_to_mutate_to String
                last_queue_update DateTime
                absolute_delay UInt64
                last_queue_update_exception String
                replica_is_active Map(String, UInt8)
                readonly_duration Nullable(UInt64)
                is_filling UInt8
                """, (sink, scan) -> node.forEachReplica((t, replica) -> {
            if (!t.isDetached()) {
                replicaOf(node, t, replica, sink);
            }
        }));
    }

    private static void replicaOf(NodeFacts node, TableEntry t, TableReplica replica, RowSink sink) {
        ReplicaSummary view = replica.view();
        List<ReplicaStatus> all = List.of();
        OptionalLong logEnd = OptionalLong.empty();
        String zooKeeperError = "";
        try {
            all = replica.registry().list();
            logEnd = replica.log().lastIndex();
        } catch (RetriableException | ConflictException e) {
            zooKeeperError = String.valueOf(e.getMessage());
        }
        long active = all.stream().filter(ReplicaStatus::isAlive).count();
        // Equal indexes with different hashes mean that the replicas have diverged.
        boolean agree = all.stream()
                .noneMatch(r -> r.state().appliedIndex() == view.appliedIndex()
                        && !r.state().stateHash().isEmpty()
                        && !r.replica().equals(replica.replica())
                        && !r.state().stateHash().equals(view.stateHash()));
        List<Fetch> fetches = node.fetches().stream().filter(fetch -> fetch.table() == replica).toList();
        long lost = replica.losses().declaredCount() + fetches.stream().filter(Fetch::isLost).count();
        long running = fetches.stream().filter(fetch -> fetch.state() != FetchState.QUEUED).count();
        long delaySeconds = fetches.stream()
                .filter(fetch -> !fetch.isLost() && !fetch.isCovered())
                .findFirst()
                .map(oldest -> TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - oldest.queuedAtNs()))
                .orElse(0L);
        List<PartRecord> queue = ReplicationQueueTable.missingParts(replica);
        List<PartRecord> inserts = queue.stream().filter(part -> part.fact().level() == 0).toList();
        List<PartRecord> merges = queue.stream().filter(part -> part.fact().level() > 0).toList();
        boolean isReadOnly = !view.reason().isEmpty();
        Instant logReadAt = Instant.ofEpochMilli(replica.logReadAtMs());
        // The log is read every few seconds while there is a session.
        Instant readOnlySince = isReadOnly && replica.logReadAtMs() > 0 ? logReadAt : null;
        sink.row(t.database(), t.name().name(), t.engineName(), 1, 1, isReadOnly, view.reason(), isReadOnly,
                view.phase().name(), replica.path().path(), replica.replica(),
                replica.path().replicas() + "/" + replica.replica(), queue.size(), Math.max(0, logEnd.orElse(-1)),
                view.appliedIndex() + 1, view.appliedIndex(), view.stateHash(), all.size(), active, agree,
                replica.storage().damaged().count(), lost, replica.storage().damaged().foundCount(), view.lastError(),
                zooKeeperError, t.uuid(), readOnlySince, running, "default", t.schemaVersion(), inserts.size(),
                merges.size(), 0, oldestTime(queue), oldestTime(inserts), oldestTime(merges), Instant.EPOCH,
                oldestName(inserts), oldestName(merges), "", logReadAt, delaySeconds,
                view.phase() == ReplicaPhase.FOLLOWING ? view.reason() : view.lastError(),
                all.stream().map(each -> List.of(each.replica(), each.isAlive())).toList(),
                readOnlySince == null ? null : Math.max(0, Duration.between(readOnlySince, Instant.now()).toSeconds()),
                !replica.firstFill().isReadable());
    }

    private static Instant oldestTime(List<PartRecord> queue) {
        return queue.isEmpty() ? Instant.EPOCH : Instant.ofEpochMilli(queue.getFirst().changedAtMs());
    }

    private static String oldestName(List<PartRecord> queue) {
        return queue.isEmpty() ? "" : queue.getFirst().fact().name();
    }
}
