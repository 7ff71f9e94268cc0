package io.millrace.database.table.index;

import io.millrace.sql.bulk.KeyIndex;
import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import io.millrace.storage.part.PartLayout;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.LongColumnBuilder;
import io.millrace.values.column.RecentStrings;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.StringInput;
import io.millrace.values.hash.XxHash;
import io.millrace.values.type.DataType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * {@code bloom_filter(rate)}: a filter of whole values or array elements, sized for the distinct ones.
 *
 * @param elementTypes plain
 * @param rate         of false positives
 */
record BloomIndex(List<DataType> elementTypes, double rate) implements IndexType<List<BloomBits>> {

    private static final int MAX_DISTINCT = 1 << 20;
    private static final int MAX_HASHES = 20;

    @Override
    public Collector newCollector() {
        List<KeyIndex> distinct = elementTypes.stream().map(_ -> new KeyIndex(List.of(NumberType.UINT64))).toList();
        return new Collector() {
            @Override
            public boolean add(List<Column> values) {
                for (int i = 0; i < values.size(); i++) {
                    LongColumn hashes = fewerHashes(SummaryColumns.elements(values.get(i)));
                    distinct.get(i).add(new Column[] {hashes}, hashes.rowCount());
                }
                return distinct.stream().allMatch(hashes -> hashes.size() <= MAX_DISTINCT);
            }

            @Override
            public void write(ByteWriter out) {
                distinct.forEach(hashes -> filterOf((LongColumn) hashes.keys()[0]).write(out));
            }
        };
    }

    /** With half of the bits set, each hash function halves the false positives. */
    private BloomBits filterOf(LongColumn hashes) {
        int hashCount = Math.clamp(-Math.getExponent(rate), 1, MAX_HASHES);
        BloomBits filter = BloomBits.empty(hashCount,
                8 + (int) (hashes.rowCount() / StrictMath.log(2) * hashCount / 8));
        for (int row = 0; row < hashes.rowCount(); row++) {
            filter.add(hashes.valueAt(row));
        }
        return filter;
    }

    /** As {@link #hashes}, but most repetitions of short strings are left out. */
    private static LongColumn fewerHashes(Column values) {
        if (!(values instanceof StringColumn)) {
            return new LongColumn(hashes(values), 0, values.rowCount());
        }
        StringInput strings = StringInput.of(values);
        RecentStrings recent = new RecentStrings(values.rowCount());
        LongColumnBuilder hashes = new LongColumnBuilder(Math.min(values.rowCount(), PartLayout.GRANULE_ROWS));
        for (int row = 0; row < values.rowCount(); row++) {
            if (!recent.isRepeated(strings.bytes(), strings.start(row), strings.length(row))) {
                hashes.append(hashOf(strings, row));
            }
        }
        return hashes.build();
    }

    private static long hashOf(StringInput strings, int row) {
        return XxHash.hash64(strings.bytes(), strings.start(row), TextPiece.unpaddedLength(strings, row));
    }

    /** Values that may compare as equal get one hash: both zeros, all NaNs, and strings with and without padding. */
    private static long[] hashes(Column values) {
        long[] hashes = new long[Allowance.arrayLength(values.rowCount(), Long.BYTES)];
        if (values instanceof FloatColumn floats) {
            Arrays.setAll(hashes, row -> Double.doubleToLongBits(floats.valueAt(row) + 0.0));
        } else if (values instanceof DoubleColumn doubles) {
            Arrays.setAll(hashes, row -> Double.doubleToLongBits(doubles.valueAt(row) + 0.0));
        } else if (values instanceof StringColumn || values instanceof FixedBytesColumn) {
            StringInput bytes = StringInput.of(values);
            Arrays.setAll(hashes, row -> hashOf(bytes, row));
        } else {
            Arrays.setAll(hashes, row -> Cells.integer(values, row, false));
        }
        return hashes;
    }

    @Override
    public List<BloomBits> read(ByteReader in) {
        return BloomBits.read(elementTypes.size(), in);
    }

    @Override
    public Optional<Predicate<List<BloomBits>>> probe(Goal goal, IndexedExpressions indexed) {
        return ValueSearch.of(goal, indexed)
                .stream()
                .filter(search -> search.match() == ValueSearch.Match.WHOLE)
                .flatMap(search -> probe(search, indexed.context().serverZone()).stream())
                .reduce(Predicate::and);
    }

    private Optional<Predicate<List<BloomBits>>> probe(ValueSearch search, ZoneId zone) {
        DataType stored = elementTypes.get(search.position());
        boolean areStrings = StringType.isStringLike(stored) && StringType.isStringLike(search.type());
        return search.valuesAs(areStrings ? search.type() : stored, zone)
                .map(BloomIndex::hashes)
                .map(hashes -> filters -> search
                        .maySucceed(row -> filters.get(search.position()).mayContain(hashes[row])));
    }
}
