package io.millrace.formats.capnproto.schema;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a struct or a group, by ordinal. The sizes are always those of the whole struct.
 *
 * @param tagOffsetBits where the 16 bits are that say which field of the union is set
 */
public record CapnStruct(String name, int dataWords, int pointerCount, int tagOffsetBits, List<CapnField> fields) {
    public CapnStruct {
        fields = List.copyOf(fields);
    }

    /** The value of a union of a value and Void, which stands for a Nullable; null for any other struct. */
    public @Nullable CapnField optionalValue() {
        List<CapnField> values = fields.stream().filter(field -> field.type().kind() != CapnType.Kind.VOID).toList();
        return fields.size() == 2 && values.size() == 1 && values.getFirst().tag() != CapnField.NO_TAG
                ? values.getFirst()
                : null;
    }
}
