package io.millrace.formats.debezium;

import io.millrace.values.hash.Xxh3;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The columns and the key of a source table, as one of Debezium's messages shows them.
 *
 * @param key the names of the key's columns; empty if the message has no key
 * @param isDeclared whether the types come from a schema, and are not guessed from values
 * @param isFlat whether the message is a plain row without Debezium's envelope
 */
public record SourceLayout(List<SourceColumn> columns, List<String> key, boolean isDeclared, boolean isFlat) {
    /**
     * One column of a source table.
     *
     * @param type the text of the column type that can store its values. It has Nothing where the type was guessed and only NULL was seen
     */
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

    /** Whether the source is a MongoDB collection, which is presented as two columns: the key in {@code _key}, and the whole document. */
    public boolean hasDocuments() {
        return key.equals(List.of(ChangeReader.DOCUMENT_KEY)) && columns.size() == 2;
    }

    /** Whether the rows are documents of MongoDB behind ExtractNewDocumentState, which names the key otherwise than the document does. */
    boolean hasFlatDocuments() {
        return isFlat && key.equals(List.of("id")) && column("_id").isPresent();
    }

    /** Adds those of the named columns of another layout that this one lacks. Each can be NULL, and follows the column that it follows there. */
    SourceLayout withColumnsOf(SourceLayout other, List<String> unsent) {
        List<SourceColumn> all = new ArrayList<>(columns);
        int place = 0;
        for (SourceColumn known : other.columns) {
            int found = all.stream().map(SourceColumn::name).toList().indexOf(known.name());
            if (found >= 0) {
                place = found + 1;
            } else if (unsent.contains(known.name())) {
                all.add(place++, new SourceColumn(known.name(), TypeTraits.asNullable(known.parsedType()).text()));
            }
        }
        return new SourceLayout(all, key, isDeclared, isFlat);
    }

    /**
    * As {@link #withColumnsOf}, but the columns get the other layout's order, with new ones last. A column keeps the other layout's type if that is
    * wider, since MongoDB declares the type of each value by itself.
    */
    SourceLayout inOrderOf(SourceLayout other, List<String> unsent) {
        List<String> order = other.names();
        return new SourceLayout(withColumnsOf(other, unsent).columns.stream()
                .map(own -> other.column(own.name())
                        .filter(known -> isWider(known.parsedType(), own.parsedType()))
                        .orElse(own))
                .sorted(Comparator
                        .comparingInt(own -> order.contains(own.name()) ? order.indexOf(own.name()) : order.size()))
                .toList(), key, isDeclared, isFlat);
    }

    private static boolean isWider(DataType known, DataType sent) {
        DataType wide = TypeTraits.plain(known);
        DataType narrow = TypeTraits.plain(sent);
        boolean isInteger = narrow == NumberType.INT32 || narrow == NumberType.INT64;
        return (known.isNullable() || !sent.isNullable())
                && (wide == StringType.STRING
                        || (isInteger && (wide == NumberType.INT64 || wide == NumberType.FLOAT64)));
    }

    /** Returns this layout with other types for some columns. */
    public SourceLayout retyped(Map<String, String> types) {
        return new SourceLayout(columns.stream()
                .map(column -> new SourceColumn(column.name(), types.getOrDefault(column.name(), column.type())))
                .toList(), key, isDeclared, isFlat);
    }

    /**
     * Whether a table that was made for these columns and this key can take messages with those of {@code other}, without a schema change.
     * The names, the declared types, the key and the use of Debezium's envelope must be the same, except that a Nullable column also takes
     * a field that is not optional.
     */
    public boolean takes(SourceLayout other) {
        return hash() == other.hash() && key.equals(other.key) && isFlat == other.isFlat
                && (!isDeclared || IntStream.range(0, columns.size())
                        .allMatch(i -> columns.get(i).parsedType().isNullable()
                                || !other.columns.get(i).parsedType().isNullable()));
    }

    /**
     * Returns a hash of the column names and, if a schema declares them, of the types without Nullable. The hash is stored with each
     * recorded schema change, to recognize older messages, so its computation must never change.
     */
    public long hash() {
        byte[] text = columns.stream()
                .map(column -> column.name() + "\0" + (isDeclared ? TypeTraits.plain(column.parsedType()).text() : ""))
                .collect(Collectors.joining("\0"))
                .getBytes(StandardCharsets.UTF_8);
        return Xxh3.hash(text, 0, text.length);
    }
}
