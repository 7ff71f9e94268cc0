package io.millrace.clustertests.fullsoak;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.fullsoak.Excuses.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ExcusesTest {
    private final Excuses excuses = new Excuses();

    @Test
    void anErrorNeedsAFaultAtItsTime() {
        assertThat(excuses.explain("a", 279, 0)).isFalse();
        excuses.begin(Kind.NODE_AWAY, List.of("b"));
        assertThat(excuses.explain("a", 279, 0)).isTrue();
        excuses.end(100);
        assertThat(excuses.explain("a", 279, 99)).isTrue();
        assertThat(excuses.explain("a", 279, 100 + Excuses.AFTERMATH.toNanos())).isFalse();
    }

    @Test
    void anErrorNeedsAFaultOfItsKind() {
        excuses.begin(Kind.KAFKA, List.of("a"));
        assertThat(excuses.explain("a", 279, 0)).isFalse();
        assertThat(excuses.explain("a", Excuses.NOTICE, 0)).isFalse();
        excuses.begin(Kind.PEERS, List.of("a"));
        assertThat(excuses.explain("a", 499, 0)).isFalse();
        excuses.begin(Kind.S3, List.of());
        assertThat(excuses.explain("a", 499, 0)).isTrue();
    }

    @Test
    void onlyANodeThatIsAwayMayDropAConnectionOrNotBeReady() {
        excuses.begin(Kind.NODE_AWAY, List.of("b"));
        assertThat(excuses.explain("a", Excuses.NO_CONNECTION, 0)).isFalse();
        assertThat(excuses.explain("b", Excuses.NO_CONNECTION, 0)).isTrue();
        assertThat(excuses.explain("a", 999, 0)).isFalse();
        assertThat(excuses.explain("b", 999, 0)).isTrue();
    }

    @Test
    void noFaultExplainsAnUnknownTableOrALackOfMemory() {
        for (Kind kind : Kind.values()) {
            excuses.begin(kind, List.of("a"));
        }
        assertThat(List.of(49, 60, 241, 497, 516, 1001)).noneMatch(code -> excuses.explain("a", code, 0));
    }
}
