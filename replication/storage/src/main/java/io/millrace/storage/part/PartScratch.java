package io.millrace.storage.part;

/** Memory that one writing thread uses again from part to part. Owned by that thread. */
public final class PartScratch {
    private final ChunkEncoder encoder = new ChunkEncoder();
    private final GranuleRows rows = new GranuleRows();
    private final ByteWriter chunk = new ByteWriter(1 << 16);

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
