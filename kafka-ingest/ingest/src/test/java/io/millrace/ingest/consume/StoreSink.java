package io.millrace.ingest.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.commit.BlockCommit;
import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.Committer;
import io.millrace.coordination.commit.LedgerAdvance;
import io.millrace.coordination.log.SourceRange;
import io.millrace.ingest.block.BlockSink;
import io.millrace.ingest.block.ErrorPolicy;
import io.millrace.ingest.block.FlushDelay;
import io.millrace.ingest.block.KeptMessage;
import io.millrace.ingest.block.PreparedInsert;
import io.millrace.ingest.block.Rejection;
import io.millrace.ingest.block.SourceBlock;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A sink that keeps rows in memory and commits ledgers for real, so that what is in it is what was committed. */
final class StoreSink implements BlockSink {
    static final Set<String> COLUMNS = Set.of("_topic", "_partition", "_offset");

    /** What all nodes have committed together. */
    static final class Store {
        private final Map<String, Block> blocks = new ConcurrentHashMap<>();
        private final List<Block> inOrder = new ArrayList<>();
        private final Map<String, List<Rejection>> rejections = new ConcurrentHashMap<>();

        /** Each as {@code topic-partition@offset}. */
        List<String> rejected(ErrorPolicy policy) {
            return rejections.values()
                    .stream()
                    .flatMap(List::stream)
                    .filter(r -> r.policy() == policy)
                    .map(Rejection::message)
                    .map(m -> m.topic() + "-" + m.partition() + "@" + m.offset())
                    .toList();
        }

        /** A token is stored once, however often its commit is reported. */
        synchronized void add(String token, Block block) {
            if (blocks.put(token, block) == null && block.rowCount() > 0) {
                inOrder.add(block);
            }
        }

        synchronized List<Block> blocks() {
            return List.copyOf(inOrder);
        }

        synchronized int rowCount() {
            return inOrder.stream().mapToInt(Block::rowCount).sum();
        }

        /** How often each {@code topic-partition@offset} is there. */
        Map<String, Integer> offsets() {
            Map<String, Integer> counts = new TreeMap<>();
            for (Block block : blocks()) {
                DictionaryColumn topic = (DictionaryColumn) block.column("_topic");
                LongColumn partition = (LongColumn) block.column("_partition");
                LongColumn offset = (LongColumn) block.column("_offset");
                for (int i = 0; i < block.rowCount(); i++) {
                    String name = ((StringColumn) topic.dictionary()).stringAt(topic.codeAt(i)) + "-"
                            + partition.valueAt(i) + "@" + offset.valueAt(i);
                    counts.merge(name, 1, Integer::sum);
                }
            }
            return counts;
        }

        /** As many messages are there as this, each once. */
        void assertOnce(int count) {
            assertThat(offsets()).hasSize(count).allSatisfy((offset, times) -> assertThat(times).isEqualTo(1));
        }
    }

    private final Store store;
    private final Committer committer;
    volatile Set<String> columns = COLUMNS;
    /** Called before a block is prepared; throws to make a view fail. */
    volatile Duration leastBlockAge = Duration.ZERO;
    volatile Consumer<SourceBlock> beforePrepare = block -> {
    };
    volatile Consumer<SourceBlock> beforeCommit = block -> {
    };

    /** Null for a view that takes all rows. */
    volatile @Nullable PickyView view;
    volatile FlushDelay flushDelay = FlushDelay.NONE;
    /** Called after a commit; throws while too few replicas have the block. */
    volatile Runnable awaitCopies = () -> {};
    volatile boolean canForgetRows;
    /** So many messages of each range are reported as repeats. Their rows are stored all the same. */
    volatile long repeatsInEachRange;
    final AtomicInteger closedCount = new AtomicInteger();

    StoreSink(Store store, Committer committer) {
        this.store = store;
        this.committer = committer;
    }

    @Override
    public Duration leastBlockAge() {
        return leastBlockAge;
    }

    @Override
    public FlushDelay flushDelay() {
        return flushDelay;
    }

    @Override
    public Set<String> requiredColumns() {
        return columns;
    }

    @Override
    public PreparedInsert prepare(SourceBlock source) {
        beforePrepare.accept(source);
        PickyView.Output output = view == null ? new PickyView.Output(List.of(source.block()), List.of())
                : view.run(source);
        return new PreparedInsert() {
            @Override
            public List<Rejection> rejections() {
                return output.rejections();
            }

            @Override
            public CommitOutcome commit(List<LedgerAdvance> advances) {
                beforeCommit.accept(source);
                CommitOutcome outcome = committer.commit(new BlockCommit(source.token(), advances, List.of()));
                if (outcome instanceof CommitOutcome.Committed) {
                    for (int i = 0; i < output.pieces().size(); i++) {
                        store.add(source.token() + "/" + i, output.pieces().get(i));
                    }
                    store.rejections.put(source.token(),
                            Stream.concat(source.trace().unparsed().stream(), output.rejections().stream()).toList());
                }
                return outcome;
            }

            @Override
            public boolean keepsRows() {
                return true;
            }

            @Override
            public void awaitCopies() {
                awaitCopies.run();
            }

            @Override
            public boolean forgetRows() {
                return canForgetRows;
            }

            @Override
            public Map<SourceRange, Long> repeats() {
                return repeatsInEachRange == 0 ? Map.of()
                        : source.ranges().stream().collect(Collectors.toMap(range -> range, _ -> repeatsInEachRange));
            }

            @Override
            public void close() {
                closedCount.incrementAndGet();
            }
        };
    }

    @Override
    public void check(KeptMessage message, Block rows) {
        view.search(rows, List.of(message));
    }
}
