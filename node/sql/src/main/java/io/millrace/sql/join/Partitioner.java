package io.millrace.sql.join;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.order.RowWeight;
import io.millrace.sql.spill.SpillFile;
import io.millrace.sql.spill.SpillFile.Extent;
import io.millrace.sql.table.Workers;
import io.millrace.values.allowance.Allowance;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes one side of a join to partitions. Each task takes a chunk of rows, and writes an extent for each partition. Used once. */
final class Partitioner {
    private final JoinSide side;
    private final Supplier<@Nullable Batch> source;
    private final long chunkBytes;
    /** What the last chunk has left of its last batch. */
    private final Deque<Batch> slices = new ArrayDeque<>();

    private record Written(int partition, Extent extent) {}

    /** @param source gives null at the end, also when it is asked again */
    Partitioner(JoinSide side, Supplier<@Nullable Batch> source, long chunkBytes) {
        this.side = side;
        this.source = source;
        this.chunkBytes = chunkBytes;
    }

    List<SpilledRows> write(Function<Batch, int[][]> route, int partitionCount, SpillFile file, Workers workers) {
        List<List<Extent>> extents = Stream.<List<Extent>> generate(ArrayList::new).limit(partitionCount).toList();
        try (Workers.Results<List<Written>> results = workers.inOrder(() -> {
            List<Batch> chunk = nextChunk();
            return chunk.isEmpty() ? null : Workers.PureTask.of(chunkBytes, () -> write(chunk, route, file));
        }, _ -> 0)) {
            for (List<Written> some = results.next(); some != null; some = results.next()) {
                some.forEach(written -> extents.get(written.partition()).add(written.extent()));
            }
        }
        return extents.stream().map(each -> new SpilledRows(side, file, each)).toList();
    }

    private List<Batch> nextChunk() {
        List<Batch> chunk = new ArrayList<>();
        long bytes = 0;
        while (bytes < chunkBytes) {
            if (slices.isEmpty()) {
                Batch batch = source.get();
                if (batch == null) {
                    break;
                }
                slices.addAll(RowWeight.slices(batch, chunkBytes / 4));
            }
            chunk.add(slices.removeFirst());
            bytes += RowWeight.of(chunk.getLast());
        }
        return chunk;
    }

    /** If it is repeated, the bytes of the first attempt are merely wasted. */
    private List<Written> write(List<Batch> chunk, Function<Batch, int[][]> route, SpillFile file) {
        Batch batch = side.concat(new ArrayList<>(chunk));
        int[][] rows = route.apply(batch);
        List<Written> written = new ArrayList<>();
        for (int partition = 0; partition < rows.length; partition++) {
            int[] own = rows[partition];
            if (own.length > 0) {
                written.add(new Written(partition, Allowance.leaving(_ -> 0,
                        () -> file.append(batch.gather(own, own.length).columns(), own.length))));
            }
        }
        return written;
    }
}
