package io.millrace.database.table.mergetree;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.EngineArguments;
import io.millrace.catalog.definition.EngineName;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.TableSetting;
import io.millrace.coordination.table.TablePath;
import io.millrace.database.table.definition.ExpressionTraits;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.mergetree.variant.VariantDefinition;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.part.TableLayout;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a CREATE TABLE of the MergeTree family means. Pure.
 *
 * @param path the table's log in ZooKeeper
 * @param replica this node's name in it
 * @param sortingKey empty for tuple()
 * @param primaryKey a prefix of the sorting key
 * @param partitionKey elements of PARTITION BY, empty without
 * @param isDeduplicating whether INSERT drops blocks that it has seen
 * @param allowsNullableKey whether the sorting key may be NULL
 * @param descending for each element of the sorting key, whether it is one with DESC
 * @param maxPartitionsToRead for queries without a limit of their own; 0 or less is no limit
 */
public record MergeTreeDefinition(TablePath path, String replica, List<Expression> sortingKey,
        List<Expression> primaryKey,
        List<Expression> partitionKey, TableLayout layout, boolean isDeduplicating, boolean allowsNullableKey,
        List<Boolean> descending, VariantDefinition variant, Optional<Expression> samplingKey,
        long maxPartitionsToRead) {
    public MergeTreeDefinition {
        sortingKey = List.copyOf(sortingKey);
        primaryKey = List.copyOf(primaryKey);
        partitionKey = List.copyOf(partitionKey);
        descending = List.copyOf(descending);
    }

    public static MergeTreeDefinition of(TableEntry table, Macros macros) {
        DdlStatement.Engine engine = table.engine().orElseThrow();
        EngineArguments arguments = EngineArguments.of(engine);
        boolean isReplicated = EngineName.isReplicated(engine);
        boolean hasPath = !arguments.replication().isEmpty();
        if (hasPath && arguments.replication().size() < 2) {
            throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                    "Expected two string literal arguments: zookeeper_path and replica_name, in table "
                            + table.name());
        }
        String replica = hasPath ? macros.expand(Settings.text(arguments.replication().get(1)), table)
                : macros.replica();
        Keys keys = Keys.of(table, arguments.oldSyntax());
        VariantDefinition variant = new VariantDefinition(table, arguments,
                table.columns().stream().filter(CatalogColumn::isStored).toList());
        List<Expression> sorting = variant.sortingKey(keys.sorting());
        TableLayout layout = layout(table, sorting, keys.partition());
        requireColumns(table, keys);
        return new MergeTreeDefinition(pathOf(table, macros), replica, sorting, keys.primary(), keys.partition(),
                layout, isDeduplicating(table, isReplicated),
                TableSetting.ALLOW_NULLABLE_KEY.isOnIn(table),
                descending(table, sorting.size()), variant, Optional.ofNullable(table.storage().sampleBy()),
                maxPartitionsToRead(table));
    }

    private static long maxPartitionsToRead(TableEntry table) {
        String text = TableSetting.MAX_PARTITIONS_TO_READ.textIn(table);
        return text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
    }

    public MergeTreeDefinition withLayout(TableLayout other) {
        return new MergeTreeDefinition(path, replica, sortingKey, primaryKey, partitionKey, other, isDeduplicating,
                allowsNullableKey, descending, variant, samplingKey, maxPartitionsToRead);
    }

    /** The table's log in ZooKeeper, if it can be told: also of a table whose definition is wrong otherwise. */
    public static Optional<TablePath> path(TableEntry table, Macros macros) {
        if (table.kind() != TableKind.MERGE_TREE) {
            return Optional.empty();
        }
        try {
            return Optional.of(pathOf(table, macros));
        } catch (UserException e) {
            return Optional.empty(); // a macro is no longer there, as the table's own error says
        }
    }

    private static TablePath pathOf(TableEntry table, Macros macros) {
        DdlStatement.Engine engine = table.engine().orElseThrow();
        return !EngineArguments.of(engine).replication().isEmpty()
                ? path(macros.expand(Settings.text(engine.argumentList().getFirst()), table))
                : TablePath.of(table.uuid(), macros.shard());
    }

    private static List<Boolean> descending(TableEntry table, int size) {
        DdlStatement.Key orderBy = table.storage().orderBy();
        List<DdlStatement.KeyElement> written = orderBy == null ? List.of() : orderBy.elements();
        return IntStream.range(0, size).mapToObj(i -> i < written.size() && written.get(i).descending()).toList();
    }

    private static TablePath path(String written) {
        try {
            return new TablePath(written);
        } catch (IllegalArgumentException e) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, String.valueOf(e.getMessage()), e);
        }
    }

    private static TableLayout layout(TableEntry table, List<Expression> sortingKey, List<Expression> partitionKey) {
        Set<String> partitionColumns = partitionKey.stream()
                .flatMap(ExpressionTraits::parts)
                .flatMap(part -> part instanceof Expression.Identifier name ? Stream.of(name.joined()) : Stream.empty())
                .collect(Collectors.toSet());
        return new TableLayout(table.schemaVersion(),
                table.columns()
                        .stream()
                        .filter(CatalogColumn::isStored)
                        .map(c -> new TableColumn(c.id(), c.name(), c.type(),
                                defaultText(c), CodecClause.meaning(c.written().codecs()), c.sinceVersion()))
                        .toList(),
                sortingKey.stream().map(SqlText::expression).toList(), partitionColumns, List.of(), List.of());
    }

    private static @Nullable String defaultText(CatalogColumn column) {
        Expression expression = column.written().defaultExpression();
        return expression == null ? null : SqlText.format(expression);
    }

    private static boolean isDeduplicating(TableEntry table, boolean isReplicated) {
        TableSetting window = isReplicated ? TableSetting.REPLICATED_DEDUPLICATION_WINDOW
                : TableSetting.NON_REPLICATED_DEDUPLICATION_WINDOW;
        return !window.textIn(table).equals("0");
    }

    private static void requireColumns(TableEntry table, Keys keys) {
        for (int i = 0; i < keys.primary().size(); i++) {
            if (i >= keys.sorting().size() || !keys.primary().get(i).equals(keys.sorting().get(i))) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Primary key must be a prefix of the sorting key, but the column"
                                + " in the position " + i + " is " + SqlText.expression(keys.primary().get(i))
                                + " in table " + table.name());
            }
        }
    }

    /** Key expressions as written, tuples taken apart. */
    private record Keys(List<Expression> sorting, List<Expression> primary, List<Expression> partition) {

        /** @param arguments of the engine, in the old syntax: date column, [sampling,] key, granularity */
        static Keys of(TableEntry table, List<Expression> arguments) {
            DdlStatement.Storage storage = table.storage();
            if (arguments.size() >= 3) {
                Expression date = arguments.get(0);
                if (arguments.size() > 3) {
                    throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                            "Sampling in " + table.name() + " is not supported");
                }
                if (!Settings.text(arguments.get(2)).equals("8192")) {
                    throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                            "Index granularity " + Settings.text(arguments.get(2))
                                    + " is not supported: a granule has 8192 rows");
                }
                List<Expression> key = arguments.get(1) instanceof Expression.TupleExpression tuple
                        ? tuple.elements()
                        : List.of(arguments.get(1));
                return new Keys(key, key, List.of(Expression.FunctionCall.of("toYYYYMM", date)));
            }
            if (!arguments.isEmpty()) {
                throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                        "With extended storage definition syntax storage " + table.engineName()
                                + " requires no arguments: table "
                                + table.name());
            }
            DdlStatement.Key primary = storage.primaryKey();
            List<Expression> sorting = elements(storage.orderBy() != null ? storage.orderBy() : primary);
            return new Keys(sorting, primary == null ? sorting : elements(primary), elements(storage.partitionBy()));
        }

        private static List<Expression> elements(DdlStatement.@Nullable Key key) {
            return key == null ? List.of() : key.expressions();
        }
    }
}
