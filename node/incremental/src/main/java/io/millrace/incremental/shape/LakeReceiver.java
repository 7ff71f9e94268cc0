package io.millrace.incremental.shape;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.CheckedTables;
import io.millrace.database.table.iceberg.KeyedLake;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** The Iceberg table after TO, which has the view's key, and is given the view's columns. Pure. */
public record LakeReceiver(TableEntry table, KeyedLake engine) {
    /**
     * @param key the columns that tell the rows of the result apart
     * @throws UserException BAD_ARGUMENTS (36) unless the table has that key
     */
    static LakeReceiver of(TableEntry table, List<String> key, CheckedTables tables) {
        if (!table.isKeyedLake() || !Set.copyOf(keyOf(table)).equals(Set.copyOf(key))) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The Iceberg table " + table.name()
                    + " needs the key of the view, to find the rows that change. Create it with ORDER BY "
                    + (key.isEmpty() ? "tuple()" : ResultTable.listed(key)));
        }
        return new LakeReceiver(table, (KeyedLake) tables.newEngine(table, tables.services(), tables));
    }

    private static List<String> keyOf(TableEntry table) {
        return Objects.requireNonNull(table.storage().orderBy())
                .expressions()
                .stream()
                .map(element -> element instanceof Expression.Identifier name ? name.joined() : "")
                .toList();
    }

    public List<String> key() {
        return keyOf(table);
    }

    public Schema columns() {
        return new Schema(table.columns().stream().map(column -> new Field(column.name(), column.type())).toList());
    }

    /** Returns the ALTER that gives the table the query's columns; none if it has them. A type that holds all of the query's values stays. */
    public Optional<String> alteration(Schema ofQuery) {
        List<String> actions = new ArrayList<>();
        table.columns()
                .stream()
                .filter(column -> ofQuery.indexOf(column.name()) < 0)
                .forEach(column -> actions.add("DROP COLUMN " + SqlText.identifier(column.name())));
        String place = "FIRST";
        for (Field field : ofQuery.fields()) {
            String name = SqlText.identifier(field.name());
            DataType wanted = engine.typeFor(field.declaredType());
            CatalogColumn column = table.column(field.name()).orElse(null);
            if (column == null) {
                actions.add("ADD COLUMN " + name + " " + wanted.text() + " " + place);
            } else if (!ViewTableColumns.holds(column.declaredType(), wanted)) {
                actions.add("MODIFY COLUMN " + name + " " + wanted.text());
            }
            place = "AFTER " + name;
        }
        return actions.isEmpty() ? Optional.empty()
                : Optional.of("ALTER TABLE " + SqlText.name(table.name()) + " " + String.join(", ", actions));
    }
}
