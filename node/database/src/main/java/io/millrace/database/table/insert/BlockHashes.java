package io.millrace.database.table.insert;

import io.millrace.coordination.log.BlockHash;
import io.millrace.values.hash.Hashing;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Computes the block hashes by which a table recognises a repeated insert. Stateless and thread-safe. */
final class BlockHashes {
    private BlockHashes() {}

    /**
     * Returns the hash of one block of an INSERT, for the table that the block reaches through the chain of materialized views
     * {@code viewPath}.
     *
     * @param source identifies the data: the user's deduplication token, or else the content of the rows as they came in
     */
    static BlockHash ofInsert(String source, long blockNumber, String viewPath) {
        return of("insert:" + source + ":" + blockNumber + ":" + viewPath);
    }

    private static BlockHash of(String text) {
        byte[] hash = Hashing.algorithm("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        ByteBuffer digest = ByteBuffer.wrap(hash);
        return new BlockHash(digest.getLong(), digest.getLong());
    }
}
