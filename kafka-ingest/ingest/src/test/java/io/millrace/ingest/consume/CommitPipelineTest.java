package io.millrace.ingest.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.ledger.Counters;
import io.millrace.ingest.consume.LoopFixture.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whether a block whose commit is held up is sent again or given up, and what the ledger then says of its messages. */
final class CommitPipelineTest {
    private final World world = new World();
    private final LoopFixture f = LoopFixture.of(world, "node1");
    /** The token of each try to commit. */
    private final List<String> tokens = new ArrayList<>();

    private void consumeFive() {
        f.source.assign(List.of(LoopFixture.P0));
        f.produce(LoopFixture.P0, 5);
        f.flush();
        f.flush();
        f.flush();
    }

    /** A block that may be committed must keep its token, or its rows could be stored a second time. */
    @ParameterizedTest
    @CsvSource({"false, false, true, 2", "false, false, false, 1", "true, false, true, 1", "false, true, true, 1"})
    void aBlockIsGivenUpForItsMemoryOnlyIfItIsCertainlyNotCommitted(boolean isInDoubt, boolean canForgetRows,
            boolean isMemoryWanted, int blockCount) {
        f.sink.canForgetRows = canForgetRows;
        f.sink.beforeCommit = block -> {
            tokens.add(block.token());
            if (tokens.size() == 1 && isInDoubt) {
                throw new UnknownOutcomeException("no reply");
            }
            if (tokens.size() <= 2) {
                if (isMemoryWanted && tokens.size() == 2) {
                    f.pipeline.letGoOfRows();
                }
                throw new RetriableException("no connection");
            }
        };
        consumeFive();

        assertThat(Set.copyOf(tokens)).hasSize(blockCount);
        assertThat(f.sink.closedCount).hasValue(blockCount);
        world.store().assertOnce(5);
    }

    @Test
    void aBlockCountsAsCommittedOnlyWhenEnoughReplicasHaveIt() {
        List<Long> committedAtEachWait = new ArrayList<>();
        f.sink.awaitCopies = () -> {
            committedAtEachWait.add(f.log.status().counts().blocksCommitted());
            if (committedAtEachWait.size() < 3) {
                throw new RetriableException("only one replica has the block");
            }
        };
        consumeFive();

        assertThat(committedAtEachWait).containsExactly(0L, 0L, 0L);
        assertThat(f.log.status().counts().rowsCommitted()).isEqualTo(5);
        world.store().assertOnce(5);
    }

    /** Hands a block of five messages to the pipeline, and leaves it to the test to run the commit. */
    private void handOver() {
        f.source.assign(List.of(LoopFixture.P0));
        f.produce(LoopFixture.P0, 5);
        f.steps(3);
        f.isByHand = true;
        while (!f.pipeline.isBusy()) {
            f.steps(1);
        }
    }

    private CommitPipeline.Result finish() {
        while (f.pipeline.isBusy()) {
            f.commitOne();
        }
        return f.pipeline.take().orElseThrow().result();
    }

    @Test
    void aWaitForTheBlockSucceedsOnlyOnceTheBlockHasItsResult() {
        handOver();
        assertThat(f.pipeline.await(Duration.ofSeconds(1))).isFalse();

        assertThat(finish()).isInstanceOf(CommitPipeline.Result.Decided.class);
        assertThat(f.pipeline.await(Duration.ZERO)).isTrue();
    }

    @Test
    void aPipelineThatIsClosedBeforeTheBrokersConfirmTheTopicCommitsNothing() {
        handOver();
        world.kafka().lookupFailures = 10;
        f.pipeline.close();

        assertThat(finish()).isInstanceOf(CommitPipeline.Result.Abandoned.class);
        assertThat(world.store().rowCount()).isZero();
    }

    @Test
    void aPipelineThatIsClosedBeforeEnoughReplicasHaveTheBlockDoesNotReportItAsCommitted() {
        f.sink.awaitCopies = () -> {
            f.pipeline.close();
            throw new RetriableException("only one replica has the block");
        };
        handOver();

        assertThat(finish()).isInstanceOf(CommitPipeline.Result.Abandoned.class);
    }

    @Test
    void messagesThatTheSinkDropsAsRepeatsDoNotCountAsInserted() {
        f.sink.repeatsInEachRange = 2;
        consumeFive();

        assertThat(f.ledger(LoopFixture.P0).counters()).isEqualTo(new Counters(5, 3, 0, 0, 0, 0, 2));
    }
}
