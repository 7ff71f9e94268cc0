package io.millrace.values.type.dynamic;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonKind;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.tuple.TupleType;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.function.ObjIntConsumer;

/** Packs a node of a tape as a given type. Plain values follow JSONExtract, but all elements must fit. Owned by one thread. */
final class DeclaredPacker {
    private record Plain(ValueText reader, ColumnBuilder value, ValueWriter writer) {}

    private final JsonTape tape;
    private final FormatSettings settings;
    private final ByteSink out;
    private final ObjIntConsumer<SchemalessType> schemaless;
    private final boolean isNullDefault;
    private final IdentityHashMap<DataType, Plain> plains = new IdentityHashMap<>();
    private final ByteSink scratch = new ByteSink(64);

    /** @param schemaless packs a node as a Dynamic or a JSON */
    DeclaredPacker(JsonTape tape, FormatSettings settings, ByteSink out, ObjIntConsumer<SchemalessType> schemaless) {
        this.tape = tape;
        this.settings = settings;
        this.out = out;
        this.schemaless = schemaless;
        this.isNullDefault = settings.isOn(FormatSetting.INPUT_FORMAT_NULL_AS_DEFAULT);
    }

    /** False if the value does not fit; a part of it may have been written. */
    boolean tryPack(DataType type, int node) {
        JsonKind kind = tape.kind(node);
        if (kind == JsonKind.NULL) {
            Packing.putDefault(type.shape(), out);
            return isNullDefault || type.isNullable() || type instanceof MixedType;
        }
        return switch (type) {
            case LowCardinalityType low -> tryPack(low.inner(), node);
            case NullableType nullable -> {
                out.put(0);
                yield tryPack(nullable.inner(), node);
            }
            case ArrayType array -> kind == JsonKind.ARRAY && array(array, node);
            case MapType map -> kind == JsonKind.OBJECT && map(map, node);
            case TupleType tuple -> (kind == JsonKind.ARRAY || kind == JsonKind.OBJECT) && tuple(tuple, node);
            case VariantType _ -> plain(type, kind, node);
            case JsonType _ when kind != JsonKind.OBJECT -> false;
            case SchemalessType inner -> {
                int start = out.beginSized();
                schemaless.accept(inner, node);
                out.endSized(start);
                yield true;
            }
            case StringType _ when kind == JsonKind.STRING -> {
                tape.load(node);
                out.putSized(tape.text, tape.textFrom, tape.textEnd);
                yield true;
            }
            default -> plain(type, kind, node);
        };
    }

    void packFloat(int node) {
        int start = out.length();
        if (!plain(NumberType.FLOAT64, tape.kind(node), node) || Double
                .isInfinite(Double.longBitsToDouble(ValueReader.littleEndian(out.array(), start, out.length(), 8)))) {
            throw tape.refuse(node, "does not fit in Float64");
        }
    }

    private boolean plain(DataType type, JsonKind kind, int node) {
        Plain plain = plains.get(type);
        if (plain == null) {
            plain = new Plain(ValueText.ofInput(type, settings, true), type.newBuilder(1),
                    Packing.carrier(type).newWriter(Packing.SETTINGS));
            plains.put(type, plain);
        }
        if (kind == JsonKind.ARRAY || kind == JsonKind.OBJECT) {
            scratch.clear();
            tape.minify(node, scratch);
            tape.show(scratch.array(), 0, scratch.length());
        } else {
            tape.load(node);
        }
        plain.value.clear();
        boolean fits = plain.reader.tryExtract(kind, tape.text, tape.textFrom, tape.textEnd, plain.value);
        if (fits) {
            plain.writer.binary(plain.value.build(), 0, out);
        }
        return fits;
    }

    private boolean array(ArrayType type, int node) {
        out.putVarint(tape.childCount(node));
        for (int child = node + 1; child < tape.next(node); child = tape.next(child)) {
            if (!tryPack(type.element(), child)) {
                return false;
            }
        }
        return true;
    }

    private boolean map(MapType type, int node) {
        out.putVarint(tape.childCount(node) / 2);
        for (int key = node + 1; key < tape.next(node); key = tape.next(key + 1)) {
            if (!tryPack(type.key(), key) || !tryPack(type.value(), key + 1)) {
                return false;
            }
        }
        return true;
    }

    private boolean tuple(TupleType type, int node) {
        for (int i = 0; i < type.elements().size(); i++) {
            int child = findElement(type, i, node);
            if (child < 0) {
                Packing.putDefault(type.elements().get(i).shape(), out);
            } else if (!tryPack(type.elements().get(i), child)) {
                return false;
            }
        }
        return true;
    }

    /** By name if both sides have names, else by place. -1 if there is none. */
    private int findElement(TupleType type, int index, int node) {
        int keyNodes = tape.kind(node) == JsonKind.OBJECT ? 1 : 0;
        for (int child = node + 1, place = 0; child < tape.next(node); child = tape.next(child + keyNodes), place++) {
            if (keyNodes > 0 && type.hasNames() ? isNamed(child, type.nameAt(index)) : place == index) {
                return child + keyNodes;
            }
        }
        return -1;
    }

    private boolean isNamed(int key, String name) {
        scratch.clear();
        scratch.put(name);
        tape.load(key);
        return Arrays.equals(scratch.array(), 0, scratch.length(), tape.text, tape.textFrom, tape.textEnd);
    }
}
