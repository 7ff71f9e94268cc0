package io.millrace.formats.columnar;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.input.TypedInput;
import io.millrace.values.type.TypeTraits;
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
    private final IntConsumer countValue;

    /** @param countValue is told the length of each value */
    ColumnarMatcher(ColumnarRows.Matching rules, IntConsumer countValue) {
        this.rules = rules;
        this.countValue = countValue;
    }

    /** Null if the column is missing, and may be. */
    @Nullable
    IntConsumer match(List<? extends ColumnarField> fields, String name, TypedInput to, Runnable onNull) {
        List<ColumnarField> path = findAllowed(fields, name);
        return path.isEmpty() ? null : step(path, to, onNull).copy();
    }

    private List<ColumnarField> findAllowed(List<? extends ColumnarField> fields, String name) {
        List<ColumnarField> path = find(fields, name, false);
        if (path.isEmpty() && rules.ignoresCase()) {
            path = find(fields, name, true);
        }
        if (path.isEmpty() && !rules.allowsMissing()) {
            throw new UserException(ErrorCode.THERE_IS_NO_COLUMN, "The data has no field " + name);
        }
        return path;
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
        Step present = presentValue(path.getFirst(), path.subList(1, path.size()), to, onNull);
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
        if (field.kind() == ColumnarKind.LIST) {
            return list(field, rest.isEmpty() ? field.children() : rest, to);
        }
        if (field.kind() != ColumnarKind.RECORD) {
            ColumnarField scalar = field.readAs(TypeTraits.plain(to.type()));
            FieldCursor cursor = scalar.open(List.of());
            Runnable put = ColumnarScalars.of(scalar, cursor, to);
            return new Step(cursor, _ -> put.run());
        }
        if (rest.isEmpty()) {
            return tuple(field, to);
        }
        Step member = step(rest, to, onNull);
        return new Step(field.open(List.of(member.cursor())), member.copy());
    }

    private Step list(ColumnarField field, List<? extends ColumnarField> rest, TypedInput to) {
        TypedInput elements = to.beginList();
        Step element = step(rest, elements, elements::putNull);
        FieldCursor cursor = field.open(List.of(element.cursor()));
        return new Step(cursor, _ -> {
            int index = 0;
            for (int at = cursor.element(0); at != FieldCursor.END; at = cursor.element(++index)) {
                element.copy().accept(at);
            }
            to.endList();
        });
    }

    private Step tuple(ColumnarField field, TypedInput to) {
        to.beginRecord();
        TupleType type = (TupleType) TypeTraits.plain(to.type());
        List<? extends ColumnarField> children = field.children();
        boolean isByName = type.names().stream().anyMatch(name -> !find(children, name, rules.ignoresCase()).isEmpty());
        if (!isByName && (children.isEmpty() || children.size() != type.elements().size())) {
            throw new UserException(ErrorCode.TYPE_MISMATCH,
                    "Cannot store a record of " + children.size() + " fields in " + type.text());
        }
        List<Step> members = new ArrayList<>();
        for (int i = 0; i < type.elements().size(); i++) {
            List<ColumnarField> path = isByName ? findAllowed(children, type.nameAt(i)) : List.of(children.get(i));
            if (!path.isEmpty()) {
                members.add(step(path, to.field(i), to.field(i)::putNull));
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
