package io.millrace.lake.table;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.table.iceberg.ViewRows;
import io.millrace.lake.api.LakeAppend;
import io.millrace.lake.api.LakeOwner;
import io.millrace.lake.api.LakeTable;
import io.millrace.lake.api.UpsertFailpoints;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;

/** Brings a table with a key up to date, after each round of its view. For the threads of successive rounds. */
final class LakeUpserts implements AutoCloseable {
    /** A compaction by another engine costs one try. */
    private static final int MOST_TRIES = 3;

    private final TableEntry entry;
    private final LakeSender.Target target;
    private final UpkeepThread upkeep;
    private final Ticker ticker;
    private final Failpoints failpoints;
    private volatile Deadline nextUpkeep;

    LakeUpserts(TableEntry entry, LakeSender.Target target, UpkeepThread upkeep, Ticker ticker, Failpoints failpoints) {
        this.entry = entry;
        this.target = target;
        this.upkeep = upkeep;
        this.ticker = ticker;
        this.failpoints = failpoints;
        this.nextUpkeep = Deadline.after(ticker, Duration.ZERO);
    }

    void upsert(ViewRows rows) {
        LakeOwner owner = new IcebergDefinition(entry).owner();
        LakeTable lake = target.open();
        boolean isHandedOver = false;
        try {
            commit(lake, owner, rows);
            lake.publish();
            if (nextUpkeep.isPassed() && upkeep.start(target.table(), lake, owner.writerId())) {
                isHandedOver = true;
                nextUpkeep = Deadline.after(ticker, UpkeepThread.INTERVAL);
            }
        } finally {
            if (!isHandedOver) {
                lake.close();
            }
        }
    }

    private void commit(LakeTable lake, LakeOwner owner, ViewRows rows) {
        String obstacle = "";
        for (int tries = 0; tries < MOST_TRIES; tries++) {
            switch (lake.upsert(owner, rows, failpoints).orElse(null)) {
                case null -> {
                    return;
                }
                case LakeAppend.Committed _ -> {
                    failpoints.reach(UpsertFailpoints.AFTER_COMMIT);
                    return;
                }
                case LakeAppend.ProgressMoved _ -> obstacle = "another writer was faster";
                case LakeAppend.Unknown(RuntimeException cause) ->
                    obstacle = "it is not known whether the commit was made: " + cause.getMessage();
            }
        }
        throw new UserException(ErrorCode.RECEIVED_ERROR_FROM_REMOTE_IO_SERVER,
                "The Iceberg table of " + entry.name() + " may lack the last round. In the last of " + MOST_TRIES
                        + " tries, " + obstacle);
    }

    @Override
    public void close() {
        upkeep.stop();
    }
}
