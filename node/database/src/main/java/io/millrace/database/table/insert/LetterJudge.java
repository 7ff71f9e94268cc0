package io.millrace.database.table.insert;

import io.millrace.coordination.ledger.Gap;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.ingest.block.LetterOrigin;
import io.millrace.ingest.block.LetterRows.Letter;
import io.millrace.ingest.source.TopicIds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Decides whether the views of a Kafka table still lack the message of a dead letter. They do only if no later reading of that message has
 * reached them. A later reading has stored the message, or has made a letter of its own. Pure.
 *
 * <p>A ledger records each of its moves as a gap. Between two gaps its consumers read on without a hole, from the end of the first gap at
 * least up to the start of the second. A letter's {@link LetterOrigin} names the last gap before it, so the gaps that follow tell which
 * offsets were read since.
 *
 * @param ledgers those of the table's present consumer group, and of the groups that have made the letters. A ledger in the path of its
 *     Kafka cluster follows the one that it has replaced
 * @param letterCounts tells how many readings of a topic partition's messages have a letter of this table. Only asked for letters without
 *     an origin
 * @param readings those of a table of this name in all groups, since it may have had another group in between
 */
record LetterJudge(String group, Map<LedgerKey, LedgerState> ledgers, ToLongFunction<LedgerKey> letterCounts,
        List<Ledgers.LastReading> readings) {
    /** A letter without an origin is ordered among the gaps by the clocks of two nodes. */
    private static final Duration CLOCK_DIFFERENCE = Duration.ofMinutes(1);
    /** Stands for the start of a reading that does not count, or whose start is not known. */
    private static final long NO_START = Long.MAX_VALUE;

    sealed interface Verdict {}

    /** The views lack the message. */
    record Owed() implements Verdict {}

    /** A later reading has passed the message to the views. */
    record ReadAgain() implements Verdict {}

    /** A consumer stands before the message, and will pass it to the views. */
    record Ahead() implements Verdict {}

    /** @param reason ends a sentence about the message */
    record Unknown(String reason) implements Verdict {}

    /** @param filledView the UUID of the view that has the name of the failed one now, if a POPULATE has filled it */
    Verdict judge(Letter letter, Optional<String> filledView) {
        Verdict verdict = byPresentGroup(letter, filledView);
        return verdict instanceof Owed ? groupInBetween(letter)
                .<Verdict> map(other -> new Unknown("the table has read with the group " + other + " since"))
                .or(() -> doubtInFormerGroup(letter))
                .orElse(verdict) : verdict;
    }

    /** The group that has made a letter may have read its message again, before the table got the present group. */
    private Optional<Verdict> doubtInFormerGroup(Letter letter) {
        LetterOrigin origin = letter.origin();
        if (origin.equals(LetterOrigin.NONE) || origin.group() == LetterOrigin.hashOf(group)) {
            return Optional.empty();
        }
        Verdict verdict = ledgers.keySet()
                .stream()
                .map(LedgerKey::group)
                .filter(former -> LetterOrigin.hashOf(former) == origin.group())
                .findFirst()
                .map(former -> new LetterJudge(former, ledgers, letterCounts, readings).byPresentGroup(letter,
                        Optional.empty()))
                .orElseGet(() -> new Unknown("the position of the group that has read it is gone"));
        return switch (verdict) {
            case Owed _,Ahead _ -> Optional.empty();
            case ReadAgain _ ->
                Optional.of(new Unknown("the table's former group was moved back, and has passed it again"));
            case Unknown _ -> Optional.of(verdict);
        };
    }

    /** Returns a group that is neither the letter's nor the present one, and has been past the message after the letter was made. */
    private Optional<String> groupInBetween(Letter letter) {
        return readings.stream()
                .filter(reading -> reading.key().topic().equals(letter.message().topic())
                        && reading.key().topicPartition() == letter.message().partition()
                        && reading.endOffsetExclusive() > letter.message().offset()
                        && reading.atMs() >= letter.storedAt().toEpochMilli())
                .map(reading -> reading.key().group())
                .filter(other -> !other.equals(group) && LetterOrigin.hashOf(other) != letter.origin().group())
                .findFirst();
    }

    private Verdict byPresentGroup(Letter letter, Optional<String> filledView) {
        List<Map.Entry<LedgerKey, LedgerState>> candidates = ledgers.entrySet()
                .stream()
                .filter(each -> each.getKey().group().equals(group)
                        && each.getKey().topic().equals(letter.message().topic())
                        && each.getKey().topicPartition() == letter.message().partition())
                .toList()
                .reversed();
        if (candidates.isEmpty()) {
            return new Unknown("the table's group " + group + " has no position in its topic partition");
        }
        LetterOrigin origin = letter.origin();
        if (origin.equals(LetterOrigin.NONE)) {
            return withoutOrigin(letter, candidates.getFirst().getKey(), candidates.getFirst().getValue());
        }
        Verdict verdict = candidates.stream()
                .flatMap(each -> byLedger(letter, each.getValue()).stream())
                .findFirst()
                .orElseGet(() -> new Unknown("the table reads another topic of that name, which may be a copy"));
        return verdict instanceof Owed && filledView.filter(id -> LetterOrigin.hashOf(id) != origin.view()).isPresent()
                ? new Unknown("a view that POPULATE has filled has taken the place of the one that failed")
                : verdict;
    }

    /** The result is empty if the ledger has never counted for the letter's topic. */
    private Optional<Verdict> byLedger(Letter letter, LedgerState ledger) {
        LetterOrigin origin = letter.origin();
        long offset = letter.message().offset();
        boolean isSameTopic = includes(Stream.of(ledger.topicId(), TopicIds.UNTOLD), origin.topic());
        if (!isSameTopic && !includes(ledger.formerTopicIds().stream(), origin.topic())) {
            return Optional.empty();
        }
        if (origin.group() != LetterOrigin.hashOf(group)) {
            return Optional.of(ofOtherGroup(offset, ledger)).filter(_ -> isSameTopic);
        }
        Optional<List<Gap>> since = gapsAfter(origin.move(), ledger.gaps());
        if (since.isEmpty()) {
            return Optional.of(new Unknown("the ledger no longer has all its moves since then"));
        }
        if (isSameTopic) {
            return Optional.of(byReadings(offset, NO_START, since.get(), ledger));
        }
        // The switch to the new topic is one empty gap. Any other may have led back to this message.
        return Optional.of(since.get().stream().filter(Gap::isEmpty).count() <= 1 ? new Owed()
                : new Unknown("the position was moved, and the topic was created again"));
    }

    private static boolean includes(Stream<String> topicIds, int hash) {
        return topicIds.anyMatch(id -> LetterOrigin.hashOf(id) == hash);
    }

    private static Optional<List<Gap>> gapsAfter(int move, List<Gap> gaps) {
        int fewest = gaps.size() < LedgerState.MAX_GAPS ? 0 : 1; // a full list may have lost its first gaps
        for (int count = gaps.size(); count >= fewest; count--) {
            if (LetterOrigin.moveOf(gaps.subList(0, count)) == move) {
                return Optional.of(gaps.subList(count, gaps.size()));
            }
        }
        return Optional.empty();
    }

    /** All that the present group has read counts. It began at most as many offsets ago as it has consumed, unless it was moved back. */
    private Verdict ofOtherGroup(long offset, LedgerState ledger) {
        boolean isStartKnown = ledger.gaps().size() < LedgerState.MAX_GAPS
                && ledger.gaps().stream().noneMatch(Gap::isEmpty);
        long latestStart = isStartKnown ? ledger.nextOffset() - ledger.counters().consumed() : NO_START;
        Verdict verdict = byReadings(offset, latestStart, ledger.gaps(), ledger);
        return verdict instanceof Owed && offset < latestStart
                ? new Unknown("another group than " + group + " has read it, and this one may have begun before it")
                : verdict;
    }

    private Verdict withoutOrigin(Letter letter, LedgerKey key, LedgerState ledger) {
        if (letterCounts.applyAsLong(key) > ledger.counters().deadLettered()) {
            return new Unknown("its topic partition has more letters than the group " + group + " has made");
        }
        long sinceMs = letter.storedAt().minus(CLOCK_DIFFERENCE).toEpochMilli();
        List<Gap> since = ledger.gaps().stream().dropWhile(gap -> gap.recordedAtMs() < sinceMs).toList();
        Verdict verdict = byReadings(letter.message().offset(), NO_START, since, ledger);
        return verdict instanceof ReadAgain ? new Unknown("the position was moved back, perhaps after it had failed")
                : verdict;
    }

    /** Looks for the offset in the reading from {@code firstStart} up to the first of these gaps, and in the one after each gap. */
    private static Verdict byReadings(long offset, long firstStart, List<Gap> gaps, LedgerState ledger) {
        Verdict otherwise = new Owed();
        long start = firstStart;
        for (Gap gap : gaps) {
            if (start <= offset && offset < gap.firstOffset()) {
                return new ReadAgain();
            }
            if (start <= offset && gap.isEmpty()) { // an empty gap does not say where the reading before it ended
                otherwise = new Unknown("the position was moved back before it more than once, and then past it");
            }
            if (gap.isTruncation() && gap.firstOffset() <= offset) {
                return otherwise;
            }
            start = gap.endOffsetExclusive();
        }
        if (start > offset) {
            return otherwise;
        }
        return offset < ledger.nextOffset() ? new ReadAgain() : new Ahead();
    }
}
