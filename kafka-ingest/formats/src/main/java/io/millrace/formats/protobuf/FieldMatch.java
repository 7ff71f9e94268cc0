package io.millrace.formats.protobuf;

import io.millrace.formats.protobuf.schema.ProtoField;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** How one field maps to the columns. */
sealed interface FieldMatch {
    ProtoField field();

    /** @param enumValues for an enum in an Enum column: the column's value for each of the field's numbers */
    record Scalar(ProtoField field, ColumnSlot slot, Map<Integer, Integer> enumValues) implements FieldMatch {}

    /** One of Google's wrapper messages, as its value, which may be the only element of a tuple. */
    record Wrapped(ProtoField field, @Nullable ColumnSlot tuple, Scalar value) implements FieldMatch {}

    /** A Timestamp or Duration, as seconds with a fraction. */
    record Seconds(ProtoField field, ColumnSlot slot) implements FieldMatch {}

    /** Each value of the field is one element of all the arrays. */
    record Repeated(ProtoField field, List<ColumnSlot> arrays, FieldMatch element) implements FieldMatch {}

    /** The values of a repeated field are the elements of a tuple. */
    record Spread(ProtoField field, ColumnSlot tuple, List<FieldMatch> elements) implements FieldMatch {}

    /** A message in a tuple, or in columns side by side. */
    record Nested(ProtoField field, @Nullable ColumnSlot tuple, Members members) implements FieldMatch {}

    /** An Enum column that gets the number of the field that a oneof has. */
    record Presence(ColumnSlot slot, List<ProtoField> fields) {}

    /** @param fields ordered by number */
    record Members(List<FieldMatch> fields, List<Presence> presences, List<ColumnSlot> unmatched) {}
}
