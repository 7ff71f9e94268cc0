package io.millrace.formats.debezium;

import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.text.JsonScan;
import java.math.BigInteger;
import java.nio.ByteBuffer;

/**
 * Where a change stands among those of its table. The first four components order it, and make its version.
 *
 * <p>The offset alone would do only while a key stays in its topic partition. The place in the log alone would not do either: it starts
 * anew on another server, an incremental snapshot has none, and a transaction that was open during a snapshot has an earlier one than the
 * snapshot's rows. But the connector handles the changes of a row in their order, and stamps each with its own clock.
 *
 * @param timeMs       when the connector saw it, or else the timestamp of its message
 * @param file         the number of MySQL's binary log; otherwise 0
 * @param place        in the source's log; 0 if it is not known
 * @param sourceTimeMs when the source committed it; 0 for a row of a snapshot, whose place says nothing about when it was written
 */
public record ChangePosition(long timeMs, long file, long place, long offset,
        long sourceTimeMs) implements Comparable<ChangePosition> {
    /** Before every change. */
    public static final ChangePosition START = new ChangePosition(0, 0, 0, 0, 0);

    /** The words of a version, from the lowest. The first orders nothing: it has twice the source's time, and a bit for markers. */
    public static final int SOURCE_TIME_WORD = 0;
    public static final int OFFSET_WORD = 1;
    public static final int PLACE_WORD = 2;
    /** The time, and below it the file. */
    public static final int TIME_WORD = 3;
    static final int VERSION_BYTES = 32;
    static final long MAX_TIME_MS = (1L << 43) - 1;
    private static final int FILE_BITS = 20;
    static final long MAX_FILE = (1 << FILE_BITS) - 1;

    /** Of a stored row. */
    public static ChangePosition of(FixedBytesColumn versions, int row) {
        long top = versions.wordAt(row, TIME_WORD);
        return new ChangePosition(top >>> FILE_BITS, top & MAX_FILE, versions.wordAt(row, PLACE_WORD),
                versions.wordAt(row, OFFSET_WORD), versions.wordAt(row, SOURCE_TIME_WORD) >>> 1);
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

    /** Before or after all rows that a snapshot has sent in this millisecond. Offsets do not order those of several topic partitions. */
    public ChangePosition asBound(boolean isEnd) {
        return new ChangePosition(timeMs, file, place, isEnd ? Long.MAX_VALUE : 0, sourceTimeMs);
    }

    /** After all earlier changes. It has no time of the source, so it is no event in the log. */
    public ChangePosition justBefore() {
        return new ChangePosition(timeMs, file, place, offset - 1, 0);
    }

    private int compareInLog(ChangePosition other) {
        return file != other.file ? Long.compare(file, other.file) : Long.compare(place, other.place);
    }

    /** All rows of one snapshot have the same place. */
    public boolean hasPlaceOf(ChangePosition other) {
        return compareInLog(other) == 0;
    }

    /** Whether the source made it earlier, whenever it was sent. The time guards against a log that has started anew. */
    public boolean isEarlierInLog(ChangePosition other) {
        return isInLog() && compareInLog(other) < 0 && sourceTimeMs <= other.sourceTimeMs;
    }

    /** Whether both are sends of one event of the source. */
    public boolean isSameInLog(ChangePosition other) {
        return isInLog() && hasPlaceOf(other) && sourceTimeMs == other.sourceTimeMs;
    }

    private boolean isInLog() {
        return place > 0 && sourceTimeMs > 0;
    }

    /** Little-endian, as a UInt256 is stored. */
    void writeVersion(byte[] out) {
        JsonScan.LONGS.set(out, SOURCE_TIME_WORD * Long.BYTES, sourceTimeMs << 1);
        JsonScan.LONGS.set(out, OFFSET_WORD * Long.BYTES, offset);
        JsonScan.LONGS.set(out, PLACE_WORD * Long.BYTES, place);
        JsonScan.LONGS.set(out, TIME_WORD * Long.BYTES, timeMs << FILE_BITS | file);
    }

    /** The SQL condition for the rows of earlier changes. */
    public String rowsBefore() {
        return ChangeColumns.VERSION + " < " + number(timeMs << FILE_BITS | file, place, offset);
    }

    /** For the end of a snapshot: the SQL condition for the earlier rows that are not the snapshot's. */
    public String rowsBeforeSnapshot() {
        return rowsBefore() + " AND NOT " + rowsWithPlace();
    }

    /** The same for the snapshot's own rows up to this time. */
    public String rowsOfSnapshotUntil(long untilMs) {
        return new ChangePosition(untilMs + 1, 0, 0, 0, 0).rowsBefore() + " AND " + rowsWithPlace();
    }

    private String rowsWithPlace() {
        return "bitAnd(" + ChangeColumns.VERSION + ", " + number(MAX_FILE, Long.MAX_VALUE, 0) + ") = "
                + number(file, place, 0);
    }

    private static String number(long timeWord, long placeWord, long offsetWord) {
        return "toUInt256('" + new BigInteger(
                ByteBuffer.allocate(VERSION_BYTES).putLong(timeWord).putLong(placeWord).putLong(offsetWord).array())
                + "')";
    }
}
