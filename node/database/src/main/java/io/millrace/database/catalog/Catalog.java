package io.millrace.database.catalog;

import io.millrace.database.namedcollection.CollectionArguments;
import io.millrace.database.namedcollection.NamedCollection;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.UserFunctions;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All databases at one index of the DDL log. Immutable; read by any thread.
 *
 * @param ddlIndex the last entry of the DDL log that is in it; -1 for none
 * @param formatLevel 1 if a node of level 1 applied the log and may have skipped statements; otherwise {@link #COMPLETE}
 * @param dropped tables that still have their data, oldest first
 * @param collections those made by SQL
 */
public record Catalog(Map<String, DatabaseEntry> databases, long ddlIndex, int formatLevel,
        List<DroppedTable> dropped, Map<String, NamedCollection> collections, UserFunctions functions) {
    /** The database that is there from the start and cannot be dropped away for good. */
    public static final String DEFAULT_DATABASE = "default";

    /** The level of every catalog that has skipped no statement, whichever release wrote it. */
    public static final int COMPLETE = 2;

    /** A new cluster: one empty database, of the same UUID on every node. */
    public static final Catalog EMPTY = new Catalog(
            Map.of(DEFAULT_DATABASE, new DatabaseEntry(DEFAULT_DATABASE, new UUID(0, 1), Map.of())), -1,
            COMPLETE);

    public Catalog {
        databases = Collections.unmodifiableMap(new TreeMap<>(databases));
        dropped = List.copyOf(dropped);
        collections = Collections.unmodifiableMap(new TreeMap<>(collections));
    }

    public Catalog(Map<String, DatabaseEntry> databases, long ddlIndex, int formatLevel) {
        this(databases, ddlIndex, formatLevel, List.of(), Map.of(), UserFunctions.NONE);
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

    /** Attached materialized views that read from {@code source}, in order of name. */
    public Stream<TableEntry> viewsOf(QualifiedName source) {
        return tables().filter(t -> t.kind() == TableKind.MATERIALIZED_VIEW && !t.isDetached())
                .filter(t -> ViewSources.of(t).filter(source::equals).isPresent());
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
        return new Catalog(more, ddlIndex, formatLevel, dropped, collections, functions);
    }

    Catalog withoutDatabase(String name) {
        Map<String, DatabaseEntry> fewer = new TreeMap<>(databases);
        fewer.remove(name);
        return new Catalog(fewer, ddlIndex, formatLevel, dropped, collections, functions);
    }

    Catalog with(TableEntry table) {
        return with(requireDatabase(table.database()).with(table));
    }

    Catalog without(QualifiedName table) {
        return with(requireDatabase(Objects.requireNonNull(table.database())).without(table.name()));
    }

    /** This catalog as of a later entry of the DDL log. */
    public Catalog at(long index) {
        return new Catalog(databases, index, formatLevel, dropped, collections, functions);
    }

    /** The same, known to have skipped no statement. */
    public Catalog asComplete() {
        return new Catalog(databases, ddlIndex, COMPLETE, dropped, collections, functions);
    }

    public Catalog withDropped(List<DroppedTable> tables) {
        return new Catalog(databases, ddlIndex, formatLevel, tables, collections, functions);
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
        return new Catalog(databases, ddlIndex, formatLevel, dropped, next, functions);
    }

    Catalog with(UserFunctions next) {
        return new Catalog(databases, ddlIndex, formatLevel, dropped, collections, next);
    }

    /** The tables that use a named collection, detached ones too. */
    List<TableEntry> usersOf(String collection) {
        return tables().filter(t -> t.engine().flatMap(CollectionArguments::name).equals(Optional.of(collection)))
                .toList();
    }
}
