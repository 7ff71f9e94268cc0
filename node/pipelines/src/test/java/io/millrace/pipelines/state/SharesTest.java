package io.millrace.pipelines.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.ledger.Counters;
import io.millrace.ingest.consume.ConsumerState;
import io.millrace.ingest.consume.PartitionPhase;
import io.millrace.pipelines.state.ShareHistory.Progress;
import io.millrace.pipelines.state.Trace.Figure;
import io.millrace.sql.syntax.QualifiedName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SharesTest {
    private static final long START_MS = 1_800_000_000_000L;
    private static final long START = Trace.stepAt(START_MS);
    private static final Lag LAG = new Lag(5, 2, Double.NaN);
    private static final QualifiedName TABLE = QualifiedName.of("db", "q");

    /** Reads 100 messages in each of these steps after the start. */
    private static ShareHistory history(int stepCount) {
        ShareHistory history = new ShareHistory(START_MS);
        for (long i = 1; i <= stepCount; i++) {
            history.note(new Progress(START_MS + i * 10_000, i * 100, 0, 0), LAG);
        }
        return history;
    }

    @Test
    void onlyTheLastHourIsKeptAndMissedStepsAreUnknown() {
        ShareHistory history = history(1000);
        history.note(new Progress(START_MS + 1003 * 10_000L, 100_600, 0, 0), LAG);
        Trace all = history.all();
        assertThat(all.endStepExclusive() - all.firstStep()).isEqualTo(360);
        assertThat(all.value(Figure.RATE, START + 1000)).isEqualTo(10);
        assertThat(all.value(Figure.RATE, START + 1002)).isNaN();
        assertThat(all.value(Figure.RATE, START + 1003)).isEqualTo(20);
    }

    @Test
    void aClockThatGoesBackBeginsTheHistoryAgain() {
        ShareHistory history = history(50);
        history.note(new Progress(START_MS, 5000, 0, 0), LAG);
        assertThat(List.of(history.all().firstStep(), history.all().endStepExclusive())).containsExactly(START,
                START + 1);
    }

    @Test
    void messagesThatAreReadAgainAndAgainAreNoRateAndNewConsumersNoFall() {
        Progress before = new Progress(0, 1000, 1000, 0);
        assertThat(new Progress(10_000, 9000, 1000, 8).rateSince(before)).isZero();
        assertThat(new Progress(10_000, 50, 0, 0).rateSince(before)).isEqualTo(5);
    }

    @Test
    void aSumWaitsForANodeThatIsOneStepLateButNotForOneThatHasEnded() {
        Trace sum = Trace.sum(List.of(history(9).all(), history(8).all(), history(3).all(), Trace.EMPTY), START,
                START + 10);
        assertThat(sum.endStepExclusive()).isEqualTo(START + 9);
        assertThat(Stream.of(Figure.values()).map(figure -> sum.value(figure, START + 3))).containsExactly(30.0, 15.0,
                2.0, Double.NaN);
        assertThat(sum.value(Figure.RATE, START + 8)).isEqualTo(20);
    }

    private static PipelineShare share(String node, long epoch, Optional<Counters> counters) {
        return new PipelineShare(List.of(new ConsumerShare(node, ConsumerState.STALLED, true, "why", "é")),
                List.of(new PartitionShare(node, "t", 1, PartitionPhase.FENCED, true, epoch, 2, 3, 4, 5, 6, 7,
                        Double.NaN, counters)),
                1.5, 8, new OutboxShare(9, 10, true, "away"), history(2).recentRates());
    }

    @Test
    void aTopicPartitionThatSeveralNodesListCountsOnceForItsLatestOwner() {
        Optional<Counters> held = Optional.of(Counters.ZERO);
        assertThat(PipelineFacts.onceEach(
                List.of(share("old", 1, held), share("new", 2, held), share("watching", 3, Optional.empty()))))
                .extracting(PartitionShare::node)
                .containsExactly("new");
    }

    private static NodeShares letters(String shard, Optional<Map<QualifiedName, Long>> counts) {
        return new NodeShares("n", shard, NodeShares.Condition.WELL, Map.of(), counts);
    }

    @Test
    void lettersAddUpOverShardsButNotOverReplicas() {
        NodeShares three = letters("01", Optional.of(Map.of(TABLE, 3L)));
        assertThat(PipelineFacts.lettersWaiting(TABLE,
                List.of(three, three, letters("02", Optional.of(Map.of(TABLE, 4L)))))).contains(7L);
        assertThat(PipelineFacts.lettersWaiting(TABLE, List.of(three, letters("02", Optional.empty())))).isEmpty();
    }

    @Test
    void anAnswerArrivesAsItWasSent() {
        UUID id = new UUID(1, 2);
        PipelineShare share = share("n", 1, Optional.of(new Counters(15, 1, 2, 3, 4, 5)));
        NodeShares sent = new NodeShares("n", "01", NodeShares.Condition.DRAINED, Map.of(id, share),
                Optional.of(Map.of(TABLE, 3L)));
        NodeShares arrived = NodeShares.decode(sent.encode());
        assertThat(arrived.tables().get(id).partitions()).isEqualTo(share.partitions());
        assertThat(arrived.tables().get(id).consumers()).isEqualTo(share.consumers());
        assertThat(arrived.encode()).isEqualTo(sent.encode());
        assertThat(NodeShares.decode(letters("01", Optional.empty()).encode()).letters()).isEmpty();
    }
}
