package io.millrace.formats.capnproto.schema;

import io.millrace.values.column.Shape;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Makes a struct for columns, with the fields that ClickHouse's {@code structureToCapnProtoSchema} chooses. */
public final class GeneratedCapn {
    /** A dot or an underscore puts a column into a nested struct. The length bounds their depth. */
    private static final Pattern GROUPED = Pattern.compile("([^._]+)[._](.{1,400})");

    private record Member(String name, CapnType type) {}

    private GeneratedCapn() {}

    public static CapnStruct of(Schema columns) {
        return grouped(columns.fields()).resolveStruct();
    }

    private static CapnType grouped(List<Field> columns) {
        List<Member> members = new ArrayList<>();
        SequencedMap<String, List<Field>> groups = new LinkedHashMap<>();
        for (Field column : columns) {
            Matcher name = GROUPED.matcher(column.name());
            if (name.matches()) {
                groups.computeIfAbsent(name.group(1), _ -> new ArrayList<>())
                        .add(new Field(name.group(2), column.type()));
            } else {
                members.add(new Member(column.name(), typeOf(column.type())));
            }
        }
        for (String name : GroupOrder.of(groups.sequencedKeySet())) {
            members.add(new Member(name, grouped(Objects.requireNonNull(groups.get(name)))));
        }
        return struct(members, false);
    }

    private static CapnType typeOf(DataType declared) {
        DataType type = TypeTraits.plain(declared);
        CapnType plain = switch (type) {
            case ArrayType array -> CapnType.ofList(typeOf(array.element()));
            case MapType map -> struct(List.of(new Member("entries", typeOf(map.asArray()))), false);
            case TupleType tuple -> struct(IntStream.range(0, tuple.elements().size())
                    .mapToObj(i -> new Member(tuple.nameAt(i), typeOf(tuple.elements().get(i))))
                    .toList(), false);
            case EnumType values ->
                CapnType.ofEnum("enum", values.entries().stream().map(EnumType.Entry::name).toList());
            case BoolType _ -> builtIn("Bool");
            default -> ofShape(type.shape());
        };
        return declared.isNullable()
                ? struct(List.of(new Member("value", plain), new Member("null", builtIn("Void"))), true)
                : plain;
    }

    private static CapnType ofShape(Shape shape) {
        int bits = Byte.SIZE * shape.widthBytes();
        if (shape instanceof Shape.OfInteger) {
            return builtIn((shape.isSigned() ? "Int" : "UInt") + bits);
        }
        return builtIn(shape instanceof Shape.OfFloat ? "Float" + bits : "Data");
    }

    private static CapnType builtIn(String name) {
        return Objects.requireNonNull(CapnType.builtIn(name));
    }

    private static CapnType struct(List<Member> members, boolean isUnion) {
        if (members.size() > Character.MAX_VALUE) {
            throw new UserException(ErrorCode.CAPN_PROTO_BAD_TYPE,
                    "A Cap'n Proto struct cannot have " + members.size() + " fields");
        }
        CapnSpace whole = new CapnSpace();
        CapnSpace.Union union = new CapnSpace.Union(whole);
        List<CapnField> fields = new ArrayList<>();
        for (Member member : members) {
            CapnSpace space = isUnion ? union.addMember() : whole;
            fields.add(new CapnField(member.name(), member.type(), space.add(member.type()), space.tag(),
                    CapnField.Default.NONE));
        }
        CapnStruct struct = whole.toStruct("Message", union.tagOffsetBits(), fields);
        return CapnType.withFields(CapnType.Kind.STRUCT, "struct", () -> struct);
    }
}
