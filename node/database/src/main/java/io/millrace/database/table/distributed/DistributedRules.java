package io.millrace.database.table.distributed;

import io.millrace.catalog.definition.BackingTable;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.shard.Topology;
import io.millrace.database.system.ShardWarning;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What can go wrong when the Distributed tables of a catalog are written to on several shards. Pure. */
public final class DistributedRules {
    private static final String NOT_DETERMINISTIC = "Distributed table {} has no deterministic sharding key, and table {} needs all rows of"
            + " a key in one shard. Its rows keep going to where they are. Create the Distributed table with a key of the sorting key's"
            + " columns, and run `millrace admin rebalance start`";
    private static final String OUTSIDE_SORTING_KEY = "The sharding key {} of Distributed table {} does not follow from the sorting key"
            + " of table {}. Rows of one key do not replace or cancel each other if their sharding keys differ";
    private static final String READS_OWN = "A view behind Distributed table {} reads table {}. It runs on the node that writes, so it"
            + " sees the rows of that node's shard, not of the shard that gets its result. Read a Distributed table instead";

    private final Catalog catalog;
    private final Supplier<QueryContext> contexts;
    private final KeyedTables tables;

    /** @param table what the Distributed table stands for */
    private record Pair(TableEntry distributed, TableEntry table) {}

    public DistributedRules(Catalog catalog, Supplier<QueryContext> contexts) {
        this.catalog = catalog;
        this.contexts = contexts;
        this.tables = new KeyedTables(catalog);
    }

    private Stream<Pair> pairs() {
        return catalog.tables()
                .filter(each -> each.kind() == TableKind.DISTRIBUTED && !each.isDetached())
                .flatMap(each -> ShardingKey.tableBehind(catalog, each).map(table -> new Pair(each, table)).stream())
                .filter(pair -> pair.table().kind() != TableKind.KAFKA); // a Kafka table's views see what is consumed, not what is written
    }

    private Stream<TableEntry> keyedBehind(Pair pair) {
        return tables.keyedFrom(pair.table()).stream().filter(ShardPaths::isSharded);
    }

    private Optional<ShardingKey> keyOf(Pair pair) {
        return ShardingKey.of(catalog, pair.distributed(), contexts);
    }

    /** The Distributed tables with a key that scatters rows, each with a keyed table. One without a key may be only for reading. */
    private Stream<Pair> scattering() {
        return pairs().flatMap(pair -> keyedBehind(pair)
                .filter(_ -> keyOf(pair).filter(key -> !key.isDeterministic()).isPresent())
                .map(keyed -> new Pair(pair.distributed(), keyed)));
    }

    /** @throws UserException BAD_ARGUMENTS (36) if this catalog scatters the rows of a keyed table, and the earlier one did not */
    public void requireNoNewScattering(Catalog before) {
        Set<List<UUID>> old = new DistributedRules(before, contexts).scattering()
                .map(pair -> List.of(pair.distributed().uuid(), pair.table().uuid()))
                .collect(Collectors.toSet());
        scattering().filter(pair -> !old.contains(List.of(pair.distributed().uuid(), pair.table().uuid())))
                .findFirst()
                .ifPresent(pair -> {
                    throw new UserException(ErrorCode.BAD_ARGUMENTS, "The sharding key "
                            + keyOf(pair).orElseThrow().text()
                            + " of Distributed table " + pair.distributed().name() + " is not deterministic, and "
                            + pair.table().engineName() + " table " + pair.table().name()
                            + " needs all rows of a key in one shard. Use a key such as cityHash64 of the sorting key's columns,"
                            + " with the same types in both tables");
                });
    }

    public static List<ShardWarning> warnings(Catalog catalog, Topology topology, Supplier<QueryContext> contexts) {
        return topology.shards().size() < 2 ? List.of() : new DistributedRules(catalog, contexts).warnings();
    }

    private List<ShardWarning> warnings() {
        List<ShardWarning> warnings = new ArrayList<>();
        Set<QualifiedName> written = catalog.tables()
                .flatMap(view -> view.target().stream())
                .collect(Collectors.toSet());
        pairs().forEach(pair -> {
            QualifiedName name = pair.distributed().name();
            Optional<ShardingKey> key = keyOf(pair);
            if (key.isEmpty() && !written.contains(name)) {
                return;
            }
            if (key.filter(ShardingKey::isDeterministic).isEmpty()) {
                keyedBehind(pair)
                        .forEach(keyed -> warnings.add(ShardWarning.of(NOT_DETERMINISTIC, name, keyed.name())));
            } else if (KeyedTables.isKeyed(pair.table()) && ShardPaths.isSharded(pair.table())
                    && !followsSortingKey(key.get(), pair.table())) {
                warnings.add(ShardWarning.of(OUTSIDE_SORTING_KEY, key.get().text(), name, pair.table().name()));
            }
            tables.readFrom(pair.table())
                    .stream()
                    .filter(read -> !ShardPaths.isOneLog(read))
                    .forEach(read -> warnings.add(ShardWarning.of(READS_OWN, name, read.name())));
        });
        return warnings;
    }

    /** Whether rows with equal values of the table's sorting key have equal values of this key. */
    public static boolean followsSortingKey(ShardingKey key, TableEntry table) {
        return follows(key.expression(), sortingKey(table));
    }

    public static List<Expression> sortingKey(TableEntry table) {
        DdlStatement.Storage storage = BackingTable.entryOf(table).storage();
        DdlStatement.Key key = storage.orderBy() != null ? storage.orderBy() : storage.primaryKey();
        return key == null ? List.of() : key.expressions();
    }

    private static boolean follows(Expression expression, List<Expression> known) {
        return known.contains(expression) || switch (expression) {
            case Expression.FunctionCall call -> call.arguments().stream().allMatch(each -> follows(each, known));
            case Expression.TupleExpression tuple -> tuple.elements().stream().allMatch(each -> follows(each, known));
            case Expression.Cast cast -> follows(cast.value(), known);
            default -> expression instanceof Literal;
        };
    }
}
