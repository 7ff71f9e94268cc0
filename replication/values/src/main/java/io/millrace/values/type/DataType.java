package io.millrace.values.type;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What the values of a column mean. A type answers everything that formats, casts and parts ask about it, so none of them has a list
 * of types. Immutable; equality is by structure.
 */
public interface DataType {
    /** ClickHouse's canonical text, e.g. {@code DateTime64(3, 'UTC')}. */
    String text();

    /** The text as DESCRIBE shows it: each element of a named tuple on its own line, one step further in than {@code indent}. */
    default String prettyText(int indent) {
        return text();
    }

    /** How the values lie in a column and in a part. Durable: the shape of a released type never changes. */
    Shape shape();

    /** A reader of every notation that appends to {@code to}, a builder of this type or of a dictionary over it. */
    ValueReader newReader(ReadContext context, ColumnBuilder to);

    /** A writer of every notation. */
    ValueWriter newWriter(FormatSettings settings);

    /**
     * CAST to this type, or null if this type has no rule for {@code from}. Neither type is Nullable or LowCardinality, and the column is
     * no constant. Casts from and to String need no rule: they use the reader and the writer.
     */
    default @Nullable Conversion castFrom(DataType from, CastContext context) {
        return null;
    }

    /**
     * A fast way for typed input, or null to use CAST. Where CAST has a rule, the results must be the same.
     *
     * @param from a number or a time of at most 8 bytes
     */
    default @Nullable ValueCast valueCastFrom(DataType from, ZoneId serverZone) {
        return null;
    }

    /** As {@link #castFrom}, the other way. Of two types, the one that imports the other has the rules of both directions. */
    default @Nullable Conversion castTo(DataType to, CastContext context) {
        return null;
    }

    /**
     * The smallest type that holds the values of all {@code types}, or null if this type knows none.
     *
     * @param types at least two, this one among them; none is Nullable or LowCardinality
     * @param common finds the common type of inner types
     */
    default @Nullable DataType commonType(List<DataType> types, Function<List<DataType>, DataType> common) {
        return null;
    }

    /** The types of the columns inside this type's column, in the order of {@link #shape()}. */
    default List<DataType> innerTypes() {
        return List.of();
    }

    /**
     * Returns the types that are arguments of this type. These are the {@link #innerTypes()}, and also types that have no column of their
     * own: the members of a Variant, the typed paths of JSON, and the arguments of an aggregate function.
     */
    default List<DataType> argumentTypes() {
        return innerTypes();
    }

    /** The same type with each of {@link #innerTypes()} replaced. */
    default DataType mapInnerTypes(UnaryOperator<DataType> replace) {
        return this;
    }

    /**
    * The type that code works with: this one, with T in place of each {@code SimpleAggregateFunction(f, T)}. A type that may still have
    * that name is called a <i>declared type</i>.
    */
    default DataType valueType() {
        DataType mapped = mapInnerTypes(DataType::valueType);
        return mapped.innerTypes().equals(innerTypes()) ? this : mapped;
    }

    /** Whether a value may be NULL. */
    default boolean isNullable() {
        return false;
    }

    default boolean canBeNullable() {
        return true;
    }

    default boolean canBeLowCardinality() {
        return false;
    }

    /** Whether the Pretty formats put the values at the right edge. */
    default boolean isRightAligned() {
        return false;
    }

    /** Whether this is an integer type of any width. Bool, enums and dates are not, though they are stored as integers. */
    default boolean isWholeNumber() {
        return false;
    }

    /**
     * The byte that ClickHouse hashes before the stored bytes of a value to make a partition id. 0 if the value is hashed as the integer
     * or string that it is stored as. Durable.
     */
    default int partitionTag() {
        return 0;
    }

    /** Digits after the point, where arithmetic takes the stored integer for a fraction. */
    default int scale() {
        return 0;
    }

    /** An empty builder for columns of this type. */
    default ColumnBuilder newBuilder(int expectedRowCount) {
        return shape().newBuilder(expectedRowCount);
    }
}
