package io.millrace.catalog.definition;

import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DdlStatement.ColumnDefinition;
import io.millrace.sql.syntax.DdlStatement.Storage;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/** Derives the definition of a shadow, the hidden table that a job fills, from the definition of its table. */
public final class ShadowDefinitions {
    private static final String UUID_MACRO = "{uuid}";

    private ShadowDefinitions() {}

    /**
     * Returns the definition of a table's shadow, the hidden table that a REBUILD or REPROCESS fills with the table's future rows.
     *
     * @param retyped the columns that get another type, with those types
     * @param changes the engine and the keys that differ from the table's. A new sorting key also takes the place of the primary key
     * @throws UserException CREATE TABLE would refuse the result
     */
    public static TableEntry of(TableEntry table, UUID uuid, List<ColumnDefinition> retyped, Storage changes) {
        if (table.kind() != TableKind.MERGE_TREE || (changes.engine() != null
                && EngineName.require(changes.engine().name()).kind() != TableKind.MERGE_TREE)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "Only engines of the MergeTree family are supported, and " + table.name()
                            + (table.kind() == TableKind.MERGE_TREE ? " would get another"
                                    : " has the engine " + table.engineName()));
        }
        Storage old = table.storage();
        Storage storage = new Storage(
                withOwnPath(Objects.requireNonNullElse(changes.engine(), table.engine().orElseThrow()), table),
                changes.partitionBy() == null ? old.partitionBy() : changes.partitionBy(),
                changes.primaryKey() == null && changes.orderBy() == null ? old.primaryKey() : changes.primaryKey(),
                changes.orderBy() == null ? old.orderBy() : changes.orderBy(),
                changes.sampleBy() == null ? old.sampleBy() : changes.sampleBy(), old.ttl(), old.settings());
        TableEntry shadow = TableEntries
                .of(DdlStatement.CreateTable.of(table.name(), uuid,
                        table.elements().withColumns(columns(table, retyped)), storage))
                .getLast();
        TableRules.checkColumns(shadow, Optional.of(table));
        return shadow;
    }

    private static List<ColumnDefinition> columns(TableEntry table, List<ColumnDefinition> retyped) {
        Map<String, ColumnDefinition> columns = new LinkedHashMap<>();
        table.columns().forEach(column -> columns.put(column.name(), column.written()));
        for (ColumnDefinition change : retyped) {
            ColumnDefinition old = columns.get(change.name());
            if (old == null) {
                throw new UserException(ErrorCode.NO_SUCH_COLUMN_IN_TABLE,
                        "Table " + table.name() + " has no column " + change.name());
            }
            columns.put(old.name(),
                    new ColumnDefinition(old.name(), SqlParser.parseType(TableEntries.typeOf(change).text()), null,
                            old.defaultKind(), old.defaultExpression(),
                            old.comment(), old.codecs(), old.ttl()));
        }
        return List.copyOf(columns.values());
    }

    /**
     * Returns the engine for the hidden copy of a table, with a ZooKeeper path of its own, because the two must not share a replication
     * log. A path that the user has written gets the UUID put in front.
     */
    private static DdlStatement.Engine withOwnPath(DdlStatement.Engine engine, TableEntry table) {
        List<Expression> replication = EngineArguments.of(engine).replication();
        if (replication.isEmpty() || !(replication.getFirst() instanceof Literal.StringLiteral(String path))
                || path.contains(UUID_MACRO)) {
            return engine;
        }
        List<Expression> arguments = new ArrayList<>(engine.argumentList());
        arguments.set(0, new Literal.StringLiteral("/rebuilt/" + UUID_MACRO + (path.startsWith("/") ? "" : "/")
                + path.replace("{database}", table.database()).replace("{table}", table.name().name())));
        return new DdlStatement.Engine(engine.name(), arguments);
    }
}
