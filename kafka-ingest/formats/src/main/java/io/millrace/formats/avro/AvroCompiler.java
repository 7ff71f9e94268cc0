package io.millrace.formats.avro;

import io.millrace.formats.avro.AvroType.Kind;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.input.FieldOrder;
import io.millrace.values.input.TypedInput;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.dynamic.VariantType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Compiles the step that puts a value of a writer schema into one slot. For one schema, owned by one thread. */
final class AvroCompiler {
    /** Named types can make a short schema unfold into a huge tree. */
    private static final int MAX_NODES = 200_000;

    private final AvroSkips skips = new AvroSkips();
    private final AvroColumns columns;
    private final boolean allowsMissing;
    private final boolean isNullDefault;
    private final boolean wraps;
    private long nodeCount;

    AvroCompiler(AvroColumns columns, FormatSettings settings) {
        this.columns = columns;
        this.allowsMissing = settings.isOn(FormatSetting.INPUT_FORMAT_AVRO_ALLOW_MISSING_FIELDS);
        this.isNullDefault = settings.isOn(FormatSetting.INPUT_FORMAT_NULL_AS_DEFAULT)
                || settings.isOn(FormatSetting.INPUT_FORMAT_AVRO_NULL_AS_DEFAULT);
        this.wraps = settings.wrapsIntegers();
    }

    /** Gives each slot the field of its name. {@code prefix} stands before their names in errors. */
    AvroStep byName(AvroType record, List<AvroSlot> slots, String prefix) {
        AvroPaths paths = new AvroPaths(this, slots);
        List<AvroStep> steps = new ArrayList<>(List.of(paths.fields(record, List.of(""))));
        for (AvroSlot missing : paths.unmatched()) {
            if (!allowsMissing) {
                throw new UserException(ErrorCode.THERE_IS_NO_COLUMN, "Field " + prefix + missing.name()
                        + " not found in Avro schema (input_format_avro_allow_missing_fields = 1 gives it its default)");
            }
            steps.add(missing.absent());
        }
        return AvroStep.sequence(steps);
    }

    AvroStep skip(AvroType type) {
        return skips.of(type);
    }

    void count(AvroType type) {
        nodeCount += 1 + type.names.size();
        if (nodeCount > MAX_NODES) {
            throw AvroSchemaParser.invalid("it unfolds into more than " + MAX_NODES + " names and types");
        }
    }

    AvroStep value(AvroType from, AvroSlot slot) {
        count(from);
        TypedInput to = slot.input();
        if (to.type() instanceof VariantType && from.kind != Kind.UNION) {
            return from.kind == Kind.NULL ? _ -> to.putNull() : AvroVariants.step(from, slot, this, columns);
        }
        if (slot.plainType() instanceof SchemalessType type && from.kind != Kind.UNION && from.kind != Kind.NULL
                && !(type instanceof JsonType && (from.kind == Kind.STRING || from.kind == Kind.BYTES))) {
            throw slot.mismatch(from);
        }
        if (from.inner.isEmpty() && from.kind != Kind.NULL && from.kind != Kind.RECORD
                && !slot.plainType().innerTypes().isEmpty()) {
            throw slot.mismatch(from);
        }
        return switch (from.kind) {
            case NULL -> nullValue(slot);
            case BOOLEAN -> in -> to.putBoolean(in.readBoolean());
            case INT, LONG -> AvroScalars.integer(from, slot, wraps);
            case FLOAT -> in -> to.putFloat(Float.intBitsToFloat((int) in.readLittleEndian(Float.BYTES)));
            case DOUBLE -> in -> to.putDouble(Double.longBitsToDouble(in.readLittleEndian(Double.BYTES)));
            case BYTES, STRING, FIXED -> AvroScalars.bytes(from, slot);
            case ENUM -> AvroScalars.symbol(from, slot);
            case ARRAY -> array(from, slot);
            case MAP -> map(from, slot);
            case UNION -> union(from, slot);
            case RECORD -> tuple(from, slot, false);
        };
    }

    private AvroStep nullValue(AvroSlot slot) {
        TypedInput to = slot.input();
        if (to.type().isNullable()) {
            return _ -> to.putNull();
        }
        return isNullDefault ? slot.absent()
                : AvroStep.failing(ErrorCode.BAD_ARGUMENTS,
                        "Cannot store null in type " + to.type().text() + ": input_format_null_as_default is off");
    }

    private AvroStep union(AvroType from, AvroSlot slot) {
        boolean isOptional = from.isOptional();
        List<AvroStep> branches = new ArrayList<>();
        for (AvroType branch : from.inner) {
            try {
                branches.add(value(branch, slot));
            } catch (UserException e) {
                if (isOptional || nodeCount > MAX_NODES) {
                    throw e;
                }
                branches.add(AvroStep.failing(e.code(), e.getMessage()));
            }
        }
        return AvroStep.union(branches);
    }

    private AvroStep array(AvroType from, AvroSlot slot) {
        // Kafka Connect writes a map whose keys are not strings as an array of pairs.
        boolean isMap = slot.plainType() instanceof MapType && from.element().kind == Kind.RECORD;
        if (!isMap && !(slot.plainType() instanceof ArrayType)) {
            throw slot.mismatch(from);
        }
        AvroSlot element = new AvroSlot(slot.name(), slot.input().beginList());
        return items(isMap ? tuple(from.element(), element, true) : value(from.element(), element),
                from.element().isEmpty, slot.input());
    }

    private AvroStep map(AvroType from, AvroSlot slot) {
        if (!(slot.plainType() instanceof MapType)) {
            throw slot.mismatch(from);
        }
        TypedInput to = slot.input();
        AvroStep key = AvroScalars.bytes(new AvroType(Kind.STRING), new AvroSlot(slot.name(), to.key()));
        AvroStep value = value(from.element(), new AvroSlot(slot.name(), to.value()));
        return items(in -> {
            key.read(in);
            value.read(in);
            to.endEntry();
        }, false, to);
    }

    /** Reads the items of an array or a map, and then ends the lists that they went into. */
    AvroStep items(AvroStep item, boolean areEmpty, TypedInput... lists) {
        return in -> {
            for (int count = in.readItemCount(areEmpty); count > 0; count = in.readItemCount(areEmpty)) {
                for (int i = 0; i < count; i++) {
                    columns.countValue();
                    item.read(in);
                }
            }
            for (TypedInput list : lists) {
                list.endList();
            }
        };
    }

    private AvroStep tuple(AvroType from, AvroSlot slot, boolean isEntry) {
        if (!(slot.plainType() instanceof TupleType type)) {
            throw slot.mismatch(from);
        }
        TypedInput to = slot.input();
        List<AvroSlot> slots = IntStream.range(0, type.elements().size())
                .mapToObj(i -> slot.element(type, i))
                .toList();
        AvroStep fields;
        if (type.hasNames()) {
            fields = columns.watching(byName(from, slots, slot.name() + "."), from, slots, slot);
        } else if (slots.size() == from.inner.size()) {
            List<AvroSlot> inOrder = isEntry && FieldOrder.isValueFirst(from.names) ? slots.reversed() : slots;
            fields = AvroStep.fields(from.names,
                    IntStream.range(0, slots.size()).mapToObj(i -> value(from.inner.get(i), inOrder.get(i))).toList());
        } else {
            throw new UserException(ErrorCode.INCORRECT_DATA,
                    "The Avro record " + from.name + " has " + from.inner.size()
                            + " fields, but column " + slot.name() + " needs " + slots.size());
        }
        return in -> {
            fields.read(in);
            to.endRecord();
        };
    }
}
