package io.millrace.sql.table;

import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/** A table as queries see it. Thread-safe. */
public interface TableSource {
    TableDefinition definition();

    /**
     * Opens a scan. The stream counts what it reads with {@link QueryContext#addRead} and calls
     * {@link QueryContext#checkRunning} between blocks.
     *
     * @throws io.millrace.values.error.UserException what cannot be read, with ClickHouse's code
     */
    BlockStream scan(ScanRequest request, QueryContext context);

    /** The same rows as a {@link #scan}, in a form that is faster to query; empty if the table cannot give them so. */
    default Optional<Granules> granules(ScanRequest request, QueryContext context) {
        return Optional.empty();
    }

    /** Whether {@link #granules} may be asked for {@linkplain PathColumn paths of JSON columns}. A {@link #scan} never is. */
    default boolean readsPaths() {
        return false;
    }

    /** The row count, when it is known exactly without reading: lets {@code count()} answer at once. */
    default Optional<Long> exactRowCount() {
        return Optional.empty();
    }

    /**
     * An object that stands for the rows that such a scan would give now, and is compared with {@code equals}. Once the rows may have
     * changed, the table never gives an equal one again. Empty if the table cannot tell.
     */
    default Optional<Object> version(ScanRequest request, QueryContext context) {
        return Optional.empty();
    }

    /** What a scan would read; empty for a table without parts. */
    default Optional<ScanEstimate> estimate(ScanRequest request, QueryContext context) {
        return Optional.empty();
    }

    /** The projections whose expressions have the same values in this query as when they were computed. */
    default List<TableProjection> projections(QueryContext context) {
        return List.of();
    }

    /** Whether a scan may be {@linkplain ScanRequest#isFinal final}. */
    default boolean supportsFinal() {
        return false;
    }

    /** Whether a query reads it with FINAL unless it sets {@code final = 0}. Each shard decides that for its own table. */
    default boolean isFinalByDefault() {
        return false;
    }

    /** Whether a query reads it with FINAL whatever it sets, because the rows that FINAL hides are not for readers. */
    default boolean isAlwaysFinal() {
        return false;
    }

    /** Of the table that has the rows. */
    default List<Expression> sortingKey() {
        return definition().sortingKey();
    }

    /** Of the table that has the rows. */
    default List<TextIndexDefinition> textIndexes() {
        return List.of();
    }

    /** The unsigned integer after SAMPLE BY. */
    default Optional<Expression> samplingKey() {
        return Optional.empty();
    }

    /** The table that holds the rows of a materialized view. */
    default Optional<QualifiedName> target() {
        return Optional.empty();
    }

    /**
     * The columns of its {@link #target} that a materialized view has itself, in its order; empty for all of them. May analyze its
     * query.
     */
    default List<String> viewColumns() {
        return List.of();
    }

    /** Whether it may be read without a grant. It then gives the principal of a scan only what that may see. */
    default boolean isOpenToAll() {
        return false;
    }

    /** The tables behind a Buffer or Distributed table, up to the one that has the rows. */
    default List<QualifiedName> destinations() {
        return List.of();
    }

    /** For a table that stands for others: the same, which opens them on behalf of this principal. */
    default TableSource openedFor(Principal principal) {
        return this;
    }

    /**
     * For a table that reads this node as the whole cluster. It gets each table of which the query takes a snapshot, and fails if that
     * no longer has all rows.
     */
    default Optional<Consumer<UUID>> snapshotCheck() {
        return Optional.empty();
    }

    /** The query of a plain view, which is read in place of a scan. */
    default Optional<Query> viewQuery() {
        return Optional.empty();
    }

    /** Whether the grants on a materialized view suffice to read its {@link #target} through it. */
    default boolean lendsTarget() {
        return target().filter(table -> table.name().equals(".inner_id." + definition().uuid())).isPresent();
    }

    /** As whom the {@link #viewQuery} of a plain view runs; empty for the reader. */
    default Optional<Definer> definer() {
        return Optional.empty();
    }

    /** The tables of a Merge table, which are read in place of a scan. */
    default Optional<TablePattern> mergedTables() {
        return Optional.empty();
    }

    /** Whether a scan takes the rows away, as from a topic. Such a table has no rows that a materialized view could look back at. */
    default boolean isConsumedByReading() {
        return false;
    }

    /** Whether it stands for a block that is being inserted, and not for what a shard keeps. */
    default boolean isInFlight() {
        return false;
    }

    /**
     * For a table whose rows are on several nodes. Plans then read it by fragments. It has no {@link #viewQuery} and no
     * {@link #mergedTables}, and its {@link #scan} is {@code Fragments.scan}. One object must always give the same answer.
     */
    default Optional<TableSpread> spread() {
        return Optional.empty();
    }

    /**
     * For a table with a {@link #spread}, whose rows meet only those that their shard has of another table. The check is run before and
     * after the query asks the shards. It fails, or gives a notice, if matching rows may be on different shards.
     */
    default Runnable checkBeside(QualifiedName other, QueryContext context) {
        return () -> {};
    }
}
