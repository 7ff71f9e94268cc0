package io.millrace.coordination.table;

import io.millrace.coordination.codec.JsonCodec;
import java.util.Objects;

/**
 * The value of a table's {@code schema} znode.
 *
 * @param schemaVersion counts the changes of the schema
 * @param text          the schema as its owner writes it; not understood here
 */
public record TableSchema(int schemaVersion, String text) {
    public static final JsonCodec<TableSchema> CODEC = JsonCodec.of("schema", 1, TableSchema.class);

    public TableSchema {
        Objects.requireNonNull(text, "text");
        if (schemaVersion < 0) {
            throw new IllegalArgumentException("schemaVersion=" + schemaVersion);
        }
    }

    /** The znode's text. */
    public String encode() {
        return CODEC.text(this);
    }
}
