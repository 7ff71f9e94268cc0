package io.millrace.database.table.engine;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.keyvalue.RedisDefinition;
import io.millrace.database.table.keyvalue.RedisRows;
import io.millrace.database.table.keyvalue.RowEdit;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.values.type.Block;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Rows by key in a Redis server, the same for all nodes. They stay there when the table is dropped. */
final class RedisEngine implements SmallEngine {
    private final TableEntry entry;
    private final ServerDefaults server;
    private final Ticker ticker;
    private volatile @Nullable RedisRows source;

    RedisEngine(TableEntry entry, ServerDefaults server, Ticker ticker) {
        this.entry = entry;
        this.server = server;
        this.ticker = ticker;
    }

    @Override
    public TableEntry entry() {
        return entry;
    }

    @Override
    public TableDefinition describe() {
        return Definitions.of(entry, List.of(), List.of(),
                List.of(Expression.Identifier.of(RedisDefinition.of(entry).key())), List.of());
    }

    @Override
    public void check(Catalog after, boolean isNew) {
        try (RedisRows trial = newRows()) {
            Definitions.checkColumns(trial.definition(), server);
        }
    }

    @Override
    public void open(@Nullable TableEngine previous) {
        source = newRows();
    }

    private RedisRows newRows() {
        return new RedisRows(describe(), RedisDefinition.of(entry), ticker);
    }

    @Override
    public RedisRows rows() {
        return Objects.requireNonNull(source, "not open");
    }

    @Override
    public TableWrite write(Block rows, List<SourceRange> ranges, long maxPartitions) {
        return new TableWrite.BeforeCommit(() -> rows().put(rows));
    }

    @Override
    public void edit(List<RowEdit> edits, QueryContext context) {
        edits.forEach(edit -> rows().edit(edit, context));
    }

    @Override
    public void clear() {
        rows().clear();
    }

    @Override
    public void close() {
        Optional.ofNullable(source).ifPresent(RedisRows::close);
    }
}
