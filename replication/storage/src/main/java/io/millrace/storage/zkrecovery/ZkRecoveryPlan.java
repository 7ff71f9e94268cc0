package io.millrace.storage.zkrecovery;

import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.table.TablePath;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * What a recovered ZooKeeper is to have, besides the catalog, the DDL log, fences, replicas and the cluster's id.
 *
 * @param logs        one for each log that a disk has of the tables that are recovered
 * @param znodes      by path: ledgers, Kafka names, topology, placements, ON CLUSTER statements, receipts etc. Parents may be missing
 * @param forkedNodes their history is not the one that is continued. They must {@linkplain io.millrace.storage.journal.Journal#forget
 *                    forget} their journal
 * @param lines       for people
 * @param doubts      what the operator must decide before the plan is carried out
 */
public record ZkRecoveryPlan(List<Log> logs, SortedMap<String, String> znodes, SortedSet<String> forkedNodes,
        List<Line> lines, Doubts doubts) {

    /**
     * How one log continues: from the state of its base, in a new generation.
     *
     * @param baseIndex   what the base has applied; -1 for nothing
     * @param entries     to append, in this order
     * @param blockHashes texts by path, the oldest first
     * @param forks       by node whose replica has applied other entries than the base: the last log index that both are known to share
     * @param detached    by node: parts with rows that may be nowhere else, and that the log will not name. Some may be only prepared.
     *                    They must be detached, or the replica would delete them
     */
    public record Log(UUID tableId, TablePath path, String baseNode, long baseIndex, String stateHash,
            List<LogEntry> entries,
            SequencedMap<String, String> blockHashes, SortedMap<String, Long> forks,
            SortedMap<String, List<PartId>> detached) {

        public Log {
            entries = List.copyOf(entries);
            blockHashes = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(blockHashes));
            forks = Collections.unmodifiableSortedMap(new TreeMap<>(forks));
            detached = Collections.unmodifiableSortedMap(new TreeMap<>(detached));
        }
    }

    /**
     * What the disks cannot tell.
     *
     * @param statements    by {@code number@shard}: the text of each ON CLUSTER statement that the shard may have run or not
     * @param mayDoubleRows whether a warning says that rows may be there twice
     */
    public record Doubts(SortedMap<String, String> statements, boolean mayDoubleRows) {
        public static final Doubts NONE = new Doubts(new TreeMap<>(), false);

        public Doubts {
            statements = Collections.unmodifiableSortedMap(new TreeMap<>(statements));
        }
    }

    /** @param isWarning rows may be missing or doubled, or something is left to do by hand */
    public record Line(boolean isWarning, String text) {}

    public ZkRecoveryPlan {
        logs = List.copyOf(logs);
        znodes = Collections.unmodifiableSortedMap(new TreeMap<>(znodes));
        forkedNodes = Collections.unmodifiableSortedSet(new TreeSet<>(forkedNodes));
        lines = List.copyOf(lines);
    }
}
