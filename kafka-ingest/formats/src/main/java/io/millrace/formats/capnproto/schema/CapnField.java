package io.millrace.formats.capnproto.schema;

/**
 * A field with its place in a struct.
 *
 * @param offset bits into the data section, or the index of a pointer
 * @param tag    the union's tag when this field is set, or {@link #NO_TAG}
 */
public record CapnField(String name, CapnType type, int offset, int tag, Default byDefault) {
    public static final int NO_TAG = -1;

    /**
     * What a field is when it is not set.
     *
     * @param bits       a number is stored XOR these
     * @param bytes      of Text or Data, one char for each byte
     * @param isCompound whether it is a list or a struct with content; that content is not kept
     */
    public record Default(long bits, String bytes, boolean isCompound) {
        static final Default NONE = new Default(0, "", false);
    }

    /** An element of this list, seen as the only field of a struct. */
    public CapnField element() {
        return new CapnField(name + "[]", type.element(), 0, NO_TAG, Default.NONE);
    }
}
