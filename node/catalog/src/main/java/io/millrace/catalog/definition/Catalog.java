package io.millrace.catalog.definition;

import io.millrace.catalog.access.Directory;
import io.millrace.catalog.namedcollection.CollectionArguments;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.UserFunctions;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All databases at one index of the DDL log. Immutable; read by any thread.
 *
 * @param ddlIndex the last entry of the DDL log that is in it; -1 for none
 * @param formatLevel 1 if a node of level 1 applied the log and may have skipped statements; otherwise {@link #COMPLETE}
 * @param dropped tables that still have their data, oldest first
 * @param collections those made by SQL
 * @param directory users, roles and their rights
 * @param jobs those that have hidden tables, which are in none of the others
 * @param staged what RESTOREs have not published yet; it is in none of the others
 */
public record Catalog(Map<String, DatabaseEntry> databases, long ddlIndex, int formatLevel,
        List<DroppedTable> dropped, Map<String, NamedCollection> collections, UserFunctions functions,
        List<StagedRestore> staged, Directory directory, List<ShadowJob> jobs) {
    /** The database that is there from the start and cannot be dropped away for good. */
    public static final String DEFAULT_DATABASE = "default";

    /** The level of every catalog that has skipped no statement, whichever release wrote it. */
    public static final int COMPLETE = 2;

    /** A new cluster: one empty database, of the same UUID on every node. */
    public static final Catalog EMPTY = new Catalog(
            Map.of(DEFAULT_DATABASE, new DatabaseEntry(DEFAULT_DATABASE, new UUID(0, 1), Map.of())), -1,
            COMPLETE);

    /** Not even that database. */
    public static final Catalog NOTHING = new Catalog(Map.of(), -1, COMPLETE);

    public Catalog {
        staged = List.copyOf(staged);
        jobs = List.copyOf(jobs);
        databases = Collections.unmodifiableMap(new TreeMap<>(databases));
        dropped = List.copyOf(dropped);
        collections = Collections.unmodifiableMap(new TreeMap<>(collections));
    }

    public Catalog(Map<String, DatabaseEntry> databases, long ddlIndex, int formatLevel) {
        this(databases, ddlIndex, formatLevel, List.of(), Map.of(), UserFunctions.NONE);
    }

    /** With nothing staged, and without users. */
    public Catalog(Map<String, DatabaseEntry> databases, long ddlIndex, int formatLevel, List<DroppedTable> dropped,
            Map<String, NamedCollection> collections, UserFunctions functions) {
        this(databases, ddlIndex, formatLevel, dropped, collections, functions, List.of(), Directory.EMPTY, List.of());
    }

    public Optional<DatabaseEntry> database(String name) {
        return Optional.ofNullable(databases.get(name));
    }

    /** @throws UserException UNKNOWN_DATABASE (81) */
    public DatabaseEntry requireDatabase(String name) {
        return database(name)
                .orElseThrow(
                        () -> new UserException(ErrorCode.UNKNOWN_DATABASE, "Database " + name + " does not exist"));
    }

    /** A table that is there and attached, readable or not; the name has its database. */
    public Optional<TableEntry> attached(QualifiedName name) {
        return entry(name).filter(t -> !t.isDetached());
    }

    /** A table that is there, detached or not; the name has its database. */
    public Optional<TableEntry> entry(QualifiedName name) {
        return database(Objects.requireNonNull(name.database())).flatMap(d -> d.table(name.name()));
    }

    /** @throws UserException UNKNOWN_DATABASE (81), UNKNOWN_TABLE (60), or what {@link TableEntry#requireReadable} says */
    public TableEntry require(QualifiedName name) {
        requireDatabase(Objects.requireNonNull(name.database()));
        TableEntry table = attached(name)
                .orElseThrow(() -> new UserException(ErrorCode.UNKNOWN_TABLE, entry(name).isPresent()
                        ? "Table " + name + " is detached; ATTACH TABLE " + name + " brings it back"
                        : "Table " + name + " does not exist"));
        table.requireReadable();
        return table;
    }

    public Stream<TableEntry> tables() {
        return databases.values().stream().flatMap(d -> d.tables().values().stream());
    }

    /** A table that is there, detached or not. */
    public Optional<TableEntry> byUuid(UUID table) {
        return tables().filter(each -> each.uuid().equals(table)).findFirst();
    }

    /** Without the inner tables of views, which statements reach through their views. */
    public Stream<TableEntry> outerTables() {
        Set<QualifiedName> inner = tables().flatMap(view -> view.innerTable().stream()).collect(Collectors.toSet());
        return tables().filter(table -> !inner.contains(table.name()));
    }

    /** Attached materialized views that read from {@code source}, in order of name. */
    public Stream<TableEntry> viewsOf(QualifiedName source) {
        return tables().filter(t -> t.kind() == TableKind.MATERIALIZED_VIEW && !t.isDetached())
                .filter(t -> ViewSources.of(t).filter(source::equals).isPresent());
    }

    /** The table or view, and all that its inserted rows reach in any shard, nearest first. The rows of a Kafka table leave the cluster. */
    public List<TableEntry> reachedFrom(TableEntry start) {
        Map<UUID, TableEntry> found = new LinkedHashMap<>();
        for (Deque<TableEntry> open = new ArrayDeque<>(List.of(start)); !open.isEmpty();) {
            TableEntry table = open.poll();
            if (found.putIfAbsent(table.uuid(), table) == null && table.kind() != TableKind.KAFKA) {
                table.passesTo().flatMap(this::entry).ifPresent(open::add);
                viewsOf(table.name()).forEach(open::add);
            }
        }
        return List.copyOf(found.values());
    }

    /** An attached materialized view that cannot be read, and may be one of {@code source}: it names it. */
    public Optional<TableEntry> unreadableViewOf(QualifiedName source) {
        return tables().filter(t -> !t.isDetached())
                .filter(t -> Optional.ofNullable(t.unread()).filter(u -> u.isViewOf(source)).isPresent())
                .findFirst();
    }

    Catalog with(DatabaseEntry database) {
        Map<String, DatabaseEntry> more = new TreeMap<>(databases);
        more.put(database.name(), database);
        return new Catalog(more, ddlIndex, formatLevel, dropped, collections, functions, staged, directory, jobs);
    }

    Catalog withoutDatabase(String name) {
        Map<String, DatabaseEntry> fewer = new TreeMap<>(databases);
        fewer.remove(name);
        return new Catalog(fewer, ddlIndex, formatLevel, dropped, collections, functions, staged, directory, jobs);
    }

    Catalog with(TableEntry table) {
        return with(requireDatabase(table.database()).with(table));
    }

    Catalog without(QualifiedName table) {
        return with(requireDatabase(Objects.requireNonNull(table.database())).without(table.name()));
    }

    /** This catalog as of a later entry of the DDL log. */
    public Catalog at(long index) {
        return new Catalog(databases, index, formatLevel, dropped, collections, functions, staged, directory, jobs);
    }

    /** The same, known to have skipped no statement. */
    public Catalog asComplete() {
        return new Catalog(databases, ddlIndex, COMPLETE, dropped, collections, functions, staged, directory, jobs);
    }

    public Catalog withDropped(List<DroppedTable> tables) {
        return new Catalog(databases, ddlIndex, formatLevel, tables, collections, functions, staged, directory, jobs);
    }

    /** The entry that ATTACH or UNDROP has made this one of; empty for a new table. */
    public Optional<TableEntry> earlier(TableEntry table) {
        return entry(table.name()).filter(t -> t.uuid().equals(table.uuid()))
                .or(() -> dropped.stream()
                        .map(DroppedTable::table)
                        .filter(t -> t.create().equals(table.create()))
                        .findFirst());
    }

    /** @param collection null removes it */
    Catalog withCollection(String name, @Nullable NamedCollection collection) {
        Map<String, NamedCollection> next = new TreeMap<>(collections);
        next.compute(name, (_, _) -> collection);
        return new Catalog(databases, ddlIndex, formatLevel, dropped, next, functions, staged, directory, jobs);
    }

    Catalog with(UserFunctions next) {
        return new Catalog(databases, ddlIndex, formatLevel, dropped, collections, next, staged, directory, jobs);
    }

    public Catalog with(Directory next) {
        return new Catalog(databases, ddlIndex, formatLevel, dropped, collections, functions, staged, next, jobs);
    }

    public Optional<StagedRestore> staged(UUID restore) {
        return staged.stream().filter(each -> each.id().equals(restore)).findFirst();
    }

    public Stream<TableEntry> stagedTables() {
        return staged.stream().flatMap(restore -> restore.contents().tables());
    }

    public Optional<ShadowJob> job(UUID id) {
        return jobs.stream().filter(each -> each.id().equals(id)).findFirst();
    }

    /** @param job null removes it */
    public Catalog withJob(UUID id, @Nullable ShadowJob job) {
        return new Catalog(databases, ddlIndex, formatLevel, dropped, collections, functions, staged, directory,
                Stream.concat(jobs.stream().filter(each -> !each.id().equals(id)), Stream.ofNullable(job)).toList());
    }

    public Stream<TableEntry> shadows() {
        return jobs.stream().flatMap(ShadowJob::tables);
    }

    /** All that may have data: also staged tables, shadows, and those that UNDROP can bring back. */
    public Stream<TableEntry> storedTables() {
        return Stream.of(tables(), dropped.stream().map(DroppedTable::table), stagedTables(), shadows())
                .flatMap(each -> each);
    }

    public Optional<TableEntry> stagedTable(UUID table) {
        return stagedTables().filter(each -> each.uuid().equals(table)).findFirst();
    }

    public Catalog withoutStaged() {
        return new Catalog(databases, ddlIndex, formatLevel, dropped, collections, functions, List.of(), directory,
                jobs);
    }

    /** @param restore null removes it */
    public Catalog withStaged(UUID id, @Nullable StagedRestore restore) {
        return new Catalog(databases, ddlIndex, formatLevel, dropped, collections, functions,
                Stream.concat(staged.stream().filter(each -> !each.id().equals(id)), Stream.ofNullable(restore))
                        .toList(),
                directory, jobs);
    }

    /** With the definitions of another catalog, which take the place of those of the same names. Databases are joined. */
    public Catalog plus(Catalog other) {
        Map<String, DatabaseEntry> allDatabases = new TreeMap<>(databases);
        other.databases.forEach((name, database) -> allDatabases.merge(name, database,
                (own, added) -> new DatabaseEntry(name, own.uuid(), joined(own.tables(), added.tables()))));
        return new Catalog(allDatabases, ddlIndex, formatLevel, dropped, joined(collections, other.collections),
                new UserFunctions(joined(functions.byName(), other.functions.byName())), staged,
                directory.plus(other.directory.entities()), jobs);
    }

    /** One catalog for each definition. {@link #plus} makes the whole of them again. */
    public Stream<Catalog> singly() {
        Stream<DatabaseEntry> pieces = databases.values()
                .stream()
                .flatMap(database -> {
                    DatabaseEntry bare = new DatabaseEntry(database.name(), database.uuid(), Map.of());
                    return Stream.concat(Stream.of(bare), database.tables().values().stream().map(bare::with));
                });
        return Stream.of(pieces.map(NOTHING::with),
                collections.values().stream().map(each -> NOTHING.withCollection(each.name(), each)),
                functions.byName()
                        .entrySet()
                        .stream()
                        .map(each -> NOTHING.with(UserFunctions.NONE.with(each.getKey(), each.getValue()))),
                directory.entities().map(each -> NOTHING.with(Directory.EMPTY.with(each))))
                .flatMap(each -> each);
    }

    private static <T> Map<String, T> joined(Map<String, T> first, Map<String, T> second) {
        Map<String, T> all = new TreeMap<>(first);
        all.putAll(second);
        return all;
    }

    /** Without the other tables. All databases stay. */
    public Catalog onlyTables(Predicate<TableEntry> isKept) {
        Map<String, DatabaseEntry> fewer = new TreeMap<>(databases);
        fewer.replaceAll((name, database) -> {
            Map<String, TableEntry> tables = new TreeMap<>(database.tables());
            tables.values().removeIf(isKept.negate());
            return new DatabaseEntry(name, database.uuid(), tables);
        });
        return new Catalog(fewer, ddlIndex, formatLevel, dropped, collections, functions, staged, directory, jobs);
    }

    /** The tables that use a named collection, detached ones too. */
    public List<TableEntry> usersOf(String collection) {
        return tables().filter(t -> t.engine().flatMap(CollectionArguments::name).equals(Optional.of(collection)))
                .toList();
    }
}
