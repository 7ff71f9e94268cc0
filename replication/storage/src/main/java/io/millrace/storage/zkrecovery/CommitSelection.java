package io.millrace.storage.zkrecovery;

import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.storage.journal.LedgerStates;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Step 3: which commits the new logs keep. A kept commit gets its missing entries. One that is <i>taken back</i> loses those that it has,
 * and Kafka supplies its messages again. The others leave no trace in any log. Used once, by the planner's thread.
 */
final class CommitSelection {

    private static final String TAKEN_BACK = "taken-back-";

    private final HistorySides sides;
    private final Map<String, LedgerState> floor;
    private final Map<String, List<LedgerState>> copiedLedgers;
    private final PlanLines lines;
    private final boolean areTailsWhole;
    private final Set<KnownCommit> kept = new LinkedHashSet<>();
    private final List<KnownCommit> takenBack = new ArrayList<>();
    private final List<KnownCommit> givenUp = new ArrayList<>();
    /** By the ledger's path: the steps of the kept commits. */
    private final Map<String, List<LedgerStep>> steps = new HashMap<>();
    /** By the ledger's path: steps that were committed, and are not kept. The ledger must not stay at or after them. */
    private final Map<String, List<LedgerStep>> undone = new HashMap<>();

    /**
     * @param copiedLedgers by path: the states of ledgers in the znode copies
     * @param isNodeMissing otherwise a commit that seems to lack a log was only trimmed there
     * @param areTailsWhole whether no base can have a commit that it seems to lack. Taking that back would double its rows
     */
    CommitSelection(List<KnownCommit> commits, HistorySides sides, Map<String, LedgerState> floor,
            Map<String, List<LedgerState>> copiedLedgers,
            boolean isNodeMissing, boolean areTailsWhole, PlanLines lines) {
        this.areTailsWhole = areTailsWhole;
        this.sides = sides;
        this.floor = floor;
        this.copiedLedgers = copiedLedgers;
        this.lines = lines;
        Set<String> takenBackBefore = commits.stream()
                .flatMap(KnownCommit::entries)
                .flatMap(each -> takenBackBy(each.entry()).stream())
                .collect(Collectors.toSet());
        // Some of their logs may not have applied that yet.
        commits.stream().filter(commit -> takenBackBefore.contains(commit.token())).forEach(takenBack::add);
        List<KnownCommit> left = commits.stream().filter(commit -> !takenBackBefore.contains(commit.token())).toList();
        for (KnownCommit commit : left.stream()
                .filter(each -> !each.applied().isEmpty() && !each.isForked())
                .toList()) {
            if (wasToBeTakenBack(commit) && isUnmerged(commit)) {
                takenBack.add(commit);
            } else {
                keep(commit);
            }
        }
        // Of two commits that overlap, the later ledger owner has not seen the other's commit.
        Comparator<KnownCommit> laterFirst = Comparator.comparingLong(CommitSelection::lastEpoch)
                .reversed()
                .thenComparingLong(CommitSelection::progress);
        List<KnownCommit> unapplied = left.stream()
                .filter(commit -> commit.applied().isEmpty())
                .sorted(laterFirst)
                .toList();
        unapplied.stream().filter(KnownCommit::isCertain).forEach(commit -> decide(commit, !isSuperseded(commit)));
        unapplied.stream()
                .filter(commit -> !commit.isCertain())
                .forEach(commit -> decide(commit, isProvenByLedgers(commit)));
        judgeForked(left.stream().filter(commit -> commit.isForked() && !commit.applied().isEmpty()).toList());
        kept.stream()
                .filter(commit -> isIncomplete(commit, isNodeMissing))
                .sorted(Comparator.comparingLong(CommitSelection::lastEpoch)
                        .thenComparingLong(CommitSelection::progress)
                        .reversed())
                .toList()
                .forEach(this::judgeIncomplete);
    }

    /** The token of the commit that the entry takes back. */
    static Optional<String> takenBackBy(LogEntry entry) {
        return Optional.of(entry.token())
                .filter(token -> token.startsWith(TAKEN_BACK))
                .map(token -> token.substring(TAKEN_BACK.length()));
    }

    /** The entry that reverts one entry of a commit. */
    static LogEntry takingBack(KnownCommit.Entry entry) {
        return new LogEntry.PartsDropped(TAKEN_BACK + entry.entry().token(), entry.log().replica().replica(),
                entry.newParts().stream().map(PartFact::partId).toList(),
                "read again from Kafka after ZooKeeper was rebuilt");
    }

    private static long lastEpoch(KnownCommit commit) {
        return commit.steps().stream().mapToLong(step -> step.after().epoch()).max().orElse(0);
    }

    private static long progress(KnownCommit commit) {
        return commit.steps().stream().mapToLong(LedgerStep::consumed).max().orElse(0);
    }

    private void decide(KnownCommit commit, boolean isKept) {
        if (isKept) {
            keep(commit);
        } else {
            givenUp.add(commit);
        }
    }

    private void keep(KnownCommit commit) {
        kept.add(commit);
        commit.steps().forEach(step -> steps.computeIfAbsent(step.ledger(), _ -> new ArrayList<>()).add(step));
    }

    /** Whether an earlier recovery reset a ledger to before it, and ZooKeeper was lost again before any replica dropped the parts. */
    private boolean wasToBeTakenBack(KnownCommit commit) {
        return commit.steps()
                .stream()
                .anyMatch(step -> sides.beginnings()
                        .getOrDefault(step.ledger(), List.of())
                        .stream()
                        .anyMatch(state -> state.token().startsWith(PlannedLedgers.TOKEN_PREFIX)
                                && state.epoch() > step.after().epoch()
                                && state.counters().consumed() <= step.consumedBefore() && step.isTold()));
    }

    private boolean isOverlapped(KnownCommit commit) {
        return commit.steps()
                .stream()
                .anyMatch(step -> stepsOf(step.ledger()).stream()
                        .anyMatch(other -> other.overlaps(step) && (other.after().epoch() >= step.after().epoch()
                                || !sides.isRestartedBetween(other, step))));
    }

    /** Whether its messages were, or will be, read again. That follows a rollback, or a recovery that did not know of it. */
    private boolean isSuperseded(KnownCommit commit) {
        if (commit.missing().isEmpty()) {
            return false; // the commit adds no rows, and only shows where its ledgers were
        }
        if (commit.isDisplaced()) {
            // It would affect later rows, which it was not meant for.
            lines.warn("A drop, move or mutation of " + lines.tables(commit.missing())
                    + " was rolled back with ZooKeeper, and is not made again");
            return true;
        }
        boolean isFormer = commit.intents()
                .stream()
                .anyMatch(intent -> sides.formerClusterIds().contains(intent.clusterId()));
        return isOverlapped(commit) || isOfOtherHistory(commit)
                || (isFormer && !commit.steps().isEmpty() && !commit.isAbove(floor))
                || commit.steps()
                        .stream()
                        .anyMatch(step -> sides.beginnings()
                                .getOrDefault(step.ledger(), List.of())
                                .stream()
                                .anyMatch(state -> state.epoch() > step.after().epoch()
                                        && state.counters().consumed() < step.consumed()));
    }

    /** Whether a later owner has started before its end, or it continues a block that is abandoned. */
    private boolean isOfOtherHistory(KnownCommit commit) {
        return commit.steps()
                .stream()
                .anyMatch(step -> stepsOf(step.ledger()).stream()
                        .anyMatch(other -> other.after().epoch() > step.after().epoch()
                                && other.consumedBefore() < step.consumed())
                        || givenUp.stream()
                                .filter(KnownCommit::isCertain)
                                .flatMap(other -> other.steps().stream())
                                .anyMatch(other -> other.ledger().equals(step.ledger())
                                        && other.after().epoch() == step.after().epoch()
                                        && other.after().owner().equals(step.after().owner())
                                        && other.consumed() <= step.consumedBefore()));
    }

    /** Its outcome is not known, but a ledger went past it, and no other commit can have taken it there. */
    private boolean isProvenByLedgers(KnownCommit commit) {
        return !commit.missing().isEmpty() && commit.isAbove(floor) && !isSuperseded(commit) && commit.steps()
                .stream()
                .anyMatch(step -> statesOf(step.ledger()).anyMatch(state -> state.epoch() >= step.after().epoch()
                        && state.counters().consumed() >= step.consumed()
                        && LedgerStep.stored(state) >= LedgerStep.stored(step.after())));
    }

    private Stream<LedgerState> statesOf(String ledger) {
        return Stream.concat(stepsOf(ledger).stream().map(LedgerStep::after),
                copiedLedgers.getOrDefault(ledger, List.of()).stream());
    }

    /** These commits are in logs that only the forked side has. Blocks that the kept side has read too must go, as must all later ones. */
    private void judgeForked(List<KnownCommit> commits) {
        Set<KnownCommit> doomed = commits.stream()
                .filter(commit -> isOverlapped(commit)
                        || (!commit.steps().isEmpty() && commit.lacksLogs() && commit.isAbove(floor)))
                .collect(Collectors.toCollection(LinkedHashSet::new));
        Map<String, Long> doomedFrom = new HashMap<>();
        for (int count = 0; count < doomed.size();) {
            count = doomed.size();
            doomed.forEach(commit -> commit.steps()
                    .forEach(step -> doomedFrom.merge(step.ledger(), step.consumedBefore(), Math::min)));
            commits.stream()
                    .filter(commit -> commit.steps()
                            .stream()
                            .anyMatch(step -> step.consumedBefore() >= doomedFrom.getOrDefault(step.ledger(),
                                    Long.MAX_VALUE)))
                    .forEach(doomed::add);
        }
        for (KnownCommit commit : commits) {
            if (!doomed.contains(commit)) {
                keep(commit);
            } else if (isUnmerged(commit)) {
                takenBack.add(commit);
            } else {
                givenUp.add(commit);
                lines.warnOfDoubles(lines.block(commit) + " will be twice in " + lines.tables(commit.applied())
                        + ". They were read after ZooKeeper was rolled back, and their parts are merged with others");
            }
        }
    }

    /** Whether some of its rows are on no disk, or its entries are not all known as they were written. */
    private boolean isIncomplete(KnownCommit commit, boolean isNodeMissing) {
        boolean isMadeOfCopies = commit.isMove() && commit.intents().isEmpty()
                && commit.missing().stream().anyMatch(entry -> entry.index().isEmpty());
        return commit.missing().stream().anyMatch(entry -> !entry.isOnDisks()) || commit.isOnlyPrepared()
                || isMadeOfCopies
                || (isNodeMissing && commit.lacksLogs() && (commit.steps().isEmpty() || commit.isAbove(floor)));
    }

    private void judgeIncomplete(KnownCommit commit) {
        boolean isBlock = commit.sourceRanges().findAny().isPresent();
        if (commit.isMove() && commit.intents().isEmpty()
                && commit.missing().stream().allMatch(KnownCommit.Entry::isOnDisks)) {
            String unreported = "The node that moved rows of " + lines.tables(commit.entries().toList())
                    + " between shards has not reported. ";
            if (commit.lacksLogs()) {
                lines.warnOfDoubles(unreported
                        + "The move may have reached only one of its two shards, so these rows may be missing, or be there twice");
            } else {
                lines.warn(
                        unreported + "The move is completed, but rows with the same key may have changed their order");
            }
        } else if (commit.isOnlyPrepared()) {
            lines.warn(lines.block(commit) + " were committed, but only prepared parts tell of it. They are in "
                    + lines.tables(commit.missing())
                    + ". If they had rows for a node that has not reported, those are missing");
        } else if (!commit.steps().isEmpty() && (areTailsWhole || !commit.lacksLogs()) && isLast(commit)
                && isUnmerged(commit)) {
            drop(commit, takenBack);
            lines.tell(lines.block(commit) + " did not reach all their tables, and are read again from Kafka");
        } else if (commit.lacksLogs()) {
            lines.warn(lines.block(commit) + " are in " + lines.tables(commit.entries().toList())
                    + ", but may be missing from other tables or shards: the node that wrote them has not reported");
        } else if (commit.steps().isEmpty() && !isBlock) {
            List<KnownCommit.Entry> lost = commit.missing().stream().filter(entry -> !entry.isOnDisks()).toList();
            boolean isInsert = commit.entries().allMatch(each -> each.entry() instanceof LogEntry.PartsAdded);
            if (!isInsert && commit.applied().isEmpty()) {
                drop(commit, givenUp); // a merge, a move or a swap: its sources stay
            } else {
                commit.missing().removeAll(lost);
                long rowCount = lost.stream()
                        .flatMap(entry -> entry.newParts().stream())
                        .mapToLong(PartFact::rowCount)
                        .sum();
                lines.warn(rowCount + (rowCount == 1 ? " row that was " : " rows that were ")
                        + (isInsert ? "inserted" : "moved") + " into " + lines.tables(lost)
                        + (rowCount == 1 ? " is" : " are") + " on no disk that has reported");
            }
        }
    }

    /** Whether nothing after it has stored rows, or has moved one of its ledgers by hand. */
    private boolean isLast(KnownCommit commit) {
        return commit.steps().stream().allMatch(step -> {
            Predicate<LedgerState> isLater = state -> LedgerStates.ORDER.compare(state, step.after()) > 0;
            return stepsOf(step.ledger()).stream()
                    .map(LedgerStep::after)
                    .filter(isLater)
                    .allMatch(state -> LedgerStep.stored(state) == LedgerStep.stored(step.after()))
                    && statesOf(step.ledger()).filter(isLater)
                            .allMatch(state -> state.counters().gap() == step.after().counters().gap()
                                    && state.nextOffset() >= step.after().nextOffset()
                                    && state.topicId().equals(step.after().topicId()))
                    && PlannedLedgers.firstOffset(commit, step).isPresent();
        }) && commit.isAbove(floor);
    }

    private static boolean isUnmerged(KnownCommit commit) {
        return commit.applied()
                .stream()
                .allMatch(each -> each.newParts()
                        .stream()
                        .allMatch(part -> each.log().partSet().containsKey(part.partId())));
    }

    private void drop(KnownCommit commit, List<KnownCommit> into) {
        kept.remove(commit);
        into.add(commit);
        for (LedgerStep step : commit.steps()) {
            Objects.requireNonNull(steps.get(step.ledger()))
                    .removeIf(other -> LedgerStates.ORDER.compare(other.after(), step.after()) >= 0);
            undone.computeIfAbsent(step.ledger(), _ -> new ArrayList<>()).add(step);
        }
    }

    /** Drops the ledger's rowless blocks that follow rows of which nothing is known, so that the ledger does not stay past those rows. */
    void forgetStepsAfterLostRows(String ledger) {
        long stored = Optional.ofNullable(floor.get(ledger)).map(LedgerStep::stored).orElse(0L);
        List<LedgerStep> left = new ArrayList<>();
        for (LedgerStep step : stepsOf(ledger).stream()
                .sorted(Comparator.comparing(LedgerStep::after, LedgerStates.ORDER))
                .toList()) {
            if (step.isTold() || step.after().isRestored() || LedgerStep.stored(step.after()) <= stored) {
                left.add(step);
                stored = step.after().isRestored() ? LedgerStep.stored(step.after())
                        : Math.max(stored, LedgerStep.stored(step.after()));
            }
        }
        steps.put(ledger, left);
    }

    Collection<KnownCommit> kept() {
        return kept;
    }

    List<KnownCommit> takenBack() {
        return takenBack;
    }

    List<KnownCommit> givenUp() {
        return givenUp;
    }

    /** The ledger's steps in the kept commits. */
    List<LedgerStep> stepsOf(String ledger) {
        return steps.getOrDefault(ledger, List.of());
    }

    /** Whether the ledger was at the state only by a commit that is taken back. */
    boolean isUndone(String ledger, LedgerState state) {
        return undone.getOrDefault(ledger, List.of())
                .stream()
                .anyMatch(step -> LedgerStates.ORDER.compare(state, step.after()) >= 0);
    }
}
