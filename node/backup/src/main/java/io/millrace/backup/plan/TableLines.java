package io.millrace.backup.plan;

import io.millrace.backup.operation.RestoreSettings;
import io.millrace.catalog.definition.StagedRestore;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Says what happens to one table. Pure.
 *
 * @param view whose hidden table it is
 */
record TableLines(RestoredTable table, Optional<QualifiedName> view, RestoreSettings settings,
        RestoreSource source, PresentRows rows) {

    List<PlanLine> lines() {
        List<PlanLine> lines = new ArrayList<>();
        String name = view.map(each -> "The table of view " + each).orElse(capital(kind()) + " " + table.name());
        String origin = view.isPresent() || table.name().equals(table.saved().name()) ? ""
                : " from " + table.saved().name();
        lines.add(switch (table.action()) {
            case CREATE -> info(name + " is created" + origin + loaded(", with "));
            case REPLACE -> info(name + dropped(_ -> true, ", which has ", ",") + " is replaced" + origin
                    + loaded(", and then has "));
            case ADD -> info(name + " stays, and gets" + loaded(" ") + origin
                    + table.partitions()
                            .filter(_ -> settings.replacesExistingTables())
                            .map(ids -> dropped(ids::contains, ", in the place of ", ""))
                            .orElse(""));
            case KEEP -> table.isSame() ? info(name + " exists with the same definition, and stays")
                    : notice(name + " stays, although the backup has another definition");
        });
        if (table.result().isDetached()) {
            lines.add(notice(name + " is detached" + (table.isPublished() ? ", as it was at the backup" : "")));
        }
        if (table.isPublished() && source.lacksSecrets(table.saved())) {
            lines.add(notice(name + " is restored without its secrets, which the backup lacks or has under another key."
                    + " It cannot log in until you set them again"));
        }
        if (table.isPublished() && table.entry().kind() == TableKind.MEMORY && !settings.isStructureOnly()) {
            lines.add(notice(name + " is empty: a backup does not have the rows of a Memory table"));
        }
        if (table.isPublished() && table.entry().kind() == TableKind.FILE && !settings.isStructureOnly()) {
            lines.add(notice(name + " gets no rows: a backup does not have the file of a File table"));
        }
        for (String id : new TreeSet<>(table.partitions().filter(_ -> table.loadsRows()).orElse(Set.of()))) {
            if (saved(Optional.of(Set.of(id))).rowCount() == 0) {
                String text = "The backup has no rows in partition " + id + " of " + table.saved().name();
                // More likely a mistake than a request to empty the partition.
                lines.add(settings.replacesExistingTables() && table.action() == RestoredTable.Action.ADD
                        ? PlanLine.refusal(kind(), table.name(), ErrorCode.BACKUP_ENTRY_NOT_FOUND,
                                text + ". To empty a partition, use DROP PARTITION")
                        : notice(text));
            }
        }
        return lines;
    }

    private String kind() {
        TableKind kind = table.saved().kind();
        return kind.isView() ? "view" : kind == TableKind.DICTIONARY ? "dictionary" : "table";
    }

    private static String capital(String word) {
        return Character.toUpperCase(word.charAt(0)) + word.substring(1);
    }

    private String loaded(String before) {
        if (!table.loadsRows() || !StagedRestore.isOpened(table.entry())) {
            return "";
        }
        return before + saved(table.partitions()) + table.partitions()
                .map(ids -> " in partition" + (ids.size() > 1 ? "s " : " ") + String.join(", ", new TreeSet<>(ids)))
                .orElse("");
    }

    private RowAmount saved(Optional<Set<String>> partitions) {
        return source.rows(table.saved(), partitions).values().stream().reduce(RowAmount.NONE, RowAmount::plus);
    }

    private String dropped(Predicate<String> isDropped, String before, String after) {
        TableEntry old = table.existing().orElseThrow();
        return StagedRestore.isOpened(old) && !old.isDetached() ? before + rows.total(old, isDropped) + after : "";
    }

    private PlanLine info(String text) {
        return PlanLine.info(kind(), view.orElse(table.name()), text);
    }

    private PlanLine notice(String text) {
        return PlanLine.notice(kind(), view.orElse(table.name()), text);
    }
}
