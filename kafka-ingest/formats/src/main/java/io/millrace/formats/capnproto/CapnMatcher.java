package io.millrace.formats.capnproto;

import io.millrace.formats.capnproto.schema.CapnField;
import io.millrace.formats.capnproto.schema.CapnStruct;
import io.millrace.formats.capnproto.schema.CapnType;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.input.FieldOrder;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the field for one column, and builds the steps to it. */
final class CapnMatcher {
    private static final int MAX_DEPTH = 256;
    private static final int MAX_SEARCHES = 10_000;

    private final String columnName;
    private final FormatSettings settings;
    private final boolean isOutput;
    private int depth;
    private int searchCount;

    CapnMatcher(String columnName, FormatSettings settings, boolean isOutput) {
        this.columnName = columnName;
        this.settings = settings;
        this.isOutput = isOutput;
    }

    /** The fields from the root to the one that the column names. */
    List<CapnField> findPath(CapnStruct root) {
        for (Spelling spelling : Spelling.values()) {
            List<CapnField> path = find(root, columnName, spelling, 0);
            if (!path.isEmpty()) {
                return path;
            }
        }
        throw new UserException(ErrorCode.THERE_IS_NO_COLUMN,
                "The struct " + root.name() + " has no field for column " + columnName + ". Its first fields are "
                        + root.fields().stream().limit(10).map(CapnField::name).toList());
    }

    /** How a column's name may differ from a field's, strictest first. */
    private enum Spelling {
        EXACT, ANY_CASE, SNAKE_CASE;

        boolean matches(String name, CapnField field) {
            return switch (this) {
                case EXACT -> name.equals(field.name());
                case ANY_CASE -> name.equalsIgnoreCase(field.name());
                case SNAKE_CASE -> name.replace("_", "").equalsIgnoreCase(field.name());
            };
        }
    }

    /** In {@code a.b} and {@code a_b}, a is a struct, a group or a list of structs. The longest name wins. */
    private List<CapnField> find(CapnStruct struct, String name, Spelling spelling, int level) {
        if (level > MAX_DEPTH || ++searchCount > MAX_SEARCHES) {
            throw tooDeep();
        }
        for (int end = name.length(); end > 0; end = Math.max(name.lastIndexOf('.', end - 1),
                name.lastIndexOf('_', end - 1))) {
            String head = name.substring(0, end);
            for (CapnField field : struct.fields().stream().filter(each -> spelling.matches(head, each)).toList()) {
                List<CapnField> path = new ArrayList<>(List.of(field));
                CapnType inner = withoutLists(field.type());
                if (end == name.length() || inner.hasFields()
                        && path.addAll(find(inner.resolveStruct(), name.substring(end + 1), spelling, level + 1))) {
                    return path;
                }
            }
        }
        return List.of();
    }

    private static CapnType withoutLists(CapnType type) {
        return type.kind() == CapnType.Kind.LIST ? withoutLists(type.element()) : type;
    }

    /** @param path begins with a field of {@code owner} */
    CapnStep step(CapnStruct owner, List<CapnField> path, DataType type) {
        CapnField field = path.getFirst();
        if (field.byDefault().isCompound() && !isOutput) {
            throw unsupported("the default of field " + field.name() + " is a list or a struct");
        }
        if (field.tag() != CapnField.NO_TAG && isOutput && (owner.optionalValue() == null || path.size() > 1)) {
            throw unsupported("the field " + field.name()
                    + " is in a union. Only a whole union of a value and Void can be written");
        }
        if (++depth > MAX_DEPTH) {
            throw tooDeep();
        }
        CapnStep value = value(field, path.subList(1, path.size()), TypeTraits.plain(type));
        depth--;
        if (field.type().kind() == CapnType.Kind.STRUCT) {
            value = new CapnStep.Inside(field.offset(), field.type().resolveStruct(), value, new CapnPlace());
        }
        return field.tag() == CapnField.NO_TAG ? value : new CapnStep.Choice(owner.tagOffsetBits(), field.tag(), value);
    }

    /** For a struct, the step starts inside it. */
    private CapnStep value(CapnField field, List<CapnField> rest, DataType plain) {
        CapnType type = field.type();
        if (type.hasFields()) {
            return rest.isEmpty() ? wholeStruct(field, plain) : step(type.resolveStruct(), rest, plain);
        }
        if (type.kind() == CapnType.Kind.LIST && (plain instanceof ArrayType || plain instanceof MapType)) {
            DataType element = plain instanceof MapType map
                    ? new TupleType(List.of(map.key(), map.value()), List.of("key", "value"))
                    : plain.innerTypes().getFirst();
            return new CapnStep.Elements(field, value(field.element(), rest, TypeTraits.plain(element)),
                    new CapnPlace());
        }
        if (type.kind() == CapnType.Kind.OPAQUE) {
            throw unsupported("the field " + field.name() + " is an AnyPointer, an interface or a generic parameter");
        }
        if (!CapnScalar.fits(type, plain, isOutput)) {
            throw mismatch(field, plain);
        }
        return new CapnScalar(field, columnName, plain, settings);
    }

    private CapnStep wholeStruct(CapnField field, DataType plain) {
        CapnStruct struct = field.type().resolveStruct();
        CapnField optional = struct.optionalValue();
        if (optional != null) {
            return step(struct, List.of(optional), plain);
        }
        if (plain instanceof MapType && struct.fields().size() == 1) {
            return step(struct, struct.fields(), plain);
        }
        if (!(plain instanceof TupleType tuple)) {
            throw mismatch(field, plain);
        }
        List<CapnField> named = tuple.names()
                .stream()
                .flatMap(name -> fieldNamed(struct, name).stream())
                .distinct()
                .toList();
        List<CapnField> members = named.size() == tuple.elements().size() ? named : struct.fields();
        if (members.size() != tuple.elements().size()) {
            throw mismatch(field, plain);
        }
        List<String> given = members.stream().map(CapnField::name).toList();
        if (tuple.hasNames() && !FieldOrder.isByPosition(tuple.names(), given)) {
            throw new UserException(ErrorCode.CAPN_PROTO_BAD_CAST, "The fields " + given + " of " + field.name()
                    + " match " + tuple.text() + " neither all by name nor by position: column " + columnName);
        }
        return new CapnStep.Members(IntStream.range(0, members.size())
                .mapToObj(i -> step(struct, List.of(members.get(i)), tuple.elements().get(i)))
                .toList());
    }

    private static Optional<CapnField> fieldNamed(CapnStruct struct, String name) {
        return Stream.of(Spelling.values())
                .flatMap(spelling -> struct.fields().stream().filter(field -> spelling.matches(name, field)))
                .findFirst();
    }

    private UserException mismatch(CapnField field, DataType type) {
        return new UserException(ErrorCode.CAPN_PROTO_BAD_CAST, "The field " + field.name() + " of type "
                + field.type().name() + " does not match " + type.text() + " in column " + columnName);
    }

    private UserException tooDeep() {
        return unsupported("its field is nested too deeply");
    }

    private UserException unsupported(String why) {
        return new UserException(ErrorCode.CAPN_PROTO_BAD_TYPE,
                "CapnProto does not support column " + columnName + ": " + why);
    }
}
