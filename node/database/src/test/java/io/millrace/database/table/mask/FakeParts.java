package io.millrace.database.table.mask;

import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.LongColumn;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The parts of a ReplacingMergeTree in memory, with one key column. All parts form one group. Owned by the test's thread. */
final class FakeParts implements KeyedParts {
    static final int GRANULE = PartLayout.GRANULE_ROWS;

    private static final Schema NO_VERSION = new Schema(List.of());
    private static final Schema VERSION = new Schema(List.of(new Field("version", NumberType.INT64)));

    /** The parts that the table has now, in the order of the table. */
    final List<VisiblePart> parts = new ArrayList<>();
    /** One element for each granule whose keys were read. */
    final List<Read> reads = new ArrayList<>();
    private final Map<PartId, List<Row>> rowsByPart = new HashMap<>();
    private final boolean hasVersions;

    record Row(long key, long version, boolean isDeleted) {}

    record Read(VisiblePart part, int granule, boolean wantsVersion) {}

    FakeParts(boolean hasVersions) {
        this.hasVersions = hasVersions;
    }

    static List<Row> keys(long from, long endExclusive, long version) {
        return LongStream.range(from, endExclusive).mapToObj(key -> new Row(key, version, false)).toList();
    }

    /** Makes a part that is not in the table yet. A level above 0 promises that no key is there twice. */
    VisiblePart newPart(int level, List<Row> rows) {
        PartId id = new PartId(0, rowsByPart.size());
        rowsByPart.put(id, rows.stream().sorted(Comparator.comparingLong(Row::key)).toList());
        return new VisiblePart(null,
                new PartFact(id, "all", rows.size(), 1, new ContentChecksum(0, 0), "", level, 1, 1, 0, List.of()), "",
                0);
    }

    VisiblePart insert(List<Row> rows) {
        parts.add(newPart(0, rows));
        return parts.getLast();
    }

    /** Replaces neighbouring parts by one that has the best row of each key. */
    VisiblePart merge(int from, int endExclusive) {
        List<VisiblePart> sources = parts.subList(from, endExclusive);
        Map<Long, Row> best = new HashMap<>();
        sources.forEach(part -> rowsOf(part)
                .forEach(row -> best.merge(row.key(), row, (old, later) -> replaces(later, old) ? later : old)));
        sources.clear();
        parts.add(from, newPart(1, List.copyOf(best.values())));
        return parts.get(from);
    }

    List<Row> rowsOf(VisiblePart part) {
        return rowsByPart.get(part.partId());
    }

    private boolean replaces(Row later, Row earlier) {
        return !hasVersions || later.version() >= earlier.version();
    }

    /** Computes the numbers of the rows that FINAL must show of each part, without masks. */
    List<List<Integer>> expectedRows() {
        record Place(int position, int number, Row row) {}
        Map<Long, Place> best = new TreeMap<>();
        List<List<Integer>> shown = new ArrayList<>();
        for (int position = 0; position < parts.size(); position++) {
            shown.add(new ArrayList<>());
            List<Row> rows = rowsOf(parts.get(position));
            for (int number = 0; number < rows.size(); number++) {
                best.merge(rows.get(number).key(), new Place(position, number, rows.get(number)),
                        (old, later) -> replaces(later.row(), old.row()) ? later : old);
            }
        }
        best.values()
                .stream()
                .filter(place -> !place.row().isDeleted())
                .forEach(place -> shown.get(place.position()).add(place.number()));
        return shown;
    }

    /** Returns the numbers of the rows that the masks show of each part. */
    List<List<Integer>> shownRows(TableMasks masks) {
        List<List<Integer>> shown = new ArrayList<>();
        for (VisiblePart part : parts) {
            shown.add(new ArrayList<>());
            for (int granule = 0; granule < granuleCount(part); granule++) {
                int count = masks.shownCount(part, granule);
                for (int row : masks.of(part).hiddenCount(granule) == 0 ? IntStream.range(0, count).toArray()
                        : masks.of(part).shownRows(granule, count)) {
                    shown.getLast().add(granule * GRANULE + row);
                }
            }
        }
        return shown;
    }

    @Override
    public List<List<VisiblePart>> groups() {
        return List.of(List.copyOf(parts));
    }

    @Override
    public KeyedBlock marks(VisiblePart part) {
        return block(Stream.concat(granules(part).map(List::getFirst), Stream.of(rowsOf(part).getLast())).toList(),
                false);
    }

    @Override
    public IntFunction<KeyedBlock> keys(VisiblePart part, int[] granules, boolean wantsVersion) {
        return number -> {
            reads.add(new Read(part, granules[number], wantsVersion));
            return block(granule(part, granules[number]), wantsVersion && hasVersions);
        };
    }

    @Override
    public Optional<Column> greatestVersions(VisiblePart part) {
        return !hasVersions ? Optional.empty()
                : Optional.of(column(
                        granules(part).mapToLong(rows -> rows.stream().mapToLong(Row::version).max().orElseThrow())));
    }

    @Override
    public Optional<IntFunction<ByteColumn>> deleted(VisiblePart part) {
        return Optional.of(granule -> {
            List<Row> rows = granule(part, granule);
            byte[] flags = new byte[rows.size()];
            for (int row = 0; row < flags.length; row++) {
                flags[row] = (byte) (rows.get(row).isDeleted() ? 1 : 0);
            }
            return new ByteColumn(flags, 0, flags.length);
        });
    }

    private static int granuleCount(VisiblePart part) {
        return PartLayout.granuleCount(part.fact().rowCount());
    }

    private Stream<List<Row>> granules(VisiblePart part) {
        return IntStream.range(0, granuleCount(part)).mapToObj(granule -> granule(part, granule));
    }

    private List<Row> granule(VisiblePart part, int granule) {
        List<Row> rows = rowsOf(part);
        return rows.subList(granule * GRANULE, Math.min(rows.size(), (granule + 1) * GRANULE));
    }

    private static KeyedBlock block(List<Row> rows, boolean withVersion) {
        return new KeyedBlock(
                withVersion ? new Block(VERSION, List.of(column(rows.stream().mapToLong(Row::version))), rows.size())
                        : new Block(NO_VERSION, List.of(), rows.size()),
                new SortKey(List.of("key"), List.of(NumberType.INT64),
                        List.of(column(rows.stream().mapToLong(Row::key)))));
    }

    private static Column column(LongStream values) {
        long[] all = values.toArray();
        return new LongColumn(all, 0, all.length);
    }
}
