package io.millrace.catalog.definition;

import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem.JoinKind;
import io.millrace.sql.syntax.FromItem.JoinStrictness;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.LookupTable;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The MergeTree table that stores the rows of a Log, Set, Join or EmbeddedRocksDB table. Its definition decides what parts look like, so
 * it is part of the format. Pure.
 *
 * @param entry has the name and UUID of the table, and is in no catalog
 * @param ttlSeconds how long a row lives; 0 is forever
 */
public record BackingTable(TableEntry entry, List<String> keys, Optional<LookupTable.Purpose> purpose,
        long ttlSeconds) {
    /** The last column of a table whose rows expire: a DateTime. */
    public static final String EXPIRY = "_expires_at";

    private static final String LAST_ROW = "join_any_take_last_row";

    public BackingTable {
        keys = List.copyOf(keys);
    }

    /** The definition that the parts of a table follow. */
    public static TableEntry entryOf(TableEntry table) {
        return table.kind().has(TableKind.Feature.REPLICA) && !table.kind().has(TableKind.Feature.PARTS)
                ? of(table).entry()
                : table;
    }

    /** @throws UserException what is wrong with the engine clause */
    public static BackingTable of(TableEntry table) {
        EngineClause clause = new EngineClause(table);
        return switch (table.kind()) {
            case LOG -> {
                clause.requireArguments(0, 0, "no arguments");
                clause.checkSettings(Set.of("disk", "storage_policy"), Map.of());
                yield of(clause, EngineName.MERGE_TREE, List.of(), Optional.empty(), 0);
            }
            case SET -> {
                clause.requireArguments(0, 0, "no arguments");
                clause.checkSettings(Set.of("disk"), Map.of("persistent", "1"));
                yield of(clause, EngineName.REPLACING,
                        clause.storedColumns().stream().map(CatalogColumn::name).toList(),
                        Optional.of(new LookupTable.Purpose.Membership()), 0);
            }
            case JOIN -> join(clause);
            case KEY_VALUE -> keyValue(clause);
            default -> throw new IllegalArgumentException(table.name() + " is of kind " + table.kind());
        };
    }

    private static BackingTable join(EngineClause clause) {
        clause.requireArguments(3, Integer.MAX_VALUE, "the arguments (strictness, kind, key, …)");
        clause.checkSettings(Set.of(LAST_ROW, "join_overflow_mode", "disk"),
                Map.of("persistent", "1", "join_use_nulls", "0",
                        "max_rows_in_join", "0", "max_bytes_in_join", "0", "any_join_distinct_right_table_keys", "0"));
        JoinStrictness strictness = clause.word(0,
                List.of(JoinStrictness.ANY, JoinStrictness.ALL, JoinStrictness.SEMI, JoinStrictness.ANTI));
        JoinKind kind = clause.word(1, List.of(JoinKind.LEFT, JoinKind.INNER, JoinKind.RIGHT, JoinKind.FULL));
        if (kind == JoinKind.FULL && strictness != JoinStrictness.ALL) {
            throw clause.error(ErrorCode.NOT_IMPLEMENTED, strictness + " FULL JOIN is not supported");
        }
        String last = clause.setting(LAST_ROW).orElse("0");
        if (!last.equals("0") && !last.equals("1")) {
            throw clause.error(ErrorCode.CANNOT_PARSE_BOOL, LAST_ROW + " must be 0 or 1, not " + last);
        }
        EngineName oneRow = last.equals("1") ? EngineName.REPLACING : EngineName.JOIN;
        return of(clause, strictness == JoinStrictness.ALL || kind == JoinKind.RIGHT ? EngineName.MERGE_TREE : oneRow,
                clause.keyColumns(clause.arguments().subList(2, clause.arguments().size()),
                        ErrorCode.NO_SUCH_COLUMN_IN_TABLE),
                Optional.of(new LookupTable.Purpose.Joining(strictness, kind)), 0);
    }

    private static BackingTable keyValue(EngineClause clause) {
        clause.requireArguments(0, 3, "the arguments ([ttl, rocksdb_dir, read_only])");
        clause.checkSettings(Set.of("optimize_for_bulk_insert", "bulk_insert_block_size"), Map.of());
        if ((clause.arguments().size() > 1 && !clause.text(1).isEmpty()) || clause.number(2) != 0) {
            throw clause.error(ErrorCode.NOT_IMPLEMENTED,
                    "rocksdb_dir and read_only are not supported: rows are stored in replicated parts");
        }
        return of(clause, EngineName.REPLACING, clause.primaryKey(), Optional.empty(), clause.number(0));
    }

    /** @param engine its {@link MergeVariant} decides about rows with one key */
    private static BackingTable of(EngineClause clause, EngineName engine, List<String> keys,
            Optional<LookupTable.Purpose> purpose,
            long ttlSeconds) {
        String key = keys.stream()
                .distinct()
                .map(name -> SqlText.format(Expression.Identifier.of(name)))
                .collect(Collectors.joining(", "));
        DdlStatement.CreateTable model = (DdlStatement.CreateTable) SqlParser
                .parse("CREATE TABLE t (" + EXPIRY + " DateTime) ENGINE = "
                        + engine.text() + " ORDER BY " + (keys.isEmpty() ? "tuple()" : "(" + key + ")")
                        + (ttlSeconds > 0 ? " TTL " + EXPIRY : "")
                        + " SETTINGS allow_nullable_key = 1")
                .statement();
        List<CatalogColumn> columns = new ArrayList<>(clause.table().columns());
        if (ttlSeconds > 0) {
            if (clause.table().column(EXPIRY).isPresent()) {
                throw clause.error(ErrorCode.ILLEGAL_COLUMN, "The column name " + EXPIRY + " is reserved");
            }
            DdlStatement.ColumnDefinition expiry = model.definition().columns().getFirst();
            columns.add(new CatalogColumn(clause.table().nextColumnId(), TableEntries.typeOf(expiry), expiry));
        }
        return new BackingTable(clause.replaced(model.storage(), TableKind.MERGE_TREE, columns), keys, purpose,
                ttlSeconds);
    }

    /** Whether rows with NULL in a key are left out, because the table's JOIN can never return them. */
    public boolean dropsNullKeys() {
        return purpose.orElse(null) instanceof LookupTable.Purpose.Joining join
                && (join.kind() == JoinKind.LEFT || join.kind() == JoinKind.INNER);
    }
}
