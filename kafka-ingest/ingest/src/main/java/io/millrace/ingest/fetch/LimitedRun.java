package io.millrace.ingest.fetch;

import java.util.NoSuchElementException;
import java.util.Optional;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** The next messages of a run, at most so many; who takes it reads on in the run afterwards. Owned by the consumer's thread. */
final class LimitedRun implements MessageRun {
    private final BatchRun run;
    private int left;
    private long nextOffset;
    private int lastEpoch;
    private boolean isOver;

    /** {@code nextOffset}, {@code lastEpoch}: where it begins; the epoch is that of the message before, -1 if unknown. */
    LimitedRun(BatchRun run, int limit, long nextOffset, int lastEpoch) {
        this.run = run;
        this.left = limit;
        this.nextOffset = nextOffset;
        this.lastEpoch = lastEpoch;
    }

    @Override
    public TopicPartition topicPartition() {
        return run.topicPartition();
    }

    @Override
    public boolean hasNext() {
        if (left == 0) {
            return false; // what comes after is not looked at: the last message stays valid
        }
        isOver = !run.hasNext();
        return !isOver;
    }

    @Override
    public Message next() {
        if (!hasNext()) {
            throw new NoSuchElementException(run.topicPartition() + ": the run is over");
        }
        Message message = run.next();
        left--;
        nextOffset = message.offset() + 1;
        lastEpoch = message.leaderEpoch();
        return message;
    }

    /** Behind the last message that was taken; behind the whole run where it has no more. */
    @Override
    public OffsetAndMetadata nextPosition() {
        return isOver ? run.nextPosition()
                : new OffsetAndMetadata(nextOffset, lastEpoch < 0 ? Optional.empty() : Optional.of(lastEpoch), "");
    }
}
