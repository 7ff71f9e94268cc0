package io.millrace.ingest.fetch;

import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** How far a topic partition has been fetched. Owned by the consumer's thread. */
final class FetchedPartition {
    private static final int NO_NODE = -1;
    /** A portion of this many messages ends between batches, so that it can be divided further. */
    private static final int LEAST_RECORDS_BY_BATCH = 4096;
    private static final int MOST_FETCH_FACTOR = 8;
    /** A shorter wait for an answer, or one for less of the reader's time, is no sign of distance. */
    private static final long NEAR_MS = 10;
    private static final double LONG_WAIT_SHARE = 0.25;

    private final TopicPartition topicPartition;
    private boolean hasPosition;
    private long fetchOffset;
    private int lastEpoch = -1;
    /** The leader epoch whose leader has been asked whether its log has what lies before the position; -1 for none. */
    private int checkedEpoch = -1;
    /** The topic's id at the first request; zero if that is not known. */
    private Uuid topicId = Uuid.ZERO_UUID;
    /** The topic was recreated, and that has been reported to the caller. */
    private boolean isTopicGone;
    private boolean isPaused;
    private boolean isAsked;
    /** Counts the seeks, so that a response to a request from before a seek is ignored. */
    private int seeks;
    private @Nullable BatchRun fetched;
    /** Of what was fetched, what was handed out last. */
    private @Nullable LimitedRun portion;
    private @Nullable KafkaException failure;
    private long deliveredOffset;
    private int deliveredEpoch = -1;
    private long endOffset = -1;
    private long startOffset = -1;
    private long restsUntilMs;
    /** Since when the leader that is known is older than what was read; -1 if it is not. */
    private long aheadSinceMs = -1;
    private int fetchFactor = 1;
    /** When messages were taken last, or -1, and how long the fetcher had waited by then. */
    private long takenMs = -1;
    private long waitedAtTakeMs;
    private int preferredNode = NO_NODE;
    private long preferredUntilMs;

    FetchedPartition(TopicPartition topicPartition) {
        this.topicPartition = topicPartition;
    }

    TopicPartition topicPartition() {
        return topicPartition;
    }

    long fetchOffset() {
        return fetchOffset;
    }

    /** Leader epoch of what lies before the position, -1 if unknown. */
    int lastEpoch() {
        return lastEpoch;
    }

    int seeks() {
        return seeks;
    }

    void pause(boolean paused) {
        this.isPaused = paused;
    }

    /** Whether it has a position and is not paused. */
    boolean isWanted() {
        return hasPosition && !isPaused;
    }

    /** Whether a broker is to be asked now. */
    boolean isToBeAsked(long nowMs) {
        return isWanted() && !isAsked && fetched == null && failure == null && nowMs >= restsUntilMs;
    }

    boolean hasFetched() {
        return fetched != null || failure != null;
    }

    void seek(OffsetAndMetadata position) {
        seeks++;
        hasPosition = true;
        fetchOffset = position.offset();
        deliveredOffset = position.offset();
        lastEpoch = position.leaderEpoch().orElse(-1);
        deliveredEpoch = lastEpoch;
        checkedEpoch = -1;
        aheadSinceMs = -1;
        if (isTopicGone) {
            topicId = Uuid.ZERO_UUID;
            isTopicGone = false;
        }
        fetched = null;
        portion = null;
        failure = null;
        isAsked = false;
        restsUntilMs = 0;
    }

    /**
     * False if the position is one of another topic. A seek alone does not change the topic: it may only go back in the same.
     *
     * @param present the topic's id by the latest metadata; zero if they have none
     */
    boolean isOfTopic(Uuid present) {
        if (topicId.equals(Uuid.ZERO_UUID)) {
            topicId = present;
        }
        return present.equals(Uuid.ZERO_UUID) || topicId.equals(present);
    }

    /** The next position is one in whatever topic is there then. */
    void topicGone() {
        isTopicGone = true;
    }

    /**
     * Whether the leader is older than the last message; not any more after so long, since then it is no mere delay.
     *
     * @param leaderEpoch negative if unknown
     */
    boolean isAhead(int leaderEpoch, long nowMs, long timeoutMs) {
        if (leaderEpoch < 0 || leaderEpoch >= lastEpoch) {
            aheadSinceMs = -1;
            return false;
        }
        if (aheadSinceMs < 0) {
            aheadSinceMs = nowMs;
        }
        return nowMs - aheadSinceMs < timeoutMs;
    }

    /** Whether the leader came after the last message, and may lack it. */
    boolean isUnchecked(int leaderEpoch) {
        return lastEpoch >= 0 && leaderEpoch > lastEpoch && leaderEpoch != checkedEpoch;
    }

    void checked(int leaderEpoch) {
        checkedEpoch = leaderEpoch;
    }

    Uuid topicId() {
        return topicId;
    }

    void asked() {
        isAsked = true;
    }

    void answered() {
        isAsked = false;
    }

    void rest(long untilMs) {
        restsUntilMs = untilMs;
    }

    void fetched(BatchRun run) {
        fetched = run;
        fetchOffset = run.nextPosition().offset();
        lastEpoch = run.nextPosition().leaderEpoch().orElse(-1);
    }

    /** How many times the usual size a request asks for. */
    int fetchFactor() {
        return fetchFactor;
    }

    /**
     * Call it when messages are taken. Larger answers only help a reader that lags and spends much of its time waiting for them.
     *
     * @param waitedMs how long the fetcher has waited for answers in all
     */
    void paceFetches(long nowMs, long waitedMs) {
        long sinceLastMs = waitedMs - waitedAtTakeMs;
        if (fetchOffset >= endOffset) {
            fetchFactor = 1;
        } else if (takenMs >= 0 && sinceLastMs >= NEAR_MS && sinceLastMs >= (nowMs - takenMs) * LONG_WAIT_SHARE) {
            fetchFactor = Math.min(MOST_FETCH_FACTOR, 2 * fetchFactor);
        }
        takenMs = nowMs;
        waitedAtTakeMs = waitedMs;
    }

    /** What has come and was not taken yet; null if nothing has. */
    @Nullable
    BatchRun waiting() {
        return fetched;
    }

    /** Whether a compressed run has been taken in part. */
    boolean isUnpacked() {
        return fetched != null && fetched.isUnpacked();
    }

    /** What was not taken yet is fetched again. */
    void forgetFetched() {
        if (fetched == null) {
            return;
        }
        if (portion != null) {
            deliveredOffset = portion.nextPosition().offset();
            deliveredEpoch = portion.nextPosition().leaderEpoch().orElse(-1);
        }
        fetchOffset = deliveredOffset;
        lastEpoch = deliveredEpoch;
        fetched = null;
        portion = null;
    }

    void failed(KafkaException why) {
        failure = why;
    }

    /** The broker cannot tell what became of what was read before. */
    void forgetEpoch() {
        lastEpoch = -1;
    }

    /** What a broker brought, once; in portions where it is more than {@code limit} messages. */
    @Nullable
    MessageRun take(int limit) {
        KafkaException failed = failure;
        if (failed != null) {
            failure = null;
            throw failed;
        }
        BatchRun run = fetched;
        if (run == null) {
            return null;
        }
        LimitedRun before = portion;
        if (run.recordsAhead() > limit) {
            BatchRun head = limit < LEAST_RECORDS_BY_BATCH ? null : run.cutOff(Integer.MAX_VALUE, limit);
            if (head != null) {
                portion = null;
                deliveredOffset = head.nextPosition().offset();
                deliveredEpoch = head.nextPosition().leaderEpoch().orElse(-1);
                return head;
            }
            OffsetAndMetadata from = before == null ? new OffsetAndMetadata(deliveredOffset) : before.nextPosition();
            LimitedRun next = new LimitedRun(run, limit, from.offset(), from.leaderEpoch().orElse(-1));
            portion = next;
            return next;
        }
        fetched = null;
        portion = null;
        deliveredOffset = run.nextPosition().offset();
        deliveredEpoch = lastEpoch;
        return run;
    }

    /**
     * What a broker says of its log; negative if it does not.
     *
     * @param newStartOffset the first message that there is
     * @param newEndOffset   as far as messages can be read now
     */
    void saw(long newStartOffset, long newEndOffset) {
        if (newStartOffset >= 0) {
            startOffset = newStartOffset;
        }
        if (newEndOffset >= 0) {
            endOffset = newEndOffset;
        }
    }

    Optional<LogBounds> bounds() {
        return startOffset < 0 || endOffset < 0 ? Optional.empty() : Optional.of(new LogBounds(startOffset, endOffset));
    }

    OptionalLong lag() {
        LimitedRun underWay = portion;
        long reached = underWay == null ? deliveredOffset : underWay.nextPosition().offset();
        return endOffset < 0 || !hasPosition ? OptionalLong.empty()
                : OptionalLong.of(Math.max(0, endOffset - reached));
    }

    /** A replica that is nearer than the leader, as the leader says. */
    void prefer(int node, long untilMs) {
        preferredNode = node;
        preferredUntilMs = untilMs;
    }

    Optional<Integer> preferredNode(long nowMs) {
        return preferredNode == NO_NODE || nowMs > preferredUntilMs ? Optional.empty() : Optional.of(preferredNode);
    }

    /** Back to the leader. False if it was asked anyway. */
    boolean leavePreferred() {
        boolean had = preferredNode != NO_NODE;
        preferredNode = NO_NODE;
        return had;
    }

    /** Whether a fetch request for it is in flight. */
    boolean isAsked() {
        return isAsked;
    }

    /** Empty unless all was read and the broker is being asked for more. */
    Optional<LogEnd> end(Node broker, Optional<Integer> leaderEpoch) {
        boolean isAtEnd = isWanted() && isAsked && fetchOffset == endOffset && !topicId.equals(Uuid.ZERO_UUID);
        return bounds().filter(_ -> isAtEnd).map(log -> new LogEnd(topicPartition, topicId, broker, leaderEpoch, log));
    }
}
