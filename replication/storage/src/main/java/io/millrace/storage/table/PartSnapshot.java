package io.millrace.storage.table;

import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.log.PartFact;
import io.millrace.storage.cold.ReadAhead;
import io.millrace.storage.part.BoundsTree;
import io.millrace.storage.part.ChunkDecoder;
import io.millrace.storage.part.TableColumn;
import io.millrace.values.column.Column;
import io.millrace.values.type.DataType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The visible parts at one moment, kept readable until closed. Safe for use by many threads; closed once. */
public final class PartSnapshot implements AutoCloseable {
    private final PartSet set;
    private final List<PartFact> absent;
    private final MutationList mutations;
    private final Queue<ReadAhead> readAheads = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isClosed = new AtomicBoolean();

    PartSnapshot(PartSet set, List<PartFact> absent, MutationList mutations) {
        this.set = set;
        this.absent = absent;
        this.mutations = mutations;
    }

    /** The mutations of the same moment. With a later list, a query could miss rows that have just gone to another shard. */
    public MutationList mutations() {
        return mutations;
    }

    /** Equal for two snapshots of a table only if neither its parts nor its mutations have changed in between. It keeps no part readable. */
    public Object version() {
        return List.of(set.identity(), mutations);
    }

    /** Another snapshot of these parts; close it too. */
    PartSnapshot with(MutationList later) {
        set.retain();
        return new PartSnapshot(set, absent, later);
    }

    /** Another snapshot of the same; close it too. */
    public PartSnapshot share() {
        return with(mutations);
    }

    /** The bounds of a column in each of the {@link #parts}, by their statistics. Empty if none has any. */
    public Optional<BoundsTree> bounds(TableColumn column) {
        ChunkDecoder decoder = new ChunkDecoder();
        return set.bounds(column, column.type(), part -> part.stored().statistics().bounds(column, decoder));
    }

    /**
     * The same for a column that is not stored, and has one value in a part.
     *
     * @param value gives one row, and the same whenever it is called for this name
     */
    public Optional<BoundsTree> bounds(String name, DataType type, Function<PartFact, Column> value) {
        return set.bounds(name, type, part -> value.apply(part.fact()));
    }

    /** By table partition, then block number. */
    public List<VisiblePart> parts() {
        return set.parts();
    }

    /** The parts of the set whose rows it lacks, although they are not merely on their way: see {@link PartIndex#absent}. */
    public List<PartFact> absent() {
        return absent;
    }

    /** Another snapshot, of some of these parts; close it too. */
    public PartSnapshot only(Predicate<VisiblePart> which) {
        return new PartSnapshot(new PartSet(set.parts().stream().filter(which).toList()), absent, mutations);
    }

    /** Another snapshot, which also has the parts of a table with the same layout and other table partitions; close it too. */
    public PartSnapshot plus(PartSnapshot other) {
        List<VisiblePart> all = Stream.concat(parts().stream(), other.parts().stream())
                .sorted(Comparator.comparing(part -> part.fact().tablePartition()))
                .toList();
        return new PartSnapshot(new PartSet(all), Stream.concat(absent.stream(), other.absent.stream()).toList(),
                mutations);
    }

    /** Without reading anything. */
    public long rowCount() {
        return set.parts().stream().mapToLong(p -> p.fact().rowCount()).sum();
    }

    public long sizeBytes() {
        return set.parts().stream().mapToLong(p -> p.fact().sizeBytes()).sum();
    }

    /** Empty if parts are absent. */
    public Optional<Long> wholeRowCount() {
        return absent.isEmpty() ? Optional.of(rowCount()) : Optional.empty();
    }

    /** One scan of all parts. */
    public TableScan scan(ReadRequest request) {
        return scans(request, 1).getFirst();
    }

    /** At most {@code parallelism} scans of about equal size (at least one), each for one thread. */
    public List<TableScan> scans(ReadRequest request, int parallelism) {
        List<TableScan.Task> tasks = new ArrayList<>();
        int total = 0;
        for (VisiblePart part : request.pruner().parts(this)) {
            int[] granules = request.pruner().granules(part);
            if (granules.length > 0) {
                tasks.add(new TableScan.Task(part, granules));
                total += granules.length;
            }
        }
        int share = Math.max(1, (total + Math.max(1, parallelism) - 1) / Math.max(1, parallelism));
        List<TableScan> scans = new ArrayList<>();
        List<TableScan.Task> mine = new ArrayList<>();
        int room = share;
        for (TableScan.Task task : tasks) {
            int from = 0;
            while (from < task.granules().length) {
                int end = Math.min(task.granules().length, from + room);
                mine.add(new TableScan.Task(task.part(), Arrays.copyOfRange(task.granules(), from, end)));
                room -= end - from;
                from = end;
                if (room == 0) {
                    scans.add(scanOf(request, List.copyOf(mine)));
                    mine.clear();
                    room = share;
                }
            }
        }
        if (!mine.isEmpty() || scans.isEmpty()) {
            scans.add(scanOf(request, List.copyOf(mine)));
        }
        return scans;
    }

    private TableScan scanOf(ReadRequest request, List<TableScan.Task> tasks) {
        return new TableScan(request, tasks, new ColdGranules(this, tasks, 1));
    }

    /** Makes this snapshot close the read-ahead when it is closed. */
    public ReadAhead closing(ReadAhead ahead) {
        readAheads.add(ahead);
        return ahead;
    }

    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            readAheads.forEach(ReadAhead::close);
            set.release();
        }
    }
}
