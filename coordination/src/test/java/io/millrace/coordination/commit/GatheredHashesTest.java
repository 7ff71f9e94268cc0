package io.millrace.coordination.commit;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.memory.ManualTicker;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.memory.MultiFault;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.TableSchema;
import io.millrace.coordination.table.Tables;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

/** Inserts that share a commit are still deduplicated one by one. */
class GatheredHashesTest {
    private static final TablePath TABLE = new TablePath("/tables/t/01");
    private static final Duration TIMEOUT = Duration.ofMillis(300);
    private static final List<MultiFault> FAULTS = List.of(MultiFault.NOT_SENT, MultiFault.LOST_BEFORE_APPLY,
            MultiFault.LOST_AFTER_APPLY, MultiFault.DELAYED);

    private final MemoryZooKeeper service = new MemoryZooKeeper(InstantSource.fixed(Instant.EPOCH));
    private final MemoryZnodes znodes = service.connect();
    private final WriterFence fence = open("n1");
    private final Committer committer = new Committer(znodes, fence, TIMEOUT, Failpoints.NONE);
    private final Map<String, List<Long>> insertsByToken = new HashMap<>();

    @BeforeEach
    void table() {
        new Tables(znodes).create(TABLE, "i", new TableSchema(0, ""));
    }

    private WriterFence open(String node) {
        return WriterFence.open(znodes, new ManualTicker(), node, "disk-" + node, "run", TIMEOUT);
    }

    private static PartFact part(String partition) {
        return PartFact.inserted(new PartId(0, partition.hashCode()), partition, 1, 1, new ContentChecksum(1, 1), "f",
                0, List.of());
    }

    /** Each insert has its rows in the partition "even" or "odd". Its hash is its number, plus 100 for each earlier view. */
    private List<Long> commit(Committer node, List<Long> inserts, String... views) {
        String token = "t" + insertsByToken.size();
        insertsByToken.put(token, inserts);
        GatheredHashes hashes = new GatheredHashes(znodes, token);
        List<TargetCommit> targets = new ArrayList<>();
        for (String view : views) {
            for (long insert : inserts) {
                hashes.add((int) insert, TABLE, view, new BlockHash(0, insert + 100L * targets.size()),
                        List.of(insert % 2 == 0 ? "even" : "odd"));
            }
            targets.add(new TargetCommit(new LogPosition(TABLE, "i", TableLog.START),
                    new LogEntry.PartsAdded(token, "r1", view, 0, Optional.empty(),
                            List.of(part("even"), part("odd")))));
        }
        CommitOutcome outcome = node.commit(new BlockCommit(token, List.of(), targets, hashes::nextTry));
        return ((CommitOutcome.Committed) outcome).targets()
                .stream()
                .map(target -> ((TargetResult.Logged) target).logIndex())
                .toList();
    }

    private List<Long> window() {
        return znodes.children(TABLE.blocks()).stream().map(name -> BlockHash.parse(name).low()).sorted().toList();
    }

    @Test
    void aHashHasTheBytesOfItsGoldenFile() throws IOException {
        commit(committer, List.of(1L), "v");
        try (InputStream file = getClass().getResourceAsStream("/golden/block-gathered-v1.txt")) {
            assertThat(znodes.read(BlockRecord.path(TABLE, new BlockHash(0, 1))).orElseThrow().text())
                    .isEqualTo(new String(file.readAllBytes(), StandardCharsets.UTF_8).strip());
        }
    }

    @Test
    void aDroppedPartTakesOnlyTheHashesOfItsOwnInserts() {
        long second = commit(committer, List.of(1L, 2L, 3L), "v", "w").getLast();
        new DroppedBlocks(znodes, fence, TABLE, "i").forgetPart(part("odd").at(second));
        assertThat(window()).containsExactly(1L, 2L, 3L, 102L);
    }

    @Test
    void aBatchDuringATruncateKeepsItsHashes() {
        long start = commit(committer, List.of(1L, 2L), "").getFirst();
        commit(committer, List.of(3L, 4L), "");
        new DroppedBlocks(znodes, fence, TABLE, "i").forgetPartition(Optional.empty(), start, List.of());
        assertThat(window()).containsExactly(3L, 4L);
    }

    @RepeatedTest(20)
    void retriesInOtherBatchesAndOnOtherNodesAreStoredOnce(RepetitionInfo seed) {
        Random random = new Random(seed.getCurrentRepetition());
        List<Committer> nodes = List.of(committer, new Committer(znodes, open("n2"), TIMEOUT, Failpoints.NONE));
        znodes.injectFaults(_ -> random.nextBoolean() ? MultiFault.NONE : FAULTS.get(random.nextInt(FAULTS.size())));
        Set<Long> acknowledged = new HashSet<>();
        for (int step = 0; step < 60; step++) {
            List<Long> batch = random.longs(3, step, step + 12).distinct().boxed().toList();
            try {
                commit(nodes.get(random.nextInt(2)), batch, "");
                acknowledged.addAll(batch);
            } catch (HashTakenException e) {
                assertThat(batch).allMatch(insert -> e.isAbout(insert.intValue()) == window().contains(insert));
            } catch (RetriableException | UnknownOutcomeException e) {
                service.deliverDelayed();
            }
        }
        service.deliverDelayed();
        List<Long> stored = new TableLog(znodes, TABLE).newReader()
                .read(TableLog.START, 1000)
                .stream()
                .flatMap(each -> insertsByToken.get(each.entry().token()).stream())
                .sorted()
                .toList();
        assertThat(stored).isNotEmpty().isEqualTo(window()).containsAll(acknowledged);
    }
}
