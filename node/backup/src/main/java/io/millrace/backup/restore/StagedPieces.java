package io.millrace.backup.restore;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogCodec;
import java.util.ArrayList;
import java.util.List;

/** Cuts definitions into batches that fit into a znode each. Pure. */
final class StagedPieces {
    /** An entry escapes the text once more, and ZooKeeper takes 1 MiB. */
    static final int PIECE_BYTES = 256 << 10;

    private StagedPieces() {}

    /** At least one batch. A definition that is larger than the limit gets a batch of its own. */
    static List<Catalog> of(Catalog all, int pieceBytes) {
        List<Catalog> pieces = new ArrayList<>();
        Catalog piece = Catalog.NOTHING;
        long sizeBytes = 0;
        for (Catalog one : all.singly().toList()) {
            int ownBytes = CatalogCodec.encode(one).length;
            if (sizeBytes > 0 && sizeBytes + ownBytes > pieceBytes) {
                pieces.add(piece);
                piece = Catalog.NOTHING;
                sizeBytes = 0;
            }
            piece = piece.plus(one);
            sizeBytes += ownBytes;
        }
        pieces.add(piece);
        return pieces;
    }
}
