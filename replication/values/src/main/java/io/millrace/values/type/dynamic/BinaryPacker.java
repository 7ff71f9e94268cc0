package io.millrace.values.type.dynamic;

import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.tuple.TupleType;

/** Checks and packs RowBinary. It keeps nothing for the types that it meets, since the input chooses them. Owned by one thread. */
final class BinaryPacker {
    private final BinaryCursor in = new BinaryCursor();
    private final ByteSink out;
    private final EntrySorter sorter;
    private final FormatSettings settings;
    private final boolean isJsonText;

    BinaryPacker(FormatSettings settings, ByteSink out) {
        in.isForDynamic = true;
        this.out = out;
        this.sorter = new EntrySorter(settings);
        this.settings = settings;
        this.isJsonText = settings.isOn(FormatSetting.INPUT_FORMAT_BINARY_READ_JSON_AS_STRING);
    }

    /** Returns the position after the value. */
    int pack(SchemalessType type, byte[] b, int p, int end) {
        in.open(b, p, end);
        schemaless(type, 0);
        return in.at;
    }

    private void schemaless(SchemalessType type, int depth) {
        switch (type) {
            case DynamicType _ -> dynamic(depth);
            case VariantType variant -> variant(variant, depth);
            case JsonType json when isJsonText -> objectText(json);
            case JsonType json -> object(json, depth);
        }
    }

    private void dynamic(int depth) {
        DataType type = TypeCodes.read(in, depth);
        if (type == NothingType.NOTHING) {
            return;
        }
        if (type.isNullable() || type instanceof DynamicType) {
            throw in.incorrect("A Dynamic value cannot have the type " + type.text());
        }
        withCode(type, depth);
    }

    private void variant(VariantType type, int depth) {
        int place = in.readByte();
        if (place < type.members().size()) {
            withCode(type.members().get(place), depth);
        } else if (place != VariantType.NULL_PLACE) {
            throw in.incorrect(type.text() + " has no type number " + place);
        }
    }

    private void withCode(DataType type, int depth) {
        int start = out.beginSized();
        TypeCodes.write(type, out);
        out.endSized(start);
        value(type, depth + 1);
    }

    private void objectText(JsonType type) {
        int from = in.skip(in.readVarint());
        try {
            new TextPacker(settings, out).packWholeObject(type, in.bytes, from, in.at);
        } catch (ParseFailure e) {
            throw in.incorrect(String.valueOf(e.getMessage()));
        }
    }

    private void object(JsonType type, int depth) {
        int start = out.length();
        for (int left = in.readVarint(); left > 0; left--) {
            int entry = out.length();
            int from = in.skip(in.readVarint());
            TypedPath typed = type.findTyped(in.bytes, from, in.at);
            // An object inside another value is taken as it is: one made by json.^a has the SKIP clauses of its parent.
            boolean isSkipped = typed == null && depth == 0 && type.skipped.coversWithParents(in.bytes, from, in.at);
            out.putSized(in.bytes, from, in.at);
            int value = out.beginSized();
            if (typed == null) {
                dynamic(depth + 1);
            } else {
                value(typed.type(), depth + 1);
            }
            out.endSized(value);
            if (isSkipped) {
                out.truncate(entry);
            }
        }
        sorter.finish(type, out, start, in.at);
    }

    private void value(DataType type, int depth) {
        in.checkDepth(depth);
        switch (type) {
            case SchemalessType inner -> {
                int start = out.beginSized();
                schemaless(inner, depth);
                out.endSized(start);
            }
            case LowCardinalityType low -> value(low.inner(), depth);
            case NullableType nullable -> {
                if (!copyFlag()) {
                    value(nullable.inner(), depth);
                }
            }
            case ArrayType array -> elements(array.element(), depth + 1);
            case MapType map -> elements(map.entry(), depth);
            case TupleType tuple -> tuple.elements().forEach(element -> value(element, depth + 1));
            case StringType _ -> out.putSized(in.bytes, in.skip(in.readVarint()), in.at);
            case BoolType _ -> copyFlag();
            case EnumType names -> {
                int number = in.readSigned(names.widthBytes());
                if (names.entryOf(number) == null) {
                    throw in.incorrect("Unexpected value " + number + " of " + names.text());
                }
                out.putLittleEndian(number, names.widthBytes());
            }
            case NothingType _ -> throw in.incorrect("Type Nothing has no values");
            default -> {
                int width = type.shape().widthBytes();
                out.put(in.bytes, in.skip(width), width);
            }
        }
    }

    private boolean copyFlag() {
        boolean isSet = in.readByte() != 0;
        out.put(isSet ? 1 : 0);
        return isSet;
    }

    private void elements(DataType element, int depth) {
        int count = in.readVarint();
        out.putVarint(count);
        for (int i = 0; i < count; i++) {
            value(element, depth);
        }
    }
}
