package io.millrace.backup.write;

import io.millrace.backup.format.BackupReaders;
import io.millrace.backup.format.BackupSites;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.call.PeerCalls;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/**
 * What the work on backups needs of its node.
 *
 * @param isInserting whether it inserts so fast that copies should give way
 * @param iterations  of PBKDF2, for new keys
 */
record ArchiveNode(NodeInfo self, BackupReaders readers, PeerCalls calls, Threads threads, Ticker ticker,
        Failpoints failpoints,
        BooleanSupplier isInserting, int iterations) {
    BackupSites sites() {
        return readers.sites();
    }

    static String newId() {
        return UUID.randomUUID().toString().replace("-", "");
    }
}
