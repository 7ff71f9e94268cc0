package io.millrace.coordination.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.commit.CommitOutcome.Committed;
import io.millrace.coordination.commit.CommitOutcome.Duplicate;
import io.millrace.coordination.commit.TargetResult.AlreadyThere;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A repeated INSERT is stored once, even if the repeat goes to another shard. T1 and T2 stand for the two shards of one table. */
final class SpreadCommitTest extends MemoryCommitFixture {
    private static final BlockHash HASH = new BlockHash(0, 1);
    private static final List<TablePath> SHARDS = List.of(T1, T2);

    private BlockCommit insertInto(TablePath shard) {
        String token = newToken();
        return spread(token, List.of(target(token, shard, 1)));
    }

    private static BlockCommit spread(String token, List<TargetCommit> targets) {
        return new BlockCommit(token, List.of(), targets, List::of, CommitGuard.NONE, Map.of(HASH, SHARDS));
    }

    private void writeHash(TablePath shard, List<String> dropped) {
        other.multi(List.of(new ZnodeOp.Create(BlockRecord.path(shard, HASH),
                new BlockRecord("first", List.of("a", "b", "c"), dropped, 1, "").encode(),
                ZnodeOp.CreateMode.PERSISTENT)));
    }

    @Test
    void aGuardThatExpectsAHashIsNotSatisfiedByTheOneThatTheCommitCreates() {
        String token = newToken();
        CommitGuard expectsRepeat = new CommitGuard() {
            @Override
            public List<ZnodeOp> ops(Map<TablePath, Versioned<LogHead>> heads) {
                return List.of(new ZnodeOp.Check(BlockRecord.path(T1, HASH), 0));
            }

            @Override
            public void failed(String path) {
                throw new RetriableException("no longer a repeat");
            }
        };
        BlockCommit commit = new BlockCommit(token, List.of(), List.of(target(token, T1, 1)), List::of, expectsRepeat,
                Map.of());

        assertThatThrownBy(() -> committer.commit(commit)).hasMessage("no longer a repeat");
        assertThat(log(T1)).isEmpty();

        writeHash(T1, List.of());
        assertThat(committer.commit(commit)).isInstanceOf(CommitOutcome.Duplicate.class);
    }

    @Test
    void aRepeatInAnotherShardIsADuplicate() {
        BlockCommit first = insertInto(T2);
        assertAppliedOnce(first, committer.commit(first));

        assertThat(committer.commit(insertInto(T1)))
                .isEqualTo(new Duplicate(List.of(new AlreadyThere(first.token())), Map.of()));
        assertThat(log(T1)).isEmpty();
    }

    @Test
    void ofTwoRepeatsThatGoToDifferentShardsAtOnceOnlyOneIsStored() {
        BlockCommit rival = insertInto(T2);
        Committer second = otherNode();
        znodes.beforeNextMulti(() -> assertThat(second.commit(rival)).isInstanceOf(Committed.class));

        assertThat(committer.commit(insertInto(T1))).isInstanceOf(Duplicate.class);
        assertThat(log(T1)).isEmpty();
        assertThat(tokensIn(T2)).containsExactly(rival.token());
    }

    @Test
    void aCommitThatIsSentAgainIsNoDuplicateOfItself() {
        BlockCommit block = insertInto(T1);
        committer.commit(block);

        assertAppliedOnce(block, committer.commit(block));
    }

    @Test
    void aTablePartitionCountsAsDroppedOnlyIfAllShardsHaveDroppedIt() {
        writeHash(T1, List.of("a", "b"));
        writeHash(T2, List.of("b", "c"));

        assertThat(committer.commit(insertInto(T1)).targets()).singleElement()
                .isEqualTo(new AlreadyThere("first", List.of("b")));
    }

    @Test
    void eachShardRecordsTheTablePartitionsOfAllShards() {
        String token = newToken();
        committer.commit(
                spread(token, List.of(into(token, T1, 1, "a"), into(token, T2, 1, "b"), into(token, T1, 2, "c"))));

        assertThat(partitionsOf(T1, 1)).containsExactly("a", "b");
        assertThat(partitionsOf(T2, 1)).containsExactly("a", "b");
        assertThat(partitionsOf(T1, 2)).containsExactly("c");
    }

    private TargetCommit into(String token, TablePath shard, long hash, String partition) {
        return new TargetCommit(endOf(shard),
                new LogEntry.PartsAdded(token, "r1", "", 0, Optional.of(new BlockHash(0, hash)),
                        List.of(PartFact.inserted(new PartId(hash, partition.hashCode()), partition, 1, 1,
                                new ContentChecksum(1, 1), "f", 0, List.of()))));
    }

    private List<String> partitionsOf(TablePath shard, long hash) {
        String path = BlockRecord.path(shard, new BlockHash(0, hash));
        return BlockRecord.decode(other.read(path).orElseThrow().text(), path).partitions();
    }

    /** Inserts 0 and 1 share a commit to T1. Insert 1 has been stored before, in this shard or in the other. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void ofInsertsThatShareACommitOnlyTheRepeatIsNamed(boolean isInOtherShard) {
        writeHash(isInOtherShard ? T2 : T1, List.of());
        String token = newToken();
        GatheredHashes hashes = new GatheredHashes(znodes, token);
        hashes.add(0, T1, "", new BlockHash(0, 2), List.of("all"));
        hashes.add(1, T1, "", HASH, List.of("all"));
        if (isInOtherShard) {
            hashes.spread(HASH, SHARDS);
        }

        assertThatThrownBy(() -> committer
                .commit(new BlockCommit(token, List.of(), List.of(target(token, T1, -1)), hashes::nextTry)))
                .isInstanceOfSatisfying(HashTakenException.class,
                        e -> assertThat(List.of(e.isAbout(0), e.isAbout(1))).containsExactly(false, true));
        assertThat(log(T1)).isEmpty();
    }
}
