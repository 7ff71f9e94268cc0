package io.millrace.storage.journal;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.storage.part.ByteReader;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * All that one node's store records about the cluster, except for the catalog. {@code storage.zkrecovery.DiskSurvey} makes it.
 *
 * @param intents the oldest first
 * @param floor   by path: how far each ledger was in the records that were trimmed
 * @param znodeCopy empty on a disk that was last written by format level 6
 */
public record DiskReport(String node, String installationId, List<ReplicaReport> replicas, List<Intent> intents,
        SortedMap<String, LedgerState> floor, Optional<ZnodeCopy> znodeCopy) {

    private static final RecordFormat FORMAT = new RecordFormat("MJDR", 1);

    public DiskReport {
        replicas = List.copyOf(replicas);
        intents = List.copyOf(intents);
        floor = Collections.unmodifiableSortedMap(new TreeMap<>(floor));
    }

    /** For another node. It takes about 200 bytes for each part, and at most 64 MiB for log tails and intents. */
    public byte[] encode() {
        return FORMAT.encode(out -> {
            out.text(node);
            out.text(installationId);
            RecordFormat.writeAll(out, replicas, replica -> ReplicaReport.CODEC.write(replica, out));
            RecordFormat.writeAll(out, intents, intent -> {
                out.sized(intent.encode());
                out.sized(intent.isApplied() ? Intent.encodeOutcome(intent.logIndexes()) : new byte[0]);
            });
            out.sized(LedgerStates.encode(floor));
            out.sized(znodeCopy.map(ZnodeCopy::encode).orElse(new byte[0]));
        });
    }

    /** @throws CorruptionException the bytes are damaged, or of a later release */
    public static DiskReport decode(byte[] bytes) {
        return FORMAT.decode(bytes,
                in -> new DiskReport(in.text(), in.text(),
                        RecordFormat.readAll(in, () -> ReplicaReport.CODEC.read(in)),
                        RecordFormat.readAll(in, () -> Intent.decode(in.sized(), unlessEmpty(in))),
                        LedgerStates.decode(in.sized()), unlessEmpty(in).map(ZnodeCopy::decode)));
    }

    private static Optional<byte[]> unlessEmpty(ByteReader in) {
        return Optional.of(in.sized()).filter(bytes -> bytes.length > 0);
    }
}
