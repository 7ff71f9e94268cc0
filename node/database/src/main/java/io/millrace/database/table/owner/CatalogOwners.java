package io.millrace.database.table.owner;

import io.millrace.catalog.definer.ReachedNames;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.KafkaKeyTables;
import io.millrace.catalog.definition.StandInNames;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.sql.access.Ownership;
import io.millrace.sql.syntax.QualifiedName;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The owners of the hidden objects of one catalog. Detached tables and views count, since their rows are still there. Pure, apart from
 * remembering its answers. Any thread.
 */
final class CatalogOwners implements Ownership {
    private final Catalog catalog;
    private final Map<QualifiedName, QualifiedName> viewsByInnerTable = new HashMap<>();
    private final Map<QualifiedName, List<TableEntry>> viewsBySource;
    private final Map<QualifiedName, Owners> ofMirrors = new HashMap<>();
    private final Map<QualifiedName, Owners> known = new ConcurrentHashMap<>();
    private final Map<QualifiedName, Set<QualifiedName>> quoted = new ConcurrentHashMap<>();

    CatalogOwners(Catalog catalog) {
        this.catalog = catalog;
        catalog.tables()
                .forEach(view -> view.innerTable().ifPresent(inner -> viewsByInnerTable.put(inner, view.name())));
        viewsBySource = catalog.tables()
                .filter(view -> ViewSources.of(view).isPresent())
                .collect(Collectors.groupingBy(view -> ViewSources.of(view).orElseThrow()));
        MirrorTables.all(catalog).forEach(this::add);
    }

    Catalog catalog() {
        return catalog;
    }

    private void add(MirrorTables mirror) {
        Set<QualifiedName> table = Set.of(mirror.target().name());
        Set<QualifiedName> withLocal = Set.copyOf(List.of(mirror.target().name(), mirror.local().name()));
        ofMirrors.put(mirror.view().name(), alike(mirror.target().name()));
        // A message has more than the table's columns. A policy on the view's source would drop changes, so the definer is exempt.
        ofMirrors.put(mirror.queue().name(), new Owners(Set.of(), withLocal, mirror.view().definer()));
        // A copy may have the columns under other names.
        mirror.copyNames().forEach(copy -> ofMirrors.put(copy, new Owners(table, withLocal, Optional.empty())));
        if (mirror.local().name().name().equals(MirrorTables.localNameOf(mirror.target().name().name()))) {
            ofMirrors.put(mirror.local().name(), alike(mirror.target().name()));
        }
    }

    private static Owners alike(QualifiedName owner) {
        return new Owners(Set.of(owner), Set.of(), Optional.empty());
    }

    @Override
    public Owners of(QualifiedName table) {
        // Only names of the catalog are remembered, since a statement can name anything.
        return catalog.entry(table).isPresent() ? known.computeIfAbsent(table, this::allOwners) : allOwners(table);
    }

    private Owners allOwners(QualifiedName table) {
        Owners nearest = nearestOwners(table);
        Set<QualifiedName> alike = closure(nearest.alike().stream(), each -> nearestOwners(each).alike().stream());
        Set<QualifiedName> whole = closure(
                Stream.concat(Stream.of(nearest), alike.stream().map(this::nearestOwners))
                        .flatMap(each -> each.whole().stream()),
                each -> Stream.of(nearestOwners(each))
                        .flatMap(next -> Stream.concat(next.alike().stream(), next.whole().stream())));
        return new Owners(alike, whole, nearest.exemptUser());
    }

    private Owners nearestOwners(QualifiedName table) {
        if (KafkaKeyTables.isKeyTable(table)) {
            return new Owners(Set.of(), ownersOfKeys(table), Optional.empty());
        }
        return Optional.ofNullable(viewsByInnerTable.get(table))
                .or(() -> StandInNames.replacedBy(table))
                .map(CatalogOwners::alike)
                .orElseGet(() -> ofMirrors.getOrDefault(table, Owners.NONE));
    }

    /** A key can be any column. Keys outlast their Kafka table and its views, and nothing then tells which tables got their rows. */
    private Set<QualifiedName> ownersOfKeys(QualifiedName keys) {
        QualifiedName kafka = KafkaKeyTables.kafkaNameOf(keys);
        Stream<QualifiedName> filled = viewsBySource.containsKey(kafka) ? reachedFrom(kafka).stream()
                : catalog.tables().filter(each -> each.database().equals(keys.database())).map(TableEntry::name);
        return Stream
                .concat(Stream.of(kafka),
                        filled.filter(this::hasOwnRows).filter(name -> !KafkaKeyTables.isKeyTable(name)))
                .collect(Collectors.toSet());
    }

    /** The rights on a view count for its inner table, and a view with TO has no rows. */
    private boolean hasOwnRows(QualifiedName name) {
        return !viewsByInnerTable.containsKey(name) && catalog.entry(name)
                .filter(table -> table.target().isPresent() && table.innerTable().isEmpty())
                .isEmpty();
    }

    /** The table, and the views and tables that its rows reach. Rows that are written to a Kafka table leave the cluster. */
    private Set<QualifiedName> reachedFrom(QualifiedName start) {
        return closure(Stream.of(start), name -> {
            Optional<TableEntry> table = catalog.entry(name);
            return !name.equals(start) && table.filter(each -> each.kind() == TableKind.KAFKA).isPresent()
                    ? Stream.empty()
                    : Stream.concat(table.flatMap(TableEntry::passesTo).stream(),
                            viewsBySource.getOrDefault(name, List.of()).stream().map(TableEntry::name));
        });
    }

    @Override
    public Set<QualifiedName> quotedBy(QualifiedName table) {
        return quoted.computeIfAbsent(table, _ -> {
            Set<QualifiedName> reached = reachedFrom(table);
            Set<QualifiedName> all = new HashSet<>(reached);
            reached.forEach(name -> catalog.entry(name).ifPresent(each -> all.addAll(readBy(each))));
            all.removeIf(name -> name.equals(table) || !hasOwnRows(name));
            return Set.copyOf(all);
        });
    }

    /** The tables that a definition reads, also through others. Whoever reads a materialized view gets its target, not its query. */
    Set<QualifiedName> readBy(TableEntry definition) {
        return closure(ReachedNames.readBy(definition, catalog).stream(), name -> catalog.entry(name)
                .stream()
                .flatMap(read -> read.target().isPresent() ? read.target().stream()
                        : ReachedNames.readBy(read, catalog).stream()));
    }

    /** The first names, and all that follow from them. Definitions can form a circle. */
    static Set<QualifiedName> closure(Stream<QualifiedName> first,
            Function<QualifiedName, Stream<QualifiedName>> next) {
        Set<QualifiedName> found = new LinkedHashSet<>();
        for (Deque<QualifiedName> open = new ArrayDeque<>(first.toList()); !open.isEmpty();) {
            QualifiedName name = open.poll();
            if (found.add(name)) {
                next.apply(name).forEach(open::add);
            }
        }
        return found;
    }
}
