package io.millrace.formats.parquet;

import io.millrace.formats.columnar.ScalarBytes;
import java.util.List;
import org.apache.parquet.format.ConvertedType;
import org.apache.parquet.format.FieldRepetitionType;
import org.apache.parquet.format.ListType;
import org.apache.parquet.format.LogicalType;
import org.apache.parquet.format.MapType;
import org.apache.parquet.format.SchemaElement;
import org.jspecify.annotations.Nullable;

/**
 * A field of the schema that is written. The factories complete the element, and take ownership of it.
 *
 * @param bytes of a leaf: writes a value as PLAIN, but without the length of a byte array, and a boolean as a whole byte
 */
public record ParquetNode(SchemaElement element, List<ParquetNode> children, @Nullable ScalarBytes bytes) {
    public static SchemaElement named(String name, boolean isOptional) {
        return new SchemaElement(name)
                .setRepetition_type(isOptional ? FieldRepetitionType.OPTIONAL : FieldRepetitionType.REQUIRED);
    }

    public static ParquetNode leaf(SchemaElement element, ScalarBytes bytes) {
        return new ParquetNode(element, List.of(), bytes);
    }

    /** @param members in the order of the tuple */
    public static ParquetNode struct(SchemaElement element, List<ParquetNode> members) {
        return new ParquetNode(element.setNum_children(members.size()), List.copyOf(members), null);
    }

    public static ParquetNode list(SchemaElement element, ParquetNode item) {
        element.setConverted_type(ConvertedType.LIST).setLogicalType(LogicalType.LIST(new ListType()));
        return struct(element, List.of(repeated("list", List.of(item))));
    }

    public static ParquetNode map(SchemaElement element, ParquetNode key, ParquetNode value) {
        element.setConverted_type(ConvertedType.MAP).setLogicalType(LogicalType.MAP(new MapType()));
        return struct(element, List.of(repeated("key_value", List.of(key, value))));
    }

    private static ParquetNode repeated(String name, List<ParquetNode> children) {
        return struct(new SchemaElement(name).setRepetition_type(FieldRepetitionType.REPEATED), children);
    }

    boolean isOptional() {
        return element.repetition_type == FieldRepetitionType.OPTIONAL;
    }

    boolean isRepeated() {
        return element.repetition_type == FieldRepetitionType.REPEATED;
    }
}
