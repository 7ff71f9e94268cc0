package io.millrace.coordination.codec;

import io.millrace.coordination.failure.CorruptionException;

/** Turns values of one type into bytes and back. Immutable. */
public interface Codec<T> {
    byte[] encode(T value);

    /** @throws CorruptionException the bytes are damaged, of another type, or of a later release */
    T decode(byte[] bytes);
}
