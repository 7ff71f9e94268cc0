package io.millrace.storage.partition;

import io.millrace.coordination.log.PartId;
import io.millrace.storage.detached.PartFolder;
import io.millrace.storage.detached.PartLabel;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A detached part that is ready to be attached.
 *
 * @param isOwn     whether it comes from this very table
 * @param columnIds for the table's column names, the ids in the file
 */
record CheckedFolder(PartFolder folder, PartId partId, boolean isOwn, Map<String, Integer> columnIds) {
    /**
     * @param folders by table partition and block number
     * @param origin  that of the table's own parts. Their columns are matched by id, so they follow later renames and drops
     */
    static List<CheckedFolder> check(List<PartFolder> folders, PartitionTable table, String origin) {
        Map<String, Integer> ownIds = table.columnIds();
        Map<List<String>, PartFolder> previous = new HashMap<>();
        List<CheckedFolder> checked = new ArrayList<>();
        for (PartFolder folder : folders) {
            Allowance.checkCurrent();
            PartLabel label = folder.verify();
            PartFolder before = previous.put(List.of(label.origin(), folder.partition()), folder);
            if (before != null && before.maxBlock() >= folder.minBlock()) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Detached parts " + before.name() + " and " + folder.name()
                                + " overlap and may have the same rows. Drop one of them, or use ATTACH PART for each");
            }
            boolean isOwn = label.origin().equals(origin);
            List<String> unknown = label.columns().keySet().stream().filter(name -> !ownIds.containsKey(name)).toList();
            if (!isOwn && !unknown.isEmpty()) {
                throw new UserException(ErrorCode.INCOMPATIBLE_COLUMNS, "Part " + folder.name()
                        + " has columns that table " + table.name() + " lacks: " + String.join(", ", unknown));
            }
            checked.add(new CheckedFolder(folder, label.partId(), isOwn, isOwn ? ownIds : label.columns()));
        }
        return checked;
    }
}
