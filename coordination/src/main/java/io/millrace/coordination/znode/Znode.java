package io.millrace.coordination.znode;

import java.util.Objects;

/**
 * A znode as read.
 *
 * @param text           the value
 * @param version        how often it was written since its creation
 * @param writtenTxn     the number of the transaction that last wrote it; orders writes over the whole tree
 * @param writtenAtMs    when it was last written, by the clock of the service; no commit depends on it
 * @param ephemeralOwner the session that it ends with; 0 if persistent
 * @param children       of the same moment
 */
public record Znode(String text, int version, long writtenTxn, long writtenAtMs, long ephemeralOwner,
        ChildCounts children) {
    public Znode {
        Objects.requireNonNull(text, "text");
        Objects.requireNonNull(children, "children");
    }

    /**
     * The version that a write leaves. It has 32 bits, so it turns negative after 13 years of five writes a second. ZooKeeper goes on
     * counting, and skips only {@link Znodes#ANY_VERSION}.
     */
    public static int versionAfter(int version) {
        return version + 1 == Znodes.ANY_VERSION ? 0 : version + 1;
    }
}
