package io.millrace.storage.part;

import io.millrace.values.allowance.Allowance;

/** Memory that one writing thread uses again from part to part. Owned by that thread. */
public final class PartScratch {
    private final ChunkEncoder encoder = new ChunkEncoder();
    private final GranuleRows rows = new GranuleRows();
    private final ByteWriter chunk = new ByteWriter(1 << 16);
    private boolean splitsJson;
    private boolean splitsText;
    private Allowance pieceMemory = Allowance.unlimited();

    /** Whether the next parts may store the paths of JSON columns apart. At first they may not, as in a projection. */
    public void splitJson(boolean isAllowed) {
        splitsJson = isAllowed;
    }

    boolean splitsJson() {
        return splitsJson;
    }

    /** Whether the next parts may have {@link TextChunk}s, which need format level 8. At first they may not. */
    public void splitText(boolean isAllowed) {
        splitsText = isAllowed;
    }

    boolean splitsText() {
        return splitsText;
    }

    /** The next parts' projections get smaller pieces when this allowance runs out. Closing it frees what a failed write held. */
    public void holdPiecesIn(Allowance memory) {
        pieceMemory = memory;
    }

    Allowance pieceMemory() {
        return pieceMemory;
    }

    ChunkEncoder encoder() {
        return encoder;
    }

    GranuleRows rows() {
        return rows;
    }

    ByteWriter chunk() {
        return chunk;
    }
}
