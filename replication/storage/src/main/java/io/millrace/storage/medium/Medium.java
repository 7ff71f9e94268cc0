package io.millrace.storage.medium;

import io.millrace.coordination.meter.Meters;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.DoubleSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What a {@code PartStore} keeps its bytes on: a sorted map of small records, a database of part files, and named part files beside it.
 * It knows nothing of what the bytes mean or of the order of steps; the store does. Opened for one store, which closes it when no operation
 * is running; safe for use by many threads until then.
 *
 * <p>Any operation throws {@link io.millrace.coordination.failure.RetriableException} when the disk is full or fails: it may
 * then be tried again as it is. Reading throws {@link io.millrace.coordination.failure.CorruptionException} when what it
 * finds is damaged or lost.
 */
public interface Medium extends NamedPartFiles, PartDatabase, AutoCloseable {
    /** The value of a record; null when there is none. */
    byte @Nullable [] get(byte[] key);

    /** All records whose key starts with {@code prefix}, in the order of unsigned bytes. */
    void scan(byte[] prefix, BiConsumer<byte[], byte[]> each);

    /** Makes all changes durable, or none. */
    void write(List<RecordChange> changes);

    /** The same without a sync. They outlive the process, but a power failure may lose them until the next {@link #write}. */
    void writeUnsynced(List<RecordChange> changes);

    /** Rewrites the records, so that no file keeps the value of one that was deleted. Its cost grows with all records. */
    void compactRecords();

    /** Where it is, for messages. */
    String place();

    /** Bytes that may still be written. */
    long freeBytes();

    /** The size of the disk, or the quota if that is less. */
    long totalBytes();

    /**
     * Registers the medium's metrics, if it has any.
     *
     * @param gate see {@code PartStore#showIn}
     */
    default void showIn(Meters meters, UnaryOperator<DoubleSupplier> gate) {}

    /** Frees everything, including the directory. */
    @Override
    void close();
}
