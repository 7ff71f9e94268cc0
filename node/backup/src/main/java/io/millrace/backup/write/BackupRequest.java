package io.millrace.backup.write;

import io.millrace.backup.operation.BackupSettings;
import io.millrace.backup.place.BackupPlace;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.BackupElement;
import io.millrace.sql.syntax.DdlStatement.PartitionChoice;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * What a BACKUP asks for.
 *
 * @param bytesPerSecond of all nodes together; 0 for no limit
 * @param partitionIds   empty for ALL
 */
record BackupRequest(List<BackupElement> elements, BackupPlace place, Optional<BackupPlace> base,
        BackupSettings settings,
        long bytesPerSecond,
        BiFunction<TableEntry, PartitionChoice, Optional<String>> partitionIds, Principal author) {
    BackupNeeds needs() {
        return new BackupNeeds(author, settings.isStructureOnly());
    }
}
