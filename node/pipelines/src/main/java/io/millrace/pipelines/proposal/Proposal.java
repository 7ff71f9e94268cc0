package io.millrace.pipelines.proposal;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** A pipeline with its reasons, as the rows of {@code proposePipeline}. */
public record Proposal(List<Line> lines) {
    /** In the order of the rows. */
    public enum Kind {
        FORMAT, COLUMN, STATEMENT, REJECTED, NOTE
    }

    /** One row. */
    public record Line(Kind kind, String name, String value, String reason) {
        static Line note(String name, Object value, String reason) {
            return new Line(Kind.NOTE, name, value.toString(), reason);
        }
    }

    public Proposal {
        lines = lines.stream().sorted(Comparator.comparing(Line::kind)).toList();
    }

    /** The text of a statement that it has. */
    String statement(String name) {
        return findStatement(name).orElseThrow();
    }

    Optional<String> findStatement(String name) {
        return lines.stream()
                .filter(line -> line.kind() == Kind.STATEMENT && line.name().equals(name))
                .findFirst()
                .map(Line::value);
    }
}
