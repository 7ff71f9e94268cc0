package io.millrace.incremental.shape;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.IncrementalResults;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.cast.Supertype;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.enumeration.EnumType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Gives the table of a view the columns that its query has now. Readers must never see values that no round has computed. So a new column has
 * another name, and is hidden, until a round has filled it. Pure.
 *
 * @param key the positions of the columns by which the stored rows replace each other
 */
public record ViewTableColumns(TableEntry table, ViewShape shape, List<Integer> key) {
    private static final String NEW = "_view_new_";

    public ViewTableColumns {
        key = List.copyOf(key);
    }

    /** Returns the column that has the values of one of {@link ResultTable#columnsOf}. */
    public Optional<CatalogColumn> stored(String name) {
        return table.column(name).or(() -> table.column(NEW + name));
    }

    /** Returns the names that the table has for {@link ResultTable#columnsOf}. It must need no {@link #alterations}. */
    public List<String> storedNames() {
        return ResultTable.columnsOf(shape).names().stream().map(name -> stored(name).orElseThrow().name()).toList();
    }

    /** Returns a text that changes with the stored values of a column, and not when readers get to see it. */
    String identity() {
        return table.uuid() + table.columns()
                .stream()
                .map(column -> " " + column.id() + ":" + column.type().text())
                .collect(Collectors.joining());
    }

    /**
     * A column of the key keeps its type, which no ALTER can change. A round converts its values, and fails for one that does not fit.
     *
     * @throws UserException if the query's type cannot tell the stored keys apart
     */
    void checkKey() {
        for (int position : key) {
            Field field = shape.columns().field(position);
            DataType type = stored(field.name()).orElseThrow().declaredType();
            if (!holds(field.type(), type) && !areEnums(field.type(), type)) {
                throw new UserException(ErrorCode.ALTER_OF_COLUMN_IS_FORBIDDEN,
                        "Column " + field.name() + " of the view's key has the type " + type.text()
                                + ", and the query gives " + field.type().text()
                                + ". Use CAST in the query, or create the view anew");
            }
        }
    }

    /**
     * Returns the actions of the next ALTER; none if the table has the query's columns. A column whose new type could change a value is dropped, and
     * added by the ALTER after that.
     *
     * @param keepsRows whether some rows are immutable, so that no column can be computed for them. A new one that can be NULL is NULL there
     */
    public List<String> alterations(boolean keepsRows) {
        Schema wanted = ResultTable.columnsOf(shape);
        List<String> actions = new ArrayList<>();
        List<CatalogColumn> dropped = new ArrayList<>(table.columns());
        List<String> lacking = new ArrayList<>();
        String place = "FIRST";
        for (Field field : wanted.fields()) {
            CatalogColumn column = stored(field.name()).orElse(null);
            String name = SqlText.identifier(column != null ? column.name()
                    : field.name().equals(ResultTable.STATE) ? field.name() : NEW + field.name());
            String typed = name + " " + field.declaredType().text();
            if (column == null) {
                if (keepsRows && !field.name().equals(ResultTable.STATE) && !field.declaredType().isNullable()) {
                    lacking.add("ADD COLUMN " + SqlText.identifier(field.name()) + " " + field.declaredType().text()
                            + " DEFAULT " + ResultTable.defaultOf(field) + " " + place);
                }
                actions.add("ADD COLUMN " + typed + " MATERIALIZED " + ResultTable.defaultOf(field) + " " + place);
            } else if (canStay(column, field)) {
                dropped.remove(column);
                if (!column.declaredType().equals(field.declaredType())
                        && (!isKey(field) || areEnums(field.type(), column.type()))) {
                    actions.add("MODIFY COLUMN " + typed);
                }
            }
            place = "AFTER " + name;
        }
        for (CatalogColumn column : dropped) {
            if (keepsRows && !IncrementalResults.isHidden(column)) {
                throw wouldLose(column);
            }
            actions.add("DROP COLUMN " + SqlText.identifier(column.name()));
        }
        if (!lacking.isEmpty()) {
            throw new UserException(ErrorCode.ALTER_OF_COLUMN_IS_FORBIDDEN,
                    "The query has a new column, whose values in IMMUTABLE rows cannot be computed."
                            + " Say with its DEFAULT what they show. The view goes on after ALTER TABLE "
                            + SqlText.name(table.name()) + " " + lacking.getFirst());
        }
        return actions;
    }

    private boolean isKey(Field field) {
        return key.contains(shape.columns().indexOf(field.name()));
    }

    private boolean canStay(CatalogColumn column, Field field) {
        return isKey(field) || column.declaredType().equals(field.declaredType())
                || (!IncrementalResults.isHidden(column) && holds(field.type(), column.type()));
    }

    private UserException wouldLose(CatalogColumn column) {
        int position = shape.columns().indexOf(column.name());
        String name = SqlText.identifier(column.name());
        return new UserException(ErrorCode.ALTER_OF_COLUMN_IS_FORBIDDEN, "The query no longer has column "
                + column.name() + " as " + column.declaredType().text()
                + ", and its values in IMMUTABLE rows cannot be computed again. The view goes on after ALTER TABLE "
                + SqlText.name(table.name())
                + (position < 0 ? " DROP COLUMN " + name
                        : " MODIFY COLUMN " + name + " " + shape.columns().field(position).declaredType().text()));
    }

    /** Returns the actions of the next ALTER that shows filled columns to readers; none if they see all. A column takes two. */
    public List<String> publications() {
        return shape.columns()
                .names()
                .stream()
                .flatMap(name -> stored(name).filter(IncrementalResults::isHidden)
                        .map(column -> column.name().equals(name)
                                ? "MODIFY COLUMN " + SqlText.identifier(name) + " REMOVE MATERIALIZED"
                                : "RENAME COLUMN " + SqlText.identifier(column.name()) + " TO "
                                        + SqlText.identifier(name))
                        .stream())
                .toList();
    }

    /** Whether every value of the second type is one of the first. */
    static boolean holds(DataType wide, DataType narrow) {
        DataType to = TypeTraits.withoutLowCardinality(wide);
        DataType from = TypeTraits.withoutLowCardinality(narrow);
        if (TypeTraits.plain(to) instanceof DecimalType big && TypeTraits.plain(from) instanceof DecimalType small) {
            return big.scale() >= small.scale() && big.precision() - big.scale() >= small.precision() - small.scale()
                    && (to.isNullable() || !from.isNullable());
        }
        return to.equals(from) || Supertype.findToCompare(to, from).filter(to::equals).isPresent();
    }

    /** ALTER lets the Enum of a key get further values, and refuses any other change. */
    private static boolean areEnums(DataType one, DataType other) {
        return TypeTraits.plain(one) instanceof EnumType && TypeTraits.plain(other) instanceof EnumType;
    }
}
