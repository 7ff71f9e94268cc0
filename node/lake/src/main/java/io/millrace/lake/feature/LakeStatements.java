package io.millrace.lake.feature;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.EngineName;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.database.statement.define.DdlHook;
import io.millrace.database.table.CheckedTables;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.engine.OutboxEngine;
import io.millrace.database.table.iceberg.IcebergArguments;
import io.millrace.database.table.iceberg.IcebergSetting;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.database.table.s3.S3Place;
import io.millrace.lake.table.IcebergEngine;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a node does for Iceberg tables before it logs a statement. Only this, {@link FeedChanges} and POPULATE wait for a lake. Any thread. */
record LakeStatements(LiveTables tables, TableServices services) implements DdlHook {
    /** Writes the name that the table has in a REST catalog into its definition, so that a RENAME or a copy keeps it. */
    @Override
    public DdlStatement complete(DdlStatement statement, String database) {
        return withTableName(statement, database, tables);
    }

    @Override
    public DdlStatement prepareDraft(DdlStatement statement, CheckedTables draft, Catalog catalog,
            QueryContext context) {
        return withTableName(statement, context.currentDatabase(), draft);
    }

    private static DdlStatement withTableName(DdlStatement statement, String database, CheckedTables tables) {
        if (!(statement instanceof DdlStatement.CreateTable create) || Stream.ofNullable(create.storage().engine())
                .noneMatch(engine -> EngineName.find(engine.name())
                        .filter(it -> it.kind() == TableKind.ICEBERG)
                        .isPresent())) {
            return statement;
        }
        IcebergArguments address = new IcebergArguments(create.storage(), tables.collections());
        if (!address.hasCatalog() || address.namesTable()) {
            return statement;
        }
        QualifiedName name = create.name().inDatabase(database);
        // ClickHouse takes the namespace from a name with a dot.
        Setting named = new Setting(IcebergSetting.ICEBERG_TABLE_NAME.key(),
                new Literal.StringLiteral(
                        name.name().contains(".") ? name.name() : name.database() + "." + name.name()));
        return create.with(create.definition(), create.storage().plus(named));
    }

    @Override
    public Guard guard(DdlStatement statement, QueryContext context) {
        FeedChanges feeds = new FeedChanges(statement, tables, services, context);
        return new Guard() {
            private boolean mayFeedLake;

            @Override
            public void check(Catalog before, CatalogStep step) {
                // A new source or view may lead to a lake that this node does not know yet.
                mayFeedLake = step.next()
                        .tables()
                        .anyMatch(table -> table.kind() == TableKind.ICEBERG
                                || ((table.kind() == TableKind.KAFKA || table.passesTo().isPresent())
                                        && !before.entry(table.name()).equals(Optional.of(table))));
                requireNoInserts(before, step.next());
                reach(before, step, context.settings());
                feeds.check(before, step);
            }

            @Override
            public boolean needsInPlace() {
                return mayFeedLake;
            }

            @Override
            public void finish() {
                feeds.finish();
            }
        };
    }

    @Override
    public void checkDrop(TableEntry table, Catalog catalog, QueryContext context) {
        if (table.kind() == TableKind.ICEBERG && !context.settings().get(QuerySettings.ICEBERG_DISCARD_UNSENT_ROWS)) {
            requireSent(table, catalog, context.principal());
        }
    }

    /** Such a view would fail for each block, and so stop its Kafka table. */
    private static void requireNoInserts(Catalog before, Catalog after) {
        after.tables()
                .forEach(writer -> keyedTarget(writer, after)
                        .filter(_ -> before.byUuid(writer.uuid()).flatMap(old -> keyedTarget(old, before)).isEmpty())
                        .ifPresent(lake -> {
                            throw IcebergEngine.takesNoInserts(lake);
                        }));
    }

    private static Optional<TableEntry> keyedTarget(TableEntry writer, Catalog catalog) {
        return writer.passesTo().flatMap(catalog::entry).filter(TableEntry::isKeyedLake);
    }

    /** Makes new tables in their lakes, and tries new credentials. ATTACH, UNDROP and other ALTERs work while a lake is unreachable. */
    private void reach(Catalog before, CatalogStep step, SettingValues settings) {
        for (CatalogStep.Effect effect : step.effects()) {
            if (effect instanceof CatalogStep.Effect.Appeared(TableEntry table) && before.earlier(table).isEmpty()) {
                checked(table, step, true).ifPresent(lake -> lake.createInLake(S3Place.styleIn(settings)));
            } else if (effect instanceof CatalogStep.Effect.Altered(TableEntry old, TableEntry table)
                    && table.kind() == TableKind.ICEBERG && IcebergSetting.isLoginChanged(old, table)) {
                IcebergSetting.requireSamePlace(old, table); // before a secret goes anywhere
                checked(table, step, false).ifPresent(lake -> lake.openLake().close());
            }
        }
    }

    private Optional<IcebergEngine> checked(TableEntry table, CatalogStep step, boolean isNew) {
        if (!(tables.newEngine(table, services.under(step.next()), tables) instanceof IcebergEngine engine)) {
            return Optional.empty();
        }
        engine.check(step.next(), isNew);
        return Optional.of(engine);
    }

    /** Before a DROP. Rows that came after the last commit would be lost, so nothing may write to the table any more. */
    private void requireSent(TableEntry table, Catalog catalog, Principal author) {
        String discard = ". To drop it with its unsent rows, add SETTINGS " + QuerySettings.ICEBERG_DISCARD_UNSENT_ROWS
                + " = 1";
        Optional<TableEntry> writer = catalog.tables()
                .filter(each -> !each.isDetached() && !readsDetachedQueue(each, catalog) && each.passesTo()
                        .equals(Optional.of(table.name())))
                .findFirst();
        if (writer.isPresent() && !table.isDetached()) {
            // Without its name, which the user may not be allowed to see.
            String kind = writer.get().target().isPresent() ? "view" : writer.get().engineName() + " table";
            throw new UserException(ErrorCode.TABLE_WAS_NOT_DROPPED,
                    "Nothing was dropped. A " + kind + " still writes to Iceberg table " + table.name()
                            + ", and its last rows would not reach the lake. "
                            + safeOrder(table, writer.get(), kind, catalog, author) + discard);
        }
        tables.engine(table.uuid()).flatMap(OutboxEngine::outboxOf).ifPresent(Outbox::requireSent);
    }

    private static Optional<TableEntry> queueOf(TableEntry view, Catalog catalog) {
        return ViewSources.of(view).flatMap(catalog::entry).filter(source -> source.kind() == TableKind.KAFKA);
    }

    /** Such a view gets no rows. It has to stay, because it could be made again only when the Kafka table reads for its other views. */
    private static boolean readsDetachedQueue(TableEntry view, Catalog catalog) {
        return queueOf(view, catalog).filter(TableEntry::isDetached).isPresent();
    }

    /** A Kafka table that reads on for its other views would leave a hole in the lake. */
    private String safeOrder(TableEntry lake, TableEntry writer, String kind, Catalog catalog, Principal author) {
        String detach = LakeFeed.allIn(catalog, services)
                .stream()
                .filter(feed -> feed.endsIn(lake) && feed.isComplete() && !feed.queue().isDetached())
                .map(LakeFeed::queue)
                .map(queue -> author.maySee(queue.database(), queue.name().name())
                        ? "run DETACH TABLE " + SqlText.name(queue.name())
                        : "detach its Kafka table")
                .distinct()
                .collect(Collectors.joining(" and "));
        return detach.isEmpty() ? "Drop or detach the " + kind + " first"
                : "First " + detach + ", which stops the reading in the whole cluster. Then "
                        + (queueOf(writer, catalog).isPresent() ? "keep" : "drop or detach") + " the " + kind
                        + ", and repeat this statement. A new lake misses no rows if all is back before you ATTACH the Kafka table";
    }
}
