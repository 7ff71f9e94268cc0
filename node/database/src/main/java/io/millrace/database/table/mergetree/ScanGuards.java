package io.millrace.database.table.mergetree;

import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingKey;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.storage.table.GranulePruner;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Refuses a scan that the settings of the query or the table find too wide, before it reads a row. */
record ScanGuards(MergeTreeSource table, QueryContext context) {
    /** @throws UserException INDEX_NOT_USED (277), unless there are no parts */
    void requireKeys(ScanRequest request, boolean hasParts) {
        if (!hasParts) {
            return;
        }
        requireKey(request, QuerySettings.FORCE_PRIMARY_KEY, "primary", table.meaning().primaryKey());
        if (!table.meaning().partitionKey().isEmpty()) {
            requireKey(request, QuerySettings.FORCE_INDEX_BY_DATE, "partition", table.meaning().partitionKey());
        }
    }

    private void requireKey(ScanRequest request, SettingKey<Boolean> setting, String kind, List<Expression> key) {
        if (context.guards().get(setting)
                && request.filter().filter(filter -> new KeyUse(key, filter).isRestricted()).isEmpty()) {
            throw new UserException(ErrorCode.INDEX_NOT_USED, "The query does not use the " + kind + " key "
                    + key.stream().map(SqlText::format).collect(Collectors.joining(", ", "(", ")")) + " of "
                    + table.definition().fullName() + ", which " + setting + " requires");
        }
    }

    /** @throws UserException TOO_MANY_PARTITIONS (565) */
    void checkPartitions(List<VisiblePart> parts, GranulePruner pruner) {
        checkPartitions(() -> parts.stream()
                .filter(part -> pruner.granules(part).length > 0));
    }

    /** @param read asked only if there is a limit */
    void checkPartitions(Supplier<Stream<VisiblePart>> read) {
        long most = !context.hasGuards() || context.guards().isSet(QuerySettings.MAX_PARTITIONS_TO_READ)
                ? context.guards().get(QuerySettings.MAX_PARTITIONS_TO_READ)
                : table.meaning().maxPartitionsToRead();
        long count = most <= 0 ? 0 : read.get().map(part -> part.fact().tablePartition()).distinct().count();
        if (most > 0 && count > most) {
            throw new UserException(ErrorCode.TOO_MANY_PARTITIONS,
                    "Too many partitions to read from " + table.definition().fullName() + ": " + count + ", maximum: "
                            + most + " (see " + QuerySettings.MAX_PARTITIONS_TO_READ + ")");
        }
    }
}
