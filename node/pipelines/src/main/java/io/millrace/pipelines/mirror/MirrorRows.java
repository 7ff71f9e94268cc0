package io.millrace.pipelines.mirror;

import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;

/** Counts the stored rows of a mirror in all shards, as the definer of its view. */
record MirrorRows(MirrorNode node, MirrorTables mirror) {
    long count(String condition, boolean isFinal) {
        requireAll();
        node.tables().catchUp(mirror.local());
        return node.asDefinerOf(mirror.view())
                .count("SELECT count() FROM " + SqlText.name(mirror.target().name()) + (isFinal ? " FINAL" : "")
                        + " WHERE " + condition
                        + MirrorTables.ALL_ROWS + (isFinal ? "" : ", final = 0"));
    }

    /**
     * Throws unless a query of this node sees all rows of the mirror. A row policy could hide rows from the definer of the mirror's view,
     * as whom the query runs. And any node may be the one that works on the mirror, also a node of a new shard, where a table from before
     * that shard is empty unless a Distributed table covers it.
     */
    void requireAll() {
        mirror.requireUnfiltered(node.asDefinerOf(mirror.view()).author());
        if (mirror.needsDistributedTable(node.services().storage().topologies().fresh())) {
            throw new UserException(ErrorCode.UNFINISHED,
                    "The cluster has got another shard, so " + mirror.target().name()
                            + " needs a Distributed table. Run the statements that `millrace admin rebalance` prints");
        }
    }

}
