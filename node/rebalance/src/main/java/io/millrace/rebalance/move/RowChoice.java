package io.millrace.rebalance.move;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.coordination.member.ClusterLevel;
import io.millrace.coordination.shard.Placement;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.distributed.KeyedTables;
import io.millrace.database.table.distributed.ShardingKey;
import io.millrace.database.table.mergetree.MergeTreeDefinition;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.database.table.mutation.CompiledMutation;
import io.millrace.database.table.mutation.MutationPlanner;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.move.MergeEffect;
import io.millrace.storage.move.MovedRows;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Says in the terms of the storage which rows of a table move, and refuses what would give wrong answers afterwards. */
record RowChoice(TableEntry table, MergeTreeSource source, LiveTables tables, Supplier<QueryContext> contexts,
        ClusterLevel level) {

    MovedRows wholeParts(long aboutBytes) {
        if (KeyedTables.isKeyed(table)) {
            throw refusal("whole parts would separate the rows of a key. Create a Distributed table over it, with a"
                    + " sharding key made of columns of its ORDER BY");
        }
        return new MovedRows.Parts(aboutBytes, isPlain() ? MergeEffect.KEEPS_ROWS : MergeEffect.COMBINES_WITHIN_SLOTS);
    }

    MovedRows slots(Placement placement, Set<Integer> slots, String toShard) {
        if (!placement.hasKey()) {
            throw refusal("no key places them. Create a Distributed table over it, with a deterministic sharding key");
        }
        if (slots.stream().anyMatch(slot -> slot < 0 || slot >= placement.slotCount())) {
            throw refusal("its slots are 0 to " + (placement.slotCount() - 1)
                    + ", and some of those to move are not among them");
        }
        ShardingKey key = ShardingKey.parse(placement.key(), table, contexts);
        List<CatalogColumn> columns = table.columns()
                .stream()
                .filter(column -> key.columns().contains(column.name()))
                .toList();
        requireStored(columns);
        String slot = key.slotSql(placement.slotCount());
        String moves = "ifNull(" + slot + " IN ("
                + slots.stream().sorted().map(String::valueOf).collect(Collectors.joining(", "))
                + "), 0)";
        String text = "(DELETE the rows that were moved to shard " + toShard + ": " + slots.size() + " slots of " + slot
                + ")";
        return new MovedRows.OfSlots(placement.key(), placement.slotCount(), slots,
                new MutationCommand(List.of(), List.of(), table.schemaVersion(), true,
                        deleting("NOT " + moves, contexts.get())),
                MutationCommand.ofMove(text, table.schemaVersion(), deleting(moves, contexts.get())),
                command -> mayChange(columns, command, contexts.get()), mergeEffect(columns));
    }

    private String deleting(String condition, QueryContext context) {
        MutationPlanner planner = new MutationPlanner(table, source.meaning().layout(), Set.of(), context, tables);
        planner.delete(Optional.empty(), SqlParser.parseExpression(condition));
        // A replica of the former release would delete other rows than those that were moved.
        return planner
                .program((_, _, changedCall) -> changedCall.filter(_ -> !level.behind().isEmpty()).ifPresent(name -> {
                    throw new RetriableException("the sharding key of " + table.name() + " calls " + name
                            + ", which gives other results in the former release. Its rows move when all nodes are upgraded");
                }));
    }

    private static boolean mayChange(List<CatalogColumn> columns, MutationCommand command, QueryContext context) {
        if (!CompiledMutation.hasUpdates(command)) {
            return false;
        }
        CompiledMutation program = new CompiledMutation(command, context.dictionaries());
        return columns.stream().anyMatch(column -> program.assigns(column.id()));
    }

    /** A value that is not stored could change with a later ALTER, and the DELETE would then take other rows than were copied. */
    private void requireStored(List<CatalogColumn> columns) {
        try (PartSnapshot snapshot = source.replica().storage().snapshot()) {
            for (VisiblePart part : snapshot.parts()) {
                for (CatalogColumn column : columns) {
                    if (part.fact().schemaVersion() < table.schemaVersion()
                            && part.manifest().column(column.id()) == null) {
                        throw refusal("part " + part.name() + " is older than column " + column.name()
                                + " of the sharding key. Run OPTIMIZE TABLE " + table.name()
                                + " FINAL in this shard first");
                    }
                }
            }
        }
    }

    private MergeEffect mergeEffect(List<CatalogColumn> columns) {
        if (table.storage().ttl().stream().anyMatch(rule -> !rule.groupBy().isEmpty())
                || columns.stream().anyMatch(column -> column.written().ttl() != null)) {
            return MergeEffect.MIXES_SLOTS;
        }
        if (isPlain()) {
            return MergeEffect.KEEPS_ROWS;
        }
        MergeTreeDefinition meaning = source.meaning();
        return columns.stream()
                .map(column -> Expression.Identifier.of(column.name()))
                .allMatch(name -> meaning.sortingKey().contains(name) || meaning.partitionKey().contains(name))
                        ? MergeEffect.COMBINES_WITHIN_SLOTS
                        : MergeEffect.MIXES_SLOTS;
    }

    private boolean isPlain() {
        return source.meaning().variant().isPlain();
    }

    private UserException refusal(String why) {
        return new UserException(ErrorCode.BAD_ARGUMENTS, "Cannot move rows of table " + table.name() + ": " + why);
    }
}
