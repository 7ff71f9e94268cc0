package io.millrace.formats.parquet;

import java.util.Optional;

/**
 * What a file holds of one leaf. Bounds have the bytes of a value, leave NaN out, and may lie beyond the values.
 *
 * @param entryCount with the NULLs
 * @param nullCount  the entries without a value; below a list, also its empty arrays
 */
public record ParquetLeafSummary(int fieldId, boolean isInList, long sizeBytes, long entryCount, long nullCount,
        long nanCount, Optional<byte[]> lower, Optional<byte[]> upper) {}
