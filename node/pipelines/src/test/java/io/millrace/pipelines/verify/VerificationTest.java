package io.millrace.pipelines.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.text.Utf8;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class VerificationTest {

    private static final Duration DAY = Duration.ofDays(1);

    private static Verification after(Verification before, MirrorVerdict verdict, long durationMs) {
        return before.endedWith(new VerifyReport(verdict, before.requestCount(), "first", 1, 1 + durationMs, 0,
                RowFindings.NONE, "", false, List.of()));
    }

    @Test
    void itIsDueAtFirstAfterItsIntervalAfterAChangeAndOnRequest() {
        Verification equal = after(Verification.NONE, MirrorVerdict.EQUAL, 0);

        assertThat(Verification.NONE.isDue("first", Duration.ZERO, 0)).isTrue();
        assertThat(equal.isDue("first", DAY, DAY.toMillis())).isFalse();
        assertThat(equal.isDue("first", DAY, DAY.toMillis() + 1)).isTrue();
        assertThat(equal.isDue("first", Duration.ZERO, 1000 * DAY.toMillis())).isFalse();
        assertThat(equal.isDue("second", Duration.ZERO, 2)).isTrue();
        assertThat(equal.requesting(false).isDue("first", DAY, 2)).isTrue();
    }

    @Test
    void anUndecidedOneHidesNoDifferenceAndIsRepeatedAfterTenTimesItsDuration() {
        long hourMs = Duration.ofHours(1).toMillis();
        Verification undecided = after(after(Verification.NONE, MirrorVerdict.DIFFERS, 0), MirrorVerdict.UNDECIDED,
                hourMs);

        assertThat(undecided.shown().orElseThrow().verdict()).isEqualTo(MirrorVerdict.DIFFERS);
        assertThat(undecided.isDue("first", DAY, 10 * hourMs)).isFalse();
        assertThat(undecided.isDue("first", DAY, 12 * hourMs)).isTrue();
        assertThat(after(undecided, MirrorVerdict.REPAIRED, 0).differing()).isEmpty();
    }

    @Test
    void aRequestRepairsOnlyIfItSaysSoAndIsNotServedByAnEarlierRun() {
        Verification scheduled = Verification.NONE.begunBy("a", true, 5);
        Verification.Running requested = scheduled.requesting(false).begunBy("b", true, 9).running().orElseThrow();

        assertThat(scheduled.begunBy("b", false, 9).running().orElseThrow().startMs()).isEqualTo(5);
        assertThat(requested.startMs()).isEqualTo(9);
        assertThat(requested.repairs()).isFalse();
        assertThat(
                scheduled.requesting(true).requesting(false).begunBy("b", false, 9).running().orElseThrow().repairs())
                .isTrue();
    }

    @Test
    void theStoredFormStaysAsItIs() {
        RowFindings findings = new RowFindings(1, 2, 3, 4, 5, List.of("a"), List.of("id = 1"));
        VerifyReport report = new VerifyReport(MirrorVerdict.DIFFERS, 1, "first", 10, 20, 30, findings, "why", true,
                List.of("note"));
        Verification full = new Verification(2, 2,
                Optional.of(new Verification.Running("owner", 2, true, 40, 6, "hash",
                        new ScanCursor(ScanCursor.Sweep.BY_MIRROR, List.of("37"), 7), findings)),
                Optional.of(report), Optional.of(report), 8,
                Optional.of(
                        new KnownColumns(9, 11, Map.of("a", new KnownColumns.Known(2, "integer", "Nullable(Int32)")),
                                List.of("b"), List.of("c"), true, true)));
        String golden = Utf8.resource(VerificationTest.class, "mirror-verification-1.txt").strip();

        assertThat(Verifications.CODEC.text(full)).isEqualTo(golden);
        assertThat(Verifications.CODEC.parse(golden, "the golden file")).isEqualTo(full);
    }
}
