package io.millrace.database.table;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.IncrementalResults;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.TtlClauses;
import io.millrace.database.table.definition.ExpressionTraits;
import io.millrace.database.table.definition.StoredCast;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.iceberg.IcebergSetting;
import io.millrace.database.table.kafka.KafkaSettingNames;
import io.millrace.database.table.mergetree.MergeTreeDefinition;
import io.millrace.database.table.ttl.TableTtl;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Refuses, before it is logged, an ALTER that would make rows unreadable or stop ingestion. Used by one thread, once. */
record AlterCheck(TableEntry before, TableEntry after, TableServices services, CheckedTables live) {
    /** @param running the table as it is open here */
    void run(Catalog old, Catalog next, @Nullable TableEngine running) {
        boolean changesColumns = !after.keepsColumnsOf(before);
        if (TtlClauses.of(after).changesRows()) {
            IncrementalResults.refuseChange(after, after.name());
        }
        if (after.kind() == TableKind.MERGE_TREE) {
            MergeTreeDefinition meaning = MergeTreeDefinition.of(after, services.storage().macros());
            checkSortingKey(meaning);
            if (changesColumns) {
                new TableTtl(after, meaning, services.contexts());
            }
        }
        if (after.kind() == TableKind.KAFKA) {
            KafkaSettingNames.require(KafkaSettingNames.of(after)
                    .stream()
                    .filter(name -> !KafkaSettingNames.of(before).contains(name))
                    .toList());
        }
        if (after.kind() == TableKind.ICEBERG) {
            IcebergSetting.requireSamePlace(before, after);
        }
        if (!after.columns().equals(before.columns()) || after.kind() == TableKind.KAFKA) {
            new ViewCheck(old, next, services, live).ofTable(before, after);
        }
        for (CatalogColumn column : after.columns()) {
            if (column.sinceVersion() > before.schemaVersion()) {
                StoredCast cast = new StoredCast(after, column, services.contexts());
                before.column(column.id())
                        .ifPresent(was -> cast.apply(was.type().newBuilder(0).build(), was.type(),
                                before.schemaVersion()));
                if (running != null) {
                    running.checkValues(column.id(), cast);
                }
            }
        }
    }

    private void checkSortingKey(MergeTreeDefinition meaning) {
        List<Expression> old = MergeTreeDefinition.of(before, services.storage().macros()).sortingKey();
        for (Expression key : meaning.sortingKey()) {
            if (!old.contains(key) && ExpressionTraits.findNondeterministic(key).isPresent()) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "A sorting key must be deterministic, but it has " + SqlText.expression(key));
            }
        }
    }
}
