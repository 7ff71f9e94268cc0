package io.millrace.clustertests.oracle;

import io.millrace.clustertests.sql.SqlClient;
import io.millrace.clustertests.sql.TabSeparatedReader;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/** Compares a table, as one node has it, with a producer's record. Used once. */
public final class TableComparison {
    private static final int SHOWN = 20;

    private final ProducerRecordBook registry;
    private final List<BitSet> seen = new ArrayList<>();
    private final List<BitSet> repeated = new ArrayList<>();
    private final Set<Long> unknownSeen = new HashSet<>();
    private final List<String> findings = new ArrayList<>();
    private long rowCount;
    private long duplicateCount;
    private long corruptCount;
    private long strangerCount;
    private long lostCount;
    private long unknownCount;

    private TableComparison(ProducerRecordBook registry) {
        this.registry = registry;
        for (int i = 0; i < registry.partitions(); i++) {
            seen.add(new BitSet());
            repeated.add(new BitSet());
        }
    }

    /** Which columns of the table hold what. */
    public record Columns(String partition, String offset, String sequence, String body) {}

    /** Reads the whole table. */
    public static TableComparison of(SqlClient sql, String table, Columns columns, ProducerRecordBook registry)
            throws IOException, InterruptedException {
        String query = "SELECT " + columns.partition() + ", " + columns.offset() + ", " + columns.sequence()
                + (columns.body().isEmpty() ? "" : ", " + columns.body()) + " FROM " + table + " FORMAT TabSeparated";
        try (InputStream in = sql.open(query)) {
            return of(in, !columns.body().isEmpty(), registry);
        }
    }

    /** Compares rows of partition, offset, sequence number and perhaps body, as TabSeparated. */
    static TableComparison of(InputStream rows, boolean hasBody, ProducerRecordBook registry) throws IOException {
        TableComparison comparison = new TableComparison(registry);
        comparison.read(new TabSeparatedReader(rows), hasBody);
        comparison.findLost();
        return comparison;
    }

    private void read(TabSeparatedReader rows, boolean hasBody) throws IOException {
        CRC32C crc = new CRC32C();
        while (rows.hasNext()) {
            int partition = Math.toIntExact(rows.nextNumber(false));
            long offset = rows.nextNumber(false);
            long sequence = rows.nextNumber(!hasBody);
            rowCount++;
            boolean isKnown = partition < registry.partitions() && registry.sequence(partition, offset) >= 0;
            if (!isKnown && registry.mayBe(partition, sequence) && unknownSeen.add(sequence)) {
                unknownCount++;
            } else if (!isKnown) {
                strangerCount++;
                note("stranger", partition, offset, "sequence=" + sequence);
            } else if (seen.get(partition).get((int) offset)) {
                duplicateCount++;
                repeated.get(partition).set((int) offset);
                note("duplicate", partition, offset, "sequence=" + sequence);
            } else {
                seen.get(partition).set((int) offset);
            }
            boolean isCorrupt = isKnown && registry.sequence(partition, offset) != sequence;
            if (hasBody) {
                rows.next(true);
                crc.reset();
                crc.update(rows.bytes(), 0, rows.length());
                isCorrupt |= isKnown && (int) crc.getValue() != registry.crc(partition, offset);
            }
            if (isCorrupt) {
                corruptCount++;
                note("corrupt", partition, offset,
                        "sequence=" + sequence + " expected=" + registry.sequence(partition, offset));
            }
        }
    }

    private void findLost() {
        for (int partition = 0; partition < registry.partitions(); partition++) {
            long end = registry.endOffset(partition);
            for (int offset = seen.get(partition).nextClearBit(0); offset < end; offset = seen.get(partition)
                    .nextClearBit(offset + 1)) {
                if (registry.sequence(partition, offset) >= 0) {
                    lostCount++;
                    note("lost-write", partition, offset, "sequence=" + registry.sequence(partition, offset));
                }
            }
        }
    }

    private void note(String what, int partition, long offset, String more) {
        if (findings.size() < SHOWN) {
            findings.add(what + " partition=" + partition + " offset=" + offset + " " + more);
        }
    }

    /** Rows of messages whose sending had an unknown outcome. */
    public long unknownCount() {
        return unknownCount;
    }

    public long rowCount() {
        return rowCount;
    }

    /** Nothing is wrong that rows which are still to come would not mend. */
    public boolean isOnlyBehind() {
        return duplicateCount + corruptCount + strangerCount == 0;
    }

    public boolean isEqual() {
        return lostCount + duplicateCount + corruptCount + strangerCount == 0;
    }

    /** Equal, except that each message from these offsets on may be there twice. */
    public boolean isEqualButRepeatedFrom(List<Long> offsets) {
        long allowedCount = IntStream.range(0, offsets.size())
                .mapToLong(partition -> repeated.get(partition)
                        .stream()
                        .filter(offset -> offset >= offsets.get(partition))
                        .count())
                .sum();
        return lostCount + corruptCount + strangerCount == 0 && duplicateCount == allowedCount;
    }

    @Override
    public String toString() {
        return rowCount + " rows, " + lostCount + " lost-write, " + duplicateCount + " duplicate, " + corruptCount
                + " corrupt, "
                + strangerCount + " strangers" + (findings.isEmpty() ? "" : "; first: " + String.join("; ", findings));
    }
}
