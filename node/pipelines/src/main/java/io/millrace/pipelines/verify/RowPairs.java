package io.millrace.pipelines.verify;

import io.millrace.formats.debezium.ChangeColumns;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.pipelines.source.SourceConnection;
import io.millrace.values.column.Append;
import io.millrace.values.column.Cells;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.type.Block;
import io.millrace.values.type.TypeTraits;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** What a mirror and its source have for some keys, read in that order. Immutable. */
final class RowPairs {

    private static final int NONE = -1;
    private static final int MOST_EXAMPLE_CHARS = 300;
    /** PostgreSQL moves values out of a row of about 2,000 bytes. Numbers take less room in the mirror. */
    private static final long LARGE_ROW_BYTES = 1000;

    private final ComparedColumns columns;
    private final Block keys;
    private final Block stored;
    private final SourceRows source;
    /** For each key, its row in {@link #stored}, which may be a delete marker, and its row in {@link #source}. */
    private final int[] storedAt;
    private final int[] sourceAt;
    /** For each compared column after the key, the rows of the source with another value than their stored rows. */
    private final List<BitSet> differing = new ArrayList<>();

    RowPairs(TablePair pair, SourceConnection connection, ComparedColumns columns, Block keys) {
        this.columns = columns;
        this.keys = keys;
        this.stored = pair.stored().latest(columns, keys);
        this.source = pair.lookUp(connection, columns, keys);
        this.storedAt = columns.match(keys, stored);
        this.sourceAt = columns.match(keys, source.block());
        int[] matches = columns.match(source.block(), stored);
        for (int column = columns.keyCount(); column < columns.source().size(); column++) {
            differing.add(source.differing(column, stored, matches));
        }
    }

    /** @param latest a result of {@link MirrorReads#latest} */
    static boolean isDeleted(Block latest, int row) {
        return Cells.integer(latest.columns().getLast(), row, false) != 0;
    }

    /** Returns the version of each key in a result of {@link MirrorReads#latest}, or 0 if it has none. */
    static FixedBytesColumn versionsOf(Block latest, int[] rows) {
        ColumnBuilder versions = ChangeColumns.field(ChangeColumns.VERSION).type().newBuilder(rows.length);
        for (int row : rows) {
            if (row == NONE) {
                versions.appendDefault();
            } else {
                versions.appendFrom(latest.column(ChangeColumns.VERSION), row);
            }
        }
        return (FixedBytesColumn) versions.build();
    }

    FixedBytesColumn versions() {
        return versionsOf(stored, storedAt);
    }

    private boolean isStored(int key) {
        return storedAt[key] != NONE && !isDeleted(stored, storedAt[key]);
    }

    private boolean isInSource(int key) {
        return sourceAt[key] != NONE;
    }

    boolean differs(int key) {
        return isStored(key) != isInSource(key)
                || (isStored(key) && differing.stream().anyMatch(rows -> rows.get(sourceAt[key])));
    }

    /** Whether the rows differ in a value that PostgreSQL may keep outside its row. An update leaves that out, and the mirror keeps its own. */
    boolean differsInLargeValue(int key) {
        return isStored(key) && isInSource(key)
                && source.block().slice(sourceAt[key], sourceAt[key] + 1).sizeBytes() >= LARGE_ROW_BYTES
                && IntStream.range(0, differing.size())
                        .anyMatch(i -> differing.get(i).get(sourceAt[key])
                                && columns.source().get(columns.keyCount() + i).number() > 0
                                && TypeTraits.plain(columns.stored().get(columns.keyCount() + i).type())
                                        .shape()
                                        .widthBytes() == 0);
    }

    int count() {
        return keys.rowCount();
    }

    /** Returns the column that cannot hold the source's value for this key. */
    Optional<String> unfitColumn(int key) {
        return isInSource(key)
                ? source.unfitColumn(sourceAt[key]).stream().mapToObj(i -> columns.source().get(i).name()).findFirst()
                : Optional.empty();
    }

    /** @param which keys that differ */
    RowFindings findings(int[] which) {
        int[] inBoth = IntStream.of(which).filter(key -> isStored(key) && isInSource(key)).toArray();
        return new RowFindings(IntStream.of(which).filter(key -> !isStored(key)).count(),
                IntStream.of(which).filter(key -> !isInSource(key)).count(), inBoth.length, 0, 0,
                IntStream.range(0, differing.size())
                        .filter(i -> IntStream.of(inBoth).anyMatch(key -> differing.get(i).get(sourceAt[key])))
                        .mapToObj(i -> columns.source().get(columns.keyCount() + i).name())
                        .toList(),
                IntStream.of(which)
                        .limit(RowFindings.MOST_EXAMPLES)
                        .mapToObj(key -> columns.exampleOf(keys, key))
                        .map(text -> text.length() <= MOST_EXAMPLE_CHARS ? text
                                : text.substring(0, MOST_EXAMPLE_CHARS) + "…")
                        .toList());
    }

    /** Returns the rows that make some keys equal. A value that was not read from the source is the stored one, or else the type's default. */
    Block repairOf(int[] which, byte[] version) {
        BlockBuilder rows = new BlockBuilder(stored.schema(), which.length);
        int valueCount = columns.stored().size();
        for (int key : which) {
            for (int column = 0; column < valueCount; column++) {
                if (column < columns.keyCount()) {
                    rows.column(column).appendFrom(keys.column(column), key);
                } else if (isInSource(key) && column < columns.source().size()
                        && !source.isUnsendable(column, sourceAt[key])) {
                    rows.column(column).appendFrom(source.block().column(column), sourceAt[key]);
                } else if (isInSource(key) && isStored(key)) {
                    rows.column(column).appendFrom(stored.column(column), storedAt[key]);
                } else {
                    rows.column(column).appendDefault();
                }
            }
            Append.bytes(rows.column(valueCount), version, 0, version.length);
            Append.bits(rows.column(valueCount + 1), isInSource(key) ? 0 : 1);
        }
        return rows.build();
    }
}
