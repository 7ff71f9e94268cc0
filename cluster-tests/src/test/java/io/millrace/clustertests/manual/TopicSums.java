package io.millrace.clustertests.manual;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads a topic of GitHub events with nothing but the Kafka client and a JSON parser, and adds up what a query must give. */
final class TopicSums {
    /** The same sums over the table. */
    static final String QUERY = """
            SELECT event_type, count(), sum(number), sum(comment_id), sum(review_comments), sum(length(title)), sum(length(labels)),
                   min(created_at), max(created_at)
            FROM github GROUP BY event_type ORDER BY toString(event_type)""";

    private TopicSums() {}

    private static final class Sums {
        private long count;
        private long number;
        private long commentId;
        private long reviewComments;
        private long titleBytes;
        private long labels;
        private String first = "9";
        private String last = "";

        void add(JsonNode event) {
            count++;
            number += event.get("number").asLong();
            commentId += Long.parseLong(event.get("comment_id").asText());
            reviewComments += event.get("review_comments").asLong();
            titleBytes += event.get("title").asText().getBytes(java.nio.charset.StandardCharsets.UTF_8).length;
            labels += event.get("labels").size();
            String at = event.get("created_at").asText();
            first = at.compareTo(first) < 0 ? at : first;
            last = at.compareTo(last) > 0 ? at : last;
        }

        List<String> row(String eventType) {
            return List.of(eventType, Long.toString(count), Long.toString(number), Long.toString(commentId),
                    Long.toString(reviewComments), Long.toString(titleBytes), Long.toString(labels), first, last);
        }
    }

    /** The rows that {@link #QUERY} must give. */
    static List<List<String>> of(String bootstrap, String topic) throws Exception {
        Map<String, Sums> byType = new TreeMap<>();
        TopicEvents.read(bootstrap, topic, Map.of(),
                event -> byType.computeIfAbsent(event.get("event_type").asText(), _ -> new Sums()).add(event));
        List<List<String>> rows = new ArrayList<>();
        byType.forEach((type, sums) -> rows.add(sums.row(type)));
        return rows;
    }
}
