package io.millrace.coordination.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.TableGoneException;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.memory.ManualTicker;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.TableSchema;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.table.TruncationMark;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which hashes a drop takes out of the window. */
class DroppedBlocksTest {

    private static final TablePath TABLE = new TablePath("/tables/t/01");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final MemoryZnodes znodes = new MemoryZooKeeper(InstantSource.fixed(Instant.EPOCH)).connect();
    private final WriterFence fence = WriterFence.open(znodes, new ManualTicker(), "n1", "disk", "run", TIMEOUT);
    private final Committer committer = new Committer(znodes, fence, TIMEOUT, _ -> {});
    private final DroppedBlocks blocks = new DroppedBlocks(znodes, fence, TABLE, "i");
    private int ids;

    @BeforeEach
    void table() {
        new Tables(znodes).create(TABLE, "i", new TableSchema(0, ""));
    }

    private PartFact part(String partition) {
        return PartFact.inserted(new PartId(0, ++ids), partition, 1, 1, new ContentChecksum(1, 1), "f", 0, List.of());
    }

    private TargetResult commit(long hash, String... partitions) {
        String token = "t" + ++ids;
        CommitOutcome outcome = committer.commit(new BlockCommit(token, List.of(),
                List.of(new TargetCommit(new LogPosition(TABLE, "i", TableLog.START),
                        new LogEntry.PartsAdded(token, "r1", "", 0, Optional.of(new BlockHash(0, hash)),
                                Stream.of(partitions).map(this::part).toList())))));
        return outcome instanceof CommitOutcome.Committed c ? c.targets().getFirst()
                : ((CommitOutcome.Duplicate) outcome).targets().getFirst();
    }

    private long insert(long hash, String... partitions) {
        return ((TargetResult.Logged) commit(hash, partitions)).logIndex();
    }

    private List<String> droppedOf(long hash) {
        return ((TargetResult.AlreadyThere) commit(hash, "a")).droppedPartitions();
    }

    private List<Long> window() {
        return znodes.children(TABLE.blocks()).stream().map(name -> BlockHash.parse(name).low()).sorted().toList();
    }

    private void replaceTheTableByOneWithAHash() {
        new Tables(znodes).drop(TABLE, "i");
        new Tables(znodes).create(TABLE, "next", new TableSchema(0, ""));
        znodes.multi(List.of(new ZnodeOp.Create(BlockRecord.path(TABLE, new BlockHash(0, 1)),
                new BlockRecord("t", List.of("a"), List.of(), 7, "").encode(), ZnodeOp.CreateMode.PERSISTENT)));
    }

    @Test
    void aLateTruncateLeavesTheHashesOfTheNextTableAtThePath() {
        replaceTheTableByOneWithAHash();
        assertThatThrownBy(() -> blocks.forgetPartition(Optional.empty(), 5, List.of()))
                .isInstanceOf(TableGoneException.class);
        assertThat(window()).containsExactly(1L);
    }

    @Test
    void theWindowOfADroppedTableDoesNotLimitTheNextTableAtThePath() {
        replaceTheTableByOneWithAHash();
        assertThat(new BlockWindow(znodes, TABLE, "i", 0).prune()).isZero();
        assertThat(window()).containsExactly(1L);
    }

    @Test
    void aMarkedHashHasTheBytesOfItsGoldenFile() throws IOException {
        BlockRecord block = new BlockRecord("t", List.of("a", "b"), List.of("a"), 7, "");
        try (InputStream file = getClass().getResourceAsStream("/golden/block-dropped-v1.txt")) {
            String golden = new String(file.readAllBytes(), StandardCharsets.UTF_8).strip();
            assertThat(block.encode()).isEqualTo(golden);
            assertThat(BlockRecord.decode(golden, "golden")).isEqualTo(block);
        }
    }

    @Test
    void hashesOfOtherPartitionsStay() {
        insert(1, "a");
        insert(2, "b");
        blocks.forgetPartition(Optional.of("a"), insert(3, "a", "b"), List.of());
        assertThat(window()).containsExactly(2L, 3L);
        assertThat(droppedOf(2)).isEmpty();
        assertThat(droppedOf(3)).containsExactly("a");
    }

    @Test
    void anInsertDuringTheDropKeepsItsHashOnlyIfItKeepsItsRows() {
        long start = insert(1, "a");
        long dropped = insert(2, "a");
        insert(3, "a");
        blocks.forgetPartition(Optional.empty(), start, List.of(part("a").at(dropped)));
        assertThat(window()).containsExactly(3L);
    }

    @Test
    void aPartTakesOnlyItsOwnHashes() {
        insert(1, "a");
        long dropped = insert(2, "a");
        insert(3, "a");
        blocks.forgetPart(part("a").at(dropped));
        assertThat(window()).containsExactly(1L, 3L);
    }

    @Test
    void aPartTakesTheHashesOfItsInsertsBeyondTheFirstReadOfTheLog() {
        List<PartFact> origins = LongStream.range(0, 300).mapToObj(hash -> part("a").at(insert(hash, "a"))).toList();
        blocks.forgetPart(origins.getFirst(), origins);
        assertThat(window()).isEmpty();
    }

    @Test
    void aMergedPartTakesOnlyTheHashesOfItsOrigins() {
        PartFact first = part("a").at(insert(1, "a"));
        insert(2, "a");
        PartFact last = part("a").at(insert(3, "a"));
        PartFact merged = new PartFact(new PartId(9, 9), "a", 2, 1, first.contentChecksum(), "", 1, first.minBlock(),
                last.maxBlock(), 0, List.of());
        blocks.forgetPart(merged, List.of(first, last));
        assertThat(window()).containsExactly(2L);
    }

    @Test
    void oneOfSeveralPartsOfAnOverwriteTakesNoHashes() {
        PartFact first = part("a").at(insert(1, "a"));
        PartFact last = part("a").at(insert(2, "b"));
        var _ = committer.append(new TableChange(new LogPosition(TABLE, "i", TableLog.START),
                new LogEntry.PartsReplaced("overwrite", "r1", List.of(new PartId(1, 1)), List.of(first, last), true),
                Map.of(), OptionalInt.empty(), List.of()));
        blocks.forgetPart(first);
        assertThat(window()).containsExactly(1L, 2L);
        blocks.forgetPartition(Optional.of("a"), TableLog.START, List.of(first, last));
        assertThat(window()).containsExactly(2L);
    }

    @Test
    void aLostPartWhoseEntryIsTruncatedLeavesTheOlderBlocksOfItsPartitionInDoubt() {
        PartFact lost = part("a").at(insert(1, "a"));
        insert(2, "b");
        long kept = insert(3, "a");
        znodes.multi(List.of(new ZnodeOp.SetData(TABLE.truncated(),
                new TruncationMark(kept).encode(), Znodes.ANY_VERSION)));

        blocks.forgetLostPart(lost, List.of(), false);
        assertThat(BlockRecord.partitionsInDoubt(droppedOf(1))).containsExactly("a");
        assertThat(BlockRecord.isWholeRepeat(droppedOf(1))).isTrue();
        assertThat(droppedOf(2)).isEmpty();
        assertThat(droppedOf(3)).isEmpty();
    }

    @Test
    void aLostPartOfASpreadBlockIsInDoubtIfAnotherShardHasTheBlock() {
        PartFact lost = part("a").at(insert(1, "a"));
        blocks.forgetLostPart(lost, List.of(lost), true);

        SpreadHashes.Witness own = new SpreadHashes.Witness("own", (TargetResult.AlreadyThere) commit(1, "a"));
        assertThat(own.result().droppedPartitions()).containsExactly("a", "(lost) a");
        assertThat(BlockRecord.partitionsInDoubt(own.result().droppedPartitions())).isEmpty();
        SpreadHashes.Witness other = new SpreadHashes.Witness("other", new TargetResult.AlreadyThere("t"));
        assertThat(BlockRecord.partitionsInDoubt(other.and(own).result().droppedPartitions())).containsExactly("a");
    }

    @Test
    void inheritedHashesPushNoNewerOneOutOfTheWindow() {
        TablePath leaving = new TablePath("/tables/t/02");
        new Tables(znodes).create(leaving, "i", new TableSchema(0, ""));
        znodes.multi(List.of(new ZnodeOp.Create(BlockRecord.path(leaving, new BlockHash(0, 1)),
                new BlockRecord("t", List.of("a"), List.of(), 0, "").encode(), ZnodeOp.CreateMode.PERSISTENT)));
        insert(2, "a");

        BlockWindow own = new BlockWindow(znodes, TABLE, "i", 1);
        own.inheritFrom(leaving);
        assertThat(window()).containsExactly(1L, 2L);
        assertThat(own.prune()).isOne();
        assertThat(window()).containsExactly(2L);
    }

    @Test
    void aHashOfAnOlderReleaseIsMarkedAndKeepsItsAge() {
        ValueFormat released = new ValueFormat("block", 1);
        String path = BlockRecord.path(TABLE, new BlockHash(0, 1));
        znodes.multi(List.of(new ZnodeOp.Create(path, released.encode(new Fields().with("token", "old")),
                ZnodeOp.CreateMode.PERSISTENT)));
        blocks.forgetPartition(Optional.of("a"), insert(2, "b"), List.of());
        assertThat(droppedOf(1)).containsExactly("a");
        assertThat(released.decode(znodes.read(path).orElseThrow().text(), path).string("token")).isEqualTo("old");
        new BlockWindow(znodes, TABLE, "i", 1).prune();
        assertThat(window()).containsExactly(2L);
    }
}
