package io.millrace.ingest.group;

import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.thread.Task;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.ingest.connection.KnownBrokers;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RetriableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A static member of a classic consumer group, and the virtual thread that keeps it there. Owned by the consumer's thread. */
public final class GroupMember {
    private static final Logger LOG = LoggerFactory.getLogger(GroupMember.class);

    private final KnownBrokers brokers;
    private final GroupRequests requests;
    private final MemberMailbox mailbox;
    private final MemberLoop loop;
    private final Signal work = Threads.PLATFORM.newSignal();
    private final Task thread;
    private volatile boolean isClosed;

    /** Starts to join. {@code onNews} is called on another thread when {@link #hasNews} becomes true. */
    public GroupMember(KnownBrokers brokers, ConsumerConfig config, Collection<String> topics, Runnable onNews) {
        this.brokers = brokers;
        this.requests = new GroupRequests(brokers, config);
        this.mailbox = new MemberMailbox(Ticker.SYSTEM, onNews);
        this.loop = new MemberLoop(requests, mailbox, config, topics, Ticker.SYSTEM);
        this.thread = Threads.PLATFORM
                .startLight("kafka-member-" + config.getString(ConsumerConfig.GROUP_INSTANCE_ID_CONFIG), this::run);
    }

    private void run() {
        Retry backoff = brokers.newBackoff();
        try {
            while (!isClosed) {
                long seen = work.count();
                work.awaitBeyond(seen, step(backoff));
            }
        } catch (InterruptedException | InterruptException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            mailbox.fail(e);
        }
    }

    private Duration step(Retry backoff) {
        try {
            Duration pause = Duration.ofNanos(loop.doWork());
            backoff.reset();
            return pause;
        } catch (RetriableException e) {
            LOG.debug("the group's coordinator is asked again", e);
        } catch (AuthenticationException | AuthorizationException e) {
            mailbox.refuse(e);
        }
        return backoff.nextPause();
    }

    /** A consumer that stays outside its poll for {@code max.poll.interval.ms} loses its topic partitions. */
    public void setPolling(boolean isPolling) {
        mailbox.setPolling(isPolling);
    }

    /** Whether the broker was neither the leader nor an in-sync replica at the last refresh of the metadata. */
    public boolean isOutOfSync(TopicPartition partition, int brokerId) {
        return loop.isOutOfSync(partition, brokerId);
    }

    /** Starts a rebalance. Does not wait. */
    public void rejoin() {
        mailbox.askToRejoin();
        work.raise();
    }

    public boolean hasNews() {
        return mailbox.hasNews();
    }

    /** Tells the listener what has changed, and throws what has failed. */
    public void deliver(ConsumerRebalanceListener listener) {
        try {
            mailbox.deliver(listener);
        } finally {
            work.raise();
        }
    }

    public Map<TopicPartition, OffsetAndMetadata> committed(Set<TopicPartition> partitions, Duration timeout) {
        return brokers.retrying(timeout, once -> requests.committed(partitions, once));
    }

    /** Best effort; does not wait. */
    public void commitLater(Map<TopicPartition, OffsetAndMetadata> offsets) {
        mailbox.offsets().putAll(offsets);
        work.raise();
    }

    public void commit(Map<TopicPartition, OffsetAndMetadata> offsets, Duration timeout) {
        mailbox.offsets().keySet().removeAll(offsets.keySet());
        var _ = brokers.retrying(timeout, once -> {
            requests.commit(loop.generation(), offsets, once);
            return offsets;
        });
    }

    /** Sends the last offsets. Unless the member leaves, the group keeps its place for the session timeout. */
    public void close(Duration timeout, boolean isLeaving) {
        isClosed = true;
        thread.interrupt();
        Duration share = timeout.dividedBy(3);
        try {
            if (thread.join(share)) {
                loop.tellOffsets(share);
            }
            String memberId = loop.generation().memberId();
            if (isLeaving && !memberId.isEmpty()) {
                requests.leave(memberId, share);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (KafkaException e) {
            LOG.debug("the group was not told that its member leaves", e);
        }
    }
}
