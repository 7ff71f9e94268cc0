package io.millrace.sql.group;

import io.millrace.sql.spill.Room;
import io.millrace.sql.spill.SpillFile;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.Workers;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The groups of an aggregation with their states, kept so that they can be merged into coarser ones any number of times. Owned by the
 * thread that runs the query.
 */
public final class FinestGroups implements AutoCloseable {
    private static final int EXTENT_ROWS = 16_384;

    private final GroupBy groupBy;
    private final QueryContext context;
    private final Room room;
    private final List<Supplier<GroupPiece.States>> pieces = new ArrayList<>();
    /** The size of the partial result if there is only one. It is not spilled, and the aggregator counts it until it is closed. */
    private long onlyBytes;
    private @Nullable SpillFile file;

    public FinestGroups(GroupBy groupBy, QueryContext context) {
        this.groupBy = groupBy;
        this.context = context;
        this.room = Room.open(Room.Use.GROUP_BY, context);
    }

    /** @param input makes an aggregator read all rows */
    public void read(Consumer<Aggregator> input) {
        try (Aggregator aggregator = new Aggregator(groupBy, context)) {
            aggregator.keepStates();
            input.accept(aggregator);
            try (Workers.Results<GroupPiece.States> groups = aggregator.finishAsStates()) {
                GroupPiece.States first = groups.next();
                GroupPiece.States piece = groups.next();
                if (first != null) {
                    keep(first, piece != null);
                }
                for (; piece != null; piece = groups.next()) {
                    keep(piece, true);
                }
            }
        }
        room.hold(room.heldBytes() + onlyBytes);
    }

    private void keep(GroupPiece.States piece, boolean hasOthers) {
        long totalBytes = room.heldBytes() + piece.sizeBytes();
        if (!hasOthers) {
            onlyBytes = piece.sizeBytes();
        } else if (!groupBy.mergesStates()) {
            room.hold(totalBytes);
        } else if (!room.tryHold(totalBytes)) {
            pieces.add(spilled(piece));
            return;
        }
        pieces.add(() -> piece);
    }

    private Supplier<GroupPiece.States> spilled(GroupPiece.States piece) {
        if (file == null) {
            file = SpillFile.open(context);
        }
        int rowCount = piece.rowCount();
        List<SpilledPiece> parts = new ArrayList<>();
        for (int from = 0; from < rowCount; from += EXTENT_ROWS) {
            context.allowance().nextBatch();
            parts.add(SpilledPiece.write(piece.slice(from, Math.min(rowCount, from + EXTENT_ROWS)).written(), file));
        }
        return () -> {
            GroupTable table = new GroupTable(groupBy, rowCount);
            parts.forEach(part -> table.addInTask(part.read()));
            return table.toPiece();
        };
    }

    /** The groups themselves. The caller closes the results. */
    public Workers.Results<GroupRows> rows() {
        return context.workers().inOrder(pieces, piece -> () -> resultOf(piece.get()), GroupRows::sizeBytes);
    }

    private GroupRows resultOf(GroupPiece.States piece) {
        return groupBy.result(piece.keyColumns(), piece.states(), piece.rowCount());
    }

    /** The groups by the keys at some places. The caller closes the results. */
    public Workers.Results<GroupRows> mergedBy(List<Integer> places) {
        return merged(places, piece -> piece.byKeys(places), pieces.size() <= 1 || !groupBy.mergesStates());
    }

    /**
     * Some groups merged into one. The caller closes the results.
     *
     * @param wanted gives the numbers of the wanted rows; called on this thread
     */
    public Workers.Results<GroupRows> mergedWhere(Function<GroupRows, int[]> wanted) {
        return merged(List.of(), piece -> {
            int[] rows = wanted.apply(resultOf(piece));
            return piece.byKeys(List.of()).gather(rows, rows.length);
        }, true);
    }

    private Aggregator merged(List<Integer> places, UnaryOperator<GroupPiece.States> step,
            boolean isOnThisThread) {
        Aggregator coarser = new Aggregator(groupBy.byKeys(places), context);
        try {
            coarser.readStates(
                    pieces.stream().<Supplier<GroupPiece.States>> map(piece -> () -> step.apply(piece.get())).toList(),
                    isOnThisThread);
            return coarser;
        } catch (RuntimeException | Error e) {
            coarser.close();
            throw e;
        }
    }

    @Override
    public void close() {
        pieces.clear();
        room.close();
        if (file != null) {
            file.close();
        }
    }
}
