package io.millrace.client.folder;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.stream.Stream;

/** What a node has answered about a folder. {@code docs/reference/folders.md} describes the rows. */
public record PlanAnswer(List<Row> rows) {

    /** @param rowCount of the table that a step reads, rewrites or drops; -1 if there is none */
    public record Row(String kind, String object, String text, String id, String statement, String loss, boolean isLong,
            long rowCount, long sizeBytes) {}

    static PlanAnswer of(List<JsonNode> answer) {
        return new PlanAnswer(answer.stream()
                .map(row -> new Row(row.path("kind").asText(), row.path("object").asText(), row.path("text").asText(),
                        row.path("id").asText(),
                        row.path("statement").asText(), row.path("loss").asText(), row.path("is_long").asInt() == 1,
                        row.path("rows").asLong(),
                        row.path("bytes").asLong()))
                .toList());
    }

    public List<Row> of(String kind) {
        return rows.stream().filter(row -> row.kind().equals(kind)).toList();
    }

    boolean has(String kind) {
        return !of(kind).isEmpty();
    }

    List<Row> steps() {
        return of("step");
    }

    /** Whether the cluster is as the files say. */
    boolean isEmpty() {
        return Stream.of("mistake", "step", "stop", "job", "mirror").noneMatch(this::has);
    }
}
