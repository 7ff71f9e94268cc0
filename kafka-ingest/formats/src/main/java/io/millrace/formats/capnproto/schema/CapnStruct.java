package io.millrace.formats.capnproto.schema;

import java.util.List;

/**
 * The fields of a struct or a group, by ordinal. The sizes are always those of the whole struct.
 *
 * @param tagOffsetBits where the 16 bits are that say which field of the union is set
 */
public record CapnStruct(String name, int dataWords, int pointerCount, int tagOffsetBits, List<CapnField> fields) {
    public CapnStruct {
        fields = List.copyOf(fields);
    }
}
