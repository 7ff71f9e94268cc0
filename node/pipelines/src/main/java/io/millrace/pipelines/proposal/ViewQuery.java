package io.millrace.pipelines.proposal;

import io.millrace.ingest.block.VirtualColumn;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Field;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The columns of the Kafka table, and the query that turns them into those of the target. Pure. */
record ViewQuery(TargetDesign design) {
    private static final String INDENT = "\n    ";

    List<Field> queueColumns() {
        List<Field> row = design.read()
                .stream()
                .map(column -> new Field(column.name(),
                        isCheckedKey(column) ? TypeTraits.asNullable(column.readType()) : column.readType()))
                .toList();
        Envelope envelope = design.envelope();
        List<Field> payload = envelope.isChange() ? change(row) : row;
        List<Field> columns = new ArrayList<>();
        if (envelope.isWrapped()) {
            schemaColumn().ifPresent(columns::add);
            columns.add(tuple("payload", payload));
        } else {
            columns.addAll(payload);
        }
        ColumnChoice kept = design.added().get(AddedColumn.NEW_FIELDS);
        if (kept != null) {
            columns.add(new Field(kept.name(), kept.readType()));
        }
        return columns;
    }

    private List<Field> change(List<Field> row) {
        List<Field> before = design.isReplacing()
                ? row.stream().filter(field -> design.rowKey().contains(field.name())).toList()
                : row;
        List<Field> fields = new ArrayList<>(List.of(new Field("op", StringType.STRING)));
        if (!before.isEmpty()) {
            fields.add(tuple("before", before));
        }
        fields.add(tuple("after", row));
        if (readsConnectorTime()) {
            fields.add(new Field(RowVersion.TIME, NumberType.INT64));
        }
        List<Field> place = design.envelope().version().place();
        if (design.isReplacing() && !place.isEmpty()) {
            fields.add(tuple(RowVersion.SOURCE, place));
        }
        return fields;
    }

    private boolean readsConnectorTime() {
        return design.isReplacing() && design.envelope().version().hasConnectorTime();
    }

    /** As much of Kafka Connect's schema as the guards read. */
    private Optional<Field> schemaColumn() {
        boolean isChange = design.envelope().isChange();
        List<Field> members = new ArrayList<>();
        if (!isChange) {
            members.add(new Field("type", StringType.STRING));
        }
        if (!design.relied().isEmpty()) {
            String fields = "Array(Tuple(field String, name String, parameters Tuple(scale String)))";
            members.add(new Field("fields",
                    DataTypes.parse(isChange ? "Array(Tuple(field String, fields " + fields + "))" : fields)));
        }
        return members.isEmpty() ? Optional.empty() : Optional.of(tuple("schema", members));
    }

    /** A change that lacks its key must not replace or delete the row whose key is 0. */
    private boolean isCheckedKey(ColumnChoice column) {
        return design.envelope().isChange() && design.rowKey().contains(column.name())
                && column.readType().canBeNullable() && column.readType().innerTypes().isEmpty();
    }

    private static Field tuple(String name, List<Field> members) {
        return new Field(name,
                new TupleType(members.stream().map(Field::type).toList(), members.stream().map(Field::name).toList()));
    }

    String text(QualifiedName queue) {
        List<String> selected = new ArrayList<>(design.envelope().isPlain() ? List.of(star())
                : design.read()
                        .stream()
                        .filter(design::stores)
                        .map(column -> aliased(column.conversion().apply(member(column.name())), column))
                        .toList());
        design.added().forEach((added, column) -> selected.add(aliased(filling(added, column), column)));
        design.copied().forEach(column -> selected.add(aliased(reference(List.of(column.name())), column)));
        return "SELECT" + (selected.size() == 1 ? " " : INDENT) + String.join("," + INDENT, selected) + "\nFROM "
                + SqlText.name(queue)
                + qualifier().map(alias -> " AS " + alias).orElse("")
                + (design.envelope().isPlain() ? "" : "\nWHERE " + String.join(INDENT + "AND ", guards()));
    }

    /** They make a dead letter of a message that would be misread, such as one in another envelope. */
    private List<String> guards() {
        List<String> guards = new ArrayList<>(List.of(design.envelope().isChange()
                ? guard(operation() + " NOT IN ('c', 'r', 'u', 'd')", "Not a change of one row")
                : guard(reference(List.of("schema", "type")) + " = ''", "No schema and payload")));
        design.read()
                .stream()
                .filter(this::isCheckedKey)
                .forEach(key -> guards.add(guard(member(key.name()) + " IS NULL", "The change lacks " + key.name())));
        if (readsConnectorTime()) {
            guards.add(guard(ofChange(List.of(RowVersion.TIME)) + " <= 0", "The change lacks " + RowVersion.TIME));
        }
        design.relied().forEach((name, declared) -> guards.add(stillDeclared(name, declared)));
        return guards;
    }

    /** The view has the scale of a decimal, or the unit of a time, as the sample's schema declared it. */
    private String stillDeclared(String name, ConnectField declared) {
        String fields = reference(List.of("schema", "fields"));
        String ofRow = !design.envelope().isChange() ? fields
                : "tupleElement(arrayFirst(s -> s.field = 'after', " + fields + "), 'fields')";
        boolean hasScale = !declared.scale().isEmpty();
        String expected = hasScale ? declared.scale() : declared.logicalName();
        return guard("arrayExists(f -> f.field = " + SqlText.string(name) + " AND f."
                + (hasScale ? "parameters.scale" : "name") + " != " + SqlText.string(expected) + "," + INDENT + "    "
                + ofRow + ")", "The " + (hasScale ? "scale" : "type") + " of " + name + " is not " + expected);
    }

    private static String guard(String isWrong, String error) {
        return "NOT throwIf(" + isWrong + ", " + SqlText.string(error) + ")";
    }

    /** With a star, a column that is added to both tables needs no change of the view. */
    private String star() {
        List<String> left = design.read()
                .stream()
                .filter(column -> !design.stores(column))
                .map(column -> SqlText.identifier(column.name()))
                .toList();
        List<String> converted = design.read()
                .stream()
                .filter(ColumnChoice::isConverted)
                .map(column -> aliased(column.conversion().apply(SqlText.identifier(column.name())), column))
                .toList();
        return star(left, converted);
    }

    static String star(List<String> left, List<String> converted) {
        return "*" + (left.isEmpty() ? "" : " EXCEPT (" + String.join(", ", left) + ")")
                + (converted.isEmpty() ? "" : " REPLACE (" + String.join("," + INDENT + "    ", converted) + ")");
    }

    private static String aliased(String expression, ColumnChoice column) {
        String name = SqlText.identifier(column.name());
        return expression.equals(name) ? name : expression + " AS " + name;
    }

    /** A delete has its row in {@code before}, and often only the key. */
    private String member(String name) {
        Envelope envelope = design.envelope();
        if (!envelope.isChange()) {
            return reference(envelope.pathTo(name));
        }
        String after = reference(envelope.pathTo("after", name));
        return design.isReplacing() && !design.rowKey().contains(name) ? after
                : "if(" + operation() + " = 'd', " + reference(envelope.pathTo("before", name)) + ", " + after + ")";
    }

    private String operation() {
        return ofChange(List.of("op"));
    }

    private String ofChange(List<String> path) {
        return reference(design.envelope().pathTo(path.toArray(String[]::new)));
    }

    private String virtual(VirtualColumn column) {
        return reference(List.of(column.columnName()));
    }

    private String filling(AddedColumn added, ColumnChoice column) {
        return switch (added) {
            case TIME -> "assumeNotNull(" + virtual(VirtualColumn.TIMESTAMP_MS) + ")";
            case KEY -> virtual(VirtualColumn.KEY);
            case VERSION -> design.envelope().version().expression(this::ofChange, this::virtual);
            case DELETED ->
                design.envelope().isChange() ? operation() + " = 'd'" : orFlagged(virtual(VirtualColumn.TOMBSTONE));
            case OPERATION -> operation();
            case NEW_FIELDS -> reference(List.of(column.name()));
        };
    }

    /** Debezium's ExtractNewRecordState marks a deleted row, and may drop its tombstone. */
    private String orFlagged(String isTombstone) {
        return design.columns().stream().anyMatch(column -> column.name().equals("__deleted"))
                ? isTombstone + " OR ifNull(toString(__deleted), '') = 'true'"
                : isTombstone;
    }

    private String reference(List<String> path) {
        String last = path.getLast();
        if (path.size() > 1 && !SqlText.identifier(last).equals(last)) {
            return "tupleElement(" + reference(path.subList(0, path.size() - 1)) + ", " + SqlText.string(last) + ")";
        }
        return qualifier().map(alias -> alias + ".").orElse("") + String.join(".", path);
    }

    /** An alias for the Kafka table, if a column of the target would otherwise hide one of its own. */
    private Optional<String> qualifier() {
        Predicate<String> isColumn = name -> design.columns().stream().anyMatch(column -> column.name().equals(name));
        boolean isNeeded = !design.envelope().isPlain() && design.columns()
                .stream()
                .anyMatch(column -> column.name().matches("(op|before|after|ts_ms|source|schema|payload)(\\..*)?")
                        || VirtualColumn.byName(column.name()).isPresent());
        return isNeeded ? Optional.of(FreeNames.first("message", isColumn)) : Optional.empty();
    }
}
