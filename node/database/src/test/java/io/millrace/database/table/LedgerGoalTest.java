package io.millrace.database.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.SourceRange;
import io.millrace.ingest.source.TopicIds;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LedgerGoalTest {
    private static final List<SourceRange> ENDS = List.of(new SourceRange("id", "topic", 0, 0, 10));

    private static Map<LedgerKey, LedgerState> ledger(String cluster, String group, String topicId, long offset,
            String owner) {
        return Map.of(new LedgerKey(cluster, group, "topic", 0),
                new LedgerState(topicId, offset, -1, owner, 1, Counters.ZERO, List.of(), "token"));
    }

    @Test
    void onlyTheOwnerOfALedgerThatIsBehindIsAsked() {
        LedgerGoal goal = new LedgerGoal(ENDS, Set.of("g"), false);
        assertThat(goal.mayBeOwner("b")).as("without a ledger").isTrue();
        goal.update(ledger("", "g", "id", 9, "a/process/db.queue/0/0"));
        assertThat(List.of(goal.isReached(), goal.mayBeOwner("a"), goal.mayBeOwner("b"))).containsExactly(false, true,
                false);
        goal.update(ledger("", "g", "id", 10, "b/process/db.queue/0/0"));
        assertThat(goal.isReached()).isTrue();
    }

    @Test
    void theLedgerOfAnotherTopicOrOneWithoutAPositionProvesNothing() {
        LedgerGoal goal = new LedgerGoal(ENDS, Set.of("g"), false);
        goal.update(ledger("", "g", "earlier", 99, "a/1"));
        goal.update(ledger("second", "g", "id", 99, LedgerState.UNSTARTED));
        goal.update(ledger("third", "g", TopicIds.UNTOLD, 99, "a/1"));
        assertThat(goal.isReached()).isFalse();
        goal.update(ledger("second", "g", "id", 10, "a/1"));
        assertThat(goal.isReached()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theGroupOfEachShardMustGetThereUnlessTheyShareTheTopic(boolean isShared) {
        LedgerGoal goal = new LedgerGoal(ENDS, Set.of("g1", "g2"), isShared);
        goal.update(ledger("", "g1", "id", 10, "a/1"));
        assertThat(goal.isReached()).isEqualTo(isShared);
        goal.update(ledger("", "g2", "id", 10, "b/1"));
        assertThat(goal.isReached()).isTrue();
    }
}
