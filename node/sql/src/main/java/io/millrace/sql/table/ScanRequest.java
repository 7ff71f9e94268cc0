package io.millrace.sql.table;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What a query wants of a table.
 *
 * @param columns names of stored or virtual columns, at least one, none twice; blocks have exactly these, in this order
 * @param predicate what may be used to skip rows that cannot be wanted
 * @param limitHint rows that suffice when the query neither filters nor sorts
 * @param isFinal rows as after all merges ({@code FINAL})
 * @param filter the whole condition on the rows, for skip indexes
 */
public record ScanRequest(List<String> columns, Optional<ScanPredicate> predicate, OptionalLong limitHint,
        boolean isFinal, Optional<ScanFilter> filter) {
    public ScanRequest {
        columns = List.copyOf(columns);
        if (columns.isEmpty()) {
            throw new IllegalArgumentException("a scan needs a column");
        }
    }

    public ScanRequest withColumns(List<String> others) {
        return new ScanRequest(others, predicate, limitHint, isFinal, filter);
    }

    /** @param ranges what the filter says about the ranges of columns */
    public ScanRequest withFilter(ScanFilter other, Optional<ScanPredicate> ranges) {
        return new ScanRequest(columns, ranges, OptionalLong.empty(), isFinal, Optional.of(other));
    }

    public static ScanRequest of(List<String> columns) {
        return new ScanRequest(columns, Optional.empty(), OptionalLong.empty(), false, Optional.empty());
    }
}
