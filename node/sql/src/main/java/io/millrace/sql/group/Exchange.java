package io.millrace.sql.group;

import io.millrace.sql.spill.SpillFile;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.Workers;
import io.millrace.values.allowance.Allowance;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Steps 2 to 4: takes what the ranges gave, in their order, and then gives tables of whole groups. Owned by the query's thread. */
final class Exchange implements AutoCloseable {
    /** Tables cannot be spilled. So all partitions' tables, and a table being finished, each get only this fraction of the room. */
    private static final int TABLE_PART = 4;
    /** Less than this part of the room is not worth spilling. */
    private static final int SPILL_PART = 16;

    private final GroupBy groupBy;
    private final Thresholds thresholds;
    private final QueryContext context;
    private final RoomShare room;
    private final List<Partition> partitions = new ArrayList<>();
    private final List<Partial> waiting = new ArrayList<>();
    private GroupTable front;
    private long waitingBytes;
    private long tableBytes;
    private long absorbAtBytes;
    /** Guarded by this, since tasks ask for it. */
    private @Nullable SpillFile file;
    private boolean hasSpilled;

    Exchange(GroupBy groupBy, Thresholds thresholds, RoomShare room, QueryContext context) {
        this.groupBy = groupBy;
        this.thresholds = thresholds;
        this.context = context;
        this.room = room;
        this.front = new GroupTable(groupBy);
        absorbAfter(thresholds.absorbBytes());
    }

    void add(Partial partial) {
        context.allowance().nextBatch();
        if (partial.starts() != null) {
            handOnFront();
            enqueue(partial);
        } else {
            front.add(partial.piece());
            if (!groupBy.keys().isEmpty()
                    && (front.size() > thresholds.frontGroups() || front.sizeBytes() > thresholds.frontBytes())) {
                handOnFront();
            }
        }
        if (waitingBytes >= absorbAtBytes && !tryAbsorb()) {
            absorbAfter(waitingBytes);
        }
        context.allowance().nextBatch(); // from here on, the room counts the memory that the front table has requested
        if (!room.tryHold(sizeBytes())) {
            if (waitingBytes > room.fairBytes() / SPILL_PART && !tryAbsorb()) {
                spill();
            }
            room.hold(sizeBytes());
        }
    }

    /**
     * For an input that all goes into the front table, however large that grows.
     *
     * @param addsGroups if not, rows of new groups are left out
     * @return how many groups there are
     */
    int addToFront(GroupPiece piece, boolean addsGroups) {
        Allowance.leaving(_ -> 0, () -> {
            if (addsGroups) {
                front.add(piece);
            } else {
                front.addKnown(piece);
            }
            return front;
        });
        room.hold(sizeBytes());
        return front.size();
    }

    /** A room that cannot spill throws instead of refusing, so the next attempt must come before it is full. */
    private void absorbAfter(long moreBytes) {
        absorbAtBytes = waitingBytes
                + (room.canSpill() ? moreBytes : Math.min(moreBytes, (room.fairBytes() - sizeBytes()) / TABLE_PART));
    }

    private long sizeBytes() {
        return front.sizeBytes() + tableBytes + waitingBytes;
    }

    private void handOnFront() {
        if (front.size() > 0) {
            GroupPiece piece = front.toPiece();
            front = new GroupTable(groupBy);
            enqueue(Partial.scattered(piece, groupBy, 0, thresholds.partitionBits()));
        }
    }

    private void enqueue(Partial partial) {
        while (partitions.size() < thresholds.partitionCount()) {
            partitions.add(new Partition(groupBy, partitions.size(), thresholds.partitionBits()));
        }
        waiting.add(partial);
        waitingBytes += partial.sizeBytes();
    }

    /** Step 3: one partition of middling size shows whether the waiting pieces would shrink. */
    private boolean tryAbsorb() {
        if (hasSpilled) {
            return false;
        }
        long[] inputBytes = partitions.stream().mapToLong(partition -> partition.inputBytes(waiting)).toArray();
        List<Integer> fed = IntStream.range(0, inputBytes.length)
                .filter(p -> inputBytes[p] > 0)
                .boxed()
                .sorted(Comparator.comparingLong(p -> inputBytes[p]))
                .toList();
        if (fed.isEmpty()) {
            return false;
        }
        int probed = fed.get(fed.size() / 2);
        Partition probe = partitions.get(probed);
        long before = probe.tableBytes();
        probe.absorb(waiting);
        long growth = probe.tableBytes() - before;
        tableBytes += growth;
        if (growth > inputBytes[probed] / 2 || (room.canSpill()
                && tableBytes + growth * fed.size() > room.fairBytes() / TABLE_PART)) {
            return false;
        }
        context.workers().forEach(partitions.size(), p -> partitions.get(p).absorb(waiting));
        tableBytes = partitions.stream().mapToLong(Partition::tableBytes).sum();
        forgetWaiting();
        absorbAfter(Math.max(thresholds.absorbBytes(), tableBytes));
        return true;
    }

    private void spill() {
        hasSpilled = true;
        SpillFile out = file();
        context.workers().forEach(partitions.size(), p -> partitions.get(p).spill(waiting, out));
        forgetWaiting();
    }

    private synchronized SpillFile file() {
        if (file == null) {
            file = SpillFile.open(context);
        }
        return file;
    }

    private void forgetWaiting() {
        waiting.clear();
        waitingBytes = 0;
        partitions.forEach(Partition::forgetWaiting);
    }

    /**
     * Ends the input. The caller closes the results before this exchange.
     *
     * @param ending what a task makes of a table, which has at least one group
     */
    <T> Workers.Results<T> finish(Function<GroupTable, T> ending, ToLongFunction<T> sizeBytes) {
        if (partitions.isEmpty()) {
            List<GroupTable> tables = front.size() == 0 ? List.of() : List.of(front);
            return context.workers().inOrder(tables, table -> () -> ending.apply(table), sizeBytes);
        }
        handOnFront();
        if (hasSpilled) {
            spill(); // memory is short, and the operators above need some
        }
        room.hold(sizeBytes());
        long mostBytes = hasSpilled ? Math.max(thresholds.leastTableBytes(), room.fairBytes() / TABLE_PART)
                : Long.MAX_VALUE;
        return new FinalStep<>(partitions, waiting, mostBytes, this::file, context.workers(), ending, sizeBytes);
    }

    /** Idempotent. */
    @Override
    public synchronized void close() {
        front = new GroupTable(groupBy);
        partitions.clear();
        waiting.clear();
        room.hold(0);
        if (file != null) {
            file.close();
        }
    }
}
