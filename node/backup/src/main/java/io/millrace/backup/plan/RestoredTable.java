package io.millrace.backup.plan;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.sql.syntax.QualifiedName;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * What a RESTORE does with one table, view or dictionary of the backup.
 *
 * @param saved its entry in the backup, whose UUID the manifest uses
 * @param entry what is staged: the final name, a new UUID, and the column ids and schema version of {@code saved}. For
 *        {@link Action#KEEP}, the existing entry
 * @param existing what has the final name now; for the hidden table of a view, that of the view which has the view's name
 * @param loadsRows false with {@code structure_only} and for {@link Action#KEEP}
 * @param partitions the ids of the table partitions to load; empty for all
 * @param isSame whether {@code existing} has the definition of the backup, but for names, UUID, path and secrets that the backup lacks
 */
public record RestoredTable(TableEntry saved, TableEntry entry, Action action, Optional<TableEntry> existing,
        boolean loadsRows, Optional<Set<String>> partitions, boolean isSame) {
    public enum Action {
        /** Nothing has the name. */
        CREATE,
        /** The staged table takes the place of the existing one. */
        REPLACE,
        /** The rows of the staged table are added to the existing one, and the staged table is dropped. */
        ADD,
        /** The existing one stays as it is, and nothing is staged. */
        KEEP
    }

    public RestoredTable {
        partitions = partitions.map(Set::copyOf);
    }

    /** The final name. */
    public QualifiedName name() {
        return entry.name();
    }

    /** The entry that has the name after the RESTORE. */
    public TableEntry result() {
        return action == Action.ADD ? existing.orElseThrow() : entry;
    }

    public boolean isStaged() {
        return action != Action.KEEP;
    }

    /** Whether {@link #entry} is new, and has the name afterwards. */
    public boolean isPublished() {
        return action == Action.CREATE || action == Action.REPLACE;
    }

    /** The staged tables that are dropped instead of published. */
    public static Set<UUID> scratchOf(List<RestoredTable> tables) {
        return tables.stream()
                .filter(table -> table.action == Action.ADD)
                .map(table -> table.entry.uuid())
                .collect(Collectors.toSet());
    }
}
