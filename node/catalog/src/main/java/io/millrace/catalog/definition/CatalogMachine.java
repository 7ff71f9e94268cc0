package io.millrace.catalog.definition;

import io.millrace.catalog.definition.CatalogStep.Effect;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.sql.execution.FunctionCatalog;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The pure step of the catalog. Statements are complete: every name has its database, every CREATE its UUID. Depends on nothing
 * but its arguments, so that every node decides alike.
 */
public final class CatalogMachine {
    private CatalogMachine() {}

    /** @throws UserException when the statement is invalid; the catalog stays as it was */
    public static CatalogStep apply(Catalog catalog, DdlStatement statement) {
        return checked(catalog, stepOf(catalog, statement));
    }

    /** The step with its key tables. Refuses one that disturbs a job. */
    static CatalogStep checked(Catalog catalog, CatalogStep plain) {
        CatalogStep step = KafkaKeyTables.follow(catalog, plain);
        FillingViews.check(catalog, step);
        ShadowRules.check(catalog, step);
        return step;
    }

    private static CatalogStep stepOf(Catalog catalog, DdlStatement statement) {
        return switch (statement) {
            case DdlStatement.CreateDatabase s -> createDatabase(catalog, s);
            case DdlStatement.CreateTable s ->
                create(catalog, s, s.ifNotExists(), s.mode() != DdlStatement.CreateMode.CREATE);
            case DdlStatement.CreateView s -> create(catalog, s, s.ifNotExists(), s.orReplace());
            case DdlStatement.CreateMaterializedView s -> create(catalog, s, s.ifNotExists(), s.orReplace());
            case DdlStatement.Drop s -> drop(catalog, s);
            case DdlStatement.Detach s -> detach(catalog, s);
            case DdlStatement.Attach s -> attach(catalog, s);
            case DdlStatement.Rename s -> rename(catalog, s);
            case DdlStatement.AlterTable s -> alter(catalog, s);
            case DdlStatement.Truncate s -> throw unsupported("TRUNCATE");
            case DdlStatement.Exchange s -> TableNames.exchange(catalog, s);
            case DdlStatement.Undrop s -> DroppedTables.undrop(catalog, s.name(), s.uuid());
            case DdlStatement.Optimize s -> throw unsupported("OPTIMIZE");
            case DdlStatement.DeleteFrom s -> throw unsupported("DELETE FROM");
            case AccessStatement s -> throw unsupported("An access statement without its author"); // see AccessStep
            case DdlStatement.CreateFunction s -> createFunction(catalog, s);
            case DdlStatement.DropFunction s -> dropFunction(catalog, s);
            case DdlStatement.CreateNamedCollection s -> createCollection(catalog, s);
            case DdlStatement.AlterNamedCollection s -> alterCollection(catalog, s);
            case DdlStatement.DropNamedCollection s -> dropCollection(catalog, s);
        };
    }

    /**
     * The same for a statement that is not in the log yet: also refuses definitions that a node must accept once they are
     * stored.
     */
    public static CatalogStep propose(Catalog catalog, DdlStatement statement) {
        protectBuiltInFunctions(catalog, statement);
        KafkaKeyTables.check(stepOf(catalog, statement));
        CatalogStep step = apply(catalog, statement);
        for (Effect effect : step.effects()) {
            // ATTACH and UNDROP bring back what was there before.
            if (effect instanceof Effect.Appeared(TableEntry table) && catalog.earlier(table).isEmpty()) {
                TableRules.checkColumns(table, Optional.empty());
                requireOwnUuid(table, step.next());
            } else if (effect instanceof Effect.Altered(TableEntry before, TableEntry after)) {
                TableRules.checkColumns(after, Optional.of(before));
            }
        }
        return step;
    }

    /** A node finds its open tables by their UUIDs, so the second would get the rows of the first. */
    private static void requireOwnUuid(TableEntry table, Catalog after) {
        if (Stream.of(after.tables(), after.stagedTables(), after.shadows())
                .flatMap(each -> each)
                .filter(each -> each.uuid().equals(table.uuid()))
                .count() > 1) {
            throw new UserException(ErrorCode.TABLE_ALREADY_EXISTS, "Another table has the UUID " + table.uuid());
        }
    }

    private static UserException unsupported(String what) {
        return new UserException(ErrorCode.NOT_IMPLEMENTED, what + " is not supported");
    }

    private static CatalogStep unchanged(Catalog catalog) {
        return new CatalogStep(catalog, List.of());
    }

    private static CatalogStep createDatabase(Catalog catalog, DdlStatement.CreateDatabase s) {
        if (catalog.database(s.name()).isPresent()) {
            if (s.ifNotExists()) {
                return unchanged(catalog);
            }
            throw new UserException(ErrorCode.DATABASE_ALREADY_EXISTS, "Database " + s.name() + " already exists");
        }
        if (s.engine() != null && !List.of("Atomic", "Replicated", "Shared", "Ordinary").contains(s.engine().name())) {
            throw new UserException(ErrorCode.UNKNOWN_STORAGE, "Unknown database engine: " + s.engine().name()
                    + ". Databases here behave as Replicated; leave ENGINE out");
        }
        return new CatalogStep(catalog.with(new DatabaseEntry(s.name(), databaseId(s.name(), catalog.ddlIndex()),
                Map.of())), List.of());
    }

    private static CatalogStep create(Catalog catalog, DdlStatement statement, boolean ifNotExists, boolean orReplace) {
        List<TableEntry> entries = TableEntries.of(statement);
        Catalog next = catalog;
        List<Effect> effects = new ArrayList<>();
        TableEntry main = entries.getLast();
        catalog.requireDatabase(main.database());
        Optional<TableEntry> existing = catalog.entry(main.name());
        if (existing.isPresent()) {
            if (ifNotExists) {
                return unchanged(catalog);
            }
            if (!orReplace) {
                throw alreadyExists(existing.get());
            }
            next = next.without(main.name());
            effects.add(new Effect.Dropped(existing.get()));
            // Not for other statements: earlier releases keep that table, and all nodes must decide alike.
            Optional<TableEntry> inner = existing.get()
                    .innerTable()
                    .flatMap(catalog::entry)
                    .filter(_ -> statement instanceof DdlStatement.CreateMaterializedView);
            if (inner.isPresent()) {
                next = next.without(inner.get().name());
                effects.add(new Effect.Dropped(inner.get()));
            }
        }
        for (TableEntry created : entries) {
            TableEntry entry = KeeperMapDefinition.linked(created, catalog);
            next = next.with(entry);
            effects.add(new Effect.Appeared(entry));
        }
        return new CatalogStep(next, effects);
    }

    private static UserException alreadyExists(TableEntry existing) {
        return new UserException(ErrorCode.TABLE_ALREADY_EXISTS, existing.isDetached()
                ? "Table " + existing.name() + " already exists (detached)"
                : "Table " + existing.name() + " already exists");
    }

    private static CatalogStep drop(Catalog catalog, DdlStatement.Drop s) {
        Catalog next = catalog;
        List<Effect> effects = new ArrayList<>();
        for (QualifiedName name : s.names()) {
            if (s.kind() == DdlStatement.EntityKind.DATABASE) {
                Optional<DatabaseEntry> database = next.database(name.name());
                if (database.isEmpty()) {
                    if (s.ifExists()) {
                        continue;
                    }
                    throw new UserException(ErrorCode.UNKNOWN_DATABASE, "Database " + name.name() + " does not exist");
                }
                // Views first: a consumer must not meet a missing target.
                database.get()
                        .tables()
                        .values()
                        .stream()
                        .sorted(TableEntries.VIEWS_FIRST)
                        .forEach(table -> effects.add(new Effect.Dropped(table)));
                CatalogStep freed = DroppedTables.free(next, table -> table.database().equals(name.name()));
                effects.addAll(freed.effects());
                next = freed.next().withoutDatabase(name.name());
                continue;
            }
            next.requireDatabase(Objects.requireNonNull(name.database()));
            Optional<TableEntry> table = next.entry(name);
            if (table.isEmpty()) {
                if (s.ifExists()) {
                    continue;
                }
                throw new UserException(ErrorCode.UNKNOWN_TABLE, "Table " + name + " does not exist");
            }
            if (s.kind() == DdlStatement.EntityKind.DICTIONARY && table.get().kind() != TableKind.DICTIONARY) {
                throw new UserException(ErrorCode.INCORRECT_QUERY, "Table " + name + " is not a Dictionary");
            }
            if (s.kind() == DdlStatement.EntityKind.VIEW && !table.get().kind().isView()) {
                throw new UserException(ErrorCode.INCORRECT_QUERY, "Table " + name + " is not a View");
            }
            next = next.without(name);
            effects.add(new Effect.Dropped(table.get()));
            Optional<QualifiedName> inner = TableEntries.innerOf(table.get());
            if (inner.isPresent() && next.entry(inner.get()).isPresent()) {
                effects.add(new Effect.Dropped(next.entry(inner.get()).get()));
                next = next.without(inner.get());
            }
        }
        return new CatalogStep(next, effects);
    }

    private static CatalogStep detach(Catalog catalog, DdlStatement.Detach s) {
        if (s.kind() == DdlStatement.EntityKind.DATABASE) {
            throw unsupported("DETACH DATABASE");
        }
        catalog.requireDatabase(Objects.requireNonNull(s.name().database()));
        Optional<TableEntry> table = catalog.attached(s.name());
        if (table.isEmpty()) {
            if (s.ifExists()) {
                return unchanged(catalog);
            }
            throw new UserException(ErrorCode.UNKNOWN_TABLE, "Table " + s.name() + " does not exist");
        }
        TableEntry detached = table.get().detached(true);
        return new CatalogStep(catalog.with(detached), List.of(new Effect.Detached(detached)));
    }

    private static CatalogStep attach(Catalog catalog, DdlStatement.Attach s) {
        if (s.kind() == DdlStatement.EntityKind.DATABASE) {
            throw unsupported("ATTACH DATABASE");
        }
        catalog.requireDatabase(Objects.requireNonNull(s.name().database()));
        Optional<TableEntry> table = catalog.entry(s.name());
        if (table.isEmpty()) {
            throw new UserException(ErrorCode.UNKNOWN_TABLE,
                    "Table " + s.name() + " does not exist, so it cannot be attached");
        }
        if (!table.get().isDetached()) {
            if (s.ifNotExists()) {
                return unchanged(catalog);
            }
            throw alreadyExists(table.get());
        }
        TableEntry attached = table.get().detached(false);
        return new CatalogStep(catalog.with(attached), List.of(new Effect.Appeared(attached)));
    }

    private static CatalogStep rename(Catalog catalog, DdlStatement.Rename s) {
        Catalog next = catalog;
        List<Effect> effects = new ArrayList<>();
        for (DdlStatement.RenamePair pair : s.pairs()) {
            if (pair.ifExists() && next.attached(pair.from()).isEmpty()) {
                continue;
            }
            TableEntry table = next.require(pair.from());
            next.requireDatabase(Objects.requireNonNull(pair.to().database()));
            Optional<TableEntry> occupied = next.entry(pair.to());
            if (occupied.isPresent()) {
                throw alreadyExists(occupied.get());
            }
            TableEntry renamed = TableEntries.renamed(table, pair.to());
            next = next.without(pair.from()).with(renamed);
            effects.add(new Effect.Renamed(pair.from(), renamed));
        }
        return new CatalogStep(next, effects);
    }

    private static CatalogStep alter(Catalog catalog, DdlStatement.AlterTable s) {
        TableEntry before = catalog.require(s.name());
        TableEntry after = before;
        for (AlterAction action : s.actions()) {
            after = Alteration.apply(after, action).with(before.history());
        }
        if (after.equals(before)) {
            return unchanged(catalog);
        }
        AlterRules.checkResult(before, after);
        return new CatalogStep(catalog.with(after), List.of(new Effect.Altered(before, after)));
    }

    /** Not a part of {@link #apply}, because releases have different built-in functions. */
    private static void protectBuiltInFunctions(Catalog catalog, DdlStatement statement) {
        if (statement instanceof DdlStatement.CreateFunction s && FunctionCatalog.has(s.name())) {
            throw new UserException(ErrorCode.FUNCTION_ALREADY_EXISTS,
                    "Function " + s.name() + " is built in; choose another name");
        }
        if (statement instanceof DdlStatement.DropFunction s && !catalog.functions().byName().containsKey(s.name())
                && FunctionCatalog.has(s.name())) {
            throw new UserException(ErrorCode.CANNOT_DROP_FUNCTION,
                    "Function " + s.name() + " is built in and cannot be dropped");
        }
    }

    private static CatalogStep createFunction(Catalog catalog, DdlStatement.CreateFunction s) {
        if (s.orReplace() || !catalog.functions().byName().containsKey(s.name())) {
            return new CatalogStep(catalog.with(catalog.functions().with(s.name(), s.lambda())), List.of());
        }
        if (s.ifNotExists()) {
            return unchanged(catalog);
        }
        throw new UserException(ErrorCode.FUNCTION_ALREADY_EXISTS, "Function " + s.name() + " already exists");
    }

    private static CatalogStep dropFunction(Catalog catalog, DdlStatement.DropFunction s) {
        if (!s.ifExists() && !catalog.functions().byName().containsKey(s.name())) {
            throw new UserException(ErrorCode.UNKNOWN_FUNCTION, "Function " + s.name() + " does not exist");
        }
        return new CatalogStep(catalog.with(catalog.functions().with(s.name(), null)), List.of());
    }

    private static CatalogStep createCollection(Catalog catalog, DdlStatement.CreateNamedCollection s) {
        if (!catalog.collections().containsKey(s.name())) {
            return withCollection(catalog, NamedCollection.of(s));
        }
        if (s.ifNotExists()) {
            return unchanged(catalog);
        }
        throw new UserException(ErrorCode.NAMED_COLLECTION_ALREADY_EXISTS,
                "Named collection " + s.name() + " already exists");
    }

    private static CatalogStep alterCollection(Catalog catalog, DdlStatement.AlterNamedCollection s) {
        NamedCollection before = catalog.collections().get(s.name());
        if (before == null) {
            return noCollection(catalog, s.name(), s.ifExists());
        }
        NamedCollection after = before.changed(s.set(), s.deleted());
        if (!after.text("kafka_group_name").equals(before.text("kafka_group_name"))) {
            requireUnused(catalog, s.name(),
                    "its kafka_group_name cannot change: a new group would read all messages again");
        }
        return withCollection(catalog, after);
    }

    /** For the tables that use it, this is an ALTER of their settings. */
    static CatalogStep withCollection(Catalog catalog, NamedCollection collection) {
        Catalog next = catalog.withCollection(collection.name(), collection);
        List<Effect> effects = new ArrayList<>();
        for (TableEntry table : catalog.usersOf(collection.name())) {
            if (!table.isDetached()) {
                TableEntry altered = TableEdits.withStorage(table, table.storage());
                next = next.with(altered);
                effects.add(new Effect.Altered(table, altered));
            }
        }
        return new CatalogStep(next, effects);
    }

    private static CatalogStep dropCollection(Catalog catalog, DdlStatement.DropNamedCollection s) {
        if (!catalog.collections().containsKey(s.name())) {
            return noCollection(catalog, s.name(), s.ifExists());
        }
        requireUnused(catalog, s.name(), "it cannot be dropped");
        return new CatalogStep(catalog.withCollection(s.name(), null), List.of());
    }

    private static CatalogStep noCollection(Catalog catalog, String name, boolean ifExists) {
        if (!ifExists) {
            throw NamedCollection.missing(name);
        }
        return unchanged(catalog);
    }

    private static void requireUnused(Catalog catalog, String collection, String consequence) {
        List<QualifiedName> users = catalog.usersOf(collection).stream().map(TableEntry::name).toList();
        if (!users.isEmpty()) {
            throw new UserException(ErrorCode.NAMED_COLLECTION_IS_USED,
                    "Named collection " + collection + " is used by " + users + ", so " + consequence);
        }
    }

    /** The same on every node, and another one when the database is created again. */
    private static UUID databaseId(String name, long ddlIndex) {
        return UUID.nameUUIDFromBytes((ddlIndex + "/" + name).getBytes(StandardCharsets.UTF_8));
    }
}
