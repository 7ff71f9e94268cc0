package io.millrace.lake.api;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.database.table.iceberg.ViewRows;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Schema;
import java.util.Map;
import java.util.Optional;

/**
 * An open Iceberg table. Owned by one thread, and safe beside any number of other writers. Calls block, and read the table's current
 * state first. Each failure is a {@link UserException} without secrets, after which the call can be repeated.
 *
 * <p>If the table is gone, or another one has taken its place, all calls fail with UNKNOWN_TABLE. While an append is open, make no other
 * call: it may renew the keys that a catalog gives out, and close the store that the append writes to.
 */
public interface LakeTable extends AutoCloseable {
    Optional<LakeProgress> readProgress(String writerId);

    LakeSources readSources();

    /** Replaces the {@linkplain LakeSources#groups groups} of these topics. */
    void recordSources(Map<String, String> groups);

    /** Adds those of the columns that the table lacks, as optional ones. */
    void addColumns(Schema columns);

    /**
     * Empty if the writer's progress is not the expected one.
     *
     * @param columns of the blocks. The table must have each; its other columns become NULL
     */
    Optional<LakeAppend> begin(String writerId, Optional<LakeProgress> expected, Schema columns);

    /**
     * Makes the rows of a table with a key equal to those of a view, in one snapshot. See the steps in {@code iceberg}.
     *
     * @return empty if nothing had to be committed
     */
    Optional<LakeAppend.Outcome> upsert(LakeOwner owner, ViewRows rows, Failpoints failpoints);

    /** Makes sure that readers find the current version. Without a catalog they follow a hint, which a commit may fail to write. */
    void publish();

    /** Expires snapshots, and removes what this writer's failed commits have left. Call it after opening, and every few minutes. */
    void keepUp(String writerId);

    @Override
    void close();
}
