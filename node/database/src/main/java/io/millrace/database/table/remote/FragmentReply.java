package io.millrace.database.table.remote;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBytes;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** What a replica says: {@link Stale} alone, or {@link Opened}, any {@link Rows} and {@link End}, with {@link Progress} in between. */
sealed interface FragmentReply {
    int VERSION = 1;

    /**
     * The replica does not answer, because it lacks rows.
     *
     * @param missingRows how many, as far as it knows; {@link Long#MAX_VALUE} if it does not
     */
    record Stale(String reason, long missingRows) implements FragmentReply {}

    /**
     * The snapshots are taken (step 3).
     *
     * @param placements of the tables whose logs were applied to their ends
     * @param shards     the names of all shards that the replica knew afterwards
     * @param notices    for the client, such as what the answer lacks
     */
    record Opened(Map<UUID, PlacementMark> placements, List<String> shards,
            List<String> notices) implements FragmentReply {
        public Opened {
            placements = Map.copyOf(placements);
            shards = List.copyOf(shards);
            notices = List.copyOf(notices);
        }

        /** Whether both have seen the same moves of the tables that both have read. */
        boolean agreesWith(Opened other) {
            return placements.entrySet()
                    .stream()
                    .allMatch(own -> other.placements.getOrDefault(own.getKey(), own.getValue())
                            .moves() == own.getValue().moves());
        }
    }

    /** The version of a placement's znode, and its count of moves. */
    record PlacementMark(int version, long moves) {
        static final PlacementMark NONE = new PlacementMark(-1, 0);
    }

    record Rows(List<Column> columns) implements FragmentReply {
        long sizeBytes() {
            return columns.stream().mapToLong(Column::sizeBytes).sum();
        }
    }

    /** Since the fragment began. */
    record Progress(long readRows, long readBytes, long expectedRows) implements FragmentReply {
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

    record End(Progress progress, List<String> notices) implements FragmentReply {
        public End {
            notices = List.copyOf(notices);
        }
    }

    default byte[] encode() {
        ByteWriter out = begin(64);
        switch (this) {
            case Stale stale -> {
                out.u8(1);
                out.text(stale.reason());
                out.i64(stale.missingRows());
            }
            case Opened opened -> {
                out.u8(2);
                out.i32(opened.placements().size());
                new TreeMap<>(opened.placements()).forEach((table, mark) -> {
                    out.i64(table.getMostSignificantBits());
                    out.i64(table.getLeastSignificantBits());
                    out.i32(mark.version());
                    out.i64(mark.moves());
                });
                texts(out, opened.shards());
                texts(out, opened.notices());
            }
            case Rows rows -> {
                out.u8(3);
                byte[] columns = ColumnBytes.encode(rows.columns());
                out.raw(columns, 0, columns.length);
            }
            case Progress progress -> {
                out.u8(4);
                progress(out, progress);
            }
            case End end -> {
                out.u8(5);
                progress(out, end.progress());
                texts(out, end.notices());
            }
        }
        return out.copyBytes();
    }

    static FragmentReply decode(byte[] message) {
        ByteReader in = begin(message);
        int kind = in.u8();
        if (kind == 3) {
            return new Rows(ColumnBytes.decode(message, message.length - in.remaining(), in.remaining()));
        }
        FragmentReply reply = switch (kind) {
            case 1 -> new Stale(in.text(), in.i64());
            case 2 -> new Opened(placements(in), texts(in), texts(in));
            case 4 -> progress(in);
            case 5 -> new End(progress(in), texts(in));
            default -> throw new CorruptionException("a fragment's reply is of the unknown kind " + kind);
        };
        in.expectEnd();
        return reply;
    }

    /** A message of either side, with its version. */
    static ByteWriter begin(int expectedBytes) {
        ByteWriter out = new ByteWriter(expectedBytes);
        out.u8(VERSION);
        return out;
    }

    static ByteReader begin(byte[] message) {
        ByteReader in = new ByteReader(message);
        int version = in.u8();
        if (version != VERSION) {
            throw new UserException(ErrorCode.UNKNOWN_FORMAT_VERSION, "Another node passes queries on in version "
                    + version + ", and this one in version " + VERSION + ". Run the same release on both");
        }
        return in;
    }

    static void flag(ByteWriter out, boolean value) {
        out.u8(value ? 1 : 0);
    }

    private static void progress(ByteWriter out, Progress progress) {
        out.i64(progress.readRows());
        out.i64(progress.readBytes());
        out.i64(progress.expectedRows());
    }

    private static Progress progress(ByteReader in) {
        return new Progress(in.i64(), in.i64(), in.i64());
    }

    private static void texts(ByteWriter out, List<String> texts) {
        out.i32(texts.size());
        texts.forEach(out::text);
    }

    private static List<String> texts(ByteReader in) {
        List<String> texts = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            texts.add(in.text());
        }
        return texts;
    }

    private static Map<UUID, PlacementMark> placements(ByteReader in) {
        Map<UUID, PlacementMark> marks = new HashMap<>();
        for (int left = in.count(); left > 0; left--) {
            marks.put(new UUID(in.i64(), in.i64()), new PlacementMark(in.i32(), in.i64()));
        }
        return marks;
    }
}
