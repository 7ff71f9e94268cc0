package io.millrace.lake.schema;

import io.millrace.formats.columnar.ScalarBytes;
import io.millrace.formats.parquet.ParquetNode;
import io.millrace.formats.parquet.ParquetWriter;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.tuple.TupleType;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;
import org.apache.parquet.format.SchemaElement;

/** Our columns, each with the field of the same name in a table. Owned by one thread. */
public final class MatchedColumns {
    /** @param members the positions in tuples, from the column down to the value */
    public record Source(int position, List<Integer> members, ScalarBytes bytes) {}

    private final Schema columns;
    private final org.apache.iceberg.Schema table;
    private final List<ParquetNode> nodes = new ArrayList<>();
    private final Map<Integer, Source> sources = new HashMap<>();

    /** @throws UserException INCOMPATIBLE_COLUMNS if a column has no field that takes its values, or a required field no column */
    public MatchedColumns(Schema columns, org.apache.iceberg.Schema table) {
        this.columns = columns;
        this.table = table;
        requireOthersOptional(table.asStruct(), columns.names(), "");
        for (Field column : columns.fields()) {
            nodes.add(node(column.type(), member(table.asStruct(), column.name(), ""), column.name(), List.of()));
        }
    }

    /** Whether a field of a table takes all values of our column of the same name. */
    public static boolean fits(Field column, Types.NestedField field) {
        try {
            var _ = new MatchedColumns(new Schema(List.of(column)), new org.apache.iceberg.Schema(field));
            return true;
        } catch (UserException _) {
            return false;
        }
    }

    private static void requireOthersOptional(Types.StructType struct, List<String> written, String prefix) {
        Set<String> names = Set.copyOf(written);
        for (Types.NestedField field : struct.fields()) {
            if (field.isRequired() && !names.contains(field.name())) {
                throw misfit("requires the column " + prefix + field.name() + " (" + field.type()
                        + "). Add it here, or make it optional there");
            }
        }
    }

    private static Types.NestedField member(Types.StructType struct, String name, String prefix) {
        Types.NestedField field = struct.field(name);
        if (field == null) {
            throw misfit("has no column " + prefix + name + ". It has "
                    + struct.fields()
                            .stream()
                            .limit(50)
                            .map(each -> prefix + each.name())
                            .collect(Collectors.joining(", ")));
        }
        return field;
    }

    private ParquetNode node(DataType type, Types.NestedField field, String path, List<Integer> members) {
        if (type.isNullable() && field.isRequired()) {
            throw misfit("requires a value in " + path + ", which is " + type.text() + " here. Take Nullable away");
        }
        SchemaElement element = ParquetNode.named(field.name(), field.isOptional()).setField_id(field.fieldId());
        DataType plain = TypeTraits.plain(type);
        Type to = field.type();
        if (plain instanceof ArrayType array && to instanceof Types.ListType list) {
            return ParquetNode.list(element,
                    node(array.element(), list.fields().getFirst(), path + ".element", members));
        }
        if (plain instanceof MapType map && to instanceof Types.MapType pairs) {
            return ParquetNode.map(element, node(map.key(), pairs.fields().getFirst(), path + ".key", members),
                    node(map.value(), pairs.fields().getLast(), path + ".value", members));
        }
        if (plain instanceof TupleType tuple && to instanceof Types.StructType struct) {
            List<String> names = IntStream.range(0, tuple.elements().size()).mapToObj(tuple::nameAt).toList();
            requireOthersOptional(struct, names, path + ".");
            return ParquetNode.struct(element, IntStream.range(0, names.size())
                    .mapToObj(i -> node(tuple.elements().get(i), member(struct, names.get(i), path + "."),
                            path + "." + names.get(i), Stream.concat(members.stream(), Stream.of(i)).toList()))
                    .toList());
        }
        if (plain instanceof ArrayType || plain instanceof MapType || plain instanceof TupleType
                || !takes(to, plain, path)) {
            throw misfit("has the type " + to + " for " + path + ", which does not take the values of " + type.text());
        }
        sources.put(field.fieldId(), new Source(nodes.size(), members, LakeValues.writer(plain, to)));
        return ParquetNode.leaf(LakeValues.describe(element, to), LakeValues.writer(plain, to));
    }

    private static boolean takes(Type to, DataType plain, String path) {
        Type natural = LakeTypes.primitiveOf(plain, path);
        if (to.equals(Types.BinaryType.get())) {
            return plain instanceof StringType || plain instanceof FixedStringType;
        }
        if (to.equals(Types.TimestampType.withoutZone())) {
            ZoneId zone = plain instanceof DateTimeType time ? time.zone()
                    : plain instanceof DateTime64Type time ? time.zone() : null;
            return zone != null && zone.normalized().equals(ZoneOffset.UTC);
        }
        return to.isPrimitiveType() && TypeUtil.isPromotionAllowed(natural, to.asPrimitiveType());
    }

    private static UserException misfit(String how) {
        return new UserException(ErrorCode.INCOMPATIBLE_COLUMNS, "The Iceberg table " + how);
    }

    public List<ParquetNode> nodes() {
        return List.copyOf(nodes);
    }

    public Type typeOf(int fieldId) {
        return table.findType(fieldId);
    }

    /** Of a field outside lists and maps; empty if no column fills it. */
    public Optional<Source> sourceOf(int fieldId) {
        return Optional.ofNullable(sources.get(fieldId));
    }

    /** The block's columns in our order. One that it lacks is NULL. */
    public List<Column> columnsOf(Block block) {
        if (block.schema().equals(columns)) {
            return block.columns();
        }
        if (!Set.copyOf(columns.fields()).containsAll(block.schema().fields())) {
            throw new IllegalArgumentException("block=" + block.schema() + " columns=" + columns);
        }
        return columns.fields().stream().map(column -> {
            if (block.schema().indexOf(column.name()) >= 0) {
                return block.column(column.name());
            }
            if (table.asStruct().field(column.name()).isRequired()) {
                throw misfit(
                        "requires the column " + column.name() + ", which older rows lack. Make it optional there");
            }
            return ParquetWriter.nulls(block.rowCount());
        }).toList();
    }
}
