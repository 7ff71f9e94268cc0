package io.millrace.database.table.engine;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.log.SourceRange;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.StoredCast;
import io.millrace.ingest.block.FlushDelay;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.storage.quorum.TableQuorum;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What stands behind one catalog entry on this node. A new engine holds nothing: it can be described, checked and dropped. Reading
 * and writing need {@link #open} first. When the entry changes, a new engine takes over from the old one.
 *
 * <p>The thread {@code ddl} opens, closes and drops. Any thread may read and write an open engine.
 */
public sealed interface TableEngine permits MergeTreeEngine, MemoryEngine, NullEngine, OutboxEngine, ViewEngine,
        MaterializedViewEngine, MergeEngine, FileEngine, SmallEngine, UnreadableEngine, DisabledEngine {
    TableEntry entry();

    /** Columns and keys of the table. */
    default TableDefinition describe() {
        return Definitions.of(entry(), List.of());
    }

    /**
     * Checks, before a statement is logged, that the table could run. Leaves nothing open.
     *
     * @param after the catalog as it will be
     * @param isNew the table is created, not attached or altered; rules that older releases lacked hold for new tables only
     */
    void check(Catalog after, boolean isNew);

    /** @param previous the open engine of the table's earlier entry, whose data this one takes over; null for none */
    default void open(@Nullable TableEngine previous) {}

    /** The table as queries see it. */
    TableSource rows();

    /** @throws UserException why the open table cannot be used under this catalog */
    default void checkUsable(Catalog catalog) {}

    /** @throws UserException why the table takes no rows; asked when an insert is planned */
    default void checkWritable() {}

    /**
     * @param known one row with some of the columns
     * @throws UserException why the table would take no row that has these values
     */
    default void checkConstants(Block known) {}

    /**
     * Says how rows get into the table. Changes nothing yet. A table with too many parts waits or refuses here.
     * An engine that takes no rows overrides {@link #checkWritable} instead.
     *
     * @param ranges the Kafka messages that the rows were made of; empty for an INSERT
     * @param maxPartitions table partitions that the rows may touch; 0 is no limit
     */
    default TableWrite write(Block rows, List<SourceRange> ranges, long maxPartitions) {
        checkWritable();
        throw new IllegalStateException("neither takes nor refuses rows: " + entry().name());
    }

    /** @throws UserException why an ALTER could not add these columns. The engine need not be open */
    default void checkNewColumns(List<Field> added) {}

    /** How long a Kafka table that writes here should gather a block at least, so that this table keeps up. */
    default Duration leastBlockAge() {
        return Duration.ZERO;
    }

    /** How seldom a Kafka table that writes here should flush early. It must not block. */
    default FlushDelay flushDelay() {
        return FlushDelay.NONE;
    }

    /** The table with its columns and keys, for analysing a query. The engine need not be open. */
    default TableSource withoutRows() {
        return new NoRows(describe(), Optional.empty());
    }

    /** Runs the cast over all values of a column that this node has, and throws what it throws. */
    default void checkValues(int columnId, StoredCast cast) {}

    /** TRUNCATE of an engine without parts. */
    default void clear() {
        throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                "TRUNCATE is not supported for " + entry().name() + ": its engine is " + entry().engineName());
    }

    /** Releases what this object alone holds. What a following engine takes over stays open. */
    default void close() {}

    /** Stops the table on this node. Its stored data stay. */
    default void detach() {
        close();
    }

    /** After {@link #drop}: deletes data that tables can share, unless one in this catalog still uses them. */
    default void dropShared(Catalog after) {}

    /** Stops the table and deletes its data, whether it was open or not. */
    default void drop() {
        close();
    }

    /** Empty for a table without parts of its own. */
    default Optional<TableQuorum> quorum() {
        return Optional.empty();
    }
}
