package io.millrace.storage.zkrecovery;

import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerPosition;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.SourceRange;
import io.millrace.storage.journal.LedgerStates;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Step 5: each ledger is set right after the last messages that the tables will have. Used once, by the planner's thread. */
final class PlannedLedgers {

    /** Begins the tokens of the ledger states that a recovery writes. */
    static final String TOKEN_PREFIX = "rebuilt-";

    private final CommitSelection fates;
    private final HistorySides sides;
    private final Map<String, LedgerState> floor;
    private final Map<String, List<LedgerState>> copiedLedgers;
    private final boolean isNodeMissing;
    private final PlanLines lines;
    /** By the ledger's path: every step that is known, kept or not, with its commit. */
    private final Map<String, Map<LedgerStep, KnownCommit>> allSteps = new HashMap<>();
    private final StoredOffsets stored;
    /** The source ranges of blocks that are only prepared. */
    private final Set<SourceRange> unsent;

    PlannedLedgers(List<KnownCommit> commits, CommitSelection fates, HistorySides sides, Map<String, LedgerState> floor,
            Map<String, List<LedgerState>> copiedLedgers, StoredOffsets stored, boolean isNodeMissing,
            PlanLines lines) {
        this.fates = fates;
        this.sides = sides;
        this.floor = floor;
        this.copiedLedgers = copiedLedgers;
        this.stored = stored;
        this.isNodeMissing = isNodeMissing;
        this.lines = lines;
        this.unsent = commits.stream()
                .filter(commit -> commit.isOnlyPrepared() && commit.steps().isEmpty())
                .flatMap(KnownCommit::sourceRanges)
                .collect(Collectors.toSet());
        commits.forEach(commit -> commit.steps()
                .forEach(
                        step -> allSteps.computeIfAbsent(step.ledger(), _ -> new LinkedHashMap<>()).put(step, commit)));
    }

    /** The first offset of the step's messages, if the commit's parts record it. */
    static OptionalLong firstOffset(KnownCommit commit, LedgerStep step) {
        LedgerKey key = LedgerKey.ofPath(step.ledger());
        return commit.sourceRanges()
                .filter(range -> range.topic().equals(key.topic()) && range.topicPartition() == key.topicPartition())
                .mapToLong(SourceRange::firstOffset)
                .min();
    }

    /** Texts by path. */
    SortedMap<String, String> plan() {
        Set<String> paths = new TreeSet<>(allSteps.keySet());
        Stream.of(floor.keySet(), copiedLedgers.keySet(), stored.unaccounted()).forEach(paths::addAll);
        SortedMap<String, String> texts = new TreeMap<>();
        for (String path : paths) {
            if (isNodeMissing && stored.feedsTables(path)) {
                fates.forgetStepsAfterLostRows(path);
            }
            withParts(path, recorded(path)).ifPresent(state -> {
                texts.put(path, finished(path, state).encode());
                lines.tell("Topic partition " + PlanLines.ledger(path) + " goes on at offset " + state.nextOffset());
            });
        }
        nameHoles();
        return texts;
    }

    private Optional<LedgerState> recorded(String path) {
        Optional<LedgerState> last = Stream
                .concat(fates.stepsOf(path).stream().filter(LedgerStep::isTold).map(LedgerStep::after),
                        Stream.ofNullable(floor.get(path)))
                .max(LedgerStates.ORDER);
        for (LedgerState anew : sides.beginnings()
                .getOrDefault(path, List.of())
                .stream()
                .sorted(LedgerStates.ORDER)
                .toList()) {
            if (!fates.isUndone(path, anew) && last.filter(old -> anew.epoch() <= old.epoch()
                    || (!anew.isRestored() && LedgerStep.stored(anew) > LedgerStep.stored(old)))
                    .isEmpty()) {
                last = Optional.of(anew);
            }
        }
        // A block without rows cannot be distinguished from one of another history, so it never moves the ledger back.
        for (LedgerState next : fates.stepsOf(path)
                .stream()
                .map(LedgerStep::after)
                .sorted(LedgerStates.ORDER)
                .toList()) {
            if (last.filter(old -> LedgerStates.ORDER.compare(next, old) <= 0
                    || next.counters().consumed() < old.counters().consumed()).isEmpty()) {
                last = Optional.of(next);
            }
        }
        List<LedgerState> seen = copiedLedgers.getOrDefault(path, List.of())
                .stream()
                .filter(state -> !fates.isUndone(path, state))
                .toList();
        if (last.isEmpty()) {
            Optional<LedgerState> only = seen.stream()
                    .filter(state -> isBeforeAllSteps(path, state))
                    .max(LedgerStates.ORDER)
                    .map(state -> beforeUnsent(path, state))
                    .or(() -> beforeFirstStep(path));
            only.filter(state -> isNodeMissing && stored.feedsTables(path) && stored.newest(path).isEmpty()
                    && LedgerStep.stored(state) > 0)
                    .ifPresent(state -> lines.warn("No disk tells of the messages before offset " + state.nextOffset()
                            + " of " + PlanLines.ledger(path)
                            + ". They may be missing from the tables, and are not read again"));
            return only;
        }
        // A znode copy may be ahead by a seek, a gap or a block without rows. It may also be ahead by rows that no table has.
        LedgerState known = last.get();
        boolean mayLackRows = mayLackRowsAfter(path, known);
        return Optional.of(seen.stream()
                .filter(state -> LedgerStates.ORDER.compare(state, known) >= 0
                        && state.counters().consumed() >= known.counters().consumed()
                        && (!mayLackRows || LedgerStep.stored(state) == LedgerStep.stored(known)))
                .max(LedgerStates.ORDER.thenComparing(state -> !state.token().equals(known.token())))
                .orElse(known));
    }

    /** Absent other evidence, later rows came from a writer that logged no positions, or from a node that was dropped since. */
    private boolean mayLackRowsAfter(String path, LedgerState known) {
        boolean hasReason = isNodeMissing
                || unsentOf(path, known).anyMatch(range -> range.firstOffset() >= known.nextOffset())
                || allSteps.getOrDefault(path, Map.of())
                        .keySet()
                        .stream()
                        .anyMatch(step -> LedgerStates.ORDER.compare(step.after(), known) > 0);
        return hasReason && stored.newest(path)
                .filter(range -> range.topicId().equals(known.topicId())
                        && range.endOffsetExclusive() > known.nextOffset())
                .isEmpty();
    }

    private Stream<SourceRange> unsentOf(String path, LedgerState state) {
        LedgerKey key = LedgerKey.ofPath(path);
        return unsent.stream()
                .filter(range -> range.topicId().equals(state.topicId()) && range.topic().equals(key.topic())
                        && range.topicPartition() == key.topicPartition());
    }

    /** If all that the ledger has ever stored is a block that is only prepared, the state before that. */
    private LedgerState beforeUnsent(String path, LedgerState state) {
        return unsentOf(path, state)
                .filter(range -> range.endOffsetExclusive() == state.nextOffset() && stored.newest(path).isEmpty()
                        && range.endOffsetExclusive() - range.firstOffset() >= state.counters().consumed())
                .min(Comparator.comparingLong(SourceRange::firstOffset))
                .map(range -> at(state, state.topicId(), range.firstOffset(), Counters.ZERO))
                .orElse(state);
    }

    /** None of the steps is kept. */
    private boolean isBeforeAllSteps(String path, LedgerState state) {
        return allSteps.getOrDefault(path, Map.of())
                .entrySet()
                .stream()
                .allMatch(each -> each.getValue().missing().isEmpty()
                        || LedgerStep.stored(state) < LedgerStep.stored(each.getKey().after())
                        || state.epoch() > each.getKey().after().epoch());
    }

    /** For a ledger of which nothing else is known. The counters are estimates. */
    private Optional<LedgerState> beforeFirstStep(String path) {
        return allSteps.getOrDefault(path, Map.of())
                .entrySet()
                .stream()
                .filter(each -> firstOffset(each.getValue(), each.getKey()).isPresent())
                .min(Comparator.comparingLong(each -> each.getKey().consumedBefore()))
                .map(each -> at(each.getKey().after(), each.getKey().after().topicId(),
                        firstOffset(each.getValue(), each.getKey()).orElseThrow(),
                        new Counters(each.getKey().consumedBefore(), each.getKey().consumedBefore(), 0, 0, 0, 0)));
    }

    private Optional<LedgerState> withParts(String path, Optional<LedgerState> recorded) {
        SourceRange range = stored.newest(path).filter(_ -> stored.unaccounted().contains(path)).orElse(null);
        if (range == null || recorded.filter(state -> isPast(path, state, range)).isPresent()) {
            return recorded;
        }
        LedgerState old = recorded.orElseGet(() -> new LedgerState(range.topicId(), range.endOffsetExclusive(), -1, "",
                1, Counters.ZERO, List.of(), "parts"));
        long added = Math.max(0, range.endOffsetExclusive() - old.nextOffset());
        lines.warn("No journal tells how far " + PlanLines.ledger(path)
                + " was read. Its offset is the one after the last message in a"
                + " table. Later blocks that had no rows are read again. If the Kafka table has several targets or shards, the last blocks"
                + " may be missing from some");
        return Optional.of(at(old, range.topicId(), range.endOffsetExclusive(),
                old.counters().plus(new Counters(added, added, 0, 0, 0, 0))));
    }

    /** Whether the state is later than the range. After a seek, it has consumed more messages than its offset tells. */
    private boolean isPast(String path, LedgerState state, SourceRange range) {
        if (!state.topicId().equals(range.topicId())) {
            return state.formerTopicIds().contains(range.topicId()) || allSteps.containsKey(path)
                    || floor.containsKey(path);
        }
        return state.nextOffset() >= range.endOffsetExclusive() || state.isRestored()
                || state.counters().consumed() > state.nextOffset();
    }

    private static LedgerState at(LedgerState old, String topicId, long nextOffset, Counters counters) {
        return new LedgerState(topicId, nextOffset, -1, old.owner(), old.epoch(), counters, old.gaps(), old.token(),
                old.formerTopicIds(), old.shard());
    }

    /** The state with an epoch above all known ones, and with the fields that a position lacks. */
    private LedgerState finished(String path, LedgerState state) {
        List<LedgerState> all = Stream
                .of(allSteps.getOrDefault(path, Map.of()).keySet().stream().map(LedgerStep::after),
                        copiedLedgers.getOrDefault(path, List.of()).stream(),
                        Stream.of(state), Stream.ofNullable(floor.get(path)),
                        sides.forked()
                                .stream()
                                .flatMap(each -> each.steps().getOrDefault(path, List.of()).stream())
                                .map(LedgerStep::after))
                .flatMap(states -> states)
                .toList();
        LedgerState whole = !state.owner().isEmpty() ? state
                : all.stream()
                        .filter(each -> !each.owner().isEmpty() && LedgerStates.ORDER.compare(each, state) <= 0)
                        .max(LedgerStates.ORDER)
                        .orElse(state);
        LedgerState next = LedgerPosition.of(LedgerKey.ofPath(path), 0, state, 0).applyTo(whole);
        long epoch = all.stream().mapToLong(LedgerState::epoch).max().orElseThrow() + 1;
        return new LedgerState(next.topicId(), next.nextOffset(), next.leaderEpoch(),
                state.owner().equals(LedgerState.UNSTARTED) ? state.owner() : LedgerState.RESTORE, epoch,
                next.counters(), next.gaps(),
                TOKEN_PREFIX + epoch, next.formerTopicIds(), next.shard());
    }

    private void nameHoles() {
        // A block without rows leaves no hole, whoever has committed it.
        List<KnownCommit> known = Stream
                .concat(fates.kept().stream(),
                        fates.givenUp().stream().filter(commit -> commit.entries().findAny().isEmpty()))
                .toList();
        // With all nodes here, what is older than the oldest znode copy predates the journals, and a block without entries has stored its rows
        // in a target that has no log.
        Function<String, Stream<LedgerState>> starts = path -> Stream.concat(
                sides.beginnings().getOrDefault(path, List.of()).stream(),
                Stream.concat(copiedLedgers.getOrDefault(path, List.of()).stream().min(LedgerStates.ORDER).stream(),
                        fates.stepsOf(path).stream().map(LedgerStep::after)).filter(_ -> !isNodeMissing));
        for (LedgerHoles.Hole hole : LedgerHoles.between(known, floor, starts)) {
            // Blocks of a writer that logged no positions look like a hole.
            if (isNodeMissing || !stored.unaccounted().contains(hole.next().ledger())) {
                lines.warn("No disk tells of " + PlanLines.count(hole.messageCount(), "message") + " from offset "
                        + hole.before().nextOffset() + " of "
                        + PlanLines.ledger(hole.next().ledger())
                        + ". They may be missing from the tables, and are not read again");
            }
        }
    }
}
