package io.millrace.storage.mergescheduler;

import io.millrace.storage.merge.MergeRule;
import java.time.Duration;
import java.util.Optional;

/**
 * What an OPTIMIZE asks for. Parts that are inserted after it began are left alone.
 *
 * @param partition empty for all table partitions with FINAL, and for the one with the most parts without
 * @param isFinal   whether a single part is rewritten too
 * @param extraRule applied after the table's rule, in the merge that reads the whole table partition
 * @param maxWait  how long to wait, each time, for ZooKeeper, running merges and missing parts
 * @param skipsMerged whether a single part that is the result of a merge is left alone even with FINAL
 */
public record OptimizeRequest(Optional<String> partition, boolean isFinal, MergeRule extraRule, Duration maxWait,
        boolean skipsMerged) {}
