package io.millrace.coordination.ddl;

import io.millrace.coordination.znode.Znodes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The DDL log of a tree that is recovered: a snapshot, and one statement at its index, which nobody applies. Pure, but for the read. */
public final class DdlSeed {
    /** The parents of sequential znodes. */
    public static final String LOG = DdlLog.LOG;
    public static final String PIECES = DdlSnapshots.PIECES;

    private DdlSeed() {}

    /** Texts by path. The sequence of {@link #LOG} must go on right above the snapshot's index, which is at least 1. */
    public static Map<String, String> znodes(DdlSnapshot snapshot, String token, String node) {
        Map<String, String> znodes = new LinkedHashMap<>();
        List<String> names = new ArrayList<>();
        for (String piece : DdlSnapshots.pieces(snapshot.text())) {
            names.add("piece-%010d".formatted(names.size()));
            znodes.put(PIECES + "/" + names.getLast(), DdlSnapshots.encodePiece(piece));
        }
        znodes.put(SnapshotMark.PATH, SnapshotMark.CODEC.text(new SnapshotMark(snapshot.index(), snapshot.index(),
                names)));
        String statement = LoggedStatement
                .of(token, node, "SELECT 'ZooKeeper was rebuilt, see " + SnapshotMark.PATH + "'", Map.of())
                .encode();
        znodes.put(DdlLog.path(0), statement); // truncation relies on the very first statement being there
        znodes.put(DdlLog.path(snapshot.index()), statement);
        return znodes;
    }

    /** The snapshot, for a node that may not raise its fence yet. A server that lags may give an older one. */
    public static Optional<DdlSnapshot> read(Znodes znodes) {
        return SnapshotMark.read(znodes).map(mark -> DdlSnapshots.read(znodes, mark.value()));
    }

    /** An index that no statement of the log is above. */
    public static long end(Znodes znodes) {
        return znodes.read(LOG).map(log -> log.children().createdEver() - 1L).orElse(DdlLog.START);
    }
}
