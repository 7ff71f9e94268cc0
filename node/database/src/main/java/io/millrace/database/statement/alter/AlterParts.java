package io.millrace.database.statement.alter;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.IncrementalResults;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TtlClauses;
import io.millrace.database.statement.RescueRule;
import io.millrace.database.statement.define.DropLimits;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.ttl.Retention;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.PartitionCommand;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The commands of ALTER TABLE that drop, move or rewrite parts. Any thread. */
public record AlterParts(TargetTables targets, LiveTables tables, Retention retention, PartitionMoves partitions) {
    private static final Pattern PART_NAME = Pattern.compile("[^_]+(_\\d+){3,4}");

    static boolean takes(AlterAction action) {
        return action instanceof AlterAction.OnPartition || action instanceof AlterAction.DropPartition
                || action instanceof AlterAction.DropPart
                || action instanceof AlterAction.MaterializeTtl;
    }

    /** All commands are checked before the first one deletes. Nothing changes until the results are run. */
    List<Runnable> prepare(DdlStatement.AlterTable statement, QueryContext context) {
        QualifiedName name = statement.name().inDatabase(context.currentDatabase());
        boolean onlyFreezes = RescueRule.onlyFreezes(statement);
        Catalog catalog = onlyFreezes && targets.storage().rescue().isOn() ? targets.appliedCatalog()
                : targets.currentCatalog(name, context);
        TableEntry table = TargetTables.ownRows(name, catalog);
        if (!onlyFreezes) {
            IncrementalResults.refuseChange(table, name);
        }
        List<Runnable> commands = statement.actions()
                .stream()
                .map(action -> switch (action) {
                    case AlterAction.OnPartition(PartitionCommand.MoveToStorage move) ->
                        new StorageMove(targets, retention.tiers(), table, move).prepare(context);
                    case AlterAction.OnPartition on -> partitions.prepare(on.command(), table, catalog, context);
                    default -> prepare(action, table, context);
                })
                .collect(Collectors.toCollection(ArrayList::new));
        if (!onlyFreezes && TargetTables.alterSync(context) >= 2) {
            commands.add(() -> targets.awaitReplicas(table, false, 2));
        }
        return commands;
    }

    private Runnable prepare(AlterAction action, TableEntry table, QueryContext context) {
        return switch (action) {
            case AlterAction.DropPartition drop -> {
                Optional<String> partition = targets.sourceOf(table).partitionOf(drop.partition(), context);
                new DropLimits(tables, context.settings()).checkPartition(table, partition);
                yield () -> targets.mergesOf(table)
                        .drops()
                        .dropPartition(partition, "DROP PARTITION", TargetTables.TIMEOUT);
            }
            case AlterAction.DropPart(String part) -> {
                requirePartName(part);
                yield () -> {
                    if (!targets.mergesOf(table).drops().dropPart(part, TargetTables.TIMEOUT)) {
                        throw noSuchPart(table, part);
                    }
                };
            }
            case AlterAction.MaterializeTtl materialize -> {
                if (TtlClauses.of(table).isEmpty()) {
                    throw new UserException(ErrorCode.INCORRECT_QUERY,
                            "Cannot MATERIALIZE TTL: table " + table.name() + " has no TTL");
                }
                Optional<String> partition = Optional.ofNullable(materialize.partition())
                        .flatMap(choice -> targets.sourceOf(table).partitionOf(choice, context));
                yield () -> materialize(table, partition, context);
            }
            default -> throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "Partition commands and MATERIALIZE TTL are not supported together with other commands: send two statements");
        };
    }

    static void requirePartName(String part) {
        if (!PART_NAME.matcher(part).matches()) {
            throw new UserException(ErrorCode.BAD_DATA_PART_NAME,
                    "'" + part + "' is not the name of a part; see system.parts");
        }
    }

    static UserException noSuchPart(TableEntry table, String part) {
        return new UserException(ErrorCode.NO_SUCH_DATA_PART,
                "Table " + table.name() + " has no part " + part + "; it may have been merged");
    }

    void materialize(TableEntry table, Optional<String> partition, QueryContext context) {
        retention.materialize(table, partition, TargetTables.TIMEOUT, context.allowance());
        targets.awaitReplicas(table, true,
                Math.max(TargetTables.alterSync(context), context.settings().get(QuerySettings.MUTATIONS_SYNC)));
    }
}
