package io.millrace.formats.protobuf;

import io.millrace.formats.protobuf.schema.ProtoField;
import io.millrace.formats.protobuf.schema.ProtoKind;
import io.millrace.formats.protobuf.schema.ProtoMessage;
import io.millrace.values.column.Shape;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.input.FieldOrder;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.dynamic.MixedType;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Matches columns to fields as ClickHouse does: letter case is ignored, '.' equals '_', and the column {@code a_b} may be the field
 * {@code b} of the message in field {@code a}. Owned by one thread.
 */
final class FieldMatcher {
    /** Recursive messages can offer very many ways to read a name. */
    private static final int MAX_STEPS = 1_000_000;
    private static final int MAX_DEPTH = 100;
    private static final Pattern WRAPPER = Pattern
            .compile("google[.]protobuf[.](Double|Float|U?Int(32|64)|Bool|String|Bytes)Value");

    /** @param rest the part of the name that outer messages have not used up */
    private record Wanted(String rest, ColumnSlot slot) {}

    private final boolean isOutput;
    private final boolean unwraps;
    private final boolean tellsPresence;
    private int steps;

    FieldMatcher(FormatSettings settings, boolean isOutput) {
        this.isOutput = isOutput;
        this.unwraps = settings.isOn(wrapperSetting());
        this.tellsPresence = !isOutput && settings.isOn(FormatSetting.INPUT_FORMAT_PROTOBUF_ONEOF_PRESENCE);
    }

    private FormatSetting wrapperSetting() {
        return isOutput ? FormatSetting.OUTPUT_FORMAT_PROTOBUF_NULLABLES_WITH_GOOGLE_WRAPPERS
                : FormatSetting.INPUT_FORMAT_PROTOBUF_FLATTEN_GOOGLE_WRAPPERS;
    }

    FieldMatch.Members match(Schema schema, ProtoMessage message) {
        List<Wanted> columns = new ArrayList<>();
        for (Field column : schema.fields()) {
            columns.add(new Wanted(column.name(), new ColumnSlot(column.name(), column.type(), null, columns.size())));
        }
        return members(message, columns);
    }

    private FieldMatch.Members members(ProtoMessage message, List<Wanted> columns) {
        Map<ProtoField, List<Wanted>> byField = new TreeMap<>(Comparator.comparingInt(ProtoField::number));
        List<FieldMatch.Presence> presences = new ArrayList<>();
        List<ColumnSlot> unmatched = new ArrayList<>();
        for (Wanted column : columns) {
            ProtoField field = find(message, column.rest(), 0);
            if (field != null) {
                byField.computeIfAbsent(field, _ -> new ArrayList<>())
                        .add(new Wanted(after(field, column.rest()), column.slot()));
            } else if (!oneof(message, column.rest()).isEmpty()) {
                presences.add(presence(column.slot(), oneof(message, column.rest())));
            } else {
                unmatched.add(column.slot());
            }
        }
        if (unmatched.size() == columns.size()) {
            throw new UserException(ErrorCode.NO_COLUMNS_SERIALIZED_TO_PROTOBUF_FIELDS,
                    "None of the columns " + unmatched.stream().map(ColumnSlot::name).toList() + " matches a field of "
                            + message.fullName() + ", which has "
                            + message.fields().stream().map(ProtoField::name).toList());
        }
        for (ProtoField field : message.fields()) {
            if (isOutput && field.isRequired() && !byField.containsKey(field)) {
                throw new UserException(ErrorCode.NO_COLUMN_SERIALIZED_TO_REQUIRED_PROTOBUF_FIELD,
                        "No column matches the required field " + field);
            }
        }
        List<FieldMatch> fields = new ArrayList<>();
        byField.forEach((field, wanted) -> fields.add(field(field, wanted)));
        return new FieldMatch.Members(fields, presences, unmatched);
    }

    /** The field that has this name, or that leads to it. The exact spelling wins, then the longest name. */
    private @Nullable ProtoField find(ProtoMessage message, String name, int depth) {
        if (++steps > MAX_STEPS || depth > MAX_DEPTH) {
            throw new UserException(ErrorCode.TOO_DEEP_RECURSION,
                    "The columns lead too deep into the message " + message.fullName());
        }
        String plain = name.replace('.', '_');
        ProtoField best = null;
        for (ProtoField field : message.fields()) {
            int length = field.name().length();
            if (field.name().equals(name)) {
                return field;
            }
            if ((best == null || length > best.name().length()) && plain.regionMatches(true, 0, field.name(), 0, length)
                    && (length == name.length() || plain.charAt(length) == '_' && field.kind().isMessage()
                            && has(field.message(), after(field, name), depth + 1))) {
                best = field;
            }
        }
        return best;
    }

    private boolean has(ProtoMessage message, String name, int depth) {
        return find(message, name, depth) != null || !oneof(message, name).isEmpty();
    }

    private static String after(ProtoField field, String name) {
        return name.substring(Math.min(name.length(), field.name().length() + 1));
    }

    private static String fold(String name) {
        return name.replace('.', '_').toLowerCase(Locale.ROOT);
    }

    private List<ProtoField> oneof(ProtoMessage message, String name) {
        return !tellsPresence || name.isEmpty() ? List.of()
                : message.fields().stream().filter(field -> fold(field.oneof()).equals(fold(name))).toList();
    }

    private static FieldMatch.Presence presence(ColumnSlot slot, List<ProtoField> fields) {
        if (slot.isArray()) {
            throw notRepeated(slot, fields.getFirst());
        }
        if (slot.type() instanceof EnumType type && type.entryOf(0) != null
                && fields.stream().allMatch(field -> type.entryOf(field.number()) != null)) {
            return new FieldMatch.Presence(slot, fields);
        }
        throw new UserException(ErrorCode.DATA_TYPE_INCOMPATIBLE_WITH_PROTOBUF_FIELD,
                "The column " + slot + " of a oneof must be an Enum with 0 and the field numbers "
                        + fields.stream().map(ProtoField::number).toList());
    }

    private FieldMatch field(ProtoField field, List<Wanted> columns) {
        List<ColumnSlot> slots = columns.stream().map(Wanted::slot).toList();
        if (columns.stream().anyMatch(column -> column.rest().isEmpty())) {
            if (columns.size() > 1) {
                throw new UserException(ErrorCode.MULTIPLE_COLUMNS_SERIALIZED_TO_SAME_PROTOBUF_FIELD,
                        "The columns " + slots + " all match the field " + field);
            }
            return value(field, slots.getFirst(), field.isRepeated());
        }
        try {
            return nested(field, null, columns);
        } catch (UserException e) {
            if (e.code() != ErrorCode.PROTOBUF_FIELD_NOT_REPEATED || !field.isRepeated()
                    || !slots.stream().allMatch(ColumnSlot::isArray)) {
                throw e;
            }
            // No inner field takes the arrays, so they belong to this one: a nested table.
            List<Wanted> elements = columns.stream()
                    .map(column -> new Wanted(column.rest(), column.slot().inner(0)))
                    .toList();
            return new FieldMatch.Repeated(field, slots,
                    nested(field, null, elements));
        }
    }

    /** A wrapper message that is present holds a value, even for a column that names the field inside it. */
    private FieldMatch nested(ProtoField field, @Nullable ColumnSlot tuple, List<Wanted> columns) {
        FieldMatch.Members members = members(field.message(), columns);
        return unwraps && isWrapper(field.message()) && columns.size() == 1 && members.fields().size() == 1
                && members.fields().getFirst() instanceof FieldMatch.Scalar value
                        ? new FieldMatch.Wrapped(field, tuple, value)
                        : new FieldMatch.Nested(field, tuple, members);
    }

    private static boolean isWrapper(ProtoMessage message) {
        return WRAPPER.matcher(message.fullName()).matches() && message.fields().size() == 1;
    }

    private FieldMatch value(ProtoField field, ColumnSlot slot, boolean mayRepeat) {
        boolean isMessage = field.kind().isMessage();
        if (slot.isArray()) {
            if (mayRepeat) {
                return new FieldMatch.Repeated(field, List.of(slot), value(field, slot.inner(0), false));
            }
            if (!isMessage || field.message().fields().size() != 1
                    || !field.message().fields().getFirst().isRepeated()) {
                throw notRepeated(slot, field);
            }
            return new FieldMatch.Nested(field, null,
                    members(field.message(), List.of(new Wanted(field.message().fields().getFirst().name(), slot))));
        }
        if (slot.type() instanceof TupleType tuple) {
            return tuple(field, slot, tuple, mayRepeat);
        }
        return isMessage ? wellKnown(field, slot) : scalar(field, slot);
    }

    private FieldMatch tuple(ProtoField field, ColumnSlot slot, TupleType tuple, boolean mayRepeat) {
        int size = tuple.elements().size();
        if (field.kind().isMessage()) {
            ProtoMessage message = field.message();
            boolean isEntry = slot.parent() != null && slot.parent().type() instanceof MapType;
            List<String> names = isEntry ? List.of("key", "value") : tuple.names();
            long found = names.stream().filter(name -> has(message, name, 0)).count();
            boolean isByName = found >= (isEntry ? 2 : 1);
            if (isByName || message.fields().size() == size) {
                List<String> wanted = isByName ? names : fieldsFor(names, isEntry, message);
                return nested(field, slot,
                        IntStream.range(0, size).mapToObj(i -> new Wanted(wanted.get(i), slot.inner(i))).toList());
            }
        }
        if (!mayRepeat) {
            throw incompatible(slot, field, "");
        }
        return new FieldMatch.Spread(field, slot,
                IntStream.range(0, size).mapToObj(i -> value(field, slot.inner(i), false)).toList());
    }

    /** The field for each element of a tuple as long as the message: by position, unless the names give another order. */
    private static List<String> fieldsFor(List<String> elements, boolean isEntry, ProtoMessage message) {
        List<String> fields = message.fields().stream().map(ProtoField::name).toList();
        if (elements.isEmpty() || FieldOrder.isByPosition(elements, fields)) {
            return fields;
        }
        int[] alike = FieldOrder.byName(elements, fields);
        return isEntry ? fields.reversed()
                : IntStream.range(0, alike.length)
                        .mapToObj(i -> alike[i] < 0 ? elements.get(i) : fields.get(alike[i]))
                        .toList();
    }

    private FieldMatch wellKnown(ProtoField field, ColumnSlot slot) {
        String name = field.message().fullName();
        DataType type = slot.plain();
        if (name.equals("google.protobuf.Timestamp") && (type instanceof DateTimeType || type instanceof DateTime64Type)
                || name.equals("google.protobuf.Duration") && type instanceof DecimalType
                        && type.shape().widthBytes() == Long.BYTES && type.scale() <= 9) {
            return new FieldMatch.Seconds(field, slot);
        }
        if (!isWrapper(field.message())) {
            throw incompatible(slot, field, ". Use a Tuple, or a column for each of its fields");
        }
        if (!unwraps) {
            throw incompatible(slot, field, ". Set " + wrapperSetting().settingName() + " = 1");
        }
        return new FieldMatch.Wrapped(field, null, scalar(field.message().fields().getFirst(), slot));
    }

    private static FieldMatch.Scalar scalar(ProtoField field, ColumnSlot slot) {
        DataType type = slot.plain();
        Shape shape = type.shape();
        boolean isNumber = shape instanceof Shape.OfInteger || shape instanceof Shape.OfWideInteger
                || shape instanceof Shape.OfFloat;
        if (field.kind().isMessage() || type instanceof MixedType
                || !field.kind().isBytes() && !isNumber && !slot.isText()) {
            throw incompatible(slot, field, "");
        }
        return new FieldMatch.Scalar(field, slot,
                field.kind() == ProtoKind.ENUM && type instanceof EnumType values ? enumValues(field, slot, values)
                        : Map.of());
    }

    /** By name, unless only the numbers cover the column's values and no name contradicts them. */
    private static Map<Integer, Integer> enumValues(ProtoField field, ColumnSlot slot, EnumType type) {
        Map<String, EnumType.Entry> folded = new HashMap<>();
        type.entries().forEach(entry -> folded.putIfAbsent(fold(entry.name()), entry));
        Map<Integer, Integer> byName = new HashMap<>();
        Map<Integer, Integer> byNumber = new HashMap<>();
        field.enumValues().forEach((name, number) -> {
            EnumType.Entry entry = type.entryOf(name) != null ? type.entryOf(name) : folded.get(fold(name));
            if (entry != null) {
                byName.putIfAbsent(number, entry.value());
            }
            if (type.entryOf(number) != null) {
                byNumber.put(number, number);
            }
        });
        Map<Integer, Integer> chosen = byNumber.entrySet().containsAll(byName.entrySet())
                && (byName.isEmpty() || byNumber.size() == type.entries().size()) ? byNumber : byName;
        if (chosen.isEmpty()) {
            throw incompatible(slot, field, ". They have no name or number in common");
        }
        return chosen;
    }

    private static UserException notRepeated(ColumnSlot slot, ProtoField field) {
        return new UserException(ErrorCode.PROTOBUF_FIELD_NOT_REPEATED,
                "The column " + slot + " has more array levels than the field " + field);
    }

    private static UserException incompatible(ColumnSlot slot, ProtoField field, String advice) {
        return new UserException(
                slot.plain() instanceof SchemalessType ? ErrorCode.ILLEGAL_COLUMN
                        : ErrorCode.DATA_TYPE_INCOMPATIBLE_WITH_PROTOBUF_FIELD,
                "The column " + slot + " does not fit the field " + field + advice);
    }
}
