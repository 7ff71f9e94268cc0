package io.millrace.incremental.round;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.ViewCursor;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class ViewLogsTest {
    private static final UUID RESULT = new UUID(1, 2);
    private static final TablePath LOG = TablePath.of(RESULT, "01");
    private static final ViewLogs LOGS = new ViewLogs("view", List.of("01"),
            Map.of(RESULT, new ViewLogs.Table("result", true, List.of(LOG), List.of())));

    private static boolean mayHaveOlderRows(ViewCursor stored) {
        return LOGS.mayHaveOlderRows(Map.of(LOG.path(), 3L), Map.of(LOG, stored.forRound(Optional.of(3L), 5)));
    }

    @Test
    void aLostPartOfTheResultBeginsAnEpochButAStoppedViewOrItsOwnSwapDoesNot() {
        assertThat(mayHaveOlderRows(new ViewCursor("view", 0, List.of(3L), ViewCursor.Cause.NONE))).isFalse();
        assertThat(mayHaveOlderRows(ViewCursor.broken("view", ViewCursor.Cause.RELEASE))).isFalse();
        assertThat(mayHaveOlderRows(ViewCursor.broken("view", ViewCursor.Cause.SWAP))).isFalse();
        assertThat(mayHaveOlderRows(ViewCursor.broken("view", ViewCursor.Cause.LOSS))).isTrue();
        assertThat(
                mayHaveOlderRows(ViewCursor.broken("view", ViewCursor.Cause.LOSS).brokenBy(ViewCursor.Cause.RELEASE)))
                .isTrue();
    }
}
