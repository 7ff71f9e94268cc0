package io.millrace.coordination.ddl;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import io.millrace.coordination.znode.Znodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Writes and reads the snapshot that stands for the beginning of the log. Stateless; for any thread. */
public final class DdlSnapshots {
    static final String PIECES = "/ddl/pieces";
    private static final ValueFormat FORMAT = new ValueFormat("ddl-piece", 1);
    /** In JSON and UTF-8 no more than 600 kB, however odd the text; ZooKeeper takes 1 MB. */
    private static final int PIECE_CHARS = 100_000;

    private final Znodes znodes;
    private final WriterFence fence;

    public DdlSnapshots(Znodes znodes, WriterFence fence) {
        this.znodes = znodes;
        this.fence = fence;
    }

    /**
     * The snapshot, if there is one. It is at least as new as any that was valid when this node raised its fence.
     *
     * @throws RetriableException not known now
     */
    public Optional<DdlSnapshot> read() {
        return fence.readSettled(() -> SnapshotMark.read(znodes).map(mark -> read(znodes, mark.value())));
    }

    static DdlSnapshot read(Znodes znodes, SnapshotMark mark) {
        List<String> paths = mark.pieces().stream().map(DdlSnapshots::path).toList();
        List<Optional<Znode>> found = znodes.readAll(paths);
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < paths.size(); i++) {
            String path = paths.get(i);
            Znode piece = found.get(i)
                    .orElseThrow(() -> new RetriableException("a newer snapshot has just replaced that of " + path));
            text.append(FORMAT.decode(piece.text(), path).string("text"));
        }
        return new DdlSnapshot(mark.index(), text.toString());
    }

    /**
     * Replaces the snapshot unless it is as new (steps 2 to 4 of truncation). Harmless to repeat and on several nodes at once.
     *
     * @throws RetriableException perhaps not done, or another node did it; the snapshot is a valid one all the same
     */
    void replace(DdlSnapshot snapshot) {
        Optional<Versioned<SnapshotMark>> before = SnapshotMark.read(znodes);
        if (before.isEmpty() || before.get().value().index() < snapshot.index()) {
            write(snapshot, before);
        }
        deleteOldPieces(); // step 4
    }

    private void write(DdlSnapshot snapshot, Optional<Versioned<SnapshotMark>> before) {
        znodes.ensurePath(PIECES);
        List<String> names = new ArrayList<>();
        List<ZnodeOp> ops = new ArrayList<>();
        for (String piece : pieces(snapshot.text())) { // step 2
            String created = apply(List.of(new ZnodeOp.Create(path("piece-"),
                    encodePiece(piece), CreateMode.PERSISTENT_SEQUENTIAL))).getFirst();
            names.add(created.substring(PIECES.length() + 1));
            // Another node may take it for one that a crash has left, and delete it.
            ops.add(new ZnodeOp.Check(created, 0));
        }
        long firstKept = before.map(mark -> mark.value().firstKeptIndex()).orElse(0L);
        String text = SnapshotMark.CODEC.text(new SnapshotMark(snapshot.index(), firstKept, names));
        ops.add(ZnodeOp.put(SnapshotMark.PATH, text, before.map(Versioned::version)));
        apply(ops); // step 3
    }

    /** Deletes the pieces of older snapshots, and those that never became one. */
    private void deleteOldPieces() {
        Optional<Versioned<SnapshotMark>> mark = SnapshotMark.read(znodes);
        if (mark.isEmpty()) {
            return;
        }
        List<String> old = znodes.children(PIECES)
                .stream()
                .filter(name -> !mark.get().value().pieces().contains(name))
                .toList();
        for (String name : old) {
            // The pieces of a snapshot that has become valid meanwhile stay.
            apply(List.of(new ZnodeOp.Check(SnapshotMark.PATH, mark.get().version()),
                    new ZnodeOp.Delete(path(name), Znodes.ANY_VERSION)));
        }
    }

    private List<String> apply(List<ZnodeOp> ops) {
        return znodes.multiOrRetryLater(ops,
                "another node is also writing the DDL log snapshot, or the connection was lost;"
                        + " the next truncation retries");
    }

    static String encodePiece(String piece) {
        return FORMAT.encode(new Fields().with("text", piece));
    }

    static List<String> pieces(String text) {
        List<String> out = new ArrayList<>();
        int from = 0;
        while (from < text.length()) {
            int end = Math.min(text.length(), from + PIECE_CHARS);
            // Half a character cannot be written as UTF-8.
            end -= end < text.length() && Character.isHighSurrogate(text.charAt(end - 1)) ? 1 : 0;
            out.add(text.substring(from, end));
            from = end;
        }
        return out;
    }

    private static String path(String name) {
        return PIECES + "/" + name;
    }
}
