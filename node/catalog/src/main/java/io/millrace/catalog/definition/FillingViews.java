package io.millrace.catalog.definition;

import io.millrace.catalog.definition.CatalogStep.Effect;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Tells which tables the job of a CREATE MATERIALIZED VIEW … POPULATE reads and writes, refuses DDL that would disturb those tables, and
 * makes the view live when the job ends. Until then the view is <i>filling</i>, and inserts do not run it. All methods are pure functions.
 */
public final class FillingViews {
    private FillingViews() {}

    /**
     * Returns the MergeTree or Kafka table from which a job can read the earlier rows of a view's source. For a Distributed source, that is
     * the MergeTree table which stores its rows. The result is empty if there is no such table.
     */
    public static Optional<TableEntry> storedSource(QualifiedName source, Catalog catalog) {
        Optional<TableEntry> named = catalog.attached(source);
        return named.filter(table -> table.kind() == TableKind.DISTRIBUTED)
                .flatMap(front -> front.passesTo()
                        .flatMap(catalog::attached)
                        .filter(behind -> behind.kind() == TableKind.MERGE_TREE && hasColumnsOf(behind, front)))
                .or(() -> named)
                .filter(table -> table.kind() == TableKind.MERGE_TREE || table.kind() == TableKind.KAFKA);
    }

    private static boolean hasColumnsOf(TableEntry table, TableEntry other) {
        return other.columns()
                .stream()
                .allMatch(column -> table.column(column.name())
                        .filter(own -> own.type().equals(column.type()))
                        .isPresent());
    }

    /**
     * Returns the tables that the job which populates this view reads: the view's source and, if that source only forwards rows as a
     * Distributed table does, its destination.
     */
    public static List<QualifiedName> readBy(TableEntry view, Catalog catalog) {
        QualifiedName source = ViewSources.of(view).orElseThrow();
        return Stream.concat(Stream.of(source), catalog.entry(source).flatMap(TableEntry::passesTo).stream()).toList();
    }

    /**
     * Returns the names through which the view's rows pass: the view itself, its target, and, if that target only forwards rows as a
     * Distributed table does, its destination.
     */
    public static List<QualifiedName> writtenBy(TableEntry view, Catalog catalog) {
        return ForwardingTables.of(view.name(), catalog);
    }

    /** Returns the tables and views that still lack rows because a POPULATE is running, each with the view that is being populated. */
    public static Map<QualifiedName, TableEntry> incomplete(Catalog catalog) {
        Map<QualifiedName, TableEntry> found = new HashMap<>();
        catalog.tables()
                .filter(TableEntry::isFilling)
                .forEach(view -> catalog.reachedFrom(view).forEach(table -> found.putIfAbsent(table.name(), view)));
        return found;
    }

    /**
     * Returns the change of the catalog with which a POPULATE ends successfully. Inserts run the view from then on, and it gets its final
     * name. Another view that has this name is dropped.
     */
    public static CatalogStep finish(Catalog catalog, UUID view, QualifiedName name) {
        TableEntry before = catalog.byUuid(view)
                .filter(TableEntry::isFilling)
                .orElseThrow(
                        () -> new UserException(ErrorCode.UNKNOWN_TABLE, "No view " + view + " is being populated"));
        TableEntry filled = before.with(TableEntry.History.FILLED);
        if (before.name().equals(name)) {
            return new CatalogStep(catalog.with(filled), List.of(new Effect.Altered(before, filled)));
        }
        CatalogStep drop = CatalogMachine.apply(catalog.with(filled),
                new DdlStatement.Drop(DdlStatement.EntityKind.VIEW, false, true, List.of(name), null, true));
        TableEntry renamed = TableEntries.renamed(filled, name);
        return new CatalogStep(drop.next().without(before.name()).with(renamed),
                Stream.concat(drop.effects().stream(), Stream.of(new Effect.Renamed(before.name(), renamed))).toList());
    }

    /**
     * Refuses a change of the catalog that drops, renames or alters a table which a POPULATE reads or writes. It is allowed if it drops the
     * job's view too.
     */
    static void check(Catalog before, CatalogStep step) {
        for (Effect effect : step.effects()) {
            if (effect instanceof Effect.Appeared(TableEntry view) && view.isFilling()
                    && before.earlier(view).isPresent()) {
                throw new UserException(ErrorCode.UNKNOWN_TABLE,
                        "View " + view.name() + " was dropped before it had its history. Create it again");
            }
        }
        before.tables()
                .filter(view -> view.isFilling() && step.next().byUuid(view.uuid()).isPresent())
                .forEach(view -> {
                    List<QualifiedName> read = readBy(view, before);
                    List<QualifiedName> written = writtenBy(view, before);
                    for (Effect effect : step.effects()) {
                        Optional<QualifiedName> disturbed = switch (effect) {
                            case Effect.Appeared _ -> Optional.empty();
                            case Effect.Detached(TableEntry table) -> Optional.of(table.name());
                            case Effect.Dropped(TableEntry table) -> before.byUuid(table.uuid()).map(TableEntry::name);
                            case Effect.Renamed(QualifiedName name, TableEntry _) -> Optional.of(name);
                            case Effect.Altered(TableEntry old, TableEntry next) ->
                                Optional.of(old.name())
                                        .filter(_ -> old.isFilling() || !next.keepsColumnsOf(old)
                                                || KafkaKeyTables.stopsDeduplicating(old, next));
                        };
                        disturbed.filter(name -> read.contains(name) || written.contains(name)).ifPresent(name -> {
                            throw refusal(name, view);
                        });
                    }
                });
    }

    public static UserException refusal(QualifiedName table, TableEntry view) {
        return new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS,
                "This statement cannot run on " + table + " while view " + view.name()
                        + " is being populated. Wait for its job in system.jobs, or cancel it with DROP VIEW "
                        + view.name());
    }
}
