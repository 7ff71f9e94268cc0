package io.millrace.database.table.kafka;

import io.millrace.ingest.settings.TopicPattern;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The names and patterns of {@code kafka_topic_list}. Immutable. */
public final class TopicList {
    private final List<String> listed;
    private final Predicate<String> covers;

    public TopicList(List<String> listed) {
        this(listed, TopicPattern.of(listed).asMatchPredicate());
    }

    private TopicList(List<String> listed, Predicate<String> covers) {
        this.listed = List.copyOf(listed);
        this.covers = covers;
    }

    public List<String> listed() {
        return listed;
    }

    public boolean covers(String topic) {
        return covers.test(topic);
    }

    /** Covers exactly the topics of both. It may list too much, because two patterns are taken to have some in common. */
    public TopicList sharedWith(TopicList other) {
        boolean hasPatterns = other.listed.stream().anyMatch(TopicPattern::isPattern);
        return new TopicList(Stream
                .concat(listed.stream().filter(each -> TopicPattern.isPattern(each) ? hasPatterns : other.covers(each)),
                        other.listed.stream().filter(each -> !TopicPattern.isPattern(each) && covers(each)))
                .distinct()
                .toList(), covers.and(other.covers));
    }

    public boolean overlaps(TopicList other) {
        return !sharedWith(other).listed.isEmpty();
    }

    @Override
    public String toString() {
        return String.join(", ", listed);
    }
}
