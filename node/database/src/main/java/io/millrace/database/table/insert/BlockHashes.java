package io.millrace.database.table.insert;

import io.millrace.coordination.log.BlockHash;
import io.millrace.values.hash.Hashing;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** What makes two blocks the same for one table. Pure. */
final class BlockHashes {
    private BlockHashes() {}

    /** Of INSERT: the given name, or the content of the rows as they came in. */
    static BlockHash ofInsert(String source, long blockNumber, String viewPath) {
        return of("insert:" + source + ":" + blockNumber + ":" + viewPath);
    }

    private static BlockHash of(String text) {
        byte[] hash = Hashing.algorithm("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        ByteBuffer digest = ByteBuffer.wrap(hash);
        return new BlockHash(digest.getLong(), digest.getLong());
    }
}
