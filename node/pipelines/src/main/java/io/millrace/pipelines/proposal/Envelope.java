package io.millrace.pipelines.proposal;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Where messages have their rows.
 *
 * @param isWrapped the message has {@code schema} and {@code payload}, as Kafka Connect's JSON converter writes it
 * @param isChange  it is one of Debezium's, with {@code op}, {@code before} and {@code after}
 * @param fields    those of the rows
 * @param version   what tells the later of two messages
 */
record Envelope(boolean isWrapped, boolean isChange, List<FieldSample> fields, RowVersion version) {
    private static final Set<String> OPERATIONS = Set.of("c", "r", "u", "d", "t", "m");
    private static final Set<String> USUAL_FIELDS = Set.of("op", "before", "after", "ts_ms", "ts_us", "ts_ns",
            "transaction", "schema", "payload");

    static Envelope of(List<FieldSample> top) {
        List<FieldSample> payload = FieldSample.find(top, "schema").isEmpty() ? List.of()
                : FieldSample.find(top, "payload").map(FieldSample::members).orElse(List.of());
        // A topic has both forms if the converter's settings were changed.
        boolean isPayloadUsual = operationCount(payload) > operationCount(top);
        return change(isPayloadUsual ? payload : top, isPayloadUsual)
                .orElseGet(() -> top.size() == 2 && !payload.isEmpty()
                        && FieldSample.find(FieldSample.find(top, "schema").orElseThrow().members(), "fields")
                                .isPresent()
                                        ? new Envelope(true, false, payload, RowVersion.OF_MESSAGES)
                                        : new Envelope(false, false, top, RowVersion.OF_MESSAGES));
    }

    private static long operationCount(List<FieldSample> fields) {
        return FieldSample.find(fields, "op")
                .stream()
                .flatMap(op -> op.texts().stream())
                .filter(OPERATIONS::contains)
                .count();
    }

    private static Optional<Envelope> change(List<FieldSample> fields, boolean isWrapped) {
        // An application's own log of changes may have op and after too, and its other fields must not be left out.
        boolean isDebeziums = FieldSample.find(fields, "source").isPresent()
                || fields.stream().map(FieldSample::name).allMatch(USUAL_FIELDS::contains);
        // Without messages, only the names in the schema tell.
        boolean hasOperations = operationCount(fields) > 0
                || FieldSample.find(fields, "op").filter(op -> op.values().rowCount() == 0).isPresent();
        if (!isDebeziums || !hasOperations) {
            return Optional.empty();
        }
        IntFunction<Optional<String>> operation = FieldSample.find(fields, "op").orElseThrow().textByRow();
        return image(fields, "after", row -> operation.apply(row).filter(op -> op.matches("[cru]")).isPresent())
                .or(() -> image(fields, "before", row -> operation.apply(row).equals(Optional.of("d"))))
                .map(members -> new Envelope(isWrapped, true, members, RowVersion.of(fields)));
    }

    private static Optional<List<FieldSample>> image(List<FieldSample> fields, String name, IntPredicate hasIt) {
        return FieldSample.find(fields, name)
                .map(image -> image.where(hasIt).members())
                .filter(members -> !members.isEmpty());
    }

    boolean isPlain() {
        return !isWrapped && !isChange;
    }

    /** Whether the fields have no names of their own, as in CSV, so that a Kafka table must declare all of them. */
    boolean isPositional() {
        return isPlain() && !fields.isEmpty()
                && IntStream.range(0, fields.size()).allMatch(i -> fields.get(i).name().equals("c" + (i + 1)));
    }

    Envelope with(List<FieldSample> others) {
        return new Envelope(isWrapped, isChange, others, version);
    }

    /** The path of the Tuple that has the row, unless that is the message itself. */
    String rowPath() {
        return String.join(".", isChange ? pathTo("after") : pathTo());
    }

    /** The names that lead from the message to one of Debezium's fields. */
    List<String> pathTo(String... names) {
        return Stream.concat(isWrapped ? Stream.of("payload") : Stream.empty(), Stream.of(names)).toList();
    }
}
