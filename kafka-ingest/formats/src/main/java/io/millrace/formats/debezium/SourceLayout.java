package io.millrace.formats.debezium;

import io.millrace.values.hash.Xxh3;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A source table, as a message shows it.
 *
 * @param key        empty if the message has none
 * @param isDeclared the types come from a schema, and are not guessed from values
 * @param isFlat     the message has no envelope
 */
public record SourceLayout(List<SourceColumn> columns, List<String> key, boolean isDeclared, boolean isFlat) {
    /** @param type of a column for its values; Nothing stands where a guess has seen only NULL */
    public record SourceColumn(String name, String type) {
        public DataType parsedType() {
            return DataTypes.parse(type);
        }
    }

    public SourceLayout {
        columns = List.copyOf(columns);
        key = List.copyOf(key);
    }

    public List<String> names() {
        return columns.stream().map(SourceColumn::name).toList();
    }

    public Optional<SourceColumn> column(String name) {
        return columns.stream().filter(column -> column.name().equals(name)).findFirst();
    }

    /** Whether it is that of a MongoDB collection, whose key is in the column {@code _key}. */
    public boolean hasDocuments() {
        return key.equals(List.of(ChangeReader.DOCUMENT_KEY)) && columns.size() == 2;
    }

    /** Whether a table of this layout takes messages of the other one as it is. */
    public boolean takes(SourceLayout other) {
        return hash() == other.hash() && key.equals(other.key) && isFlat == other.isFlat
                && (!isDeclared || IntStream.range(0, columns.size())
                        .allMatch(i -> columns.get(i).parsedType().isNullable()
                                || !other.columns.get(i).parsedType().isNullable()));
    }

    /** Of the names, and of declared types without Nullable. It is stored. */
    public long hash() {
        byte[] text = columns.stream()
                .map(column -> column.name() + "\0" + (isDeclared ? TypeTraits.plain(column.parsedType()).text() : ""))
                .collect(Collectors.joining("\0"))
                .getBytes(StandardCharsets.UTF_8);
        return Xxh3.hash(text, 0, text.length);
    }
}
