package io.millrace.backup.write;

import io.millrace.backup.format.BackupDefinitions;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.log.MutationList;
import io.millrace.database.cut.Cut;
import io.millrace.database.cut.CutLedger;
import io.millrace.database.cut.CutTable;
import io.millrace.storage.cut.CutPart;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * What a backup takes of its cut. Pure.
 *
 * @param partitions the ids of those tables that are not saved whole
 * @param tables     with only the parts of these partitions, and only the mutations that these lack
 */
record CutSelection(Cut cut, BackupChoice choice, BackupDefinitions definitions, Map<UUID, List<String>> partitions,
        List<CutTable> tables) {
    static CutSelection of(Cut cut, BackupRequest order) {
        BackupChoice choice = BackupChoice.of(order.elements(), cut.catalog());
        Map<UUID, List<String>> partitions = new HashMap<>();
        for (BackupChoice.Chosen chosen : choice.tables().values()) {
            List<Optional<String>> ids = chosen.partitions()
                    .stream()
                    .map(each -> order.partitionIds().apply(chosen.entry(), each))
                    .toList();
            if (!ids.isEmpty() && ids.stream().allMatch(Optional::isPresent)) {
                partitions.put(chosen.entry().uuid(),
                        ids.stream().flatMap(Optional::stream).distinct().sorted().toList());
            }
        }
        return new CutSelection(cut, choice, order.needs().visible(choice.definitions()), partitions,
                cut.tables()
                        .stream()
                        .map(table -> narrowed(table, Set.copyOf(partitions.getOrDefault(table.table(), List.of()))))
                        .toList());
    }

    private static CutTable narrowed(CutTable table, Set<String> partitions) {
        List<CutPart> parts = table.parts()
                .stream()
                .filter(part -> partitions.isEmpty() || partitions.contains(part.fact().tablePartition()))
                .toList();
        return new CutTable(table.table(), table.shard(), parts,
                new MutationList(table.mutations()
                        .all()
                        .stream()
                        .filter(mutation -> parts.stream().anyMatch(part -> mutation.isPendingFor(part.fact())))
                        .toList(), 0));
    }

    List<CutPart> parts() {
        return tables.stream().flatMap(table -> table.parts().stream()).toList();
    }

    /** Of the Kafka tables that are saved, or that fed a saved table. */
    List<CutLedger> ledgers() {
        Set<UUID> known = definitions.withFeeders().tables().map(TableEntry::uuid).collect(Collectors.toSet());
        return cut.ledgers().stream().filter(ledger -> known.contains(ledger.kafkaTable())).toList();
    }
}
