package io.millrace.database.table.distributed;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.shard.FirstPlacement;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.shard.ShardState;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.table.definition.ExpressionTraits;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.storage.shardcommit.ShardAwayException;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes the placements of a catalog's tables, and ends their enforcement. For any thread; each call blocks its own. */
public record TablePlacements(StorageServices storage, Catalog catalog) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(10);

    /**
     * The table's placement. If it has none with a key, one is made: ClickHouse's layout if no shard has rows; all slots on the only
     * shard that has; else ClickHouse's layout, not enforced. Rows of the keyed tables behind its views count too. A placement that is
     * there is returned as it is, whatever its key.
     *
     * <p>Writers refuse to make an unenforced placement for keyed tables, but follow one that is there. So call this only when the rows
     * are about to be moved.
     *
     * @throws RetriableException perhaps not made
     */
    public Versioned<Placement> ensure(TableEntry table, ShardingKey key) {
        return ensure(table, key, _ -> {});
    }

    /** @param require gets the shards that have rows, and may throw to refuse the placement */
    Versioned<Placement> ensure(TableEntry table, ShardingKey key, Consumer<List<String>> require) {
        return first().ensure(table.uuid(), key.text(), logsOf(table), require);
    }

    /** Of the table, and of the keyed tables behind its views. */
    public List<String> shardsWithRows(TableEntry table) {
        return first().shardsWithRows(storage.topologies().current(), logsOf(table).get());
    }

    private FirstPlacement first() {
        return new FirstPlacement(storage.context().znodes(), storage.ticker(), storage.context().fence(),
                storage.placements(), storage.topologies());
    }

    private Supplier<Map<TablePath, String>> logsOf(TableEntry table) {
        List<TableEntry> tables = Stream.concat(Stream.of(table), new KeyedTables(catalog).keyedFrom(table).stream())
                .distinct()
                .toList();
        ShardPaths paths = new ShardPaths(storage.context().znodes(), storage.macros());
        return () -> {
            Map<TablePath, String> logs = new TreeMap<>();
            tables.forEach(each -> paths.of(each).forEach(found -> logs.put(found.path(), found.shard())));
            return logs;
        };
    }

    /**
     * Runs something that adds rows to this shard without checking their slots.
     *
     * @throws UserException TABLE_IS_READ_ONLY (242) on a shard that is leaving
     */
    public void addRows(TableEntry table, Runnable change) {
        if (!ShardPaths.isSharded(table)) {
            change.run();
            return;
        }
        String shard = storage.macros().shard();
        if (storage.topologies().known().filter(now -> now.own().state() != ShardState.ACTIVE).isPresent()) {
            throw new UserException(ErrorCode.TABLE_IS_READ_ONLY,
                    "Shard " + shard
                            + " is being removed from the cluster, or was removed, and takes no rows of its own",
                    new ShardAwayException(shard, "it is being removed from the cluster"));
        }
        runAgainst(table, placement -> !placement.slots().stream().allMatch(shard::equals), change);
        if (storage.topologies().known().filter(Topology::isOwnEmptied).isPresent()) {
            throw new UserException(ErrorCode.UNFINISHED, "The rows are added, but shard " + shard
                    + " was removed meanwhile. Bring it back with `millrace admin rebalance start --keep " + shard
                    + "`");
        }
    }

    /** Runs commands of ALTER TABLE, which may change the columns of the placement's key or their values. */
    public void alter(TableEntry table, List<AlterAction> actions, Runnable change) {
        Set<String> changed = actions.stream().flatMap(action -> changedBy(action, table)).collect(Collectors.toSet());
        if (changed.isEmpty()) {
            change.run();
            return;
        }
        runAgainst(table, placement -> reads(SqlParser.parseExpression(placement.key()), withComputed(changed, table)),
                change);
    }

    /**
     * The operations that give a table the placement of the one whose place it takes.
     *
     * @throws UserException BAD_ARGUMENTS (36) if new rows of a key would then go to another shard than its old ones
     */
    public List<ZnodeOp> handOver(TableEntry from, TableEntry to) {
        Versioned<Placement> old = storage.placements().read(from.uuid()).orElse(null);
        if (old == null) {
            return List.of();
        }
        Set<String> retyped = to.retypedSince(from).stream().map(CatalogColumn::name).collect(Collectors.toSet());
        Placement next = old.value().thawed();
        if (next.hasKey() && reads(SqlParser.parseExpression(next.key()), withComputed(retyped, from))) {
            if (!storage.isOneShard()
                    && (KeyedTables.isKeyed(to) || !new KeyedTables(catalog).keyedFrom(from).isEmpty())) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "The rows of " + from.name() + " are placed by "
                        + next.key()
                        + ", and all rows of a key must stay in one shard. So the columns of that key cannot get other types");
            }
            next = next.withEnforced(false);
        }
        Optional<Versioned<Placement>> earlier = storage.placements().read(to.uuid());
        return List.of(Placements.check(from.uuid(), old.version()),
                earlier.isPresent() ? Placements.write(to.uuid(), next, earlier.get().version())
                        : storage.placements().create(to.uuid(), next));
    }

    /** A mutation computes the MATERIALIZED columns again that read a changed one, also through others. */
    private static Set<String> withComputed(Set<String> changed, TableEntry table) {
        Set<String> all = new HashSet<>(changed);
        for (CatalogColumn column : table.columns()) {
            DdlStatement.ColumnDefinition written = column.written();
            if (written.defaultKind() != DdlStatement.DefaultKind.DEFAULT && written.defaultExpression() != null
                    && reads(written.defaultExpression(), changed)) {
                all.add(column.name());
            }
        }
        return all.equals(changed) ? all : withComputed(all, table);
    }

    private static boolean reads(Expression expression, Set<String> columns) {
        return ExpressionTraits.parts(expression)
                .anyMatch(part -> part instanceof Expression.Identifier name
                        && (columns.contains(name.joined()) || name.parts().stream().anyMatch(columns::contains)));
    }

    private static Stream<String> changedBy(AlterAction action, TableEntry table) {
        return switch (action) {
            case AlterAction.UpdateRows update -> update.assignments().stream().map(AlterAction.Assignment::column);
            case AlterAction.ClearColumn clear -> Stream.of(clear.column());
            case AlterAction.MaterializeColumn materialize -> Stream.of(materialize.column());
            case AlterAction.DropColumn drop -> Stream.of(drop.column());
            case AlterAction.RenameColumn rename -> Stream.of(rename.from());
            case AlterAction.ModifyColumn modify -> Stream.of(modify.column().name());
            case AlterAction.RemoveColumnProperty remove -> Stream.of(remove.column()); // old parts may get it from its default
            // Values that the old TTL has changed stay changed, and afterwards nothing records that.
            case AlterAction.ModifyTtl _,AlterAction.RemoveTtl _ ->
                table.columns().stream().map(CatalogColumn::name).filter(name -> ShardingKey.changesByTtl(name, table));
            default -> Stream.empty();
        };
    }

    /** The enforcement ends before the change, and again after it, since a rebalance may have come between. */
    private void runAgainst(TableEntry table, Predicate<Placement> matters, Runnable change) {
        endEnforcement(table, matters);
        try {
            change.run();
        } catch (RuntimeException e) {
            try {
                endEnforcement(table, matters); // it may have been done in part
            } catch (RuntimeException later) {
                e.addSuppressed(later);
            }
            throw e;
        }
        try {
            endEnforcement(table, matters);
        } catch (RetriableException e) {
            throw new UserException(ErrorCode.UNFINISHED, "The change is made, but the placement of table "
                    + table.name() + " could not be checked after it. Cause: " + e.getMessage(), e);
        }
    }

    private void endEnforcement(TableEntry table, Predicate<Placement> matters) {
        if (storage.isOneShard()) {
            return; // every row is in its place
        }
        Deadline deadline = Deadline.after(storage.ticker(), TIMEOUT);
        Retry.every(PAUSE).call(deadline, List.of(ZnodeConflictException.class, UnknownOutcomeException.class), () -> {
            // Written even if it seems unenforced already: a lagging ZooKeeper server may show a stale state.
            storage.placements()
                    .awaitThawed(table.uuid(), deadline)
                    .filter(found -> found.value().hasKey() && matters.test(found.value()))
                    .ifPresent(found -> storage.context()
                            .fence() // or a recovery of ZooKeeper could keep the change, and enforce the placement again
                            .writeOnce(List.of(Placements.write(table.uuid(), found.value().withEnforced(false),
                                    found.version()))));
            return table;
        }, (last, _) -> new RetriableException("the placement of table " + table.name() + " could not be written",
                last));
    }
}
