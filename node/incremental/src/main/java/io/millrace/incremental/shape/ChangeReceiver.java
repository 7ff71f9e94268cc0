package io.millrace.incremental.shape;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.EngineArguments;
import io.millrace.catalog.definition.ForwardingTables;
import io.millrace.catalog.definition.MergeVariant;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.distributed.ShardingKey;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The table after TO, which gets each changed row of the result.
 *
 * @param storing the table itself, or the one behind it if it only passes rows on
 * @param deleted its column that is 1 for a row which has left the result
 * @param version its column that gets the number of the round, if it has one
 */
public record ChangeReceiver(TableEntry table, TableEntry storing, String deleted, Optional<String> version) {

    private static final String DELETED = "_deleted";
    private static final String VERSION = "_version";

    /**
     * Checks that a table can take the changes of a view.
     *
     * @param key the columns that tell the rows of the result apart
     * @throws UserException if it cannot, with a definition that can
     */
    public static ChangeReceiver of(QualifiedName name, Catalog catalog, ViewShape shape, List<String> key,
            Planning planning) {
        TableEntry table = catalog.require(name);
        TableEntry storing = ForwardingTables.of(name, catalog).stream().map(catalog::require).toList().getLast();
        if (shape.sources().stream().anyMatch(source -> source.uuid().equals(storing.uuid()))) {
            throw new UserException(ErrorCode.INFINITE_LOOP,
                    "An INCREMENTAL view cannot write to " + name + ", which it reads");
        }
        EngineArguments engine = storing.kind() == TableKind.MERGE_TREE && !table.kind().isView()
                ? EngineArguments.of(storing.engine().orElseThrow())
                : null;
        if (engine != null && engine.variant() == MergeVariant.REPLACING && engine.ofVariant().size() == 2
                && hasKey(storing, key)) {
            List<String> columns = engine.ofVariant()
                    .stream()
                    .map(column -> ((Expression.Identifier) column).joined())
                    .toList();
            if (storing.column(columns.getFirst())
                    .filter(column -> column.type().equals(NumberType.UINT64))
                    .isPresent()) {
                requireOneShardForEachKey(storing, key, catalog, planning);
                return new ChangeReceiver(table, storing, columns.getLast(), Optional.of(columns.getFirst()));
            }
        }
        boolean isLog = table.kind() == TableKind.KAFKA || (engine != null && engine.variant() == MergeVariant.PLAIN);
        if (isLog && table.column(DELETED).isPresent()) {
            return new ChangeReceiver(table, storing, DELETED, table.column(VERSION).map(CatalogColumn::name));
        }
        String columns = shape.columns()
                .fields()
                .stream()
                .filter(field -> !List.of(DELETED, VERSION).contains(field.name()))
                .map(field -> SqlText.identifier(field.name()) + " " + field.declaredType().text() + ", ")
                .collect(Collectors.joining("", "(", VERSION + " UInt64, " + DELETED + " UInt8)"));
        throw new UserException(ErrorCode.BAD_ARGUMENTS,
                "Table " + name + " cannot take the changed and deleted rows of an INCREMENTAL view. "
                        + (table.kind() == TableKind.KAFKA ? "Give it the columns " + columns
                                : "Leave TO out and read the view itself, or define the table so: " + columns
                                        + " ENGINE = ReplacingMergeTree(" + VERSION + ", " + DELETED + ") ORDER BY "
                                        + ResultTable.listed(key) + " SETTINGS force_select_final = 1"));
    }

    /** A version replaces only those in its own shard. */
    private static void requireOneShardForEachKey(TableEntry table, List<String> key, Catalog catalog,
            Planning planning) {
        for (ShardingKey sharding : ShardingKey.namedFor(catalog, table, planning::context)) {
            if (!sharding.isDeterministic() || !key.containsAll(sharding.columns())) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "Table " + table.name() + " is sharded by "
                        + sharding.text()
                        + ", so the versions of one row of the view would be in several shards. Shard it by columns of "
                        + ResultTable.listed(key));
            }
        }
    }

    private static boolean hasKey(TableEntry table, List<String> key) {
        return Objects.requireNonNull(table.storage().orderBy())
                .elements()
                .stream()
                .map(DdlStatement.KeyElement::expression)
                .map(element -> element instanceof Expression.Identifier name ? name.joined() : "")
                .collect(Collectors.toSet())
                .equals(Set.copyOf(key));
    }

    /** Whether it gets this column of the query. One that it lacks is left out, as for any materialized view. */
    public boolean takes(String column) {
        return !column.equals(deleted) && !version.equals(Optional.of(column)) && table.column(column).isPresent();
    }

    /** The columns that it gets, in their order. */
    public List<String> columns(Schema ofQuery) {
        return Stream.of(ofQuery.names().stream().filter(this::takes), Stream.of(deleted), version.stream())
                .flatMap(each -> each)
                .toList();
    }
}
