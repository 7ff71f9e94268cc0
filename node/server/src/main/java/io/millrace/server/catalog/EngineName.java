package io.millrace.server.catalog;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What may follow {@code ENGINE =}. */
public enum EngineName {
    MERGE_TREE("MergeTree", TableKind.MERGE_TREE),
    REPLICATED_MERGE_TREE("ReplicatedMergeTree", TableKind.MERGE_TREE),
    KAFKA("Kafka", TableKind.KAFKA),
    NULL("Null", TableKind.NULL),
    MEMORY("Memory", TableKind.MEMORY);

    private final String text;
    private final TableKind kind;

    EngineName(String text, TableKind kind) {
        this.text = text;
        this.kind = kind;
    }

    public String text() {
        return text;
    }

    public TableKind kind() {
        return kind;
    }

    static Optional<EngineName> find(String text) {
        return Stream.of(values()).filter(name -> name.text.equals(text)).findFirst();
    }

    /** @throws UserException UNKNOWN_STORAGE (56) */
    static EngineName require(String text) {
        return find(text).orElseThrow(() -> new UserException(ErrorCode.UNKNOWN_STORAGE, "Unknown table engine " + text
                + ". Engines here are " + Stream.of(values()).map(EngineName::text).collect(Collectors.joining(", "))));
    }
}
