package io.millrace.clustertests.simulation;

import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.coordination.log.MutationEvent;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** Which mutations each part of one table still owes. Unlike the product, it keeps a list for each part. One thread. */
final class MutationModel {
    private final TableModel table;
    private final Map<PartId, NavigableMap<Long, MutationCommand>> owed = new HashMap<>();
    /** For each mutation, the parts that were rewritten by it. */
    private final Map<Long, Set<PartId>> outdated = new HashMap<>();
    private List<SimulatedNode> nodes = List.of();

    MutationModel(TableModel table) {
        this.table = table;
    }

    void watch(List<SimulatedNode> all) {
        nodes = all;
    }

    void append(long index, LogEntry.MutationChanged entry) {
        switch (entry.event()) {
            case MutationEvent.Submitted(MutationCommand command) -> table.parts()
                    .values()
                    .stream()
                    .filter(part -> command.partitions().isEmpty()
                            || command.partitions().contains(part.fact().tablePartition()))
                    .forEach(part -> owedBy(part).put(index, command));
            case MutationEvent.Unchanged e ->
                e.parts().stream().map(table.parts()::get).filter(Objects::nonNull).forEach(part -> {
                    Map<Long, MutationCommand> skipped = owedBy(part).headMap(e.dataVersion(), true);
                    require(RowChange.apply(skipped.values(), part.rows()).equals(part.rows()),
                            part.fact().name() + " skips a mutation that changes it");
                    skipped.clear();
                });
            case MutationEvent.Killed e -> owed.values().forEach(each -> each.remove(e.id()));
            case MutationEvent.Purged e -> e.ids().forEach(id -> requirePurged(id, entry.replica()));
            case MutationEvent.Failed _ -> {}
        }
    }

    /** The rows that a merge must give. Its result takes over the mutations that are left. */
    List<Message> merge(List<TableModel.Part> sources, PartFact result) {
        long version = Math.max(result.dataVersion(), result.maxBlock());
        NavigableMap<Long, MutationCommand> left = new TreeMap<>();
        List<Message> rows = new ArrayList<>();
        for (TableModel.Part source : sources) {
            Map<Long, MutationCommand> applied = owedBy(source).headMap(version, true);
            rows.addAll(RowChange.apply(applied.values(), source.rows()));
            applied.keySet()
                    .forEach(id -> outdated.computeIfAbsent(id, _ -> new HashSet<>()).add(source.fact().partId()));
            left.putAll(owedBy(source).tailMap(version, false));
        }
        owed.put(result.partId(), left);
        return rows;
    }

    /** The rows of a part after all that it owes. */
    List<Message> finalRows(TableModel.Part part) {
        return RowChange.apply(owedBy(part).values(), part.rows());
    }

    private void requirePurged(long id, String replica) {
        String claim = replica + " calls mutation " + id + " done, but ";
        table.parts()
                .values()
                .forEach(part -> require(!owedBy(part).containsKey(id), claim + part.fact().name() + " lacks it"));
        nodes.stream()
                .filter(node -> node.name().equals(replica) && !node.isForked())
                .forEach(node -> require(outdated.getOrDefault(id, Set.of()).stream().noneMatch(node.disk()::has),
                        claim + "has old rows on its disk"));
    }

    private NavigableMap<Long, MutationCommand> owedBy(TableModel.Part part) {
        return owed.computeIfAbsent(part.fact().partId(), _ -> new TreeMap<>());
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new Violation(Violation.Kind.ABORTED_READ, table.path() + ": " + otherwise);
        }
    }
}
