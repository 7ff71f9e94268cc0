package io.millrace.database.table.distributed;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.EngineArguments;
import io.millrace.catalog.definition.EngineClause;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.definition.ExpressionTraits;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.LongColumn;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * The expression by which a Distributed table chooses the slot of a row. As in ClickHouse, a value of up to 32 bits is read as UInt32
 * and a wider one as UInt64. Immutable; any thread.
 */
public final class ShardingKey {
    private static final int KEY_ARGUMENT = 3;

    private final Expression expression;
    private final String unsigned;
    private final CompiledExpressions values;
    private final boolean isDeterministic;
    private final boolean outlastsMerges;

    /**
     * @param source has the columns that the key is computed of
     * @param destination is to have them too
     */
    private ShardingKey(Expression expression, TableEntry source, TableEntry destination,
            Supplier<QueryContext> contexts) {
        Schema schema = storedColumns(source);
        DataType type = TypeTraits.plain(
                CompiledExpressions.compile(List.of(expression), schema, contexts).fields().getFirst().type());
        this.expression = expression;
        this.unsigned = TypeTraits.isLongBacked(type) && TypeTraits.widthBytes(type) <= Integer.BYTES ? "toUInt32"
                : "toUInt64";
        this.values = CompiledExpressions.compile(
                List.of(Expression.FunctionCall.of("toUInt64", Expression.FunctionCall.of(unsigned, expression))),
                schema, () -> contexts.get().forStoredKeys());
        Schema stored = storedColumns(destination);
        this.isDeterministic = ExpressionTraits.findNondeterministic(expression).isEmpty()
                && values.requiredColumns()
                        .stream()
                        .allMatch(name -> stored.indexOf(name) >= 0
                                && typeOf(stored, name).equals(typeOf(schema, name))
                                && keepsValue(name, source, destination));
        this.outlastsMerges = isDeterministic
                && values.requiredColumns().stream().noneMatch(name -> changesInMerges(name, destination));
    }

    /**
     * The key of a Distributed table; empty if it has none.
     *
     * @throws UserException if it does not fit the table's columns
     */
    public static Optional<ShardingKey> of(Catalog catalog, TableEntry distributed, Supplier<QueryContext> contexts) {
        List<Expression> arguments = new EngineClause(distributed).arguments();
        return arguments.size() <= KEY_ARGUMENT ? Optional.empty()
                : Optional.of(new ShardingKey(arguments.get(KEY_ARGUMENT), distributed,
                        tableBehind(catalog, distributed).orElse(distributed), contexts));
    }

    /**
     * The key of a placement, for the rows of its table.
     *
     * @throws UserException if it does not fit the table's columns any more
     */
    public static ShardingKey parse(String text, TableEntry table, Supplier<QueryContext> contexts) {
        return new ShardingKey(SqlParser.parseExpression(text), table, table, contexts);
    }

    /** The key of a placement, for the rows of a Distributed table over its table. Throws as {@link #parse}. */
    static ShardingKey parse(String text, TableEntry distributed, TableEntry table, Supplier<QueryContext> contexts) {
        return new ShardingKey(SqlParser.parseExpression(text), distributed, table, contexts);
    }

    /** The keys of all attached Distributed tables over a table, each text once. */
    public static List<ShardingKey> namedFor(Catalog catalog, TableEntry table, Supplier<QueryContext> contexts) {
        Map<String, ShardingKey> byText = new TreeMap<>();
        catalog.tables()
                .filter(each -> each.kind() == TableKind.DISTRIBUTED && !each.isDetached())
                .filter(each -> tableBehind(catalog, each).filter(it -> it.uuid().equals(table.uuid())).isPresent())
                .flatMap(each -> of(catalog, each, contexts).stream())
                .forEach(key -> byText.merge(key.text(), key, (a, b) -> a.isDeterministic() ? a : b));
        return List.copyOf(byText.values());
    }

    /**
     * The table whose rows a Distributed table or a materialized view stands for: its destination or target, or what a Buffer or a
     * materialized view there writes to.
     */
    public static Optional<TableEntry> tableBehind(Catalog catalog, TableEntry first) {
        Set<UUID> seen = new HashSet<>();
        Optional<TableEntry> table = Optional.of(first);
        do {
            TableEntry passing = table.get();
            if (!seen.add(passing.uuid())) {
                return Optional.empty();
            }
            table = passing.passesTo().flatMap(catalog::entry);
        } while (table.isPresent()
                && (table.get().kind() == TableKind.BUFFER || table.get().kind() == TableKind.MATERIALIZED_VIEW));
        return table;
    }

    /** The destination computes a MATERIALIZED column anew. */
    private static boolean keepsValue(String column, TableEntry source, TableEntry destination) {
        DdlStatement.ColumnDefinition from = source.column(column).orElseThrow().written();
        DdlStatement.ColumnDefinition to = destination.column(column).orElseThrow().written();
        Expression computed = to.defaultExpression();
        return source.equals(destination) || to.defaultKind() != DdlStatement.DefaultKind.MATERIALIZED
                || computed == null
                || (from.defaultKind() == to.defaultKind() && computed.equals(from.defaultExpression())
                        && ExpressionTraits.findNondeterministic(computed).isEmpty());
    }

    private static boolean changesInMerges(String column, TableEntry table) {
        if (table.kind() != TableKind.MERGE_TREE) {
            return false;
        }
        Expression name = Expression.Identifier.of(column);
        boolean combinesValues = switch (EngineArguments.of(table.engine().orElseThrow()).variant()) {
            case SUMMING, AGGREGATING, COALESCING -> true;
            case PLAIN, FIRST_ROW, REPLACING, COLLAPSING, VERSIONED_COLLAPSING -> false;
        };
        return table.column(column).orElseThrow().written().ttl() != null || changesByTtl(column, table)
                || (combinesValues && DistributedRules.sortingKey(table)
                        .stream()
                        .flatMap(ExpressionTraits::parts)
                        .noneMatch(name::equals));
    }

    /** By the TTL of the table, not by one of the column. */
    static boolean changesByTtl(String column, TableEntry table) {
        return table.storage()
                .ttl()
                .stream()
                .anyMatch(rule -> !rule.groupBy().isEmpty()
                        && !rule.groupBy().contains(Expression.Identifier.of(column)));
    }

    private static Schema storedColumns(TableEntry table) {
        return new Schema(table.columns()
                .stream()
                .filter(CatalogColumn::isStored)
                .map(column -> new Field(column.name(), column.type()))
                .toList());
    }

    private static DataType typeOf(Schema schema, String column) {
        return TypeTraits.withoutLowCardinality(schema.field(column).type());
    }

    public Expression expression() {
        return expression;
    }

    /** The same for all spellings that differ only in white space, quotes or brackets. */
    public String text() {
        return SqlText.format(expression);
    }

    /** The names of the columns that it reads. */
    public Set<String> columns() {
        return values.requiredColumns();
    }

    /**
     * Whether a stored row tells its slot. Not if the key calls {@code rand()} or {@code now()}, or reads a column that
     * the table behind does not store with the same type.
     */
    public boolean isDeterministic() {
        return isDeterministic;
    }

    /** Whether it is deterministic, and no merge can give a row another slot: by a TTL, or by combining the values of several rows. */
    public boolean outlastsMerges() {
        return outlastsMerges;
    }

    /**
     * The slot of each row.
     *
     * @param rows has at least the key's {@link #columns}
     */
    public int[] slotsOf(Block rows, int slotCount) {
        LongColumn keys = (LongColumn) ColumnShapes.flat(values.apply(rows).getFirst());
        int[] slots = new int[Allowance.arrayLength(rows.rowCount(), Integer.BYTES)];
        boolean isPowerOfTwo = Integer.bitCount(slotCount) == 1;
        for (int row = 0; row < slots.length; row++) {
            long key = keys.valueAt(row);
            slots[row] = (int) (isPowerOfTwo ? key & (slotCount - 1) : Long.remainderUnsigned(key, slotCount));
        }
        return slots;
    }

    /** The same as an expression. */
    public String slotSql(int slotCount) {
        return "modulo(" + unsigned + "(" + text() + "), " + slotCount + ")";
    }
}
