package io.millrace.clustertests.history;

import static io.millrace.clustertests.history.Anomaly.Kind.DUPLICATE;
import static io.millrace.clustertests.history.Anomaly.Kind.LOST_ROW;
import static io.millrace.clustertests.history.Anomaly.Kind.SHORT_ANSWER;
import static io.millrace.clustertests.history.Anomaly.Kind.UNEXPECTED_ROW;
import static io.millrace.clustertests.history.Anomaly.Kind.WRONG_VALUE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Each anomaly is found, and what the promises allow is not. Times are seconds. */
final class HistoryCheckerTest {
    private static final String NOTICE = "The answer may be incomplete: node n1 is behind";

    private final History history = new History();

    private static long at(int second) {
        return second * 1_000_000_000L;
    }

    private static Call ok(int from, int to) {
        return Call.ok(at(from), at(to));
    }

    private static Call unknown(int from, int to) {
        return Call.unknown(at(from), at(to));
    }

    /** Inserted rows have the value 0, and those of a view the version of its query. */
    private static List<Row> rows(long value, long... ids) {
        return LongStream.of(ids).mapToObj(id -> new Row(id, value)).toList();
    }

    private void insert(Call call, long... ids) {
        history.inserted("source", rows(0, ids), "n1", call);
    }

    private void produce(int second, long id) {
        history.addKafkaTable("queue", ok(0, 0));
        history.produced(id, 0, id, ok(second, second));
    }

    private static Read all(int second, String table, List<Row> rows, String... notices) {
        return new Read(Read.Scope.ALL_SHARDS, false, "n1", "01", at(second), at(second) + 1, Map.of(table, rows),
                List.of(notices));
    }

    private static Read own(int second, String node, String shard, List<Row> rows) {
        return new Read(Read.Scope.OWN_SHARD, false, node, shard, at(second), at(second) + 1, Map.of("source", rows),
                List.of());
    }

    private List<Anomaly.Kind> found(Read... finalReads) {
        return HistoryChecker.judge(history, List.of(finalReads)).anomalies().stream().map(Anomaly::kind).toList();
    }

    private List<Anomaly.Kind> inTheEnd(String table, List<Row> rows) {
        return found(all(100, table, rows));
    }

    /** Judges a read in the middle of the history, and forgets it again. */
    private List<Anomaly.Kind> meanwhile(Read read) {
        history.read(read);
        List<Anomaly.Kind> found = found();
        history.reads.removeLast();
        return found;
    }

    @Test
    void anAcknowledgedInsertIsThereOnce() {
        insert(ok(1, 2), 1, 2);
        assertThat(inTheEnd("source", rows(0, 1, 2))).isEmpty();
        assertThat(inTheEnd("source", rows(0, 1))).containsExactly(LOST_ROW);
        assertThat(inTheEnd("source", rows(0, 1, 2, 2))).containsExactly(DUPLICATE);
        assertThat(inTheEnd("source", rows(7, 1, 2))).containsExactly(WRONG_VALUE);
    }

    @Test
    void aFailedInsertIsNowhereAndNoRowShowsBeforeItsInsert() {
        insert(Call.FAILED, 1);
        insert(ok(5, 6), 2);
        assertThat(meanwhile(all(9, "source", rows(0, 1, 2), NOTICE))).containsExactly(UNEXPECTED_ROW);
        assertThat(meanwhile(all(4, "source", rows(0, 2)))).containsExactly(UNEXPECTED_ROW);
        assertThat(meanwhile(all(9, "source", rows(0, 2, 3)))).containsExactly(UNEXPECTED_ROW);
    }

    @Test
    void aBlockWithAnUnknownOutcomeIsInAllItsTargetsOrInNone() {
        var _ = history.addView("source", "target", ok(0, 1));
        insert(unknown(2, 3), 1, 2);
        assertThat(found(all(100, "source", rows(0)), all(100, "target", rows(1)))).isEmpty();
        assertThat(found(all(100, "source", rows(0, 1, 2)), all(100, "target", rows(1, 1, 2)))).isEmpty();
        assertThat(inTheEnd("source", rows(0, 1))).containsExactly(LOST_ROW);
        history.read(all(4, "target", rows(1, 1, 2)));
        assertThat(inTheEnd("source", rows(0))).containsExactly(LOST_ROW);
    }

    @Test
    void aRepeatAddsNothing() {
        insert(unknown(1, 2), 1);
        insert(ok(3, 4), 1);
        assertThat(inTheEnd("source", rows(0, 1))).isEmpty();
        assertThat(inTheEnd("source", rows(0, 1, 1))).containsExactly(DUPLICATE);
        assertThat(inTheEnd("source", rows(0))).containsExactly(LOST_ROW);
    }

    @Test
    void aRepeatAfterItsPartitionWasDroppedIsANewInsertForTheViews() {
        var _ = history.addView("source", "target", ok(0, 0));
        insert(ok(1, 2), 1);
        history.deleted("source", _ -> true, ok(3, 4));
        insert(ok(5, 6), 1);
        assertThat(inTheEnd("target", rows(1, 1, 1))).containsExactly(DUPLICATE);
        history.dropped("source", _ -> true, ok(3, 4));
        assertThat(inTheEnd("target", rows(1, 1, 1))).isEmpty();
        assertThat(inTheEnd("source", rows(0, 1, 1))).containsExactly(DUPLICATE);
    }

    @Test
    void aViewGetsWhatBeginsAfterItsCreationAndBeforeItsDrop() {
        insert(ok(1, 2), 1);
        history.addView("source", "target", ok(3, 6)).stopped(ok(10, 11));
        insert(ok(4, 7), 2);
        insert(ok(8, 9), 3);
        insert(ok(12, 13), 4);
        assertThat(inTheEnd("target", rows(1, 3))).isEmpty();
        assertThat(inTheEnd("target", rows(1, 2, 3))).isEmpty();
        assertThat(inTheEnd("target", rows(1, 2))).containsExactly(LOST_ROW);
        assertThat(inTheEnd("target", rows(1, 1, 3))).containsExactly(UNEXPECTED_ROW);
        assertThat(inTheEnd("target", rows(1, 3, 4))).containsExactly(UNEXPECTED_ROW);
    }

    @Test
    void aBlockGoesThroughTheQueryThatTheViewHasThen() {
        RecordedView view = history.addView("source", "target", ok(0, 1));
        view.stopped(ok(2, 3));
        view.resumed(ok(4, 5));
        view.modified(ok(6, 7));
        insert(ok(8, 9), 1);
        assertThat(inTheEnd("target", rows(2, 1))).isEmpty();
        assertThat(inTheEnd("target", rows(1, 1))).containsExactly(WRONG_VALUE);
        assertThat(inTheEnd("target", rows(2))).containsExactly(LOST_ROW);
    }

    @Test
    void populateGivesTheViewEachRowOnce() {
        insert(ok(1, 2), 1);
        insert(ok(4, 7), 2);
        var _ = history.addPopulatedView("source", "target", ok(3, 6));
        assertThat(meanwhile(all(5, "target", rows(1)))).isEmpty();
        assertThat(inTheEnd("target", rows(1, 1, 2))).isEmpty();
        assertThat(inTheEnd("target", rows(1, 1))).containsExactly(LOST_ROW);
        assertThat(inTheEnd("target", rows(1, 1, 2, 2))).containsExactly(DUPLICATE);
    }

    @Test
    void reprocessReplacesItsRowsInOneStep() {
        RecordedView view = history.addView("source", "target", ok(0, 1));
        insert(ok(2, 3), 1, 2);
        view.modified(ok(4, 5));
        view.reprocessed(id -> id == 1, ok(6, 9));
        assertThat(meanwhile(all(7, "target", rows(1, 1, 2)))).isEmpty();
        assertThat(meanwhile(all(7, "target", rows(1, 2)))).containsExactly(SHORT_ANSWER);
        assertThat(meanwhile(all(7, "target", List.of(new Row(1, 1), new Row(1, 2), new Row(2, 1)))))
                .containsExactly(DUPLICATE);
        assertThat(inTheEnd("target", List.of(new Row(1, 2), new Row(2, 1)))).isEmpty();
        assertThat(inTheEnd("target", rows(1, 1, 2))).containsExactly(WRONG_VALUE);
    }

    @Test
    void aDeletionTakesTheEarlierRowsThatItNames() {
        insert(ok(1, 2), 1, 2);
        history.deleted("source", id -> id != 2, ok(3, 4));
        insert(ok(5, 6), 3);
        assertThat(meanwhile(all(7, "source", rows(0, 1, 2, 3)))).as("a mutation takes time").isEmpty();
        assertThat(inTheEnd("source", rows(0, 2, 3))).isEmpty();
        assertThat(inTheEnd("source", rows(0, 1, 2, 3))).containsExactly(UNEXPECTED_ROW);
        assertThat(inTheEnd("source", rows(0, 2))).containsExactly(LOST_ROW);
    }

    @Test
    void rowsThatWereAwayComeBack() {
        insert(ok(1, 2), 1);
        history.detached("source", _ -> true, at(3), at(5));
        history.shardWasAway("02", at(7), at(9));
        assertThat(meanwhile(all(4, "source", rows(0)))).isEmpty();
        assertThat(meanwhile(all(6, "source", rows(0)))).containsExactly(SHORT_ANSWER);
        assertThat(meanwhile(all(8, "source", rows(0)))).isEmpty();
        assertThat(inTheEnd("source", rows(0))).containsExactly(LOST_ROW);
    }

    @Test
    void theAbsenceOfAShardExcusesNeitherOtherShardsNorEarlierDeletions() {
        List.of("01", "02").forEach(history::addShard);
        insert(ok(1, 2), 1, 2);
        history.read(own(3, "n1", "01", rows(0, 1, 2)));
        history.deleted("source", id -> id == 2, ok(4, 5));
        history.shardWasAway("02", at(7), at(9));
        assertThat(meanwhile(own(8, "n1", "01", rows(0)))).containsExactly(SHORT_ANSWER);
        assertThat(inTheEnd("source", rows(0, 1, 2))).containsExactly(UNEXPECTED_ROW);
    }

    @Test
    void theNoticeOfAPopulateExcusesOnlyItsTargets() {
        String notice = "The answer is incomplete: default.target is still being populated. See system.jobs.";
        insert(ok(1, 2), 1);
        var _ = history.addPopulatedView("source", "target", ok(3, 4));
        assertThat(meanwhile(all(5, "target", rows(1), notice))).isEmpty();
        assertThat(meanwhile(all(5, "source", rows(0), notice))).containsExactly(SHORT_ANSWER);
    }

    @Test
    void aShardThatIsGivenUpTakesOnlyItsOwnRows() {
        List.of("01", "02").forEach(history::addShard);
        insert(ok(1, 2), 1, 2);
        history.read(own(3, "n1", "01", rows(0, 1)));
        history.gaveUp("02", ok(4, 5));
        assertThat(inTheEnd("source", rows(0, 1))).isEmpty();
        assertThat(inTheEnd("source", rows(0))).containsExactly(LOST_ROW);
    }

    @Test
    void aSeekBackPermitsOneMoreCopyAndASeekForwardOneLess() {
        var _ = history.addView("queue", "target", ok(0, 0));
        produce(1, 1);
        produce(1, 2);
        assertThat(inTheEnd("target", rows(1, 2))).containsExactly(LOST_ROW);
        history.sought("queue", 0, 2, ok(2, 3));
        assertThat(inTheEnd("target", rows(1, 2, 2))).isEmpty();
        assertThat(inTheEnd("target", rows(1, 1, 1, 2))).containsExactly(DUPLICATE);
        assertThat(inTheEnd("target", rows(1, 2, 2, 2))).containsExactly(DUPLICATE);
    }

    @Test
    void aDeadLetterArrivesOnceWhenItIsReplayed() {
        RecordedView view = history.addView("queue", "target", ok(0, 0));
        view.failsOn(id -> id == 1);
        produce(1, 1);
        assertThat(inTheEnd("target", rows(1, 1))).containsExactly(UNEXPECTED_ROW);
        view.modified(ok(2, 3));
        assertThat(inTheEnd("target", rows(2))).isEmpty();
        history.replayed("queue", ok(4, 5));
        assertThat(inTheEnd("target", rows(2, 1))).isEmpty();
        assertThat(inTheEnd("target", rows(2))).containsExactly(LOST_ROW);
        assertThat(inTheEnd("target", rows(2, 1, 1))).containsExactly(DUPLICATE);
    }

    @Test
    void aRestoreTakesLaterInsertsBackAndRepeatsNothingInATopic() {
        history.addOutputTopic("out");
        var _ = history.addView("queue", "source", ok(0, 0));
        var _ = history.addView("source", "out", ok(0, 0));
        insert(ok(1, 2), 1);
        insert(ok(5, 6), 2);
        produce(5, 3);
        history.read(all(7, "source", List.of(new Row(1, 0), new Row(2, 0), new Row(3, 1))));
        history.restored(ok(3, 4), ok(8, 9));
        assertThat(meanwhile(all(10, "source", rows(0, 1)))).isEmpty();
        assertThat(inTheEnd("source", List.of(new Row(1, 0), new Row(3, 1)))).isEmpty();
        assertThat(inTheEnd("source", rows(0, 1))).containsExactly(LOST_ROW);
        assertThat(inTheEnd("source", List.of(new Row(1, 0), new Row(2, 0), new Row(3, 1))))
                .containsExactly(UNEXPECTED_ROW);
        assertThat(found(Read.ofTopic("out", at(100), at(100), rows(1, 1, 2, 3)))).isEmpty();
        assertThat(found(Read.ofTopic("out", at(100), at(100), rows(1, 1, 3)))).containsExactly(LOST_ROW);
        assertThat(meanwhile(Read.ofTopic("out", at(20), at(20), rows(1, 3, 3)))).containsExactly(DUPLICATE);
    }

    @Test
    void onlyANoticeAboutIncompletenessExcusesAnAnswerAndOnlyForMissingRows() {
        insert(ok(1, 2), 1);
        assertThat(meanwhile(all(3, "source", rows(0)))).containsExactly(SHORT_ANSWER);
        assertThat(meanwhile(all(3, "source", rows(0), NOTICE))).isEmpty();
        assertThat(meanwhile(all(3, "source", rows(0), "Table source has only the rows of this node's shard")))
                .containsExactly(SHORT_ANSWER);
        assertThat(meanwhile(all(3, "source", rows(0, 1, 1), NOTICE))).containsExactly(DUPLICATE);
    }

    @Test
    void aNodesOwnTableLagsByTenSecondsAtMostAndNeverBehindTheNode() {
        insert(ok(1, 2), 1);
        assertThat(meanwhile(own(3, "n1", "01", rows(0)))).as("n1 has acknowledged it").containsExactly(SHORT_ANSWER);
        assertThat(meanwhile(own(11, "n2", "01", rows(0)))).isEmpty();
        assertThat(meanwhile(own(13, "n2", "01", rows(0)))).containsExactly(SHORT_ANSWER);
        history.read(own(4, "n2", "01", rows(0, 1)));
        assertThat(meanwhile(own(5, "n2", "01", rows(0)))).as("n2 has shown it").containsExactly(SHORT_ANSWER);
    }

    @Test
    void aNodeOwesOnlyTheRowsOfItsShardUntilTheyMayHaveMoved() {
        List.of("01", "02").forEach(history::addShard);
        insert(ok(1, 2), 1);
        history.read(own(3, "n1", "01", rows(0, 1)));
        assertThat(meanwhile(own(20, "n3", "02", rows(0)))).isEmpty();
        assertThat(meanwhile(own(20, "n2", "01", rows(0)))).containsExactly(SHORT_ANSWER);
        history.rebalanced(at(15), at(16));
        assertThat(meanwhile(own(20, "n2", "01", rows(0)))).isEmpty();
    }

    @Test
    void aNodeThatAcknowledgesARepeatOwesItOnlyInTheTablesThatItStillReaches() {
        var _ = history.addView("source", "target", ok(0, 0));
        history.addView("source", "former", ok(0, 0)).stopped(ok(3, 3));
        insert(ok(1, 2), 1);
        history.inserted("source", rows(0, 1), "n2", ok(4, 5));
        BiFunction<String, Integer, Read> empty = (table, second) -> new Read(Read.Scope.OWN_SHARD, false, "n2", "01",
                at(second),
                at(second) + 1, Map.of(table, List.of()), List.of());
        assertThat(meanwhile(empty.apply("target", 6))).containsExactly(SHORT_ANSWER);
        assertThat(meanwhile(empty.apply("former", 6))).isEmpty();
        assertThat(meanwhile(empty.apply("former", 13))).containsExactly(SHORT_ANSWER);
    }

    @Test
    void aStrictReadHasNoLagAndNoExcuse() {
        insert(ok(1, 2), 1);
        assertThat(meanwhile(
                new Read(Read.Scope.OWN_SHARD, true, "n2", "01", at(3), at(4), Map.of("source", rows(0)),
                        List.of(NOTICE))))
                .containsExactly(SHORT_ANSWER);
    }

    @Test
    void oneQueryMayShowOnlyANewBlockInSomeOfItsTargets() {
        var _ = history.addView("source", "target", ok(0, 1));
        insert(ok(2, 5), 1);
        IntFunction<Read> partly = second -> new Read(Read.Scope.ALL_SHARDS, false, "n1", "01", at(second),
                at(second + 1),
                Map.of("source", rows(0, 1), "target", rows(1)), List.of());
        assertThat(meanwhile(partly.apply(6))).containsExactly(SHORT_ANSWER);
        history.read(partly.apply(3));
        assertThat(HistoryChecker.judge(history, List.of())).isEqualTo(new Verdict(List.of(), 1, 1));
    }
}
