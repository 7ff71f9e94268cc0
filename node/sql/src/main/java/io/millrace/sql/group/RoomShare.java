package io.millrace.sql.group;

import io.millrace.sql.spill.Room;

/**
 * What one exchange holds of a room. The exchanges of one aggregation share a room, so that together they leave memory for its tasks. Owned
 * by the thread that runs the query.
 */
final class RoomShare {
    private final Room room;
    private final int shareCount;
    private long heldBytes;

    RoomShare(Room room, int shareCount) {
        this.room = room;
        this.shareCount = shareCount;
    }

    boolean canSpill() {
        return room.canSpill();
    }

    /** Its equal part of {@link Room#limitBytes}. It may hold more while others hold less. */
    long fairBytes() {
        return room.limitBytes() / shareCount;
    }

    /** See {@link Room#tryHold}. */
    boolean tryHold(long totalBytes) {
        boolean isHeld = room.tryHold(room.heldBytes() - heldBytes + totalBytes);
        heldBytes = isHeld ? totalBytes : heldBytes;
        return isHeld;
    }

    /** See {@link Room#hold}. */
    void hold(long totalBytes) {
        room.hold(room.heldBytes() - heldBytes + totalBytes);
        heldBytes = totalBytes;
    }
}
