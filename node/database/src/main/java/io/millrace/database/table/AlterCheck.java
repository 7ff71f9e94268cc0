package io.millrace.database.table;

import io.millrace.database.catalog.Catalog;
import io.millrace.database.catalog.CatalogColumn;
import io.millrace.database.catalog.TableEntry;
import io.millrace.database.catalog.TableKind;
import io.millrace.database.table.definition.ExpressionTraits;
import io.millrace.database.table.definition.StoredCast;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.insert.InsertPlanner;
import io.millrace.database.table.kafka.KafkaSettingNames;
import io.millrace.database.table.mergetree.MergeTreeDefinition;
import io.millrace.database.table.ttl.TableTtl;
import io.millrace.sql.function.Trait;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Refuses, before it is logged, an ALTER that would make rows unreadable or stop ingestion. Used by one thread, once. */
record AlterCheck(TableEntry before, TableEntry after, TableServices services, TableResolver live) {
    /** @param running the table as it is open here */
    void run(Catalog old, Catalog next, @Nullable TableEngine running) {
        boolean changesColumns = !after.keepsColumnsOf(before);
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
        if (changesColumns || after.kind() == TableKind.KAFKA) {
            checkViews(old, next);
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
            if (!old.contains(key) && ExpressionTraits.find(key, Trait.VOLATILE, Trait.PER_QUERY).isPresent()) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "A sorting key must be deterministic, but it has " + SqlText.expression(key));
            }
        }
    }

    /** A view that fails already is no obstacle. */
    private void checkViews(Catalog old, Catalog next) {
        String name = SqlText.name(after.name());
        next.tables()
                .filter(view -> !view.isDetached() && view.kind() == TableKind.MATERIALIZED_VIEW
                        && SqlText.format(view.create()).contains(name))
                .forEach(view -> failure(view, next, after).filter(_ -> failure(view, old, before).isEmpty())
                        .ifPresent(e -> {
                            throw new UserException(ErrorCode.ALTER_OF_COLUMN_IS_FORBIDDEN,
                                    "This change of " + after.name() + " would break materialized view " + view.name()
                                            + ". Change or drop the view first. Cause: " + e.getMessage(),
                                    e);
                        }));
    }

    private Optional<UserException> failure(TableEntry view, Catalog catalog, TableEntry table) {
        TableResolver resolver = new TableResolver() {
            @Override
            public Optional<TableSource> table(String database, String name) {
                return table.name().equals(QualifiedName.of(database, name))
                        ? Optional.of(TableEngine.of(table, services, live).withoutRows())
                        : live.table(database, name);
            }

            @Override
            public boolean databaseExists(String database) {
                return live.databaseExists(database);
            }
        };
        try {
            new InsertPlanner(catalog, entry -> TableEngine.of(entry, services, resolver), resolver,
                    services.server().zone(),
                    services.contexts()).checkView(view);
            return Optional.empty();
        } catch (UserException e) {
            return Optional.of(e);
        }
    }
}
