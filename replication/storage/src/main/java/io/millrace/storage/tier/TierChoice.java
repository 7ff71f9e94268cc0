package io.millrace.storage.tier;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Which parts of one table partition move now, and when to ask again. Pure; times are seconds since 1970.
 *
 * <p>Due parts wait until none of them has changed for the quiet time, so that late rows are merged before they go. Under steady
 * inserts that never happens. Then the blocks that were due when the wait began go after the longest wait, by which time they lie in
 * few parts. So a row waits at most twice that long.
 *
 * @param destinations as in {@link TierRules}
 */
record TierChoice(StoragePolicy policy, List<PolicyVolume> destinations, long quietSeconds) {
    private static final int QUIET_TIMES_IN_LONGEST_WAIT = 10;

    record Candidate(PartFact fact, long changedSeconds, PartTimes times) {}

    /** @param disk a cold one */
    record Departure(PartFact part, PolicyDisk disk) {}

    /** Since when the due parts up to a block have been waiting. */
    record Waiting(long sinceSeconds, long lastBlock) {}

    /**
     * @param waiting         to be given to the next call
     * @param nextLookSeconds from when the answer may differ, if no part changes
     */
    record Decision(List<Departure> departures, Optional<Waiting> waiting, long nextLookSeconds) {}

    private record Due(Departure departure, long sinceSeconds) {}

    /** @param crowdedOut parts that go at once, unless they are about to be deleted */
    Decision decide(List<Candidate> parts, Set<PartId> crowdedOut, Optional<Waiting> before, long nowSeconds) {
        List<Departure> departures = new ArrayList<>();
        List<Due> due = new ArrayList<>();
        long nextLook = PartTimes.NEVER;
        for (Candidate part : parts) {
            if (isAboutToBeDeleted(part, nowSeconds)) {
                continue;
            }
            Optional<Due> wanted = dueOf(part, nowSeconds);
            if (crowdedOut.contains(part.fact().partId())) {
                wanted.map(Due::departure)
                        .or(() -> policy.overflowOf(part.fact()).map(disk -> new Departure(part.fact(), disk)))
                        .ifPresent(departures::add);
            } else {
                wanted.ifPresent(due::add);
            }
            for (long seconds : part.times().dueSeconds()) {
                nextLook = seconds > nowSeconds ? Math.min(nextLook, seconds) : nextLook;
            }
        }
        if (due.isEmpty()) {
            return new Decision(departures, Optional.empty(), nextLook);
        }

        List<PartFact> facts = due.stream().map(each -> each.departure().part()).toList();
        Waiting waiting = before.filter(old -> facts.stream().anyMatch(part -> part.minBlock() <= old.lastBlock()))
                .orElseGet(() -> new Waiting(nowSeconds,
                        facts.stream().mapToLong(PartFact::maxBlock).max().orElseThrow()));
        long settledAt = due.stream().mapToLong(Due::sinceSeconds).max().orElseThrow() + quietSeconds;
        long overdueAt = waiting.sinceSeconds() + longestWaitSeconds();
        due.stream()
                .map(Due::departure)
                .filter(each -> nowSeconds >= settledAt
                        || (nowSeconds >= overdueAt && each.part().minBlock() <= waiting.lastBlock()))
                .forEach(departures::add);
        if (nowSeconds < settledAt) {
            nextLook = Math.min(nextLook, nowSeconds < overdueAt ? Math.min(settledAt, overdueAt) : settledAt);
        }
        return new Decision(departures, Optional.of(waiting), nextLook);
    }

    /** Whether the part may be crowded out. It does not wait for the others of its table partition. */
    boolean canMakeRoom(Candidate part, long nowSeconds) {
        return !part.fact().isCold() && part.changedSeconds() + quietSeconds <= nowSeconds
                && !isAboutToBeDeleted(part, nowSeconds) && policy.overflowOf(part.fact()).isPresent();
    }

    private boolean isAboutToBeDeleted(Candidate part, long nowSeconds) {
        return part.times().deletedSeconds() <= nowSeconds + longestWaitSeconds();
    }

    private long longestWaitSeconds() {
        return QUIET_TIMES_IN_LONGEST_WAIT * quietSeconds;
    }

    /** As in ClickHouse, the rule that became due last decides. */
    private Optional<Due> dueOf(Candidate part, long nowSeconds) {
        PartFact fact = part.fact();
        PolicyVolume volume = fact.isCold() ? null : policy.homeOf(fact);
        long latest = Long.MIN_VALUE;
        for (int rule = 0; rule < destinations.size(); rule++) {
            long seconds = part.times().dueSeconds().get(rule);
            if (seconds <= nowSeconds && seconds >= latest && destinations.get(rule).takes(fact)) {
                volume = destinations.get(rule);
                latest = seconds;
            }
        }
        if (volume == null || volume.holds(fact) || volume.diskFor(fact).cold().isEmpty()) {
            return Optional.empty();
        }
        // Counting from when it became due lets a recompression of the same moment come before the upload.
        return Optional.of(new Due(new Departure(fact, volume.diskFor(fact)), Math.max(latest, part.changedSeconds())));
    }
}
