package io.millrace.backup.plan;

import io.millrace.backup.operation.RestoreSettings;
import io.millrace.backup.plan.RestoredTable.Action;
import io.millrace.catalog.definition.KafkaKeyTables;
import io.millrace.catalog.definition.StagedRestore;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides about a table of the backup whose name is taken. Pure.
 *
 * @param isSame whether the two have the same definition
 * @param loadsRows whether the RESTORE brings rows for it
 * @param partitions empty for all
 */
record ExistingTable(TableEntry existing, boolean isSame, boolean loadsRows, Optional<Set<String>> partitions,
        RestoreRequest request, PresentRows rows) {
    private static final String OTHER_WAYS = "restore under another name with AS, or set replace_existing_tables = 1";

    /** @throws UserException why it cannot be restored */
    Action action() {
        RestoreSettings settings = request.settings();
        if (settings.createTable() == RestoreSettings.Creation.CREATE) {
            throw new UserException(ErrorCode.TABLE_ALREADY_EXISTS,
                    "Table " + existing.name() + " already exists, and create_table is 'create'");
        }
        // Keys count only below a consumer's offset, so more of them do no harm. Fewer would, if the position stays.
        if (KafkaKeyTables.isKeyTable(existing.name())) {
            return loadsRows ? Action.ADD : Action.KEEP;
        }
        if (settings.replacesExistingTables() && (partitions.isEmpty() || !loadsRows)) {
            if (isSame && !loadsRows) {
                return Action.KEEP;
            }
            return partitions.isPresent() && StagedRestore.isOpened(existing) ? replaceForPartitions() : replace();
        }
        if (!isSame && !settings.allowsDifferentTableDef()) {
            if (settings.replacesExistingTables()) {
                return replaceForPartitions();
            }
            throw refusal("exists with another definition than in the backup. Compare SHOW CREATE with the plan of"
                    + " dry_run = 1. To keep the present definition, set allow_different_table_def = 1; else "
                    + OTHER_WAYS);
        }
        if (!loadsRows) {
            return Action.KEEP;
        }
        requireCounted();
        if (isSame && isEmpty()) {
            return Action.REPLACE;
        }
        if (!StagedRestore.isOpened(existing)) {
            throw refusal("cannot take the rows: its engine is " + existing.engineName());
        }
        RowAmount inTheWay = rows.total(existing, id -> partitions.map(ids -> ids.contains(id)).orElse(true));
        if (settings.replacesExistingTables()) {
            partitions.orElseThrow()
                    .forEach(id -> requireSmall("partition " + id + " of table ", id::equals,
                            request.maxPartitionBytesToDrop(), "max_partition_size_to_drop"));
        } else if (inTheWay.rowCount() > 0 && !settings.allowsNonEmptyTables()) {
            throw refusal("already has " + inTheWay + (partitions.isEmpty() ? "" : " in these partitions")
                    + ". To add the backup's rows to them, set allow_non_empty_tables = 1; else " + OTHER_WAYS);
        }
        return Action.ADD;
    }

    /** The whole table goes, which must not take the rows of other partitions with it. */
    Action replaceForPartitions() {
        requireCounted();
        if (!isEmpty()) {
            throw refusal("has rows and another definition than in the backup, so only all of it can be replaced."
                    + " Leave PARTITIONS out, or restore under another name with AS");
        }
        return replace();
    }

    Action replace() {
        if (!existing.isDetached() && existing.kind().has(TableKind.Feature.OUTBOX)) {
            rows.problem(existing).ifPresent(problem -> {
                throw new UserException(ErrorCode.TABLE_WAS_NOT_DROPPED,
                        "Table " + existing.name() + " cannot be replaced now: " + problem);
            });
        }
        if (existing.kind().has(TableKind.Feature.PARTS)) {
            requireSmall("table ", _ -> true, request.maxTableBytesToDrop(), "max_table_size_to_drop");
        }
        return Action.REPLACE;
    }

    private boolean isEmpty() {
        return rows.total(existing, _ -> true).rowCount() == 0;
    }

    private void requireCounted() {
        if (existing.isDetached()) {
            throw refusal("is detached, and may have rows. Attach it, " + OTHER_WAYS);
        }
        rows.uncounted(existing).ifPresent(problem -> {
            throw refusal("may have rows, but they cannot be counted: " + problem + ". Try again later, " + OTHER_WAYS);
        });
    }

    private void requireSmall(String what, Predicate<String> isDropped, long limitBytes, String setting) {
        long sizeBytes = rows.byShard(existing, isDropped)
                .values()
                .stream()
                .mapToLong(RowAmount::sizeBytes)
                .max()
                .orElse(0);
        if (limitBytes > 0 && sizeBytes > limitBytes) {
            throw new UserException(ErrorCode.TABLE_SIZE_EXCEEDS_MAX_DROP_SIZE_LIMIT,
                    "The RESTORE would drop " + what + existing.name() + ", which has " + sizeBytes
                            + " bytes in one shard, and " + setting + " is " + limitBytes + ". To go ahead, set "
                            + setting + " = 0");
        }
    }

    private UserException refusal(String text) {
        return new UserException(ErrorCode.CANNOT_RESTORE_TABLE, "Table " + existing.name() + " " + text);
    }
}
