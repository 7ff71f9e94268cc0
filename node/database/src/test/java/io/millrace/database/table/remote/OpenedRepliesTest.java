package io.millrace.database.table.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class OpenedRepliesTest {
    private static final UUID FORMER = new UUID(0, 1);
    private static final UUID REBUILT = new UUID(0, 2);

    private static FragmentReply.Opened reading(UUID table, long moves) {
        return new FragmentReply.Opened(Map.of(table, new FragmentReply.PlacementMark(0, moves)), List.of("01", "02"),
                List.of());
    }

    @Test
    void snapshotsOnBothSidesOfASwapAgreeOnlyIfNoRowsHaveMoved() {
        assertThat(reading(FORMER, 3).agreesWith(reading(REBUILT, 3))).isTrue();
        assertThat(reading(FORMER, 3).agreesWith(reading(REBUILT, 4))).isFalse();
        assertThat(reading(REBUILT, 4).mayHaveMissedMoveOf(reading(FORMER, 3))).isTrue();
    }
}
