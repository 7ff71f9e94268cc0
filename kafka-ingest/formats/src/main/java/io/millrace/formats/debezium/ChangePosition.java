package io.millrace.formats.debezium;

import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.text.JsonScan;
import java.math.BigInteger;
import java.nio.ByteBuffer;

/**
 * The position of one change among all changes of its source table. Positions are ordered by {@code timeMs}, {@code file}, {@code place}
 * and {@code offset}, in that order, and are stored as the version of a row. Versions of one row may be ordered
 * {@linkplain #writeVersion by offset} before the place.
 *
 * <p>The Kafka offset alone would order changes only while a key stays in its topic partition. The position in the source's log
 * ({@code place}) alone would not do either: it starts anew on another server, an incremental snapshot has none, and a transaction that was
 * open during a snapshot has an earlier one than the snapshot's rows. But the connector handles the changes of a row in their order, and
 * stamps each with its own clock, so that time comes first.
 *
 * @param timeMs when the connector saw the change, or else the timestamp of the Kafka message
 * @param file the number of MySQL's binary log file; 0 for other sources
 * @param place the position in the source's log, such as PostgreSQL's LSN; 0 if it is not known
 * @param offset the offset of the Kafka message
 * @param sourceTimeMs when the source committed the change; 0 for a row of a snapshot, whose position in the source's log says nothing
 *     about when the row was written
 */
public record ChangePosition(long timeMs, long file, long place, long offset,
        long sourceTimeMs) implements Comparable<ChangePosition> {
    /** The position that comes before every real change. It also stands for a position that was never set. */
    public static final ChangePosition START = new ChangePosition(0, 0, 0, 0, 0);

    /**
     * The index of the lowest of the four 64-bit words of a row's version number. This word takes no part in the order of changes. It holds
     * the source's commit time, shifted left by one bit, and above that the number of the source table. Its lowest bit is set in the row for a delete that carries the deleted row's last
     * values.
     */
    public static final int SOURCE_TIME_WORD = 0;
    public static final int OFFSET_WORD = 1;
    public static final int PLACE_WORD = 2;
    /**
     * The index of the highest 64-bit word of a row's version number. It holds the time at which the connector saw the change in its upper
     * bits, and the number of MySQL's binary log file in its lower 20 bits.
     */
    public static final int TIME_WORD = 3;
    static final int VERSION_BYTES = 32;
    static final long MAX_TIME_MS = (1L << 43) - 1;
    private static final int FILE_BITS = 20;
    static final long MAX_FILE = (1 << FILE_BITS) - 1;

    /** Set in {@link #PLACE_WORD} if that word has the offset, and {@link #OFFSET_WORD} the place. */
    private static final long BY_OFFSET = Long.MIN_VALUE;
    private static final int TABLE_SHIFT = 44;
    private static final long SOURCE_TIME_BITS = MAX_TIME_MS << 1;

    /** Decodes the position of a stored row from its value in the version column. */
    public static ChangePosition of(FixedBytesColumn versions, int row) {
        long top = versions.wordAt(row, TIME_WORD);
        long high = versions.wordAt(row, PLACE_WORD);
        long low = versions.wordAt(row, OFFSET_WORD);
        boolean isByOffset = isByOffset(versions, row);
        return new ChangePosition(top >>> FILE_BITS, top & MAX_FILE, isByOffset ? low : high,
                isByOffset ? high & ~BY_OFFSET : low,
                (versions.wordAt(row, SOURCE_TIME_WORD) & SOURCE_TIME_BITS) >>> 1);
    }

    public static boolean isByOffset(FixedBytesColumn versions, int row) {
        return (versions.wordAt(row, PLACE_WORD) & BY_OFFSET) != 0;
    }

    /** Returns the number that the source table of a stored row has in {@link SourceNotes#tables}, or 0. */
    public static int tableOf(FixedBytesColumn versions, int row) {
        return (int) (versions.wordAt(row, SOURCE_TIME_WORD) >>> TABLE_SHIFT);
    }

    @Override
    public int compareTo(ChangePosition other) {
        int order = Long.compare(timeMs, other.timeMs);
        order = order != 0 ? order : compareInLog(other);
        return order != 0 ? order : Long.compare(offset, other.offset);
    }

    public boolean isBefore(ChangePosition other) {
        return compareTo(other) < 0;
    }

    /**
     * Returns a position just before, or with {@code isEnd} just after, all rows that a snapshot has sent in the same millisecond as this
     * one. The offset is replaced by an extreme, because offsets cannot order the rows of several topic partitions.
     */
    public ChangePosition asBound(boolean isEnd) {
        return new ChangePosition(timeMs, file, place, isEnd ? Long.MAX_VALUE : 0, sourceTimeMs);
    }

    /**
     * Returns the position directly before this change, and after all earlier changes. The result has no commit time of the source, so
     * {@link #isSameInLog} and {@link #isEarlierInLog} never find a real change to be the same as the result, or earlier.
     */
    public ChangePosition justBefore() {
        return new ChangePosition(timeMs, file, place, offset - 1, 0);
    }

    private int compareInLog(ChangePosition other) {
        return file != other.file ? Long.compare(file, other.file) : Long.compare(place, other.place);
    }

    /**
     * Whether both changes are at the same point of the source database's log: the same LSN, or the same position in the same binary log
     * file. All rows of one snapshot are, so this tells whether two rows belong to the same snapshot.
     */
    public boolean hasPlaceOf(ChangePosition other) {
        return compareInLog(other) == 0;
    }

    /**
     * Whether the source made this change before the other one, regardless of when the connector sent them. The order of the commit times
     * must agree with the order in the source's log, which guards against a log that has started anew. The result is false if this change's
     * position in that log or its commit time is not known.
     */
    public boolean isEarlierInLog(ChangePosition other) {
        return isInLog() && compareInLog(other) < 0 && sourceTimeMs <= other.sourceTimeMs;
    }

    /**
     * Whether both changes have the same position in the source database's log and the same commit time, as when a restarted connector
     * sends one event twice.
     */
    public boolean isSameInLog(ChangePosition other) {
        return isInLog() && hasPlaceOf(other) && sourceTimeMs == other.sourceTimeMs;
    }

    /** Whether this change came before a TRUNCATE or is that one, also if the connector has sent it again since. */
    boolean isRemovedBy(ChangePosition truncate) {
        return compareTo(truncate) <= 0 || isEarlierInLog(truncate) || isSameInLog(truncate);
    }

    private boolean isInLog() {
        return place > 0 && sourceTimeMs > 0;
    }

    /**
     * Writes this position, as the number that orders the versions of a row, into the first 32 bytes of {@code out}. The bytes are
     * little-endian, as a UInt256 column stores them.
     *
     * @param table the number of the source table, or 0
     * @param isByOffset whether the offset counts before the place. In one topic partition that is the order of the commits, which the places
     *     of PostgreSQL are not: it writes an INSERT to its log before it waits for a DELETE of the same key
     */
    void writeVersion(byte[] out, int table, boolean isByOffset) {
        JsonScan.LONGS.set(out, SOURCE_TIME_WORD * Long.BYTES, (long) table << TABLE_SHIFT | sourceTimeMs << 1);
        JsonScan.LONGS.set(out, OFFSET_WORD * Long.BYTES, isByOffset ? place : offset);
        JsonScan.LONGS.set(out, PLACE_WORD * Long.BYTES, isByOffset ? BY_OFFSET | offset : place);
        JsonScan.LONGS.set(out, TIME_WORD * Long.BYTES, timeWord());
    }

    private long timeWord() {
        return timeMs << FILE_BITS | file;
    }

    /** Returns the SQL condition that selects the stored rows whose changes came before this position. */
    public String rowsBefore() {
        String storedPlace = masked(0, 0, -1, 0);
        return "(" + ChangeColumns.VERSION + " < " + number(timeWord(), place, offset, 0) + " OR "
                + masked(-1, BY_OFFSET, 0, 0) + " = " + number(timeWord(), BY_OFFSET, 0, 0) + " AND (" + storedPlace
                + " < " + number(0, 0, place, 0)
                + " OR " + storedPlace + " = " + number(0, 0, place, 0) + " AND " + ChangeColumns.VERSION + " < "
                + number(timeWord(), BY_OFFSET | offset, 0, 0) + "))";
    }

    /**
     * Returns the SQL condition that selects the stored rows which a snapshot lacks, if this position is the end of that snapshot. These
     * are the earlier rows that the snapshot has not sent itself.
     */
    String rowsBeforeSnapshot() {
        return rowsBefore() + " AND NOT " + rowsWithPlace();
    }

    /** The same for a source without places. A snapshot has sent those rows of any snapshot that came after the end of the previous one. */
    String rowsBeforeSnapshotFrom(long fromMs) {
        return rowsBefore() + " AND (" + streamedRows() + " OR " + rowsBeforeTime(fromMs) + ")";
    }

    /**
     * Returns the SQL condition that selects the rows which a snapshot had sent by the time {@code untilMs}. This position must be one of
     * that snapshot.
     */
    public String rowsOfSnapshotUntil(long untilMs) {
        return rowsBeforeTime(untilMs + 1) + " AND " + rowsWithPlace();
    }

    /** Returns the SQL condition that selects the stored rows which no snapshot has sent. */
    public static String streamedRows() {
        return masked(0, 0, 0, SOURCE_TIME_BITS) + " != 0";
    }

    /** Returns the SQL condition that selects the stored rows of the source table with this number. */
    public static String rowsOfTable(int table) {
        return masked(0, 0, 0, -1L << TABLE_SHIFT) + " = " + number(0, 0, 0, (long) table << TABLE_SHIFT);
    }

    public static String rowsBeforeTime(long timeMs) {
        return ChangeColumns.VERSION + " < " + number(timeMs << FILE_BITS, 0, 0, 0);
    }

    private String rowsWithPlace() {
        return "(" + masked(MAX_FILE, -1, 0, 0) + " = " + number(file, place, 0, 0) + " OR "
                + masked(MAX_FILE, BY_OFFSET, -1, 0) + " = " + number(file, BY_OFFSET, place, 0) + ")";
    }

    private static String masked(long... words) {
        return "bitAnd(" + ChangeColumns.VERSION + ", " + number(words) + ")";
    }

    /** @param words from the highest */
    private static String number(long... words) {
        ByteBuffer bytes = ByteBuffer.allocate(VERSION_BYTES);
        bytes.asLongBuffer().put(words);
        return "toUInt256('" + new BigInteger(1, bytes.array()) + "')";
    }

    /**
     * Returns the version for rows that were read from the source itself. It is above all changes that the connector has stamped by {@code timeMs},
     * and below all later ones. It has no time of the source, so such rows do not count as streamed.
     *
     * @param table the number of the source table, or 0
     */
    public static byte[] versionAfter(long timeMs, int table) {
        byte[] version = new byte[VERSION_BYTES];
        new ChangePosition(timeMs + 1, 0, 0, 0, 0).writeVersion(version, table, false);
        return version;
    }
}
