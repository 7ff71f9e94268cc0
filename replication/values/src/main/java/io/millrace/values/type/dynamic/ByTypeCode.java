package io.millrace.values.type.dynamic;

import io.millrace.values.type.DataType;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** Keeps one thing for each type that packed Dynamic values have. Owned by one thread. */
final class ByTypeCode<T> {
    /** For writers, which may live long. */
    static final int FEW = 64;

    private final Function<DataType, T> create;
    private final int maxSize;
    private final Map<ByteBuffer, T> known = new HashMap<>();
    private ByteBuffer probe = ByteBuffer.allocate(16);

    /** @param maxSize with more types than this, all are forgotten */
    ByTypeCode(int maxSize, Function<DataType, T> create) {
        this.maxSize = maxSize;
        this.create = create;
    }

    /** For the value at {@code p}, which is not NULL. */
    T of(byte[] b, int p) {
        int from = Packing.start(b, p);
        int end = Packing.end(b, p);
        if (probe.capacity() < end - from) {
            probe = ByteBuffer.allocate(end - from);
        }
        T found = known.get(probe.clear().put(b, from, end - from).flip());
        if (found == null) {
            if (known.size() == maxSize) {
                known.clear();
            }
            found = create.apply(TypeCodes.read(new BinaryCursor().open(b, from, end), 0));
            known.put(ByteBuffer.wrap(Arrays.copyOfRange(b, from, end)), found);
        }
        return found;
    }
}
