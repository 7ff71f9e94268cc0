package io.millrace.storage.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.tier.TierChoice.Candidate;
import io.millrace.storage.tier.TierChoice.Decision;
import io.millrace.storage.tier.TierChoice.Waiting;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TierChoiceTest {
    private static final long QUIET = 60;
    private static final long NEVER = PartTimes.NEVER;
    private static final PolicyVolume HOT = PolicyVolume.of(PolicyDisk.DEFAULT);
    private static final PolicyVolume WARM = PolicyVolume.of(new PolicyDisk("warm_cache", Optional.of("warm")));
    private static final PolicyVolume COLD = PolicyVolume.of(new PolicyDisk("cold", Optional.of("cold")));

    private static TierChoice choice(List<PolicyVolume> volumes, PolicyVolume... destinations) {
        return new TierChoice(new StoragePolicy("p", volumes, 0.1), List.of(destinations), QUIET);
    }

    private static PartFact fact(long minBlock, long maxBlock, long sizeBytes) {
        return new PartFact(new PartId(minBlock, maxBlock), "all", 1, sizeBytes, new ContentChecksum(0, 0), "", 0,
                minBlock, maxBlock, 0, List.of());
    }

    private static Candidate part(long block, long changedSeconds, Long... dueSeconds) {
        return new Candidate(fact(block, block, 100), changedSeconds, new PartTimes(List.of(dueSeconds), NEVER));
    }

    private static Candidate on(String disk, Candidate part) {
        return new Candidate(part.fact().placed(Optional.of(new ColdPlace(disk, "c/t/"))), part.changedSeconds(),
                part.times());
    }

    private static Decision decide(TierChoice choice, long now, Candidate... parts) {
        return choice.decide(List.of(parts), Set.of(), Optional.empty(), now);
    }

    private static List<String> moves(Decision decision) {
        return decision.departures().stream().map(each -> each.part().minBlock() + ">" + each.disk().name()).toList();
    }

    @Test
    void aPartMovesWhenItIsDueAndHasSettled() {
        TierChoice choice = choice(List.of(HOT, COLD), COLD);
        Candidate part = part(1, 0, 1000L);
        assertThat(LongStream.of(999, 1000, 1059).mapToObj(now -> decide(choice, now, part)))
                .allMatch(decision -> decision.departures().isEmpty())
                .map(Decision::nextLookSeconds)
                .containsExactly(1000L, 1060L, 1060L);
        assertThat(moves(decide(choice, 1060, part))).containsExactly("1>cold");
        assertThat(decide(choice, 1060, on("cold", part))).isEqualTo(new Decision(List.of(), Optional.empty(), NEVER));
    }

    @Test
    void lateRowsHoldBackTheirPartitionButRowsThatAreNotDueDoNot() {
        TierChoice choice = choice(List.of(HOT, COLD), COLD);
        assertThat(moves(decide(choice, 1000, part(1, 0, 5L), part(2, 990, 5L)))).isEmpty();
        assertThat(moves(decide(choice, 1000, part(1, 0, 5L), part(2, 990, 9000L)))).containsExactly("1>cold");
    }

    @Test
    void theRuleThatBecameDueLastDecidesButNeverBringsAPartBack() {
        TierChoice choice = choice(List.of(HOT, WARM, COLD), COLD, WARM, HOT);
        assertThat(moves(decide(choice, 500, part(1, 0, 900L, 100L, 1L)))).containsExactly("1>warm_cache");
        assertThat(moves(decide(choice, 500, on("warm", part(1, 0, 900L, 100L, 1L))))).isEmpty();
        assertThat(moves(decide(choice, 999, on("warm", part(1, 0, 900L, 100L, 1L))))).containsExactly("1>cold");
        assertThat(moves(decide(choice, 999, part(1, 0, 1L, 2L, 3L), on("cold", part(2, 0, 1L, 2L, 3L))))).isEmpty();
    }

    @Test
    void withoutARuleAPartBelongsOnTheFirstVolumeThatTakesIt() {
        assertThat(moves(decide(choice(List.of(COLD, HOT)), 60, part(1, 0), on("warm", part(2, 0)))))
                .containsExactly("1>cold");
        for (long limit : List.of(99L, 100L)) {
            TierChoice choice = choice(List.of(new PolicyVolume("small", HOT.disks(), limit, false), COLD));
            assertThat(moves(decide(choice, 60, part(1, 0)))).hasSize(limit == 99 ? 1 : 0);
        }
    }

    @Test
    void aPartThatIsAboutToBeDeletedIsNotUploaded() {
        TierChoice choice = choice(List.of(HOT, COLD), COLD);
        Candidate part = new Candidate(fact(1, 1, 100), 0, new PartTimes(List.of(5L), 1600));
        assertThat(moves(decide(choice, 999, part))).hasSize(1);
        assertThat(moves(decide(choice, 1000, part))).isEmpty();
        assertThat(choice.canMakeRoom(part, 999)).isTrue();
        assertThat(choice.canMakeRoom(part, 1000)).isFalse();
    }

    @Test
    void aPartThatIsCrowdedOutWaitsForNoOther() {
        TierChoice choice = choice(List.of(HOT, WARM, COLD), COLD);
        List<Candidate> parts = List.of(part(1, 0, 5L), part(2, 0, NEVER), part(3, 999, 5L));
        assertThat(moves(choice.decide(parts, Set.of(new PartId(1, 1), new PartId(2, 2)), Optional.empty(), 1000)))
                .containsExactly("1>cold", "2>warm_cache");
        assertThat(parts.stream().map(part -> choice.canMakeRoom(part, 1000))).containsExactly(true, true, false);
    }

    /** An insert each second, and merges of the last five parts whenever these have the same size. */
    @Test
    void underSteadyInsertsRowsMoveInTimeAndInFewParts() {
        TierChoice choice = choice(List.of(COLD));
        List<Candidate> hot = new ArrayList<>();
        Optional<Waiting> waiting = Optional.empty();
        int uploads = 0;
        for (long now = 0; now < 7200; now++) {
            hot.add(part(now, now));
            while (hot.size() >= 5 && hot.get(hot.size() - 5).fact().sizeBytes() == hot.getLast().fact().sizeBytes()) {
                List<Candidate> sources = hot.subList(hot.size() - 5, hot.size());
                PartFact first = sources.getFirst().fact();
                sources.clear();
                hot.add(new Candidate(fact(first.minBlock(), now, 5 * first.sizeBytes()), now,
                        new PartTimes(List.of(), NEVER)));
            }
            Decision decision = choice.decide(hot, Set.of(), waiting, now);
            waiting = decision.waiting();
            uploads += decision.departures().size();
            decision.departures().forEach(gone -> hot.removeIf(part -> part.fact().equals(gone.part())));
            assertThat(hot.isEmpty() ? now : hot.getFirst().fact().minBlock()).isGreaterThan(now - 20 * QUIET - 3);
        }
        assertThat(uploads).isBetween(6, 60);
    }

    @Test
    void theLargestTableGivesItsOldestPartsUntilThereIsRoom() {
        DiskPressure.Offer large = new DiskPressure.Offer(0.1, List.of(fact(3, 3, 30), fact(1, 1, 30), fact(2, 2, 30)));
        DiskPressure.Offer small = new DiskPressure.Offer(0.1, List.of(fact(7, 7, 20), fact(8, 8, 20)));
        assertThat(new DiskPressure(100, 1000).choose(List.of(small, large))).isEmpty();
        assertThat(new DiskPressure(99, 1000).choose(List.of(small, large))).map(PartId::high).containsOnly(1L);
        assertThat(new DiskPressure(30, 1000).choose(List.of(small, large))).map(PartId::high).containsOnly(1L, 2L, 7L);
        DiskPressure.Offer eager = new DiskPressure.Offer(0.9, small.parts());
        assertThat(new DiskPressure(99, 1000).choose(List.of(eager, large))).map(PartId::high).containsOnly(1L, 7L, 8L);
    }
}
