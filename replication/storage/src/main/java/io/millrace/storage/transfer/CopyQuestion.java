package io.millrace.storage.transfer;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** Does this replica hold all rows of these blocks? Both bounds are included. */
public record CopyQuestion(UUID table, String replica, long firstBlock, long lastBlock) {
    /** Without the replica's name. */
    static final int FIXED_BYTES = 32;

    byte[] encode() {
        byte[] name = Frames.utf8(replica);
        return ByteBuffer.allocate(FIXED_BYTES + name.length)
                .putLong(table.getMostSignificantBits())
                .putLong(table.getLeastSignificantBits())
                .putLong(firstBlock)
                .putLong(lastBlock)
                .put(name)
                .array();
    }

    static CopyQuestion decode(ByteBuffer in) {
        UUID table = new UUID(in.getLong(), in.getLong());
        long firstBlock = in.getLong();
        long lastBlock = in.getLong();
        return new CopyQuestion(table, StandardCharsets.UTF_8.decode(in).toString(), firstBlock, lastBlock);
    }
}
