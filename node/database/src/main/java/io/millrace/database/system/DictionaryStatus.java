package io.millrace.database.system;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.sql.access.Need;
import io.millrace.sql.syntax.DictionaryClauses;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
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
    private static final Disclosure SHOWN = Disclosure.GRANTED
            .where((viewer, row) -> viewer.may(
                    new Need(Privilege.SHOW_DICTIONARIES, GrantTarget.table(row.text("database"), row.text("name")))))
            .withholding("bytes_allocated element_count",
                    (viewer, row) -> viewer.rowFilter(row.text("database"), row.text("name")).isEmpty())
            .withholding("last_exception",
                    (viewer, row) -> viewer.seesErrorsOf(row.text("database"), row.text("name")));

    public DictionaryStatus {
        keys = List.copyOf(keys);
        attributes = List.copyOf(attributes);
    }

    static RowTable table(NodeFacts node) {
        return new RowTable("dictionaries", SHOWN, """
                database String
                name String
                uuid UUID
                status String
                origin String
                type String
                key.names Array(String)
                key.types Array(String)
                attribute.names Array(String)
                attribute.types Array(String)
                bytes_allocated UInt64
                element_count UInt64
                source String
                lifetime_min UInt64
                lifetime_max UInt64
                last_successful_update_time DateTime
                last_exception String
                comment String
                """,
                (sink, scan) -> node.catalog()
                        .tables()
                        .forEach(entry -> node.dictionary(entry).ifPresent(status -> status.write(entry, sink))));
    }

    private void write(TableEntry entry, RowSink sink) {
        String status = loadedAt.isPresent() ? "LOADED" : lastError.isEmpty() ? "NOT_LOADED" : "FAILED";
        sink.row(entry.database(), entry.name().name(), entry.uuid(), status, entry.uuid(), type, names(keys),
                types(keys), names(attributes),
                types(attributes), sizeBytes, rowCount, source, clauses.minSeconds(), clauses.maxSeconds(),
                loadedAt.orElse(Instant.EPOCH), lastError,
                entry.comment());
    }

    private static List<String> names(List<Field> fields) {
        return fields.stream().map(Field::name).toList();
    }

    private static List<String> types(List<Field> fields) {
        return fields.stream().map(field -> field.type().text()).toList();
    }
}
