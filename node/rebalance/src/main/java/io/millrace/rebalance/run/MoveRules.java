package io.millrace.rebalance.run;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.EngineArguments;
import io.millrace.catalog.definition.FillingViews;
import io.millrace.catalog.definition.MergeVariant;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.TableSetting;
import io.millrace.coordination.shard.Placement;
import io.millrace.database.table.distributed.DistributedRules;
import io.millrace.database.table.distributed.KeyedTables;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.database.table.distributed.ShardingKey;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SecretText;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the catalog says about moving each table: by which key, and what forbids it. Pure; owned by one thread. */
final class MoveRules {
    private final Catalog catalog;
    private final Supplier<QueryContext> contexts;
    private final KeyedTables graph;
    /** The materialized views that write to a table without passing a Distributed table. */
    private final Map<UUID, List<TableEntry>> directViews = new HashMap<>();
    private final Set<UUID> refreshed = new HashSet<>();
    /** For a table that a view reads in its own shard, that view. */
    private final Map<UUID, TableEntry> joinedBy = new HashMap<>();
    /** For a table that a job uses, what the job does. */
    private final Map<QualifiedName, String> jobs = new HashMap<>();
    private final Map<UUID, List<TableEntry>> distributedOver = new HashMap<>();

    MoveRules(Catalog catalog, Supplier<QueryContext> contexts) {
        this.catalog = catalog;
        this.contexts = contexts;
        this.graph = new KeyedTables(catalog);
        catalog.tables().filter(table -> !table.isDetached()).forEach(this::note);
        catalog.jobs()
                .stream()
                .flatMap(job -> job.uses().stream())
                .flatMap(id -> catalog.byUuid(id).stream())
                .forEach(table -> jobs.put(table.name(),
                        "a REBUILD or REPROCESS uses " + table.name() + "; see system.jobs"));
        // Its Distributed table may still have the former key. A mirror without one may be waiting for the plan's statements.
        MirrorTables.all(catalog)
                .filter(mirror -> mirror.isSharded() && mirror.history().isHeld())
                .map(mirror -> mirror.local().name())
                .forEach(table -> jobs.put(table, "its mirror is changing " + table + "; see system.mirrors"));
    }

    private void note(TableEntry table) {
        if (table.isFilling()) {
            FillingViews.readBy(table, catalog)
                    .forEach(source -> jobs.put(source,
                            "view " + table.name() + " is being populated from " + source + "; see system.jobs"));
        }
        if (table.kind() == TableKind.DISTRIBUTED) {
            ShardingKey.tableBehind(catalog, table)
                    .ifPresent(behind -> distributedOver.computeIfAbsent(behind.uuid(), _ -> new ArrayList<>())
                            .add(table));
        } else if (table.kind() == TableKind.MATERIALIZED_VIEW) {
            Optional<TableEntry> target = ShardingKey.tableBehind(catalog, table);
            if (table.refresh().filter(refresh -> !refresh.isAppend()).isPresent()) {
                target.ifPresent(it -> refreshed.add(it.uuid()));
            } else {
                target.ifPresent(it -> directViews.computeIfAbsent(it.uuid(), _ -> new ArrayList<>()).add(table));
                joinedFrom(table).forEach(joined -> joinedBy.putIfAbsent(joined.uuid(), table));
            }
        }
    }

    /** Which tables a Merge table reads is known only to a query, so it stands for all of its database. */
    private Stream<TableEntry> joinedFrom(TableEntry table) {
        return graph.readFrom(table)
                .stream()
                .flatMap(read -> read.kind() != TableKind.MERGE ? Stream.of(read)
                        : catalog.tables().filter(each -> each.database().equals(read.database())))
                .filter(read -> !isCommon(read));
    }

    /** Whether all shards hold the same rows of it. */
    boolean isCommon(TableEntry table) {
        return ShardPaths.isOneLog(table);
    }

    /** What a job or a mirror does with the table. No rows can leave a shard until it has ended. */
    Optional<String> jobOn(TableEntry table) {
        return Optional.ofNullable(jobs.get(table.name()));
    }

    /** Whether each refresh replaces its rows, in every shard. */
    boolean isRefreshed(TableEntry table) {
        return refreshed.contains(table.uuid());
    }

    /**
     * The key that a table without a placement is to be placed by. A plain table that views fill directly gets none: its Distributed
     * table is only read, and whole parts are cheaper to move.
     */
    Optional<ShardingKey> newKeyOf(TableEntry table) {
        boolean isOnlyRead = !KeyedTables.isKeyed(table) && directViews.containsKey(table.uuid());
        return isOnlyRead ? Optional.empty() : namedKeyOf(table);
    }

    Optional<ShardingKey> namedKeyOf(TableEntry table) {
        return keysOf(table).stream().filter(ShardingKey::isDeterministic).findFirst();
    }

    /**
     * The placement as it is to be. If the Distributed tables name another key now, it gets that one, and rows are strays until they have
     * moved.
     */
    Placement withNamedKey(TableEntry table, Placement stored) {
        if (keysOf(table).stream().anyMatch(key -> key.text().equals(stored.key()))) {
            return stored;
        }
        boolean isEnforced = stored.isEnforced() && stored.slots().stream().distinct().count() == 1;
        return namedKeyOf(table)
                .map(key -> new Placement(key.text(), stored.slots(), isEnforced, stored.moves(), Optional.empty()))
                .orElse(stored);
    }

    private List<ShardingKey> keysOf(TableEntry table) {
        return distributedOver.containsKey(table.uuid()) ? ShardingKey.namedFor(catalog, table, contexts) : List.of();
    }

    /** @param placement the one with a key that it has or would get */
    Optional<RefusedTable> obstacle(TableEntry table, Optional<Placement> placement) {
        return kindObstacle(table).or(() -> keyObstacle(table, placement))
                .or(() -> viewObstacle(table))
                .or(() -> joinObstacle(table, placement.isPresent()));
    }

    private static Optional<RefusedTable> kindObstacle(TableEntry table) {
        return table.kind() == TableKind.MERGE_TREE || table.kind() == TableKind.NULL ? Optional.empty()
                : refusal(table,
                        "Rows of the engine " + table.engineName()
                                + " cannot move. Copy what you need to another shard,"
                                + " then empty the table on each node of the shard that is to go",
                        List.of("TRUNCATE TABLE " + sql(table)));
    }

    private Optional<RefusedTable> keyObstacle(TableEntry table, Optional<Placement> placement) {
        boolean isKeyed = KeyedTables.isKeyed(table);
        if (placement.isEmpty()) {
            return !isKeyed ? Optional.empty()
                    : refusal(table,
                            "All rows of a key must stay together, and no Distributed table over it names a deterministic"
                                    + " sharding key",
                            Stream.concat(Stream.of(createDistributed(table, suggestedKey(table))),
                                    repointed(table, directViews.getOrDefault(table.uuid(), List.of())).stream())
                                    .toList());
        }
        String key = placement.get().key();
        List<ShardingKey> named = keysOf(table).stream().filter(each -> isKeyed || each.isDeterministic()).toList();
        List<String> others = named.stream().map(ShardingKey::text).filter(text -> !text.equals(key)).toList();
        if (!others.isEmpty()) {
            return refusal(table, "It has different sharding keys: " + key + " and " + String.join(" and ", others)
                    + ". Give all Distributed tables over it the same one",
                    replacements(namingKey(table, it -> others.contains(it.text())), table, key));
        }
        List<TableEntry> unfit = namingKey(table, it -> it.text().equals(key));
        if (named.isEmpty() && !unfit.isEmpty()) {
            return refusal(table,
                    "The columns of its sharding key " + key + " are not the same in its Distributed tables",
                    replacements(unfit, table, key));
        }
        if (named.isEmpty()) {
            return refusal(table,
                    "Its rows are placed by " + key + ", and no Distributed table names that key any more",
                    List.of(createDistributed(table, key)));
        }
        if (isKeyed && !DistributedRules.followsSortingKey(named.getFirst(), table)) {
            return refusal(table,
                    "Its sharding key " + key + " uses columns outside the sorting key, so rows that replace each other"
                            + " could be separated. Name a key that is computed from the sorting key",
                    replacements(distributedOver.getOrDefault(table.uuid(), List.of()), table, suggestedKey(table)));
        }
        return Optional.empty();
    }

    /** A direct view puts a key's new rows where their source rows are, whatever has become of its old ones. */
    private Optional<RefusedTable> viewObstacle(TableEntry table) {
        List<TableEntry> reached = graph.reachedFrom(table);
        for (TableEntry keyed : graph.keyedFrom(table)) {
            List<TableEntry> views = directViews.getOrDefault(keyed.uuid(), List.of())
                    .stream()
                    .filter(view -> keyed.equals(table) || reached.contains(view))
                    .toList();
            if (!views.isEmpty() && !isCommon(keyed)) {
                List<String> statements = new ArrayList<>(repointed(keyed, views));
                if (!statements.isEmpty() && writableOver(keyed).isEmpty()) {
                    statements.addFirst(createDistributed(keyed, suggestedKey(keyed)));
                }
                return refusal(table, (views.size() == 1 ? "The view " : "The views ")
                        + views.stream().map(view -> view.name().toString()).collect(Collectors.joining(", "))
                        + " would put new rows of " + keyed.name()
                        + " on another shard than the rows that they replace."
                        + " Let views write to a Distributed table over it"
                        + (views.stream().anyMatch(view -> view.innerTable().isPresent())
                                ? ". Copy the rows of a view with its own engine to a table first"
                                : ""),
                        statements);
            }
        }
        return Optional.empty();
    }

    private Optional<RefusedTable> joinObstacle(TableEntry table, boolean hasSlots) {
        String advice = " in its own shard, and would miss rows. Let the view read a Distributed table or a dictionary instead";
        TableEntry view = joinedBy.get(table.uuid());
        if (view != null) {
            return refusal(table, "The view " + view.name() + ", or one behind it, reads it" + advice, List.of());
        }
        return !hasSlots ? Optional.empty()
                : joinedFrom(table).findFirst()
                        .flatMap(joined -> refusal(table, "A view of it reads " + joined.name() + advice, List.of()));
    }

    /** A stray arrives as the newest row of its key, which it may not be. Only a version column tells. */
    Optional<RefusedTable> strayObstacle(TableEntry table) {
        EngineArguments engine = EngineArguments.of(table.engine().orElseThrow());
        boolean isOrderKnown = switch (engine.variant()) {
            case PLAIN, SUMMING, AGGREGATING, VERSIONED_COLLAPSING -> true;
            case REPLACING -> !engine.ofVariant().isEmpty();
            case FIRST_ROW, COLLAPSING, COALESCING -> false;
        };
        if (isOrderKnown) {
            return Optional.empty();
        }
        String copy = SqlText.name(QualifiedName.of(table.database(), table.name().name() + "_copy"));
        // FINAL would leave out a row that cancels one in another shard.
        String finality = engine.variant() != MergeVariant.COLLAPSING ? " FINAL"
                : TableSetting.FORCE_SELECT_FINAL.isOnIn(table) ? " SETTINGS final = 0" : "";
        return refusal(table,
                "Some rows are on other shards than its sharding key says, and without a version column nothing tells"
                        + " which row of a key is the newest. Stop its writers and insert the rows again, with an ORDER BY that puts the newest"
                        + " last. Its views will see them again. If the key has changed, run the rebalance before the INSERT",
                writableOver(table).stream()
                        .flatMap(all -> Stream.of(
                                "CREATE TABLE " + copy + " ENGINE = MergeTree ORDER BY tuple() AS SELECT * FROM "
                                        + sql(all) + finality,
                                "TRUNCATE TABLE " + sql(table) + " ON CLUSTER default",
                                "INSERT INTO " + sql(all) + " SELECT * FROM " + copy, "DROP TABLE " + copy))
                        .toList());
    }

    /** Not a view with its own engine: to replace it would drop its rows. */
    private List<String> repointed(TableEntry keyed, List<TableEntry> views) {
        String target = SqlText.name(writableOver(keyed).map(TableEntry::name).orElseGet(() -> freeName(keyed)));
        return views.stream()
                .filter(view -> view.innerTable().isEmpty() && view.refresh().isEmpty())
                .map(view -> SecretText
                        .hide("CREATE OR REPLACE MATERIALIZED VIEW " + sql(view) + " TO " + target + " AS "
                                + SqlText.format(view.query().orElseThrow())))
                .toList();
    }

    private Optional<TableEntry> writableOver(TableEntry table) {
        return namingKey(table, ShardingKey::isDeterministic).stream().findFirst();
    }

    /** The Distributed tables over a table that have such a key. */
    private List<TableEntry> namingKey(TableEntry table, Predicate<ShardingKey> isWanted) {
        return distributedOver.getOrDefault(table.uuid(), List.of())
                .stream()
                .filter(each -> ShardingKey.of(catalog, each, contexts).filter(isWanted).isPresent())
                .toList();
    }

    private static List<String> replacements(List<TableEntry> distributed, TableEntry table, String key) {
        return distributed.stream()
                .map(each -> "CREATE OR REPLACE TABLE " + sql(each) + distributedAs(table, key))
                .toList();
    }

    private QualifiedName freeName(TableEntry table) {
        QualifiedName name = QualifiedName.of(table.database(), table.name().name() + "_all");
        for (int number = 2; catalog.entry(name).isPresent(); number++) {
            name = QualifiedName.of(table.database(), table.name().name() + "_all" + number);
        }
        return name;
    }

    private String createDistributed(TableEntry table, String key) {
        return "CREATE TABLE " + SqlText.name(freeName(table)) + distributedAs(table, key);
    }

    private static String distributedAs(TableEntry table, String key) {
        return " AS " + sql(table) + " ENGINE = Distributed(default, " + SqlText.string(table.database()) + ", "
                + SqlText.string(table.name().name()) + ", " + key + ")";
    }

    private static String suggestedKey(TableEntry table) {
        return DistributedRules.sortingKey(table)
                .stream()
                .map(SqlText::format)
                .collect(Collectors.joining(", ", "cityHash64(", ")"));
    }

    private static String sql(TableEntry table) {
        return SqlText.name(table.name());
    }

    private static Optional<RefusedTable> refusal(TableEntry table, String reason, List<String> statements) {
        return Optional.of(new RefusedTable(table.name().toString(), reason, statements));
    }
}
