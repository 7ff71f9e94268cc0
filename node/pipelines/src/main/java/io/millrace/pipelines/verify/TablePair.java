package io.millrace.pipelines.verify;

import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.pipelines.mirror.MirrorNode;
import io.millrace.pipelines.source.SourceConnection;
import io.millrace.pipelines.source.SourceQueries;
import io.millrace.pipelines.source.SourceTable;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.type.Block;
import java.time.Duration;

/** A mirror and its source table, with the definitions that a verification has begun with. It belongs to the verification's thread. */
record TablePair(MirrorReads stored, SharedSource source, SourceTable table, Duration timeout) {

    /** Statements with more keys cost the source's planner more than they save. */
    private static final int KEYS_PER_STATEMENT = 2000;
    private static final long LOOKUP_BYTES = 32 << 20;

    MirrorNode node() {
        return stored.node();
    }

    MirrorTables mirror() {
        return stored.mirror();
    }

    SourceRows newRows(ComparedColumns columns, int expectedRows, long mostBytes) {
        return new SourceRows(columns, node().services().server().formats(), expectedRows, mostBytes);
    }

    /**
    * Reads the source's rows with the keys of a block.
    *
    * @throws RowsTooLarge never for fewer than 16 rows
    */
    SourceRows lookUp(SourceConnection connection, ComparedColumns columns, Block keys) {
        SourceRows rows = newRows(columns, keys.rowCount(), LOOKUP_BYTES);
        SourceQueries queries = new SourceQueries(connection, table, columns.sourceKey());
        for (int from = 0; from < keys.rowCount(); from += KEYS_PER_STATEMENT) {
            connection.read(
                    queries.withKeys(columns.source(),
                            columns.textsOf(keys, from, Math.min(keys.rowCount(), from + KEYS_PER_STATEMENT))),
                    columns.source(), rows);
            if (rows.isFull()) {
                throw new RowsTooLarge();
            }
        }
        return rows;
    }

    /** @throws Redefined if this catalog has another definition of the mirror */
    void requireSameMirror(Catalog catalog) {
        boolean isSame = catalog.byUuid(mirror().queue().uuid())
                .flatMap(queue -> MirrorTables.of(queue, catalog))
                .filter(now -> now.history().hasFollowedAs(mirror().history())
                        && now.local().create().equals(mirror().local().create())
                        && now.target().uuid().equals(mirror().target().uuid())
                        && now.view().create().equals(mirror().view().create()))
                .isPresent();
        if (!isSame) {
            throw new Redefined();
        }
    }

    /** @throws Redefined if either side has another definition now */
    void requireSame() {
        requireSameMirror(node().awaitCatalog());
        if (source.use(connection -> connection.table(table.name()))
                .filter(now -> now.id() == table.id() && now.columns().equals(table.columns()))
                .isEmpty()) {
            throw new Redefined();
        }
    }

    Deadline newDeadline() {
        return Deadline.after(node().context().ticker(), timeout);
    }

    /** Sleeps, and throws if the verification is stopped meanwhile. */
    static void pause(MirrorNode node, Allowance allowance, Duration time) {
        var _ = Retry.every(Duration.ofMillis(100))
                .await(Deadline.after(node.context().ticker(), time), () -> false, allowance::checkRunning);
        allowance.checkRunning();
    }

    void pause(Duration time) {
        pause(node(), stored.allowance(), time);
    }
}
