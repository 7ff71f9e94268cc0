package io.millrace.formats.columnar;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.input.FieldOrder;
import io.millrace.values.input.TypedInput;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.dynamic.VariantType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Finds the field for a column, and builds the steps that copy its values. */
final class ColumnarMatcher {
    /** @param copy appends the value at a position */
    private record Step(FieldCursor cursor, IntConsumer copy) {}

    private final ColumnarRows.Matching rules;
    private final FormatSettings settings;
    private final IntConsumer countValue;
    private final List<SchemalessValue> unfinished = new ArrayList<>();

    /** @param countValue gets the length of each value */
    ColumnarMatcher(ColumnarRows.Matching rules, FormatSettings settings, IntConsumer countValue) {
        this.settings = settings;
        this.rules = rules;
        this.countValue = countValue;
    }

    /** Call when the steps so far are no longer used. */
    void forget() {
        unfinished.clear();
    }

    /** Of values that are being read and have not reached their columns yet. */
    long unfinishedBytes() {
        return unfinished.stream().mapToLong(SchemalessValue::sizeBytes).sum();
    }

    /** Null if the file lacks the column and that is allowed. */
    @Nullable
    IntConsumer match(List<? extends ColumnarField> fields, String name, TypedInput to, Runnable onNull) {
        List<ColumnarField> path = find(fields, name);
        return isFound(path, name) ? step(path, to, onNull).copy() : null;
    }

    private boolean isFound(List<ColumnarField> path, String name) {
        if (path.isEmpty() && !rules.allowsMissing()) {
            throw new UserException(ErrorCode.THERE_IS_NO_COLUMN, "The data has no field " + name);
        }
        return !path.isEmpty();
    }

    private List<ColumnarField> find(List<? extends ColumnarField> fields, String name) {
        List<ColumnarField> path = find(fields, name, false);
        return path.isEmpty() && rules.ignoresCase() ? find(fields, name, true) : path;
    }

    /** The fields from the outermost to the named one. In {@code a.b}, a is a record or a list of records. */
    private static List<ColumnarField> find(List<? extends ColumnarField> fields, String name, boolean ignoresCase) {
        List<ColumnarField> exact = new ArrayList<>();
        List<ColumnarField> nested = List.of();
        for (ColumnarField field : fields) {
            int length = field.name().length();
            if (!name.regionMatches(ignoresCase, 0, field.name(), 0, length)) {
                continue;
            }
            if (length == name.length()) {
                exact.add(field);
            } else if (name.charAt(length) == '.') {
                List<ColumnarField> path = new ArrayList<>(List.of(field));
                while (path.getLast().kind() == ColumnarKind.LIST) {
                    path.add(path.getLast().children().getFirst());
                }
                if (path.addAll(find(path.getLast().children(), name.substring(length + 1), ignoresCase))) {
                    nested = path;
                }
            }
        }
        if (exact.size() > 1) {
            throw new UserException(ErrorCode.DUPLICATE_COLUMN,
                    "The data has " + exact.size() + " fields named " + name);
        }
        return exact.isEmpty() ? nested : exact;
    }

    private Step step(List<? extends ColumnarField> path, TypedInput to, Runnable onNull) {
        return orNull(presentValue(path.getFirst(), path.subList(1, path.size()), to, onNull), onNull);
    }

    private Step orNull(Step present, Runnable onNull) {
        FieldCursor cursor = present.cursor();
        return new Step(cursor, position -> {
            if (cursor.read(position)) {
                present.copy().accept(position);
            } else {
                onNull.run();
            }
            countValue.accept(cursor.length);
        });
    }

    private Step presentValue(ColumnarField field, List<? extends ColumnarField> rest, TypedInput to, Runnable onNull) {
        if (rest.isEmpty() && field.kind() == ColumnarKind.UNION) {
            return union(field, to, onNull);
        }
        if (rest.isEmpty() && isSchemaless(field, to)) {
            return schemaless(field, false, to);
        }
        if (field.kind() == ColumnarKind.LIST) {
            return list(field, rest.isEmpty() ? field.children() : rest, to);
        }
        if (field.kind() != ColumnarKind.RECORD) {
            ColumnarField scalar = field.readAs(TypeTraits.plain(to.type()));
            FieldCursor cursor = scalar.open(List.of());
            Runnable put = ColumnarScalars.of(scalar, cursor, to);
            return new Step(cursor, refusingShapes(scalar, cursor, to, put));
        }
        if (rest.isEmpty()) {
            to.beginRecord();
            return record(field, paths(field, (TupleType) TypeTraits.plain(to.type())), to);
        }
        Step member = step(rest, to, onNull);
        return new Step(field.open(List.of(member.cursor())), member.copy());
    }

    /** A GeoParquet shape begins with its byte order, 0 or 1, which the text of an array or a tuple never does. */
    private static IntConsumer refusingShapes(ColumnarField field, FieldCursor in, TypedInput to, Runnable put) {
        DataType type = TypeTraits.plain(to.type());
        if (field.kind() != ColumnarKind.BYTES
                || !(type instanceof ArrayType || type instanceof TupleType || type.equals(VariantType.GEOMETRY))) {
            return _ -> put.run();
        }
        return _ -> {
            if (in.length > 0 && (in.bytes[in.from] & ~1) == 0) {
                throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Field " + field.name()
                        + " holds shapes in well-known"
                        + " binary (WKB), which is not supported. Write them as tuples and lists or as WKT; ClickHouse does"
                        + " the former with output_format_parquet_geometadata = 0");
            }
            put.run();
        };
    }

    private static boolean isSchemaless(ColumnarField field, TypedInput to) {
        return TypeTraits.plain(to.type()) instanceof SchemalessType && field.kind() != ColumnarKind.NULL
                && field.kind() != ColumnarKind.UNION;
    }

    private Step schemaless(ColumnarField field, boolean isBranch, TypedInput to) {
        DataType type = SchemalessValue.typeFor(field, isBranch, (SchemalessType) TypeTraits.plain(to.type()));
        if (type == null) {
            FieldCursor text = field.open(List.of());
            return new Step(text,
                    refusingShapes(field, text, to, () -> to.putValidText(text.bytes, text.from, text.length)));
        }
        SchemalessValue value = new SchemalessValue(field.name(), type, to, settings);
        unfinished.add(value);
        Step read = presentValue(field, List.of(), value.input(), value.input()::putNull);
        return new Step(read.cursor(), position -> {
            read.copy().accept(position);
            value.end();
        });
    }

    private Step union(ColumnarField field, TypedInput to, Runnable onNull) {
        List<Step> branches = field.children()
                .stream()
                .map(branch -> isSchemaless(branch, to) ? orNull(schemaless(branch, true, to), onNull)
                        : step(List.of(branch), to, onNull))
                .toList();
        FieldCursor cursor = field.open(branches.stream().map(Step::cursor).toList());
        return new Step(cursor,
                _ -> branches.get(ColumnarBytes.upTo(branches.size() - 1, cursor.bits, "the branch of a union"))
                        .copy()
                        .accept(cursor.element(0)));
    }

    private Step list(ColumnarField field, List<? extends ColumnarField> rest, TypedInput to) {
        TypedInput elements = to.beginList();
        ColumnarField first = rest.getFirst();
        boolean isValueFirst = TypeTraits.plain(to.type()) instanceof MapType && rest.size() == 1
                && first.kind() == ColumnarKind.RECORD && FieldOrder.isValueFirst(names(first));
        Step element = isValueFirst
                ? orNull(record(first, inOrder(first.children().reversed()), elements), elements::putNull)
                : step(rest, elements, elements::putNull);
        FieldCursor cursor = field.open(List.of(element.cursor()));
        return new Step(cursor, _ -> {
            int index = 0;
            for (int at = cursor.element(0); at != FieldCursor.END; at = cursor.element(++index)) {
                element.copy().accept(at);
            }
            to.endList();
        });
    }

    /** For each element the path to its field, which is empty if it has none. */
    private List<List<ColumnarField>> paths(ColumnarField record, TupleType type) {
        List<? extends ColumnarField> children = record.children();
        List<String> given = names(record);
        boolean isByPosition = type.hasNames()
                ? FieldOrder.isByPosition(type.names(), given)
                        && type.names().stream().allMatch(name -> find(children, name).isEmpty())
                : !children.isEmpty() && children.size() == type.elements().size();
        if (isByPosition) {
            return inOrder(children);
        }
        List<List<ColumnarField>> paths = new ArrayList<>();
        for (int alike : FieldOrder.byName(type.names(), given)) {
            List<ColumnarField> path = find(children, type.nameAt(paths.size()));
            paths.add(path.isEmpty() && alike >= 0 ? List.of(children.get(alike)) : path);
        }
        if (paths.stream().allMatch(List::isEmpty)) {
            throw new UserException(ErrorCode.TYPE_MISMATCH, "Cannot store a record of " + children.size()
                    + " fields in " + type.text() + ". The first fields are " + given.stream().limit(10).toList());
        }
        return paths;
    }

    private static List<String> names(ColumnarField record) {
        return record.children().stream().map(ColumnarField::name).toList();
    }

    private static List<List<ColumnarField>> inOrder(List<? extends ColumnarField> fields) {
        return fields.stream().map(List::<ColumnarField> of).toList();
    }

    private Step record(ColumnarField field, List<List<ColumnarField>> paths, TypedInput to) {
        TupleType type = (TupleType) TypeTraits.plain(to.type());
        List<Step> members = new ArrayList<>();
        for (int i = 0; i < paths.size(); i++) {
            if (isFound(paths.get(i), type.nameAt(i))) {
                members.add(step(paths.get(i), to.field(i), to.field(i)::putNull));
            }
        }
        return new Step(field.open(members.stream().map(Step::cursor).toList()), position -> {
            for (int i = 0; i < members.size(); i++) {
                members.get(i).copy().accept(position);
            }
            to.endRecord();
        });
    }
}
