package io.millrace.coordination.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.commit.TargetResult.AlreadyThere;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.memory.MultiFault;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.TableSchema;
import io.millrace.coordination.znode.ZnodeOp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a committer reports when a commit is sent again, or meets a table that has changed since the committer last saw it. */
final class RepeatedCommitTest extends MemoryCommitFixture {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCommitThatWasAppliedBeforeReportsTheSameTargetsAsThen(boolean hasLedger) {
        String first = newToken();
        committer.commit(new BlockCommit(first, List.of(), List.of(target(first, T2, 1))));
        String token = newToken();
        BlockCommit block = new BlockCommit(token, hasLedger ? List.of(advance(token, P0, own(P0), 10)) : List.of(),
                List.of(target(token, T1, 1), target(token, T1, -1), target(token, T2, 1)));
        CommitOutcome outcome = committer.commit(block);

        assertThat(outcome.targets().getLast()).isEqualTo(new AlreadyThere(first));
        assertThat(committer.commit(block)).isEqualTo(outcome);
        assertThat(tokensIn(T1)).containsExactly(token, token);
        assertThat(tokensIn(T2)).containsExactly(first);
    }

    @Test
    void anEntryInOneLogProvesTheCommitAlthoughTheOtherLogWasTruncated() {
        String token = newToken();
        BlockCommit block = new BlockCommit(token, List.of(), List.of(target(token, T1, -1), target(token, T2, -1)));
        cutConnectionAfter(MultiFault.LOST_AFTER_APPLY);
        assertThatThrownBy(() -> committer.commit(block)).isInstanceOf(UnknownOutcomeException.class);
        znodes.clearFaults();
        long later = indexOf(committer.commit(block(Shape.NEITHER)), 0);
        new TableLog(other, T1).truncateBelow(later);

        assertThat(committer.commit(block)).isInstanceOf(CommitOutcome.Committed.class);
        assertThat(tokensIn(T1)).doesNotContain(token);
        assertThat(tokensIn(T2)).containsExactly(token);
    }

    @Test
    void entriesAreHandedToTheReplicaOnlyIfZooKeeperHasNamedTheirIndexes() {
        List<WrittenEntry> written = new ArrayList<>();
        committer.commit(kafkaBlock(own(P0), 1), () -> {}, written::add);
        assertThat(written).extracting(WrittenEntry::table).containsExactly(T1, T2);
        assertThat(written).extracting(WrittenEntry::logIndex)
                .containsExactly(log(T1).getFirst().index(), log(T2).getFirst().index());

        written.clear();
        BlockCommit lost = kafkaBlock(own(P0), 2);
        znodes.failNext(MultiFault.LOST_AFTER_APPLY);
        assertAppliedOnce(lost, committer.commit(lost, () -> {}, written::add));
        assertThat(written).isEmpty();
    }

    @Test
    void aBlockForADroppedTableDoesNotGoIntoTheNextTableAtItsPath() {
        BlockCommit block = block(Shape.NEITHER);
        TableChange change = drop(0);
        tables.drop(T1, "i1");
        tables.create(T1, "next", new TableSchema(0, "a"));

        assertThatThrownBy(() -> committer.commit(block)).isInstanceOf(StaleBlockException.class);
        assertThat(committer.append(change)).isEqualTo(new ChangeOutcome.TableGone());
        assertThat(log(T1)).isEmpty();
    }

    @Test
    void aChangeIsNotAppendedWithoutTheOperationsAlongsideIt() {
        TableChange change = new TableChange(endOf(T1), new LogEntry.PartsDropped(newToken(), "r1", List.of(), "test"),
                Map.of(), OptionalInt.empty(), List.of(), List.of(new ZnodeOp.Check("/missing", 0)));

        assertThat(committer.append(change)).isEqualTo(new ChangeOutcome.StructureMoved("/missing"));
        assertThat(log(T1)).isEmpty();
    }

    @Test
    void aConflictThatNeverEndsGivesUpAtTheDeadline() {
        String token = newToken();
        BlockCommit block = new BlockCommit(token, List.of(), List.of(target(token, T1, 1)),
                () -> List.of(new ZnodeOp.Check("/missing", 0)));
        int[] tries = {0};

        assertThatThrownBy(() -> new Committer(znodes, fence, Duration.ofMillis(20), Failpoints.NONE).commit(block,
                () -> assertThat(++tries[0]).isLessThan(100))).isInstanceOf(RetriableException.class);
        assertThat(log(T1)).isEmpty();
    }

    @Test
    void partsFromKafkaThatNameNoOffsetsAreNeverLoggedWithoutTheLedgerPositions() {
        String token = newToken();
        BlockCommit block = new BlockCommit(token, List.of(advance(token, P0, own(P0), 10)),
                List.of(new TargetCommit(endOf(T1), new LogEntry.PartsAdded(token, "r1", "", 0, Optional.empty(),
                        List.of(PartFact.inserted(new PartId(1, 1), "all", 1, 1, new ContentChecksum(1, 1), "f", 0,
                                List.of()))))));

        assertThat(ScopeDetail.LEAST.less(block)).isEmpty();
        assertThat(ScopeDetail.LEAST.less(new BlockCommit(token, List.of(), block.targets())))
                .contains(ScopeDetail.NONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTableThatTakesThePlaceOfAnotherRecognizesItsBlocks(boolean hasSamePartitions) {
        BlockCommit whole = block(Shape.HASH_ONLY);
        committer.commit(whole);
        BlockHash partlyDropped = new BlockHash(0, 2);
        other.multi(List.of(new ZnodeOp.Create(BlockRecord.path(T1, partlyDropped),
                new BlockRecord("old", List.of("a", "b"), List.of("a"), 1, "").encode(),
                ZnodeOp.CreateMode.PERSISTENT)));

        BlockWindow window = new BlockWindow(other, T2, "i2", 10);
        window.copyFrom(T1, hasSamePartitions);
        window.copyFrom(T1, hasSamePartitions);

        String token = newToken();
        assertThat(committer.commit(new BlockCommit(token, List.of(), List.of(target(token, T2, 1)))).targets())
                .singleElement()
                .isEqualTo(new AlreadyThere(whole.token()));
        // Under another partition key nobody knows which rows were dropped, so a repeat stores none of them.
        assertThat(BlockRecord.witness(other, T2, partlyDropped).orElseThrow().isWholeRepeat())
                .isEqualTo(!hasSamePartitions);
    }

    @Test
    void aBlockIsForgottenOnlyForATableThatExistsAndWhileTheConditionsHold() {
        BlockHash hash = new BlockHash(0, 2);
        String record = BlockRecord.path(T1, hash);
        other.multi(List.of(new ZnodeOp.Create(record, new BlockRecord("old", List.of("a"), List.of(), 1, "").encode(),
                ZnodeOp.CreateMode.PERSISTENT)));

        BlockRecord.forgetUnless(other, List.of(T1), hash, List.of(TablePath.of(new UUID(9, 9), "01")), hash,
                List.of());
        assertThat(other.exists(record)).as("after asking a dropped table").isTrue();
        BlockRecord.forgetUnless(other, List.of(T1), hash, List.of(T2), hash,
                List.of(new ZnodeOp.Check(T2.log(), 999)));
        assertThat(other.exists(record)).as("with an outdated plan").isTrue();

        BlockRecord.forgetUnless(other, List.of(T1), hash, List.of(T2), hash, List.of());
        assertThat(other.exists(record)).isFalse();
    }
}
