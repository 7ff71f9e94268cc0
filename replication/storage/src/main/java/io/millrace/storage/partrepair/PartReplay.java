package io.millrace.storage.partrepair;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.part.ContentHash;
import io.millrace.storage.part.PartSpec;
import io.millrace.storage.part.RowOrder;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.store.Preparation;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.TableStorage;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Step 2 for one gap. Used once, by one thread. */
final class PartReplay {
    /** A merged part without history is read as one block, which has to fit into memory. */
    private static final long MAX_MERGED_MESSAGES = 100_000;

    private final ReplicaContext context;
    private final TableStorage storage;
    private final PartFact wanted;
    private @Nullable PartFact written;

    PartReplay(ReplicaContext context, TableStorage storage, PartFact wanted) {
        this.context = context;
        this.storage = storage;
        this.wanted = wanted;
    }

    /**
     * Returns a prepared part with a new id, and the name and content of the wanted one.
     *
     * @throws NotReplayableException with the reason
     */
    PartFact run(BlockReplay replay, Instant committedAt) {
        if (wanted.sourceRanges().isEmpty()) {
            throw new NotReplayableException("it has no Kafka offsets");
        }
        if (wanted.level() > 0 && messageCountOf(wanted) > MAX_MERGED_MESSAGES) {
            throw new NotReplayableException("the log no longer has the blocks that it was merged from");
        }
        List<TableLayout> layouts = possibleLayouts();
        if (!replay.replay(storage.tableId(), wanted.sourceRanges(), committedAt, rows -> take(rows, layouts))) {
            throw new NotReplayableException("the views do not make the same rows of these messages again");
        }
        return Objects.requireNonNull(written);
    }

    /** At most so many messages are read for the part; offsets can have holes. */
    static long messageCountOf(PartFact part) {
        return part.sourceRanges().stream().mapToLong(range -> range.endOffsetExclusive() - range.firstOffset()).sum();
    }

    /** Old schemas are not kept. But while columns are only added, an old one has the columns up to some id. */
    private List<TableLayout> possibleLayouts() {
        TableLayout now = storage.layout();
        if (now.schemaVersion() == wanted.schemaVersion()) {
            return List.of(now);
        }
        if (now.schemaVersion() < wanted.schemaVersion()) {
            throw new RetriableException("this node does not have schema version " + wanted.schemaVersion() + " yet");
        }
        List<TableLayout> layouts = new ArrayList<>();
        // A column after a missing id may have replaced a dropped one. The checksum would fit, and the dropped values would be back.
        for (int lastId = 1; lastId <= now.columns().size(); lastId++) {
            int count = lastId;
            List<TableColumn> columns = now.columns().stream().filter(column -> column.id() <= count).toList();
            if (columns.size() == count) {
                layouts.addFirst(new TableLayout(wanted.schemaVersion(), columns, now.sortingKey()));
            }
        }
        return layouts;
    }

    private boolean take(InsertRows rows, List<TableLayout> layouts) {
        int[] picked = IntStream.range(0, rows.block().rowCount())
                .filter(row -> rows.partitions().idOf(row).equals(wanted.tablePartition()))
                .toArray();
        if (picked.length != wanted.rowCount()) {
            return false;
        }
        int[] order = RowOrder.sort(rows.sortKey().gather(picked, picked.length), picked.length);
        Block sorted = rows.block()
                .gather(order == null ? picked : Arrays.stream(order).map(at -> picked[at]).toArray(), picked.length);
        Optional<TableLayout> layout = layouts.stream().filter(each -> hasWantedContent(sorted, each)).findFirst();
        layout.ifPresent(found -> write(rows, picked, found));
        return layout.isPresent();
    }

    private boolean hasWantedContent(Block sorted, TableLayout layout) {
        List<Column> columns = layout.columns()
                .stream()
                .map(column -> Columns.full(sorted.column(column.name())))
                .toList();
        return ContentHash.of(new Block(layout.schema(), columns, sorted.rowCount())).equals(wanted.contentChecksum());
    }

    private void write(InsertRows rows, int[] picked, TableLayout layout) {
        PartId id = context.partIds().get();
        String token = "rebuild-" + id;
        try (Preparation preparation = context.store().begin(token)) {
            PartFact file = preparation.write(
                    new PartSpec(id, storage.tableId(), wanted.tablePartition(), layout, wanted.level(),
                            wanted.sourceRanges()),
                    rows.block(), rows.sortKey(), picked, picked.length);
            storage.adopt(preparation.ingest().getFirst(), token);
            written = new PartFact(id, file.tablePartition(), file.rowCount(), file.sizeBytes(), file.contentChecksum(),
                    file.fileChecksum(),
                    wanted.level(), wanted.minBlock(), wanted.maxBlock(), file.schemaVersion(), file.sourceRanges(),
                    wanted.dataVersion());
        }
    }
}
