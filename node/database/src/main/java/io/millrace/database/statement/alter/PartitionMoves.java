package io.millrace.database.statement.alter;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.IncrementalResults;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.cut.FrozenOffsets;
import io.millrace.database.statement.define.DropLimits;
import io.millrace.database.system.ShownStatements;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.mergetree.AttachedRows;
import io.millrace.database.table.mergetree.MergeTreeDefinition;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.PartitionCommand;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.partition.PartChoice;
import io.millrace.storage.partition.PartitionChanges;
import io.millrace.storage.partition.PartitionTable;
import io.millrace.storage.partition.Partitions;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Field;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The commands of ALTER TABLE that detach, attach, move, replace or freeze parts. They run on this node. Any thread. */
public record PartitionMoves(TargetTables targets, Partitions partitions, TableServices services) {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Checks a command. Nothing changes until the result is run. */
    Runnable prepare(PartitionCommand command, TableEntry table, Catalog catalog, QueryContext context) {
        if (context.settings().get(QuerySettings.ALTER_PARTITION_VERBOSE_RESULT)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "Partition commands with alter_partition_verbose_result = 1 are not supported");
        }
        PartitionTable own = open(table);
        Planner planner = new Planner(table, own, catalog, context);
        Consumer<PartitionChanges> work = planner.plan(command);
        Runnable run = () -> partitions.run(own, context.allowance(), TIMEOUT, work);
        Optional<TableEntry> filled = switch (command) {
            case PartitionCommand.Attach _,PartitionCommand.AttachFrom _,PartitionCommand.ReplaceFrom _ ->
                Optional.of(table);
            case PartitionCommand.MoveTo move ->
                Optional.of(catalog.require(move.target().inDatabase(context.currentDatabase())));
            case PartitionCommand.Detach _,PartitionCommand.DropDetached _,PartitionCommand.Freeze _,PartitionCommand.Unfreeze _,PartitionCommand.MoveToStorage _ ->
                Optional.empty();
        };
        return new CheckedChange(
                () -> partitions.run(own, context.allowance(), TIMEOUT, changes -> planner.check(command, changes)),
                filled.isEmpty() ? run : () -> targets.placements().addRows(filled.get(), run));
    }

    private PartitionTable open(TableEntry table) {
        return AttachedRows.partitionTable(table, targets.sourceOf(table),
                targets.mergesOf(table), targets.storage().policies(), services.contexts());
    }

    private final class Planner {
        private final TableEntry table;
        private final PartitionTable own;
        private final Catalog catalog;
        private final QueryContext context;

        Planner(TableEntry table, PartitionTable own, Catalog catalog, QueryContext context) {
            this.table = table;
            this.own = own;
            this.catalog = catalog;
            this.context = context;
        }

        Consumer<PartitionChanges> plan(PartitionCommand command) {
            return switch (command) {
                case PartitionCommand.Detach detach -> detach(choiceOf(detach.parts()));
                case PartitionCommand.Attach attach -> {
                    PartChoice choice = choiceOf(attach.parts());
                    yield thenAwait(own, changes -> changes.attach(choice));
                }
                case PartitionCommand.DropDetached drop -> dropDetached(drop.parts());
                case PartitionCommand.AttachFrom attach -> {
                    PartitionTable source = openAlike(attach.source());
                    PartChoice choice = choiceOf(attach.partition());
                    yield thenAwait(own, changes -> changes.attachFrom(source, choice));
                }
                case PartitionCommand.ReplaceFrom replace ->
                    replace(openAlike(replace.source()), onePartition(replace.partition()));
                case PartitionCommand.MoveTo move -> {
                    QualifiedName name = move.target().inDatabase(context.currentDatabase());
                    IncrementalResults.refuseChange(catalog.require(name), name);
                    PartitionTable target = openAlike(name);
                    String partition = onePartition(move.partition());
                    yield thenAwait(target, changes -> changes.moveTo(target, partition));
                }
                case PartitionCommand.MoveToStorage _ -> throw new IllegalArgumentException("StorageMove takes this");
                case PartitionCommand.Freeze freeze -> {
                    PartChoice choice = choiceOf(freeze.partition());
                    yield changes -> changes.freeze(choice, freeze.name(),
                            new ShownStatements(catalog, _ -> List.of()).text(table),
                            FrozenOffsets.of(table, catalog, targets.tables(), services, context::notice));
                }
                case PartitionCommand.Unfreeze unfreeze -> {
                    PartChoice choice = choiceOf(unfreeze.partition());
                    yield changes -> changes.unfreeze(choice, unfreeze.name());
                }
            };
        }

        void check(PartitionCommand command, PartitionChanges changes) {
            switch (command) {
                case PartitionCommand.Detach detach -> changes.awaitParts(own, choiceOf(detach.parts()));
                case PartitionCommand.MoveTo move -> changes.awaitParts(own, choiceOf(move.partition()));
                case PartitionCommand.Attach attach -> changes.checkAttach(choiceOf(attach.parts()));
                case PartitionCommand.AttachFrom attach ->
                    changes.checkAttachFrom(openAlike(attach.source()), choiceOf(attach.partition()));
                case PartitionCommand.ReplaceFrom replace -> {
                    PartitionTable source = openAlike(replace.source());
                    if (changes.awaitParts(source, choiceOf(replace.partition())) == 0) {
                        requireEmptySourceAllowed(source, onePartition(replace.partition()));
                    }
                }
                case PartitionCommand.Freeze _,PartitionCommand.Unfreeze _,PartitionCommand.DropDetached _,PartitionCommand.MoveToStorage _ -> {
                    // They change no rows.
                }
            }
        }

        private Consumer<PartitionChanges> detach(PartChoice choice) {
            if (choice.name().isEmpty()) {
                new DropLimits(targets.tables(), context.settings()).checkPartition(table, choice.partition());
            }
            return changes -> changes.detach(choice);
        }

        private Consumer<PartitionChanges> dropDetached(PartitionCommand.Parts parts) {
            if (!context.settings().get(QuerySettings.ALLOW_DROP_DETACHED)) {
                throw new UserException(ErrorCode.SUPPORT_IS_DISABLED,
                        "DROP DETACHED deletes files for good. Add SETTINGS allow_drop_detached = 1");
            }
            if (parts instanceof PartitionCommand.NamedPart(String name)
                    && (name.contains("/") || name.matches("\\.\\.?"))) {
                throw new UserException(ErrorCode.INCORRECT_FILE_NAME,
                        "'" + name + "' is a path, not the name of a part");
            }
            PartChoice choice = choiceOf(parts);
            return changes -> changes.dropDetached(choice);
        }

        private Consumer<PartitionChanges> replace(PartitionTable source, String partition) {
            new DropLimits(targets.tables(), context.settings()).checkPartition(table, Optional.of(partition));
            return thenAwait(own, changes -> {
                if (changes.replaceFrom(source, partition)) {
                    return;
                }
                requireEmptySourceAllowed(source, partition);
                own.merges().drops().dropPartition(Optional.of(partition), "REPLACE PARTITION", TIMEOUT);
            });
        }

        private void requireEmptySourceAllowed(PartitionTable source, String partition) {
            if (!context.settings().get(QuerySettings.ALLOW_REPLACE_PARTITION_FROM_EMPTY_SOURCE)) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Table " + source.name() + " has no rows in partition " + partition + targets.order()
                                .map(_ -> " in this shard. If the other shards have all rows that replace it, empty that partition of "
                                        + own.name() + " here with")
                                .orElse(". To empty that partition of " + own.name() + ", set")
                                + " allow_replace_partition_from_empty_source = 1");
            }
        }

        private Consumer<PartitionChanges> thenAwait(PartitionTable filled, Consumer<PartitionChanges> work) {
            return TargetTables.alterSync(context) < 2 ? work
                    : work.andThen(_ -> filled.merges().drops().awaitReplicas(true, TIMEOUT));
        }

        private PartChoice choiceOf(PartitionCommand.Parts parts) {
            return switch (parts) {
                case PartitionCommand.NamedPart part -> PartChoice.named(part.name());
                case PartitionCommand.InPartition in -> choiceOf(in.partition());
            };
        }

        private PartChoice choiceOf(DdlStatement.PartitionChoice partition) {
            return PartChoice.in(targets.sourceOf(table).partitionOf(partition, context));
        }

        private String onePartition(DdlStatement.PartitionChoice partition) {
            return choiceOf(partition).partition()
                    .orElseThrow(() -> new UserException(ErrorCode.SUPPORT_IS_DISABLED,
                            "MOVE and REPLACE take one partition, not PARTITION ALL"));
        }

        /** Another table with the same columns and keys. */
        private PartitionTable openAlike(QualifiedName name) {
            TableEntry other = catalog.require(name.inDatabase(context.currentDatabase()));
            MergeTreeDefinition theirs = targets.sourceOf(other).meaning();
            MergeTreeDefinition ours = targets.sourceOf(table).meaning();
            String both = "Tables " + table.name() + " and " + other.name() + " have different ";
            List<String> different = Stream.concat(columnsOnlyIn(ours, theirs), columnsOnlyIn(theirs, ours)).toList();
            if (!different.isEmpty()) {
                throw new UserException(ErrorCode.INCOMPATIBLE_COLUMNS,
                        both + "columns: " + String.join(", ", different));
            }
            if (!ours.sortingKey().equals(theirs.sortingKey()) || !ours.descending().equals(theirs.descending())) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, both + "sorting keys");
            }
            if (!ours.partitionKey().equals(theirs.partitionKey())) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, both + "partition keys");
            }
            return open(other);
        }
    }

    private static Stream<String> columnsOnlyIn(MergeTreeDefinition table, MergeTreeDefinition other) {
        Set<Field> shared = Set.copyOf(other.layout().schema().fields());
        return table.layout()
                .schema()
                .fields()
                .stream()
                .filter(field -> !shared.contains(field))
                .map(field -> field.name() + " " + field.type().text());
    }
}
