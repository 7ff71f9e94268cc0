package io.millrace.coordination.ddl;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Znodes;
import java.util.List;
import java.util.Optional;

/**
 * The value of {@code /ddl/snapshot}: makes a snapshot valid, and says where the log begins.
 *
 * @param index          of the last statement in the snapshot
 * @param firstKeptIndex every statement below has been, or is being, deleted
 * @param pieces         names of the znodes that together have the snapshot's text, in order
 */
record SnapshotMark(long index, long firstKeptIndex, List<String> pieces) {
    static final String PATH = "/ddl/snapshot";
    static final JsonCodec<SnapshotMark> CODEC = JsonCodec.of("ddl-snapshot", 1, SnapshotMark.class);

    SnapshotMark {
        pieces = List.copyOf(pieces);
        if (firstKeptIndex < 0 || firstKeptIndex > index + 1) {
            throw new IllegalArgumentException("index=" + index + " firstKeptIndex=" + firstKeptIndex);
        }
    }

    static Optional<Versioned<SnapshotMark>> read(Znodes znodes) {
        return znodes.read(PATH).map(found -> new Versioned<>(CODEC.parse(found.text(), PATH), found.version()));
    }

    SnapshotMark withFirstKept(long firstKept) {
        return new SnapshotMark(index, firstKept, pieces);
    }
}
