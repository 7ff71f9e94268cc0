package io.millrace.storage.medium;

import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The small records of a {@link Medium}: a sorted map. */
public interface MediumRecords {
    /** The value; null when there is none. */
    byte @Nullable [] get(byte[] key);

    /** All records whose key starts with {@code prefix}, in the order of unsigned bytes. */
    void scan(byte[] prefix, BiConsumer<byte[], byte[]> each);

    /** Makes all changes durable, or none. */
    void write(List<RecordChange> changes);

    /** The same without a sync. They outlive the process, but a power failure may lose them until the next {@link #write}. */
    void writeUnsynced(List<RecordChange> changes);
}
