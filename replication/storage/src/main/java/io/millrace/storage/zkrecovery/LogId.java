package io.millrace.storage.zkrecovery;

import io.millrace.coordination.table.TablePath;
import io.millrace.storage.journal.ReplicaReport;

/** One incarnation of one log: a table that is dropped and created again may have the same path. */
record LogId(TablePath path, String incarnation) implements Comparable<LogId> {

    static LogId of(ReplicaReport replica) {
        return new LogId(replica.path(), replica.tableId().toString());
    }

    @Override
    public int compareTo(LogId other) {
        int byPath = path.compareTo(other.path);
        return byPath != 0 ? byPath : incarnation.compareTo(other.incarnation);
    }
}
