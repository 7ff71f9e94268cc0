package io.millrace.server.system;

import io.millrace.sql.syntax.DictionaryClauses;
import io.millrace.values.type.Field;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A dictionary on this node.
 *
 * @param loadedAt empty until it is loaded
 * @param lastError empty if the last load succeeded
 */
public record DictionaryStatus(String type, List<Field> keys, List<Field> attributes, String source,
        DictionaryClauses clauses, long rowCount,
        long sizeBytes, Optional<Instant> loadedAt, String lastError) {
    public DictionaryStatus {
        keys = List.copyOf(keys);
        attributes = List.copyOf(attributes);
    }

}
