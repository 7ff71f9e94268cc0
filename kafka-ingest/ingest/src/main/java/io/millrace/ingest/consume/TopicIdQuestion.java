package io.millrace.ingest.consume;

import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.thread.Signal;
import io.millrace.ingest.source.TopicIds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Asks the brokers for the ids of a block's topics, so that a recreated topic is noticed before the commit. The first request runs on
 * another thread while the block is being written. Later requests run on the commit thread, which owns this object.
 */
final class TopicIdQuestion {
    private static final Duration POLL = Duration.ofSeconds(1);

    private final TopicIds topicIds;
    private final List<String> topics;
    private final Signal answered;
    private final FutureTask<Map<String, Optional<String>>> ahead = new FutureTask<>(this::ask);
    private boolean isFirst = true;

    TopicIdQuestion(TopicIds topicIds, List<SourceRange> ranges, Signal answered) {
        this.topicIds = topicIds;
        this.topics = ranges.stream().map(SourceRange::topic).distinct().toList();
        this.answered = answered;
    }

    /** Sends the first request for the topics' ids, and keeps the result for {@link #answer}. Call it once, on any thread. */
    void askAhead() {
        ahead.run();
        answered.raise();
    }

    private Map<String, Optional<String>> ask() {
        return topics.stream().collect(Collectors.toMap(topic -> topic, topicIds::lookup));
    }

    /**
     * Returns the id of each topic, by name; see {@link TopicIds#lookup}. The first call waits for the result of {@link #askAhead}, and
     * later calls ask the brokers again.
     */
    Map<String, Optional<String>> answer() {
        if (!isFirst) {
            return ask();
        }
        isFirst = false;
        try {
            for (long seen = answered.count(); !ahead.isDone(); seen = answered.count()) {
                var _ = answered.awaitBeyond(seen, POLL);
            }
            return ahead.get();
        } catch (InterruptedException e) {
            throw new InterruptException(e); // its constructor sets the thread's interrupt flag again
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        }
    }
}
