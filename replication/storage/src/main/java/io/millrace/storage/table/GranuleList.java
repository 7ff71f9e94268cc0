package io.millrace.storage.table;

import io.millrace.storage.cold.ReadAhead;
import io.millrace.storage.part.ChunkDecoder;
import io.millrace.storage.part.ManifestColumn;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.PartReader;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.part.TextChunk;
import io.millrace.storage.store.GranuleOutcomes;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.StringInput;
import io.millrace.values.type.dynamic.PathSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The granules of a scan, numbered through all its parts. For any thread; valid while its snapshot is open. */
public final class GranuleList {
    private final ReadRequest request;
    private final List<TableScan.Task> tasks;
    /** The number of each task's first granule, then the count. */
    private final int[] starts;
    /** By task; 0 until it is known. Threads that race set the same. */
    private final int[] rowBytes;
    private final ColdGranules cold;
    private final Queue<ChunkDecoder> spareDecoders = new ConcurrentLinkedQueue<>();
    private final Map<Thread, OpenedPaths> opened = new ConcurrentHashMap<>();
    /** By task and column. */
    private final Map<List<Integer>, Boolean> areSplit = new ConcurrentHashMap<>();

    GranuleList(ReadRequest request, List<TableScan.Task> tasks, ColdGranules cold) {
        this.request = request;
        this.tasks = tasks;
        this.starts = TableScan.Task.starts(tasks);
        this.rowBytes = new int[tasks.size()];
        this.cold = cold;
    }

    public int count() {
        return starts[tasks.size()];
    }

    private int taskOf(int number) {
        if (number < starts[1]) {
            return 0;
        }
        int found = Arrays.binarySearch(starts, number);
        return found >= 0 ? found : -found - 2;
    }

    public VisiblePart partOf(int number) {
        return tasks.get(taskOf(number)).part();
    }

    public int placeInPart(int number) {
        int task = taskOf(number);
        return tasks.get(task).granules()[number - starts[task]];
    }

    public int rowCount(int number) {
        return (int) Math.min(PartLayout.GRANULE_ROWS,
                partOf(number).fact().rowCount() - (long) placeInPart(number) * PartLayout.GRANULE_ROWS);
    }

    /** The size of the requested columns in memory, by the average of the part. */
    public long estimatedBytes(int number) {
        int task = taskOf(number);
        if (rowBytes[task] == 0) {
            rowBytes[task] = Math.clamp(rowBytes(number, _ -> false), 0, Integer.MAX_VALUE);
        }
        return (long) rowBytes[task] * rowCount(number);
    }

    /** @param isReadByPath the JSON columns of which only some paths are read. They do not count in parts that have them split */
    public long estimatedBytes(int number, IntPredicate isReadByPath) {
        return rowBytes(number, isReadByPath) * rowCount(number);
    }

    private long rowBytes(int number, IntPredicate isReadByPath) {
        PartManifest manifest = partOf(number).manifest();
        long bytes = 0;
        for (int column = 0; column < request.columns().size(); column++) {
            ManifestColumn stored = manifest.column(request.columns().get(column).id());
            bytes += stored == null || isReadByPath.test(column) && isSplit(number, column) ? 0 : stored.sizeBytes();
        }
        return Math.ceilDiv(bytes, manifest.rowCount());
    }

    private boolean isSplit(int number, int column) {
        TableColumn wanted = request.columns().get(column);
        List<Integer> key = List.of(taskOf(number), column);
        Boolean isSplit = areSplit.get(key);
        if (isSplit == null) {
            isSplit = wanted.isCurrentIn(partOf(number).manifest()) && partOf(number).stored().startsSplit(wanted.id());
            areSplit.put(key, isSplit);
        }
        return isSplit;
    }

    /** A JSON column, to be read path by path. Only the calling thread may use the result. */
    public PathSource readPaths(int number, int column) {
        TableColumn wanted = request.columns().get(column);
        return opened.computeIfAbsent(Thread.currentThread(), _ -> new OpenedPaths())
                .of(number, column, decoder -> wanted.isCurrentIn(partOf(number).manifest())
                        ? partOf(number).stored()
                                .newReader(decoder)
                                .readPaths(wanted.id(), placeInPart(number),
                                        stream -> cold.before(number, wanted, stream))
                        : PathSource.of(read(number, column)));
    }

    /** Says that these columns of a granule are about to be read. They are only asked for if some part is cold. */
    public void expect(int number, Supplier<IntStream> columns) {
        if (!cold.isEmpty()) {
            cold.before(number, columns.get().mapToObj(request.columns()::get).toList());
        }
    }

    /** @param column its place in the request */
    public Column read(int number, int column) {
        return read(number, request.columns().get(column));
    }

    /** @param wanted any column of the table */
    public Column read(int number, TableColumn wanted) {
        cold.before(number, wanted, ReadAhead.WHOLE);
        return withReader(number, reader -> request.read(reader, wanted, placeInPart(number)));
    }

    /** Some rows of what {@link #readCoded} gives. They are places in the granule, and ascend. */
    public Column readRows(int number, int column, int[] rows) {
        TableColumn wanted = request.columns().get(column);
        cold.before(number, wanted, ReadAhead.WHOLE);
        return withReader(number, reader -> request.readRows(reader, wanted, placeInPart(number), rows));
    }

    /** As {@link #read}, but plain strings may keep the dictionary that they were written with. */
    public Column readCoded(int number, int column) {
        TableColumn wanted = request.columns().get(column);
        if (!wanted.isCurrentIn(partOf(number).manifest())) {
            return read(number, column);
        }
        cold.before(number, wanted, ReadAhead.WHOLE);
        return withReader(number, reader -> reader.readCoded(wanted.id(), placeInPart(number)));
    }

    /** Reads the lengths of a column of plain strings, by the granule's number; empty unless that is quicker than reading the strings. */
    public Optional<IntFunction<Column>> lengths(int column) {
        TableColumn wanted = request.columns().get(column);
        if (tasks.stream().noneMatch(task -> hasLargeChunks(task.part().manifest(), wanted))) {
            return Optional.empty();
        }
        return Optional.of(number -> {
            if (!wanted.isCurrentIn(partOf(number).manifest())) {
                return lengthsOf(read(number, column));
            }
            cold.before(number, wanted, ReadAhead.WHOLE);
            return withReader(number, reader -> reader.readLengths(wanted.id(), placeInPart(number)));
        });
    }

    private static boolean hasLargeChunks(PartManifest part, TableColumn column) {
        ManifestColumn stored = part.column(column.id());
        return stored != null && stored.encodedBytes() / part.granuleCount() >= TextChunk.MIN_BYTES;
    }

    private static Column lengthsOf(Column strings) {
        int[] lengths = new int[strings.rowCount()];
        Arrays.setAll(lengths, StringInput.of(strings)::length);
        return new IntColumn(lengths, 0, lengths.length);
    }

    private Column withReader(int number, Function<PartReader, Column> read) {
        ChunkDecoder decoder = Objects.requireNonNullElseGet(spareDecoders.poll(), ChunkDecoder::new);
        Column values = read.apply(partOf(number).stored().newReader(decoder));
        spareDecoders.add(decoder);
        return values;
    }

    /** Whether a granule may have an integer. It may if its part lacks the column, or has it in an older type. */
    public boolean mayContain(int number, int column, long value) {
        TableColumn wanted = request.columns().get(column);
        VisiblePart part = partOf(number);
        if (!wanted.isCurrentIn(part.manifest())) {
            return true;
        }
        cold.before(number, wanted, ReadAhead.WHOLE);
        return part.stored().newReader().mayContain(wanted.id(), placeInPart(number), value);
    }

    /**
     * What the parts know of a condition.
     *
     * @param condition says all on which the outcome for a row depends, but for which columns it reads
     */
    public Outcomes outcomesOf(String condition, List<Integer> columns) {
        List<TableColumn> read = columns.stream().map(request.columns()::get).toList();
        StringBuilder whole = new StringBuilder(condition);
        read.forEach(column -> whole.append(' ').append(column.id()));
        String key = whole.toString();
        Outcomes outcomes = new Outcomes();
        for (int task = 0; task < tasks.size(); task++) {
            VisiblePart part = tasks.get(task).part();
            // Parts of one granule may be very many, and are soon merged. A default may change.
            if (part.fact().rowCount() > PartLayout.GRANULE_ROWS
                    && read.stream().allMatch(column -> column.isCurrentIn(part.manifest()))) {
                outcomes.byTask[task] = part.stored().outcomesOf(key);
            }
        }
        return outcomes;
    }

    /** As {@link GranuleOutcomes}, by the numbers of the scan. */
    public final class Outcomes {
        private final @Nullable GranuleOutcomes[] byTask = new GranuleOutcomes[tasks.size()];

        public boolean hasNoRow(int number) {
            GranuleOutcomes known = byTask[taskOf(number)];
            return known != null && known.hasNoRow(placeInPart(number));
        }

        public boolean hasRow(int number) {
            GranuleOutcomes known = byTask[taskOf(number)];
            return known != null && known.hasRow(placeInPart(number));
        }

        public void note(int number, boolean hasRow) {
            GranuleOutcomes known = byTask[taskOf(number)];
            if (known != null) {
                known.note(placeInPart(number), hasRow);
            }
        }
    }

    /** The greatest or the least value of each granule; empty unless all parts know them. */
    public Optional<Column> bounds(int column, boolean isGreatest) {
        TableColumn wanted = request.columns().get(column);
        ColumnBuilder all = wanted.type().newBuilder(count());
        for (TableScan.Task task : tasks) {
            Column bounds = wanted.boundsIn(task.part().manifest(), isGreatest);
            if (bounds == null) {
                return Optional.empty();
            }
            for (int granule : task.granules()) {
                all.appendFrom(bounds, granule);
            }
        }
        return Optional.of(all.build());
    }
}
