package io.millrace.sql.group;

import io.millrace.sql.spill.SpillFile;
import io.millrace.values.allowance.Allowance;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The groups whose hashes start with the same bits. Its input is, in this order: what its table has absorbed, what was spilled, and its
 * slices of the pieces that still wait. Owned by one thread at a time.
 */
final class Partition {
    private static final int EXTENT_BYTES = 1 << 20;
    private static final int SPLIT_BITS = 4;
    /** The remaining bits of a hash are left for the hash tables. */
    private static final int MAX_USED_BITS = 32;

    /** @param rest partitions with the groups for which the table had no room */
    record Finished(GroupTable table, List<Partition> rest) {}

    private final GroupBy groupBy;
    private final int number;
    private final int usedBits;
    private final List<SpilledPiece> spilled = new ArrayList<>();
    private @Nullable GroupTable table;
    /** Of the waiting pieces. */
    private int takenCount;

    Partition(GroupBy groupBy, int number, int usedBits) {
        this.groupBy = groupBy;
        this.number = number;
        this.usedBits = usedBits;
    }

    boolean hasTable() {
        return table != null;
    }

    long tableBytes() {
        return table == null ? 0 : table.sizeBytes();
    }

    /** About the size of its slices that are not yet in the table. */
    long inputBytes(List<Partial> waiting) {
        long bytes = 0;
        for (Partial partial : untaken(waiting)) {
            bytes += partial.piece().sizeBytes() * partial.rowCount(number) / partial.piece().rowCount();
        }
        return bytes;
    }

    private List<Partial> untaken(List<Partial> waiting) {
        return waiting.subList(takenCount, waiting.size());
    }

    private List<GroupPiece> slices(List<Partial> waiting) {
        List<GroupPiece> slices = new ArrayList<>();
        for (Partial partial : untaken(waiting)) {
            if (partial.rowCount(number) > 0) {
                slices.add(partial.slice(number));
            }
        }
        return slices;
    }

    /** Only while nothing is spilled. */
    void absorb(List<Partial> waiting) {
        for (GroupPiece slice : slices(waiting)) {
            if (table == null) {
                table = new GroupTable(groupBy);
            }
            table.add(slice);
        }
        takenCount = waiting.size();
    }

    void spill(List<Partial> waiting, SpillFile file) {
        List<GroupPiece.Rows> run = new ArrayList<>();
        long runBytes = 0;
        for (GroupPiece slice : slices(waiting)) {
            GroupPiece.Rows rows = Allowance.leaving(_ -> 0, slice::written);
            if (!run.isEmpty() && (runBytes >= EXTENT_BYTES || !rows.form().equals(run.getFirst().form()))) {
                write(run, file);
                runBytes = 0;
            }
            run.add(rows);
            runBytes += rows.sizeBytes();
        }
        if (!run.isEmpty()) {
            write(run, file);
        }
    }

    private void write(List<GroupPiece.Rows> run, SpillFile file) {
        spilled.add(Allowance.leaving(_ -> 0, () -> SpilledPiece.write(GroupPiece.Rows.concat(run), file)));
        run.clear();
    }

    /** The list of waiting pieces has been emptied. */
    void forgetWaiting() {
        takenCount = 0;
    }

    /**
     * Step 4. It can be repeated unless the partition {@link #hasTable}.
     *
     * @param mostBytes a larger table takes no more groups; without a limit while pieces wait
     * @param file for their rows; asked only then
     */
    Finished finish(List<Partial> waiting, int expectedGroups, long mostBytes, Supplier<SpillFile> file) {
        GroupTable groups = table != null ? table : new GroupTable(groupBy, expectedGroups);
        table = null;
        Overflow overflow = new Overflow(file);
        Consumer<GroupPiece> take = piece -> {
            if (groups.size() == 0 || usedBits + SPLIT_BITS > MAX_USED_BITS || groups.countedBytes() <= mostBytes) {
                groups.addInTask(piece);
            } else {
                overflow.add(groups.addKnown(piece));
            }
        };
        spilled.forEach(rows -> take.accept(rows.read()));
        slices(waiting).forEach(take);
        overflow.flush();
        return new Finished(groups, overflow.parts);
    }

    /** Splits rows into smaller partitions on disk. It collects some first, so that the extents do not get shorter with every split. */
    private final class Overflow {
        private final Supplier<SpillFile> file;
        private final List<Partition> parts = new ArrayList<>();
        private final List<Partial> collected = new ArrayList<>();
        private long collectedBytes;

        Overflow(Supplier<SpillFile> file) {
            this.file = file;
        }

        void add(GroupPiece piece) {
            if (piece.rowCount() > 0) {
                collected.add(Partial.scattered(piece, groupBy, usedBits, SPLIT_BITS));
                collectedBytes += piece.sizeBytes();
            }
            if (collectedBytes >= EXTENT_BYTES) {
                flush();
            }
        }

        void flush() {
            while (!collected.isEmpty() && parts.size() < 1 << SPLIT_BITS) {
                parts.add(new Partition(groupBy, parts.size(), usedBits + SPLIT_BITS));
            }
            parts.forEach(part -> part.spill(collected, file.get()));
            collected.clear();
            collectedBytes = 0;
        }
    }
}
