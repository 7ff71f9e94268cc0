package io.millrace.sql.execution;

import io.millrace.sql.table.ClusterTables;
import io.millrace.sql.table.FileCall;
import io.millrace.sql.table.FileTables;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * The tables as the query of a materialized view finds them. Used for one analysis, by one thread.
 *
 * @param block    what the name of the view's source means, unless the query reaches it indirectly
 * @param isDirect whether the names are those that the query spells out itself
 * @param first    how the source was opened first. The first table of a query is its source, even inside
 *     {@code view(…)}. Its name then means the block everywhere, or a second {@code view(…)} would bring the stored rows again
 * @param others   gets the name of each table that is opened and is not the block
 */
record ViewTables(BlockInFlight block, boolean isDirect, AtomicReference<Opening> first,
        TableResolver tables,
        Consumer<String> others)
        implements
            TableResolver {
    enum Opening {
        NOT_YET, DIRECT, INDIRECT
    }

    ViewTables(BlockInFlight block, TableResolver tables, Consumer<String> others) {
        this(block, true, new AtomicReference<>(Opening.NOT_YET), tables, others);
    }

    @Override
    public Optional<TableSource> table(String database, String name) {
        boolean isSource = database.equals(block.definition().database()) && name.equals(block.definition().name());
        if (isSource) {
            first.compareAndSet(Opening.NOT_YET, isDirect ? Opening.DIRECT : Opening.INDIRECT);
            if (isDirect || first.get() == Opening.INDIRECT) {
                return Optional.of(block);
            }
        }
        others.accept(name);
        Optional<TableSource> found = tables.table(database, name);
        return isSource && found.filter(TableSource::isConsumedByReading).isPresent() ? Optional.of(block) : found;
    }

    @Override
    public TableResolver indirect() {
        return new ViewTables(block, false, first, tables, others);
    }

    @Override
    public FileTables files() {
        others.accept(FileCall.FUNCTION);
        return tables.files();
    }

    @Override
    public ClusterTables cluster(String function) {
        return tables.cluster(function);
    }

    @Override
    public boolean databaseExists(String database) {
        return tables.databaseExists(database);
    }

    @Override
    public List<String> similarTables(String database, String name) {
        return tables.similarTables(database, name);
    }
}
