package io.millrace.coordination.link;

/**
 * Why a node cannot do its share.
 *
 * @param text follows the words "this node" or its name
 */
public record Trouble(Kind kind, String text) {
    public static final Trouble NO_ZOOKEEPER = new Trouble(Kind.ZOOKEEPER, "cannot reach ZooKeeper");
    static final Trouble FULL_DISK = new Trouble(Kind.FULL_DISK, "has a full disk");
    public static final Trouble HANGING_DISK = new Trouble(Kind.HANGING_DISK,
            "has a disk that does not finish a write");

    /** What fails. */
    public enum Kind {
        ZOOKEEPER, PEERS, BROKERS, FULL_DISK, HANGING_DISK
    }

    /** Whether an INSERT would hang, or store rows that no other node gets. Without ZooKeeper or room, it has an error of its own. */
    public boolean refusesInserts() {
        return kind == Kind.PEERS || kind == Kind.HANGING_DISK;
    }
}
