package io.millrace.formats.layout;

import io.millrace.values.type.Block;
import java.util.Optional;

/**
 * What formats with a footer say of the query.
 *
 * @param elapsedNs        run time so far
 * @param rowsRead         rows read from tables
 * @param bytesRead        bytes of them, uncompressed
 * @param rowsBeforeLimit  rows the result would have without LIMIT, or -1 when the query has none
 * @param totals           the row of WITH TOTALS
 * @param extremes         two rows: the minima and the maxima
 */
public record OutputStatistics(long elapsedNs, long rowsRead, long bytesRead, long rowsBeforeLimit,
        Optional<Block> totals, Optional<Block> extremes) {
    /** For formats and callers that need no statistics. */
    public static final OutputStatistics NONE = new OutputStatistics(0, 0, 0, -1);

    public OutputStatistics(long elapsedNs, long rowsRead, long bytesRead, long rowsBeforeLimit) {
        this(elapsedNs, rowsRead, bytesRead, rowsBeforeLimit, Optional.empty(), Optional.empty());
    }
}
