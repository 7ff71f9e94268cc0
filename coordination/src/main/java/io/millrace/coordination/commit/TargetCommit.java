package io.millrace.coordination.commit;

import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.table.TablePath;
import java.util.Objects;
import java.util.Optional;

/**
 * The share of a block commit that goes to one table: the log entry that adds the parts. The entry must carry the commit's token. If the
 * entry has a block hash, the table skips the block when it has that hash already.
 */
public record TargetCommit(LogPosition after, LogEntry.PartsAdded entry) {
    public TargetCommit {
        Objects.requireNonNull(after, "after");
        Objects.requireNonNull(entry, "entry");
    }

    public TablePath table() {
        return after.table();
    }

    /** Returns the hash by which the table recognises a repeat of this block; empty if the table is not to check for repeats. */
    public Optional<BlockHash> hash() {
        return entry.blockHash();
    }
}
