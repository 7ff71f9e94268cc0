package io.millrace.database.system;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.log.Mutation;
import io.millrace.coordination.log.MutationEvent;
import io.millrace.coordination.log.PartFact;
import io.millrace.storage.mergescheduler.MergeHistory;
import io.millrace.storage.table.PartIndex;
import java.time.Instant;
import java.util.Collections;
import java.util.List;

/** {@code system.mutations}, from the log as this node has applied it. One row for each command. */
final class MutationTables {
    private static final Disclosure SHOWN = Disclosure.GRANTED.rowsOfTables().quoting("""
            command block_numbers.partition_id block_numbers.number parts_in_progress_names parts_to_do_names latest_failed_part
            latest_fail_reason""");

    private MutationTables() {}

    static RowTable mutations(NodeFacts node, MergeHistory history) {
        return new RowTable("mutations", SHOWN, """
                database String
                table String
                mutation_id String
                command String
                create_time DateTime
                block_numbers.partition_id Array(String)
                block_numbers.number Array(Int64)
                parts_in_progress_names Array(String)
                parts_to_do_names Array(String)
                parts_to_do Int64
                is_done UInt8
                is_killed UInt8
                latest_failed_part String
                latest_fail_time DateTime
                latest_fail_reason String
                latest_fail_error_code_name String
                done_replicas Array(String)
                """,
                (sink, _) -> node
                        .forEachReplica((table, replica) -> rows(table, replica.storage().index(), history, sink)));
    }

    private static void rows(TableEntry table, PartIndex index, MergeHistory history, RowSink sink) {
        List<Mutation> mutations = index.mutations().all().stream().filter(each -> !each.isKilled()).toList();
        List<PartFact> parts = mutations.isEmpty() ? List.of() : index.partsAndStandIns();
        List<PartFact> running = history.running()
                .stream()
                .filter(merge -> merge.tableId().equals(table.uuid()))
                .flatMap(merge -> merge.sources().stream())
                .toList();
        for (Mutation mutation : mutations) {
            List<String> toDo = pending(mutation, parts);
            List<String> partitions = mutation.command().partitions().isEmpty() ? List.of("")
                    : mutation.command().partitions();
            MutationEvent.Failed failure = mutation.failure()
                    .orElse(new MutationEvent.Failed(mutation.id(), "", "", "", 0));
            for (String command : mutation.command().texts()) {
                sink.row(table.database(), table.name().name(), mutation.name(), command,
                        Instant.ofEpochMilli(mutation.createdAtMs()), partitions,
                        Collections.nCopies(partitions.size(), mutation.id()), pending(mutation, running), toDo,
                        toDo.size(), mutation.isDone(), mutation.isKilled(),
                        failure.partName(), Instant.ofEpochMilli(failure.atMs()), failure.reason(), failure.code(),
                        mutation.purgedBy());
            }
        }
    }

    private static List<String> pending(Mutation mutation, List<PartFact> parts) {
        return parts.stream().filter(mutation::isPendingFor).map(PartFact::name).toList();
    }
}
