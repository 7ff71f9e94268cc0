package io.millrace.database.table.remote;

import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.codec.StoredAs;
import io.millrace.storage.part.BinaryCodec;
import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBytes;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** A replica's reply: {@link Stale} alone, or {@link Opened}, any {@link Rows} and {@link End}, with {@link Progress} in between. */
sealed interface FragmentReply {
    int VERSION = 1;
    int ROWS_TAG = 3;
    /** Rows are written and read by hand, so that their bytes are not copied once more. */
    BinaryCodec<Status> STATUS = BinaryCodec
            .of(Status.class, new StoredAs<>(UUID.class, UuidBits.class,
                    id -> new UuidBits(id.getMostSignificantBits(), id.getLeastSignificantBits()),
                    bits -> new UUID(bits.high(), bits.low())))
            .withVersion(VERSION);

    sealed interface Status extends FragmentReply {}

    record UuidBits(long high, long low) {}

    /**
     * The replica does not answer, because it lacks rows.
     *
     * @param missingRows how many, as far as it knows; {@link Long#MAX_VALUE} if it does not
     */
    @Stored(tag = 1)
    record Stale(String reason, long missingRows) implements Status {}

    /**
     * The snapshots are taken (step 3).
     *
     * @param placements of the tables whose logs were applied to their ends
     * @param shards     the names of all shards that the replica knew afterwards
     * @param notices    for the client, such as what the answer lacks
     */
    @Stored(tag = 2)
    record Opened(Map<UUID, PlacementMark> placements, List<String> shards,
            List<String> notices) implements Status {
        public Opened {
            placements = Map.copyOf(placements);
            shards = List.copyOf(shards);
            notices = List.copyOf(notices);
        }

        /** Whether both have seen the same moves of the tables that both have read. */
        boolean agreesWith(Opened other) {
            return !mayRepeatRowsOf(other) && !other.mayRepeatRowsOf(this) && !mayHaveMissedMoveOf(other)
                    && placements.entrySet()
                            .stream()
                            .allMatch(own -> other.placements.getOrDefault(own.getKey(), own.getValue())
                                    .moves() == own.getValue().moves());
        }

        /**
        * Whether each has read a table that the other has not, and those differ in their moves. One name has probably gone from one table to the
        * other between the snapshots, as in a REBUILD, and rows have moved too.
        */
        boolean mayHaveMissedMoveOf(Opened other) {
            Set<Long> own = movesOfTablesUnknownTo(other);
            Set<Long> theirs = other.movesOfTablesUnknownTo(this);
            return !own.isEmpty() && !theirs.isEmpty() && !own.equals(theirs);
        }

        private Set<Long> movesOfTablesUnknownTo(Opened other) {
            return placements.entrySet()
                    .stream()
                    .filter(mark -> !other.placements.containsKey(mark.getKey()))
                    .map(mark -> mark.getValue().moves())
                    .collect(Collectors.toSet());
        }

        /** Whether this replica answers without the log of a table that the other knows as reprocessed. It may have missed the swap. */
        boolean mayRepeatRowsOf(Opened other) {
            return !notices.isEmpty() && other.placements.entrySet()
                    .stream()
                    .anyMatch(mark -> mark.getValue().version() == PlacementMark.REPROCESSED
                            && !placements.containsKey(mark.getKey()));
        }
    }

    /** The version of a placement's znode, and its count of moves. */
    record PlacementMark(int version, long moves) {
        static final PlacementMark NONE = new PlacementMark(-1, 0);
        /** In place of the version, if REPROCESS may have put rows into other shards. Only that of an enforced placement is compared. */
        static final int REPROCESSED = -2;
    }

    record Rows(List<Column> columns) implements FragmentReply {
        long sizeBytes() {
            return columns.stream().mapToLong(Column::sizeBytes).sum();
        }
    }

    /** Since the fragment began. */
    @Stored(tag = 4)
    record Progress(long readRows, long readBytes, long expectedRows) implements Status {
        static final Progress NONE = new Progress(0, 0, 0);

        Progress atLeast(Progress other) {
            return new Progress(Math.max(readRows, other.readRows), Math.max(readBytes, other.readBytes),
                    Math.max(expectedRows, other.expectedRows));
        }

        Progress plus(Progress other) {
            // An endless table expects the largest number.
            return new Progress(readRows + other.readRows, readBytes + other.readBytes,
                    expectedRows + Math.min(other.expectedRows, Long.MAX_VALUE - expectedRows));
        }
    }

    @Stored(tag = 5)
    record End(Progress progress, List<String> notices) implements Status {
        public End {
            notices = List.copyOf(notices);
        }
    }

    default byte[] encode() {
        return switch (this) {
            case Status status -> STATUS.encode(status);
            case Rows rows -> {
                byte[] columns = ColumnBytes.encode(rows.columns());
                ByteWriter out = new ByteWriter(2 + columns.length);
                out.u8(VERSION);
                out.u8(ROWS_TAG);
                out.raw(columns, 0, columns.length);
                yield out.copyBytes();
            }
        };
    }

    static FragmentReply decode(byte[] message) {
        return requireVersion(message).u8() == ROWS_TAG ? new Rows(ColumnBytes.decode(message, 2, message.length - 2))
                : STATUS.decode(message);
    }

    /** For a message of either side. Returns a reader of the rest. */
    static ByteReader requireVersion(byte[] message) {
        ByteReader in = new ByteReader(message);
        int version = in.u8();
        if (version != VERSION) {
            throw new UserException(ErrorCode.UNKNOWN_FORMAT_VERSION, "Another node passes queries on in version "
                    + version + ", and this one in version " + VERSION + ". Run the same release on both");
        }
        return in;
    }
}
