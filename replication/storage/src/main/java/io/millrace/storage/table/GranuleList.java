package io.millrace.storage.table;

import io.millrace.storage.cold.ReadAhead;
import io.millrace.storage.part.ChunkDecoder;
import io.millrace.storage.part.ChunkStarts;
import io.millrace.storage.part.ManifestColumn;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.PartReader;
import io.millrace.storage.part.TableColumn;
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
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The granules of a scan, numbered through all its parts. For any thread; valid while its snapshot is open. */
public final class GranuleList {
    /** Smaller chunks are decompressed whole, and then stay in the cache: ZSTD cannot stop before 128 KiB. */
    private static final int LARGE_CHUNK_BYTES = 192 << 10;
    /** For fewer, reading the index of the file does not pay. */
    private static final int MANY_GRANULES = 4;

    private final ReadRequest request;
    private final List<TableScan.Task> tasks;
    /** The number of each task's first granule, then the count. */
    private final int[] starts;
    private final ColdGranules cold;
    private final Queue<ChunkDecoder> spareDecoders = new ConcurrentLinkedQueue<>();
    private final Map<Thread, OpenedPaths> opened = new ConcurrentHashMap<>();
    /** By task and column. */
    private final Map<List<Integer>, Boolean> areSplit = new ConcurrentHashMap<>();

    GranuleList(ReadRequest request, List<TableScan.Task> tasks, ColdGranules cold) {
        this.request = request;
        this.tasks = tasks;
        this.starts = TableScan.Task.starts(tasks);
        this.cold = cold;
    }

    public int count() {
        return starts[tasks.size()];
    }

    private int taskOf(int number) {
        int found = Arrays.binarySearch(starts, number);
        return found >= 0 ? found : -found - 2;
    }

    private VisiblePart partOf(int number) {
        return tasks.get(taskOf(number)).part();
    }

    private int placeInPart(int number) {
        int task = taskOf(number);
        return tasks.get(task).granules()[number - starts[task]];
    }

    public int rowCount(int number) {
        return (int) Math.min(PartLayout.GRANULE_ROWS,
                partOf(number).fact().rowCount() - (long) placeInPart(number) * PartLayout.GRANULE_ROWS);
    }

    /** The size of the requested columns in memory, by the average of the part. */
    public long estimatedBytes(int number) {
        return estimatedBytes(number, _ -> false);
    }

    /** @param isReadByPath the JSON columns of which only some paths are read. They do not count in parts that have them split */
    public long estimatedBytes(int number, IntPredicate isReadByPath) {
        PartManifest manifest = partOf(number).manifest();
        long bytes = 0;
        for (int column = 0; column < request.columns().size(); column++) {
            ManifestColumn stored = manifest.column(request.columns().get(column).id());
            bytes += stored == null || isReadByPath.test(column) && isSplit(number, column) ? 0 : stored.sizeBytes();
        }
        return Math.ceilDiv(bytes, manifest.rowCount()) * rowCount(number);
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
        cold.before(number, request.columns().get(column), ReadAhead.WHOLE);
        return withReader(number, reader -> request.read(reader, request.columns().get(column), placeInPart(number)));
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
        if (tasks.stream().noneMatch(task -> hasLargeChunks(task, wanted))) {
            return Optional.empty();
        }
        List<ChunkStarts> byTask = tasks.stream()
                .map(task -> hasLargeChunks(task, wanted) ? task.part().stored().chunkStarts(wanted.id())
                        : ChunkStarts.NONE)
                .toList();
        return Optional.of(number -> withReader(number, reader -> {
            cold.before(number, wanted, ReadAhead.WHOLE);
            Column lengths = reader.readLengths(placeInPart(number), byTask.get(taskOf(number)));
            return lengths != null ? lengths : lengthsOf(request.read(reader, wanted, placeInPart(number)));
        }));
    }

    private static boolean hasLargeChunks(TableScan.Task task, TableColumn column) {
        PartManifest manifest = task.part().manifest();
        ManifestColumn stored = manifest.column(column.id());
        return task.granules().length >= MANY_GRANULES && stored != null && column.isCurrentIn(manifest)
                && stored.encodedBytes() / manifest.granuleCount() >= LARGE_CHUNK_BYTES;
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

    /** Tests by its number whether a granule may have an integer. It may if its part lacks the column, or has it in an older type. */
    public IntPredicate search(int column, long value) {
        List<IntPredicate> byTask = IntStream.range(0, tasks.size())
                .mapToObj(task -> search(task, request.columns().get(column), value))
                .toList();
        return number -> byTask.get(taskOf(number)).test(placeInPart(number));
    }

    private IntPredicate search(int task, TableColumn column, long value) {
        VisiblePart part = tasks.get(task).part();
        IntConsumer beforeRead = cold.isEmpty() ? _ -> {}
                : granule -> cold.before(starts[task] + Arrays.binarySearch(tasks.get(task).granules(), granule),
                        column,
                        ReadAhead.WHOLE);
        return column.isCurrentIn(part.manifest()) ? part.stored().search(column.id(), value, beforeRead) : _ -> true;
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
