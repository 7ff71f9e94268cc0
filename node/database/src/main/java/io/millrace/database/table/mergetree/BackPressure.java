package io.millrace.database.table.mergetree;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.table.definition.MergeServices;
import io.millrace.ingest.block.FlushDelay;
import io.millrace.storage.merge.MergeCandidate;
import io.millrace.storage.merge.MergePolicy;
import io.millrace.storage.merge.MergeSettings;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Delays and refuses inserts into one table while its merges fall behind. Any thread. */
public final class BackPressure {
    private static final long LEAST_DELAY_MS = 10;
    private static final long LONGEST_DELAY_MS = 1000;

    /** With this many unmerged parts in a table partition, no block is flushed early. */
    private static final int MOST_UNMERGED_PARTS = 200;

    private final String table;
    private final PartIndex parts;
    private final MergeSettings settings;
    private final MergeServices merging;
    private final Ticker ticker;
    private final PartBacklog backlog = new PartBacklog();

    public BackPressure(String table, PartIndex parts, MergeSettings settings, MergeServices merging, Ticker ticker) {
        this.table = table;
        this.parts = parts;
        this.settings = settings;
        this.merging = merging;
        this.ticker = ticker;
    }

    /**
     * Returns when a block for these partitions may be inserted, after a second at most.
     *
     * @throws UserException      TOO_MANY_PARTS (252)
     * @throws RetriableException the same for a block from Kafka, which its consumer offers again
     */
    public void admit(List<String> partitions, InsertLimits limits, boolean isFromKafka) {
        MergeSettings inForce = limits.over(settings);
        int most = backlog.observe(parts.mostPartsInPartition(), settings.insertLimit(), inForce.insertLimit());
        if (most < inForce.insertLimit()) {
            return;
        }
        long delayMs = 0;
        for (String partition : partitions) {
            int count = Math.min(most, mergeableCount(partition));
            if (inForce.partsToThrowInsert() > 0 && count >= inForce.partsToThrowInsert()) {
                merging.rejectedInserts().increment();
                String message = "Too many parts (" + count + ") in partition " + partition + " of table " + table
                        + ": parts_to_throw_insert is " + inForce.partsToThrowInsert()
                        + ". Merges are stopped or slower than inserts; see system.merges";
                throw isFromKafka ? new RetriableException(message)
                        : new UserException(ErrorCode.TOO_MANY_PARTS, message);
            }
            delayMs = Math.max(delayMs, delayMs(count, inForce));
        }
        if (delayMs > 0) {
            merging.delayedInserts().increment();
            Duration delay = Duration.ofMillis(delayMs);
            Deadline.after(ticker, delay).sleep(delay);
            Allowance.checkCurrent();
        }
    }

    /** Early flushes end well before inserts would be delayed. */
    FlushDelay flushDelay() {
        int most = Math.min(MOST_UNMERGED_PARTS, settings.insertLimit() / 2);
        int count = parts.mostPartsInPartition() >= settings.insertLimit() / 2 ? most
                : parts.mostUnmergedInPartition();
        return FlushDelay.ofQueue(Math.max(1, count), most, "the merges of " + table + " are behind");
    }

    /** Parts that are too large to merge, fail their merges or are cold do not count: an insert could wait for them for ever. */
    private int mergeableCount(String partition) {
        // Wide merges run one at a time, so inserts do not wait for them either.
        MergePolicy policy = new MergePolicy(settings, Long.MAX_VALUE, merging.limits().memoryBytes());
        List<VisiblePart> here = parts.inPartition(partition)
                .stream()
                .flatMap(part -> parts.describe(part.partId()).stream())
                .toList();
        List<MergeCandidate> run = new ArrayList<>();
        int count = 0;
        for (VisiblePart part : here) {
            if (part.stored().mergeNotes().isStuck() || part.fact().isCold()) {
                count += policy.mergeableCount(run);
                run.clear();
            } else {
                run.add(MergeCandidate.of(part));
            }
        }
        return count + policy.mergeableCount(run);
    }

    private static long delayMs(int count, MergeSettings inForce) {
        int excess = count - inForce.insertLimit() + 1;
        int range = Math.max(1, inForce.partsToThrowInsert() - inForce.insertLimit());
        return excess <= 0 ? 0 : Math.clamp(LONGEST_DELAY_MS * excess / range, LEAST_DELAY_MS, LONGEST_DELAY_MS);
    }
}
