package io.millrace.storage.zkrecovery;

import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.SourceRange;
import io.millrace.storage.journal.LedgerStates;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The messages that a ledger went past, and that no known block accounts for. Their writer has lost its disk, or its last intent by a power
 * failure. Read by one thread.
 */
final class LedgerHoles {

    /** @param next the step after the hole */
    record Hole(LedgerState before, LedgerStep next, OptionalLong endOffsetExclusive) {

        /** Not counting the messages that a gap has skipped. */
        long messageCount() {
            return next.consumedBefore() - before.counters().consumed()
                    - (next.after().counters().gap() - before.counters().gap());
        }

        boolean isExactly(SourceRange range) {
            LedgerKey key = LedgerKey.ofPath(next.ledger());
            return range.topic().equals(key.topic()) && range.topicPartition() == key.topicPartition()
                    && range.topicId().equals(before.topicId())
                    && range.firstOffset() == before.nextOffset()
                    && endOffsetExclusive.equals(OptionalLong.of(range.endOffsetExclusive()));
        }

        /** The step that the commit with this token must have made. The counters are estimates. */
        LedgerStep stepOf(String token) {
            long count = next.consumedBefore() - before.counters().consumed();
            return new LedgerStep(next.ledger(), before.counters().consumed(),
                    before.advanced(token, endOffsetExclusive.orElseThrow(), -1,
                            new Counters(count, 0, count, 0, 0, 0)));
        }
    }

    private LedgerHoles() {}

    /**
     * The holes above the floor, between the steps of these commits.
     *
     * @param starts by path: states before which no hole is looked for
     */
    static List<Hole> between(Collection<KnownCommit> commits, Map<String, LedgerState> floor,
            Function<String, Stream<LedgerState>> starts) {
        SortedMap<String, Map<LedgerStep, KnownCommit>> byLedger = new TreeMap<>();
        commits.forEach(commit -> commit.steps()
                .forEach(
                        step -> byLedger.computeIfAbsent(step.ledger(), _ -> new LinkedHashMap<>()).put(step, commit)));
        List<Hole> holes = new ArrayList<>();
        byLedger.forEach((path, steps) -> {
            LedgerState trimmed = floor.get(path);
            TreeSet<LedgerState> known = new TreeSet<>(LedgerStates.ORDER);
            Stream.of(starts.apply(path), steps.keySet().stream().filter(LedgerStep::isTold).map(LedgerStep::after),
                    Stream.ofNullable(trimmed)).flatMap(states -> states).forEach(known::add);
            // A block without rows closes a hole only if nothing was stored in it.
            steps.keySet().stream().map(LedgerStep::after).sorted(LedgerStates.ORDER).forEach(state -> {
                if (LedgerStep
                        .stored(state) == Optional.ofNullable(known.lower(state)).map(LedgerStep::stored).orElse(0L)) {
                    known.add(state);
                }
            });
            steps.forEach((step, commit) -> {
                LedgerState before = Optional.ofNullable(known.lower(step.after()))

                        .orElseGet(() -> atStart(step.after()));
                Hole hole = new Hole(before, step, PlannedLedgers.firstOffset(commit, step));
                if (step.isTold() && hole.messageCount() > 0
                        && (trimmed == null || LedgerStates.ORDER.compare(before, trimmed) >= 0)) {
                    holes.add(hole);
                }
            });
        });
        return holes;
    }

    /** The ledger's initial state, assuming that its topic has no gaps between offsets. */
    private static LedgerState atStart(LedgerState later) {
        return new LedgerState(later.topicId(), Math.max(0, later.nextOffset() - later.counters().consumed()), -1, "",
                1, Counters.ZERO, List.of(), later.token());
    }

    /** Gives the blocks that are only prepared their steps, if each of their source ranges is exactly one of the holes. */
    static void fill(List<Hole> holes, List<KnownCommit> commits) {
        for (KnownCommit commit : commits.stream().filter(KnownCommit::isOnlyPrepared).toList()) {
            List<List<Hole>> fitting = commit.sourceRanges()
                    .distinct()
                    .map(range -> holes.stream().filter(hole -> hole.isExactly(range)).toList())
                    .toList();
            if (fitting.stream().allMatch(found -> found.size() == 1)) {
                commit.assume(fitting.stream().map(found -> found.getFirst().stepOf(commit.token())).toList());
            }
        }
    }
}
