package io.millrace.jobs.state;

import io.millrace.coordination.commit.JointCommit;
import io.millrace.coordination.fence.FenceToken;
import io.millrace.coordination.log.LogEntryCodec;
import io.millrace.coordination.table.TablePath;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * One shard's offer for the next transaction of a REPROCESS: the log entries that would replace some table partitions by the parts that a
 * node of this shard has prepared. Any node may commit the offers of all shards.
 *
 * @param fence the node that has made the offer keeps the new parts for as long as this token is valid
 */
public record PartitionOffer(FenceToken fence, List<Change> changes) {
    /** The log entries, encoded as text, by which a REPROCESS would replace table partitions of one table in one shard. */
    public record Change(String log, UUID table, Map<String, Integer> structureVersions, List<String> entries) {
        public static Change of(JointCommit.Entries entries) {
            return new Change(entries.table().path(), entries.tableId(), entries.structureVersions(),
                    entries.entries().stream().map(LogEntryCodec::encode).toList());
        }

        public JointCommit.Entries decoded() {
            return new JointCommit.Entries(new TablePath(log), table, structureVersions,
                    entries.stream().map(text -> LogEntryCodec.decode(text, log)).toList());
        }
    }
}
