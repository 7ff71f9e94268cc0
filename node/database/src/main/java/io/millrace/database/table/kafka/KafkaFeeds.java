package io.millrace.database.table.kafka;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.sql.syntax.QualifiedName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Which Kafka tables of one catalog feed which tables. Pure and immutable. */
public final class KafkaFeeds {
    private final Catalog catalog;
    private final Map<QualifiedName, KafkaFeed> feeds = new LinkedHashMap<>();
    private final Map<String, List<KafkaFeed>> byGroup = new HashMap<>();
    private final Map<QualifiedName, List<TableEntry>> views = new HashMap<>();
    private final Map<QualifiedName, List<TableEntry>> reached = new HashMap<>();
    private final Map<QualifiedName, List<KafkaFeed>> feeders = new HashMap<>();
    private final Map<QualifiedName, TableEntry> viewsByHiddenTable = new HashMap<>();

    public KafkaFeeds(Catalog catalog, Function<TableEntry, KafkaFeed> read) {
        this.catalog = catalog;
        catalog.tables()
                .forEach(view -> ViewSources.of(view)
                        .ifPresent(source -> views.computeIfAbsent(source, _ -> new ArrayList<>()).add(view)));
        catalog.tables().forEach(view -> view.innerTable().ifPresent(hidden -> viewsByHiddenTable.put(hidden, view)));
        for (KafkaFeed feed : catalog.tables().filter(table -> table.kind() == TableKind.KAFKA).map(read).toList()) {
            List<TableEntry> behind = walk(viewsOf(feed.name()));
            feeds.put(feed.name(), feed);
            reached.put(feed.name(), behind);
            behind.forEach(table -> feeders.computeIfAbsent(table.name(), _ -> new ArrayList<>()).add(feed));
            feed.groupNames().forEach(group -> byGroup.computeIfAbsent(group, _ -> new ArrayList<>()).add(feed));
        }
    }

    /** These, and the views and tables that rows reach from them. */
    public List<TableEntry> walk(List<TableEntry> first) {
        return walk(first, _ -> true);
    }

    /** The same, with only those that let rows pass. */
    public List<TableEntry> walk(List<TableEntry> first, Predicate<TableEntry> passes) {
        Map<QualifiedName, TableEntry> found = new LinkedHashMap<>();
        Deque<TableEntry> open = new ArrayDeque<>(first);
        while (!open.isEmpty()) {
            TableEntry table = open.poll();
            // The views of a Kafka table see what is consumed, not what is written.
            if (passes.test(table) && found.putIfAbsent(table.name(), table) == null
                    && table.kind() != TableKind.KAFKA) {
                table.passesTo().flatMap(catalog::entry).ifPresent(open::add);
                open.addAll(viewsOf(table.name()));
            }
        }
        return List.copyOf(found.values());
    }

    /** Whether it was made of this very catalog. */
    @SuppressWarnings("ReferenceEquality") // to compare two catalogs costs as much as to read one
    public boolean isOf(Catalog other) {
        return catalog == other;
    }

    public Catalog catalog() {
        return catalog;
    }

    /** The name that statements use: for the hidden table of a view, that of the view. */
    public QualifiedName visibleName(TableEntry table) {
        return viewsByHiddenTable.getOrDefault(table.name(), table).name();
    }

    public Collection<KafkaFeed> all() {
        return Collections.unmodifiableCollection(feeds.values());
    }

    public Optional<KafkaFeed> named(QualifiedName name) {
        return Optional.ofNullable(feeds.get(name));
    }

    public List<KafkaFeed> inGroup(String group) {
        return byGroup.getOrDefault(group, List.of());
    }

    public List<TableEntry> viewsOf(QualifiedName table) {
        return views.getOrDefault(table, List.of());
    }

    /** The views and tables that its rows pass or end in. */
    public List<TableEntry> reachedFrom(KafkaFeed feed) {
        return reached.getOrDefault(feed.name(), List.of());
    }

    /** Those of them that keep the rows, or send them away. */
    public List<TableEntry> targetsOf(KafkaFeed feed) {
        return reachedFrom(feed).stream().filter(KafkaFeeds::isTarget).toList();
    }

    public List<KafkaFeed> feeding(QualifiedName table) {
        return feeders.getOrDefault(table, List.of());
    }

    public boolean isConsumed(KafkaFeed feed) {
        return !feed.table().isDetached() && viewsOf(feed.name()).stream().anyMatch(view -> !view.isDetached());
    }

    public static boolean isTarget(TableEntry table) {
        return switch (table.kind()) {
            case MERGE_TREE, MEMORY, FILE, LOG, SET, JOIN, KEY_VALUE, KEEPER_MAP, REDIS, KAFKA, ICEBERG, UNREADABLE ->
                true;
            case NULL, BUFFER, DISTRIBUTED, MERGE, DICTIONARY, VIEW, MATERIALIZED_VIEW -> false;
        };
    }
}
