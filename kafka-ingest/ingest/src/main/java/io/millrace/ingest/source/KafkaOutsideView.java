package io.millrace.ingest.source;

import io.millrace.ingest.group.GroupQuestions;
import io.millrace.ingest.group.Roster;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** An {@link OutsideView} on shared connections, which are made at the first request. */
final class KafkaOutsideView implements OutsideView {
    private final List<String> topics;
    private final Supplier<LeaderMonitor> survey;
    private final Supplier<GroupQuestions> group;
    private final Predicate<String> isOwnInstance;
    /** Guarded by this. */
    private LeaderMonitor.@Nullable Subscription subscription;
    /** Kept, because it knows the coordinator. Replaced after a failure. */
    private volatile @Nullable GroupQuestions questions;

    KafkaOutsideView(List<String> topics, Supplier<LeaderMonitor> survey, Supplier<GroupQuestions> group,
            Predicate<String> isOwnInstance) {
        this.topics = List.copyOf(topics);
        this.survey = survey;
        this.group = group;
        this.isOwnInstance = isOwnInstance;
    }

    @Override
    public Map<TopicPartition, ObservedPartition> partitions() {
        return subscriptionAt(survey.get()).observations();
    }

    private synchronized LeaderMonitor.Subscription subscriptionAt(LeaderMonitor current) {
        if (subscription == null || !subscription.isOf(current)) {
            close();
            subscription = current.subscribe(topics);
        }
        return subscription;
    }

    @Override
    public Map<TopicPartition, Long> committed(Set<TopicPartition> partitions) {
        return ask(coordinator -> coordinator.committed(partitions));
    }

    @Override
    public Roster roster() {
        return ask(GroupQuestions::roster);
    }

    private <T> T ask(Function<GroupQuestions, T> question) {
        GroupQuestions asked = Objects.requireNonNullElseGet(questions, group);
        questions = null;
        T answer = question.apply(asked);
        questions = asked;
        return answer;
    }

    @Override
    public boolean isOurs(Roster.Member member) {
        return isOwnInstance.test(member.instanceId());
    }

    @Override
    public synchronized void close() {
        if (subscription != null) {
            subscription.close();
            subscription = null;
        }
    }
}
