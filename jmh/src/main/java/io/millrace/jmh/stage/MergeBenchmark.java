package io.millrace.jmh.stage;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.jmh.workload.Workload;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.MergeProgress;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.merge.MergeSettings;
import io.millrace.storage.merge.PartMerger;
import io.millrace.storage.merge.SortedRows;
import io.millrace.storage.part.ContentCheck;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.store.Preparation;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.ReadRequest;
import io.millrace.storage.table.TableScan;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.type.Block;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/** Merges four parts into a file, with and without the check of the values that it decodes. Rows a second. */
@OperationsPerInvocation(Stages.BLOCKS * Stages.BLOCK_ROWS)
@SuppressWarnings("NullAway.Init") // JMH calls open() first
public class MergeBenchmark extends Throughput {
    @Param({"github", "user"})
    public String events = "github";

    /** By part. A check that has seen all granules once does nothing any more. */
    private final Map<String, ContentCheck> spent = new HashMap<>();
    private Stages stages;
    private ScratchStore scratch;
    private PartSnapshot sources;
    private long partNumber;

    private record Recipe(TableLayout layout, Function<VisiblePart, ContentCheck> checks) implements MergeRecipe {
        @Override
        public SortedRows read(VisiblePart part) {
            ReadRequest request = new ReadRequest(layout.columns());
            ContentCheck check = checks.apply(part);
            Iterator<Integer> granules = IntStream.range(0, part.manifest().granuleCount()).iterator();
            return () -> {
                if (!granules.hasNext()) {
                    return null;
                }
                Block block = TableScan.readGranuleOnce(request, part, granules.next(), check);
                return new KeyedBlock(block, SortKey.of(block, layout.sortingKey()));
            };
        }

        @Override
        public MergeRule rule() {
            return MergeRule.KEEP_ALL;
        }

        @Override
        public MergeSettings settings() {
            return MergeSettings.DEFAULT;
        }
    }

    @Setup
    public void open() {
        stages = new Stages(Workload.named(events));
        scratch = new ScratchStore(stages);
        stages.decodeAll().forEach(block -> scratch.publish(scratch.prepare(block)));
        sources = scratch.table().snapshot();
    }

    @TearDown
    public void close() {
        sources.close();
        scratch.close();
    }

    @Benchmark
    public PartFact checked() {
        return merge(_ -> new ContentCheck());
    }

    @Benchmark
    public PartFact unchecked() {
        return merge(part -> spent.computeIfAbsent(part.name(), _ -> new ContentCheck()));
    }

    private PartFact merge(Function<VisiblePart, ContentCheck> checks) {
        try (Allowance allowance = Allowance.unlimited(); Preparation preparation = scratch.store().begin("jmh")) {
            return new PartMerger(new Recipe(stages.layout(), checks), allowance, new MergeProgress(), () -> {})
                    .write(preparation, new PartId(2, ++partNumber), sources.parts())
                    .orElseThrow();
        }
    }
}
