package io.millrace.database.table.engine;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.EngineClause;
import io.millrace.catalog.definition.TableArguments;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.log.SourceRange;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.distributed.ForwardedSource;
import io.millrace.database.table.mergetree.ScannedColumns;
import io.millrace.sql.access.Principal;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableOpener;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** Buffer and Distributed. They keep no rows: insert plans pass each block on to the destination, in the same commit. */
record ForwardingEngine(TableEntry entry, ServerDefaults server, TableResolver resolver) implements SmallEngine {
    /** All but {@code skip_unavailable_shards} tune ClickHouse's queue for other shards, and there is none here. */
    private static final Set<String> QUEUE_SETTINGS = Set.of("fsync_after_insert", "fsync_directories",
            "skip_unavailable_shards",
            "bytes_to_throw_insert", "bytes_to_delay_insert", "max_delay_to_insert", "background_insert_batch",
            "background_insert_split_batch_on_failure", "background_insert_sleep_time_ms",
            "background_insert_max_sleep_time_ms",
            "monitor_batch_inserts", "monitor_split_batch_on_failure", "monitor_sleep_time_ms",
            "monitor_max_sleep_time_ms", "flush_on_detach");

    private boolean isBuffer() {
        return entry.kind() == TableKind.BUFFER;
    }

    @Override
    public TableDefinition describe() {
        return Definitions.of(entry, isBuffer() ? List.of() : List.of(ForwardedSource.SHARD));
    }

    @Override
    public void check(Catalog after, boolean isNew) {
        EngineClause clause = new EngineClause(entry);
        if (isBuffer()) {
            checkBuffer(clause);
        } else {
            checkDistributed(clause);
        }
        if (TableArguments.destination(entry).filter(entry.name()::equals).isPresent()) {
            throw clause.error(ErrorCode.INFINITE_LOOP, "The table is its own destination");
        }
        Definitions.checkColumns(describe(), server);
    }

    private void checkBuffer(EngineClause clause) {
        clause.requireArguments(9, 12, "a database, a table, and 7 to 10 numbers");
        IntStream.range(0, 2).forEach(clause::text);
        for (Expression threshold : clause.arguments().subList(2, clause.arguments().size())) {
            if (!(typeOf(threshold, List.of()) instanceof NumberType)) {
                throw clause.error(ErrorCode.CANNOT_CONVERT_TYPE,
                        "Engine argument " + SqlText.expression(threshold) + " must be a number");
            }
        }
    }

    private void checkDistributed(EngineClause clause) {
        clause.requireArguments(3, 5, "the arguments (cluster, database, table [, sharding_key [, policy]])");
        clause.checkSettings(QUEUE_SETTINGS, Map.of());
        if (IntStream.range(0, 3).mapToObj(clause::text).anyMatch(String::isEmpty)) {
            throw clause.error(ErrorCode.BAD_ARGUMENTS, "The names of the cluster and the table must not be empty");
        }
        if (clause.arguments().size() > 3) {
            DataType key = TypeTraits.withoutLowCardinality(typeOf(clause.arguments().get(3), clause.storedColumns()));
            if (!key.isWholeNumber() && !TypeTraits.isLongBacked(key)) {
                throw clause.error(ErrorCode.TYPE_MISMATCH, "The sharding key must be an integer, not " + key.text());
            }
        }
    }

    private DataType typeOf(Expression expression, List<CatalogColumn> columns) {
        Schema schema = new Schema(columns.stream().map(column -> new Field(column.name(), column.type())).toList());
        return CompiledExpressions.compile(List.of(expression), schema, server.contexts()).fields().getFirst().type();
    }

    @Override
    public TableSource rows() {
        return TableArguments.destination(entry)
                .<TableSource> map(
                        name -> new ForwardedSource(isBuffer() ? describe() : ScannedColumns.withVirtual(describe()),
                                name, new TableOpener(resolver, Principal.NODE),
                                isBuffer(), Optional.empty()))
                .orElseGet(() -> new NoRows(describe(), Optional.empty()));
    }

    @Override
    public TableWrite write(Block rows, List<SourceRange> ranges, long maxPartitions) {
        return new TableWrite.None();
    }

    /** Flushes a Buffer, which is always empty. */
    @Override
    public void optimize(QueryContext context) {
        if (!isBuffer()) {
            throw unsupported("OPTIMIZE");
        }
    }

    /** Empties the queue of a Distributed table, which is always empty. The destination keeps its rows. */
    @Override
    public void clear() {
        if (isBuffer()) {
            throw unsupported("TRUNCATE");
        }
    }
}
