package io.millrace.jmh.stage;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.log.PartId;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.workload.Workload;
import io.millrace.storage.medium.Medium;
import io.millrace.storage.medium.PartDirectory;
import io.millrace.storage.medium.PartInput;
import io.millrace.storage.medium.PartOutput;
import io.millrace.storage.part.ManifestCodec;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.PartScratch;
import io.millrace.storage.part.PartSpec;
import io.millrace.storage.part.PartWriter;
import io.millrace.storage.rocks.RocksMedium;
import io.millrace.storage.rocks.StoreOptions;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.store.Preparation;
import io.millrace.storage.store.StoreBatch;
import io.millrace.storage.store.StoredPart;
import io.millrace.values.type.Block;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** A part's way to disk and into the database, once it is encoded. Rows a second. */
@OperationsPerInvocation(Stages.BLOCK_ROWS)
@SuppressWarnings("NullAway.Init") // JMH calls open() first
public class StoreBenchmark extends Throughput {
    @Param({"github", "user"})
    public String events = "github";

    private record Chunk(byte[] key, byte[] value) {}

    private final Teardown teardown = new Teardown();
    private Stages stages;
    private List<Block> blocks;
    /** The chunks of each block's part. */
    private List<List<Chunk>> parts;
    private Medium medium;
    private PartStore store;
    private final List<StoredPart> ingested = new ArrayList<>();
    private int next;
    private long partNumber;

    @Setup
    public void open() throws IOException {
        stages = new Stages(Workload.named(events));
        blocks = stages.decodeAll();
        parts = blocks.stream().map(this::encode).toList();
        Scratch scratch = teardown.add(Scratch.of(null));
        medium = RocksMedium.open(scratch.directory(), StoreOptions.DEFAULT);
        store = teardown.add(PartStore.open(medium, Failpoints.NONE, InstantSource.system()));
        var _ = writeSst();
        requireRows(rowsOfFile(new PartId(1, partNumber)));
        WrittenBlock written = new WrittenBlock();
        written.write(this);
        requireRows(ingest(written).getFirst().manifest().rowCount());
        discard();
    }

    private List<Chunk> encode(Block block) {
        List<Chunk> chunks = new ArrayList<>();
        PartWriter.write(stages.newPart(++partNumber), block, stages.sortKey(block),
                (key, value, length) -> chunks.add(new Chunk(key, Arrays.copyOf(value, length))), new PartScratch());
        return chunks;
    }

    private long rowsOfFile(PartId name) {
        PartId part = PartLayout.partOf(parts.get(next).getFirst().key());
        try (PartInput file = medium.openPairs(PartDirectory.TMP, name)) {
            return ManifestCodec.decode(file.chunk(part, PartLayout.MANIFEST_COLUMN_ID, 0)).rowCount();
        }
    }

    private void requireRows(long rows) {
        if (rows != blocks.get(next).rowCount()) {
            throw new IllegalStateException("rows=" + rows + " of " + blocks.get(next).rowCount());
        }
    }

    private int nextBlock() {
        next = (next + 1) % blocks.size();
        return next;
    }

    /** Deletes what was written, so that the disk does not fill up. */
    @TearDown(Level.Iteration)
    public void discard() {
        medium.list(PartDirectory.TMP).forEach(part -> medium.delete(PartDirectory.TMP, part));
        StoreBatch records = new StoreBatch();
        ingested.forEach(part -> records.removePart(Stages.TABLE, part.partId()));
        store.commit(records);
        ingested.forEach(StoredPart::doom);
        ingested.forEach(StoredPart::release);
        ingested.clear();
    }

    @TearDown
    public void close() {
        teardown.close();
    }

    /** Chunks into a file: blocks, compression, checksums, sync. */
    @Benchmark
    public PartOutput.Finished writeSst() {
        List<Chunk> chunks = parts.get(nextBlock());
        try (PartOutput output = medium.create(new PartId(1, ++partNumber))) {
            for (Chunk chunk : chunks) {
                output.put(chunk.key(), chunk.value(), chunk.value().length);
            }
            return output.finish();
        }
    }

    /** A block whose part is written but not ingested. A file can be ingested only once, so each invocation gets a new one. */
    @State(Scope.Thread)
    public static class WrittenBlock {
        private Preparation preparation;

        @Setup(Level.Invocation)
        public void write(StoreBenchmark benchmark) {
            Block block = benchmark.blocks.get(benchmark.nextBlock());
            PartSpec part = benchmark.stages.newPart(++benchmark.partNumber);
            preparation = benchmark.store.begin("jmh");
            var _ = preparation.write(part, block, benchmark.stages.sortKey(block), null, block.rowCount());
        }
    }

    /** The written file into the database, and its part recorded as prepared: link, ingest, sync. */
    @Benchmark
    public List<StoredPart> ingest(WrittenBlock block) {
        try (Preparation preparation = block.preparation) {
            List<StoredPart> taken = preparation.ingest();
            ingested.addAll(taken);
            return taken;
        }
    }
}
