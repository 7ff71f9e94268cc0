package io.millrace.formats.spreadsheet;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The rows of a text with separators, without the lines that are not rows: empty ones, comments, repeated headers, totals. */
final class SiftedRows implements NamedRecords {
    private static final String TOTAL_WORDS = "totals?|sum|summe|gesamt|totale|totaal|totaux|gesamtsumme";
    private static final Pattern TOTAL = Pattern.compile("(?i)(?:grand )?(?:" + TOTAL_WORDS + "):?");
    private static final Pattern LIKE_TOTAL = Pattern
            .compile("(?i)(?:grand |sub-?)?(?:" + TOTAL_WORDS + ")(?:[: ].*)?");
    private static final int LONGEST_TOTAL = "grand gesamtsumme:".length();

    private record Skipped(long firstLine, long count) {}

    private final DelimitedRecords record;
    private final int separator;
    private final SheetLayout layout;
    private final LoadOptions options;
    private final int width;
    /** Up to the last column that has a name. */
    private final int neededWidth;
    private final byte[] firstName;
    private final boolean skipsLast;
    private final Map<String, Skipped> skipped = new LinkedHashMap<>();
    /** The first row that is labelled as totals, but is not the last line. */
    private @Nullable Excerpt innerTotal;

    SiftedRows(DelimitedRecords record, int separator, SheetLayout layout, LoadOptions options) {
        this.record = record;
        this.separator = separator;
        this.layout = layout;
        this.options = options;
        this.width = layout.names().size();
        this.neededWidth = options.is(LoadOption.SHORT_ROWS, "fill") ? 0
                : IntStream.range(0, width).filter(i -> !layout.names().get(i).isEmpty()).max().orElse(width - 1) + 1;
        this.firstName = (layout.header().isEmpty() ? "" : layout.header().getFirst()).getBytes(StandardCharsets.UTF_8);
        this.skipsLast = options.is(LoadOption.LAST_ROW, "skip");
    }

    @Override
    public RecordReader record() {
        return record;
    }

    @Override
    public List<String> names() {
        return layout.names();
    }

    @Override
    public boolean next() {
        while (record.next()) {
            if (record.line >= layout.firstLine()) {
                String what = whatElse();
                if (what == null) {
                    return true;
                }
                skipped.merge(what, new Skipped(record.line, 1), (a, _) -> new Skipped(a.firstLine(), a.count() + 1));
            }
        }
        return false;
    }

    /** Null for a row. */
    private @Nullable String whatElse() {
        int first = 0;
        while (first < record.count && record.isEmpty(first)) {
            first++;
        }
        if (first == record.count) {
            // Programs write "" for the missing value of a single column, so that its row is not lost.
            return width == 1 && record.count == 1 && record.kinds[0] == RecordReader.CellKind.QUOTED ? null
                    : "empty row";
        }
        byte start = record.bytes[record.from[first]];
        if (record.count == 1 && (start == '#' && width > 1 || start == '`' && record.text(0).equals("```"))) {
            return "comment";
        }
        if (width > 1 && Arrays.equals(record.bytes, record.from[0], record.to[0], firstName, 0, firstName.length)
                && record.texts().equals(layout.header())) {
            return "repeated header";
        }
        if (skipsLast && record.isLast()) {
            return "last row";
        }
        if (width > 1 && "TtSsGg".indexOf(start) >= 0) {
            if (record.isLast()) {
                if (isTotal(first)) {
                    return "row of totals";
                }
            } else if (innerTotal == null && record.to[first] - record.from[first] <= LONGEST_TOTAL
                    && TOTAL.matcher(record.text(first)).matches()) {
                innerTotal = excerpt();
            }
        }
        if (record.strayQuote != null && separator != '\t' && separator != DelimitedRecords.NONE) {
            throw record.strayQuote
                    .error("begins with a quote that does not end with its cell. If quotes are text, say none"
                            + " with " + LoadOption.QUOTE.shown()
                            + "; if the file has \\\" for a quote, say backslash with "
                            + LoadOption.ESCAPES.shown());
        }
        if (record.count != width) {
            checkWidth();
        }
        return null;
    }

    private boolean isTotal(int label) {
        List<Boolean> areNumbers = record.texts()
                .stream()
                .skip(label + 1L)
                .filter(cell -> !cell.isEmpty())
                .map(cell -> NumberSpelling.of(CellWords.plain(cell)) != null)
                .toList();
        if (options.is(LoadOption.LAST_ROW, "keep") || !LIKE_TOTAL.matcher(record.text(label)).matches()
                || !areNumbers.contains(true)) {
            return false;
        }
        if (label >= width || !layout.holdsValues().get(label) || areNumbers.contains(false)
                || !TOTAL.matcher(record.text(label)).matches()) {
            throw new OpenQuestion(LoadOption.LAST_ROW, excerpt(), "may be the totals of the rows above it", "skip",
                    "keep");
        }
        return true;
    }

    private void checkWidth() {
        String cells = "has " + FileFindings.counted(record.count, "cell") + ", but the table in the file has " + width;
        if (record.count < neededWidth) {
            throw record.isLast() && !options.is(LoadOption.LAST_ROW, "keep")
                    ? new OpenQuestion(LoadOption.LAST_ROW, excerpt(),
                            cells + ". It is a footer, or the file is cut off",
                            "skip", "keep")
                    : new OpenQuestion(LoadOption.SHORT_ROWS, excerpt(),
                            cells + ". The row may be broken, or its last cells empty", "fill");
        }
        if (IntStream.range(width, record.count).anyMatch(cell -> !record.isEmpty(cell))) {
            throw excerpt().error(cells + ". Put quotes around a value that holds the separator, or name another with "
                    + LoadOption.SEPARATOR.shown());
        }
    }

    private Excerpt excerpt() {
        return new HeadLine(record.line, record.texts(), false).excerpt(separator);
    }

    @Override
    public void report(FileFindings findings) {
        if (record.sawCrLf || record.sawCr) {
            findings.add("line ends", record.sawCrLf ? "CRLF" : "CR", "They end a row as LF does");
        }
        if (record.sawPadding) {
            findings.add("spaces", "left out", "Spaces around a cell are kept only inside its quotes");
        }
        if (innerTotal != null) {
            findings.add("kept", "line " + innerTotal.line(),
                    innerTotal.says("may be totals, but is loaded, as it is not the last line"));
        }
        skipped.forEach((what, lines) -> findings.add("left out", what,
                lines.count() == 1 ? "Line " + lines.firstLine()
                        : lines.count() + " lines, the first of which is line " + lines.firstLine()));
    }
}
