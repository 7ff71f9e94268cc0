package io.millrace.pipelines.verify;

import io.millrace.formats.debezium.ConnectType;
import io.millrace.formats.debezium.SourceHistory;
import io.millrace.formats.debezium.SourceLayout;
import io.millrace.formats.debezium.SourceLayout.SourceColumn;
import io.millrace.pipelines.source.SourceField;
import io.millrace.pipelines.source.SourceTable;
import io.millrace.values.column.Shape;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Compares the columns and the key of a mirror with the source's catalog, and chooses the columns whose values can be compared (step 1 in
 * {@code package-info}). Pure.
 *
 * @param stored the types of the columns that the mirror's table has
 */
record ColumnComparison(SourceHistory history, Map<String, DataType> stored, SourceTable table, KnownColumns known) {

    private static final Set<ConnectType.Kind> NO_KEYS = Set.of(ConnectType.Kind.FLOAT32, ConnectType.Kind.FLOAT64,
            ConnectType.Kind.ARRAY, ConnectType.Kind.DURATION);

    /**
     * A change of the source's columns that no message has shown yet.
     *
     * @param layout what its first message will have
     * @param renamed by its old name, the new name of each column that does not stay as it is, or an empty text if it is gone
     */
    record UnseenChange(SourceLayout layout, Map<String, String> renamed, String text) {}

    /** Returns the name that a column of the mirror has in the source now, or an empty text. */
    private String presentName(String name) {
        return known.presentName(name, table).orElseGet(() -> table.column(name).map(SourceField::name).orElse(""));
    }

    /** A column that the source has never had comes from a transform of the connector. One that the catalog may hide is not known to be dropped. */
    private boolean isForeign(String name) {
        return !known.columns().containsKey(name) || (table.hidesColumns() && table.column(name).isEmpty());
    }

    Optional<UnseenChange> unseenChange() {
        SourceLayout layout = history.layout();
        Map<String, String> renamed = new TreeMap<>();
        Map<String, SourceColumn> continued = new HashMap<>();
        List<String> parts = new ArrayList<>();
        for (SourceColumn sent : layout.columns().stream().filter(each -> !isForeign(each.name())).toList()) {
            String name = presentName(sent.name());
            continued.put(name, sent);
            if (!name.equals(sent.name())) {
                renamed.put(sent.name(), name);
                parts.add(name.isEmpty() ? "dropped " + sent.name() : "renamed " + sent.name() + " to " + name);
            }
        }
        List<SourceColumn> columns = new ArrayList<>();
        for (SourceField column : table.columns()) {
            SourceColumn sent = continued.get(column.name());
            if (sent != null) {
                columns.add(new SourceColumn(column.name(), typeAfter(sent, column)));
                if (!columns.getLast().type().equals(sent.type())) {
                    parts.add("changed " + column.name() + " to " + KnownColumns.typeOf(column));
                }
            } else if (column.reading().isPresent() && !known.leftOut().contains(column.name())) {
                columns.add(new SourceColumn(column.name(), sentTypeOf(column).text()));
                parts.add("added " + column.name());
            }
        }
        layout.columns().stream().filter(sent -> isForeign(sent.name())).forEach(columns::add);
        List<String> key = layout.key().stream().map(name -> renamed.getOrDefault(name, name)).toList();
        if (!key.isEmpty() && !table.isUnique(key) && known.hasPrimaryKey() && !table.primaryKey().isEmpty()) {
            key = table.primaryKey();
            parts.add("got the key " + String.join(", ", key));
        }
        return Optional
                .of(new UnseenChange(new SourceLayout(columns, key, layout.isDeclared(), layout.isFlat()), renamed,
                        "The source has " + String.join(", ", parts) + "."))
                .filter(_ -> !parts.isEmpty());
    }

    /** Whether a repair can follow the change, and then fill in all values that following it removes. */
    boolean canRepair(UnseenChange change) {
        List<String> key = change.layout().key();
        boolean hasKey = table.isUnique(key) && key.stream()
                .allMatch(name -> !known.altered().contains(name) && table.column(name)
                        .flatMap(SourceField::reading)
                        .filter(reading -> !NO_KEYS.contains(reading.encoding().kind()))
                        .isPresent());
        // A new column of the key removes all rows. A dropped column may live on under a name that cannot be read.
        boolean losesRows = key.stream()
                .anyMatch(name -> history.layout().column(name).isEmpty() && !change.renamed().containsValue(name));
        boolean losesValues = change.renamed().containsValue("") && table.columns()
                .stream()
                .anyMatch(column -> column.number() == 0 && change.layout().column(column.name()).isEmpty()
                        && !known.leftOut().contains(column.name()));
        boolean readsAll = change.layout()
                .names()
                .stream()
                .allMatch(name -> !known.altered().contains(name)
                        && table.column(name).flatMap(SourceField::reading).isPresent());
        boolean movesValues = change.renamed()
                .entrySet()
                .stream()
                .anyMatch(column -> known.altered().contains(column.getKey())
                        || history.layout().column(column.getValue()).isPresent());
        return change.layout().isDeclared() && hasKey && !losesValues && (readsAll || !(losesRows || movesValues));
    }

    private String typeAfter(SourceColumn sent, SourceField column) {
        boolean isSame = Objects.requireNonNull(known.columns().get(sent.name()))
                .sourceType()
                .equals(KnownColumns.typeOf(column));
        return isSame || column.reading().isEmpty() || known.altered().contains(sent.name())
                || !history.layout().isDeclared()
                || (sent.parsedType().isNullable()
                        && TypeTraits.plain(sent.parsedType()).equals(TypeTraits.plain(sentTypeOf(column))))
                                ? sent.type()
                                : sentTypeOf(column).text();
    }

    private static DataType sentTypeOf(SourceField column) {
        DataType type = column.read().encoding().columnType();
        return column.isNullable() ? TypeTraits.asNullable(type) : type;
    }

    /** Returns why rows cannot be matched by the mirror's key; empty if they can. */
    Optional<String> keyObstacle() {
        if (!table.isUnique(history.key())) {
            return Optional.of("No primary key or unique index of the source makes " + String.join(", ", history.key())
                    + " unique and not NULL in all rows, so its rows may replace each other in the mirror.");
        }
        return history.key()
                .stream()
                .filter(name -> whyNotCompared(name).isPresent() || !canBeKey(name))
                .findFirst()
                .map(name -> "Column " + name
                        + " of the key has a type by which rows cannot be looked up, or may not be read.");
    }

    private boolean canBeKey(String name) {
        DataType type = plainType(name);
        return switch (kindOf(name)) {
            case BOOLEAN, INT8, INT16, INT32, INT64, TEXT, UUID, DECIMAL, VARIABLE_DECIMAL ->
                !(type.shape() instanceof Shape.OfFloat);
            case BYTES -> type == StringType.STRING;
            case DATE, TIMESTAMP, TIME -> !type.isWholeNumber();
            case FLOAT32, FLOAT64, ARRAY, DURATION -> false;
        };
    }

    /** Whether both sides order the keys alike. Texts have collations in the source, and Millrace orders a UUID by its second half. */
    boolean hasSameOrder() {
        return history.key()
                .stream()
                .allMatch(name -> plainType(name) != StringType.STRING
                        && !Set.of(ConnectType.Kind.TEXT, ConnectType.Kind.UUID, ConnectType.Kind.BYTES)
                                .contains(kindOf(name)));
    }

    private ConnectType.Kind kindOf(String name) {
        return table.column(name).orElseThrow().read().encoding().kind();
    }

    private DataType plainType(String name) {
        return TypeTraits.plain(Objects.requireNonNull(stored.get(name)));
    }

    /** Returns the columns to read, for a table without a {@link #keyObstacle}. */
    ComparedColumns columns() {
        List<String> others = history.layout()
                .names()
                .stream()
                .filter(name -> stored.containsKey(name) && !history.key().contains(name))
                .toList();
        List<String> compared = Stream
                .concat(history.key().stream(), others.stream().filter(name -> whyNotCompared(name).isEmpty()))
                .toList();
        return new ComparedColumns(compared.stream().map(name -> table.column(name).orElseThrow()).toList(),
                Stream.concat(compared.stream(), others.stream().filter(name -> !compared.contains(name)))
                        .map(name -> new Field(name, Objects.requireNonNull(stored.get(name))))
                        .toList(),
                history.key().size());
    }

    /** The result completes "Column a is not compared, because". */
    private Optional<String> whyNotCompared(String name) {
        SourceField column = table.column(name).orElse(null);
        if (column == null) {
            return Optional.of("the source has no such column"
                    + (table.hidesColumns() ? " that the connection's user may read" : ""));
        }
        if (column.reading().isEmpty()) {
            return Optional.of(column.whyUnread());
        }
        if (history.layout().column(name).isEmpty()) {
            return Optional
                    .of("the messages lack it. The connector leaves it out, or no row has changed since it was added");
        }
        if (known.altered().contains(name)) {
            return Optional.of("the connector masks it, or sends it in another form");
        }
        if (!stored.containsKey(name)) {
            return Optional.of("the mirror's table leaves it out");
        }
        return Optional
                .of("the mirror has it as " + plainType(name).text() + ", in a form that depends on the connector")
                .filter(_ -> !isSameValue(column.read().encoding(), plainType(name)));
    }

    /** Whether a column of this type gets the same value from the source as from a message. Without a schema, a text may be Base64. */
    private boolean isSameValue(ConnectType encoding, DataType type) {
        boolean isDeclared = history.layout().isDeclared();
        boolean isText = type == StringType.STRING;
        return switch (encoding.kind()) {
            case ARRAY -> type instanceof ArrayType array
                    && isSameValue(Objects.requireNonNull(encoding.element()), TypeTraits.plain(array.element()));
            case INT8, INT16, INT32, INT64, TEXT, UUID -> true;
            case BYTES, DECIMAL, VARIABLE_DECIMAL -> isDeclared || !isText;
            case FLOAT32 -> !isText && (isDeclared || type == NumberType.FLOAT32);
            case BOOLEAN, FLOAT64, DATE, TIMESTAMP, TIME, DURATION -> !isText;
        };
    }

    List<String> notes() {
        return Stream.concat(table.columns().stream().map(SourceField::name), history.layout().names().stream())
                .distinct()
                .flatMap(name -> whyNotCompared(name)
                        .map(why -> "Column " + name + " is not compared, because " + why + ".")
                        .stream())
                .toList();
    }
}
