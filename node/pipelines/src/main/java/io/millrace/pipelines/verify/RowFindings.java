package io.millrace.pipelines.verify;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rows that a verification has found to differ. Immutable.
 *
 * @param missing rows that only the source has
 * @param extra rows that only the mirror has
 * @param different rows that both have, with other values
 * @param repaired how many of all those were mended
 * @param changed rows that were not compared, because a change has replaced them since they were read
 * @param columns those in which rows differ
 * @param examples some of the keys, as SQL conditions
 */
public record RowFindings(long missing, long extra, long different, long repaired, long changed, List<String> columns,
        List<String> examples) {

    static final RowFindings NONE = new RowFindings(0, 0, 0, 0, 0, List.of(), List.of());
    static final int MOST_EXAMPLES = 5;

    public RowFindings {
        columns = columns.stream().distinct().toList();
        examples = examples.stream().limit(MOST_EXAMPLES).toList();
    }

    static RowFindings ofChanged(long rowCount) {
        return new RowFindings(0, 0, 0, 0, rowCount, List.of(), List.of());
    }

    public long unrepaired() {
        return missing + extra + different - repaired;
    }

    RowFindings plus(RowFindings other) {
        return new RowFindings(missing + other.missing, extra + other.extra, different + other.different,
                repaired + other.repaired, changed + other.changed,
                Stream.concat(columns.stream(), other.columns.stream()).toList(),
                Stream.concat(examples.stream(), other.examples.stream()).toList());
    }

    RowFindings asRepaired() {
        return new RowFindings(missing, extra, different, missing + extra + different, changed, columns, examples);
    }

    /** Returns what still holds if the table is read again from its first row, which finds the unrepaired rows again. */
    RowFindings forNewScan() {
        return unrepaired() == 0 ? this : NONE;
    }

    String text() {
        String text = Stream
                .of(rows(missing, "missing"), rows(extra, "only in the mirror"),
                        rows(different, "with other values in " + String.join(", ", columns)))
                .flatMap(Optional::stream)
                .collect(Collectors.joining("; "));
        return text.isEmpty() ? "" : text + ".";
    }

    private static Optional<String> rows(long count, String how) {
        return Optional.of(count + (count == 1 ? " row " : " rows ") + how).filter(_ -> count > 0);
    }
}
