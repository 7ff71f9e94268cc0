package io.millrace.formats.spreadsheet;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** One of the first records of a text. */
record HeadLine(long line, List<String> cells, boolean hasStrayQuote) {
    private static final int MOST_LINES = 500;
    private static final int MOST_CHARS = 1 << 20;
    private static final Pattern YEAR = Pattern.compile("(19|20)\\d\\d");

    /** Without the lines that the user wants skipped, the {@code sep=} line and code fences. */
    static List<HeadLine> read(DelimitedRecords records, LoadOptions options) {
        long skipped = options.given(LoadOption.SKIP_LINES).map(Long::parseUnsignedLong).orElse(0L);
        List<HeadLine> lines = new ArrayList<>();
        long chars = 0;
        while (lines.size() < MOST_LINES && (chars < MOST_CHARS || lines.size() < 3) && records.next()) {
            String first = records.text(0);
            boolean isTold = records.line == 1 && first.matches("(?i)sep=.?");
            if (Long.compareUnsigned(records.line, skipped) > 0 && !isTold && !first.startsWith("```")) {
                lines.add(new HeadLine(records.line, records.texts(), records.strayQuote != null));
                chars += lines.getLast().cells().stream().mapToLong(cell -> cell.length() + 8).sum();
            }
        }
        return lines;
    }

    /** The commonest number of cells; of two such, the larger. */
    static int usualWidth(List<HeadLine> lines) {
        return lines.stream()
                .filter(line -> line.filledCount() > 0 && !line.isComment())
                .collect(Collectors.groupingBy(line -> line.cells().size(), Collectors.counting()))
                .entrySet()
                .stream()
                .max(Map.Entry.<Integer, Long> comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                .map(Map.Entry::getKey)
                .orElse(1);
    }

    String cell(int position) {
        return position < cells.size() ? cells.get(position).strip() : "";
    }

    int filledCount() {
        return (int) cells.stream().filter(cell -> !cell.isBlank()).count();
    }

    boolean isComment() {
        return filledCount() == 1 && (cell(0).startsWith("#") || cell(0).startsWith("//"));
    }

    /** Whether it has no number and no date. Years may name columns, if there are several beside a word. */
    boolean canBeNames() {
        List<String> values = cells.stream().filter(CellWords::isValue).toList();
        return filledCount() > values.size() && values.size() != 1
                && values.stream().distinct().filter(YEAR.asMatchPredicate()).count() == values.size();
    }

    /** The positions of its dates, if it has no other values but years, and if the columns below them have cells but no date. */
    List<Integer> datesAbove(List<HeadLine> rows) {
        List<Integer> dates = IntStream.range(0, cells.size()).filter(i -> CellWords.isDate(cell(i))).boxed().toList();
        boolean hasNumber = cells.stream()
                .anyMatch(cell -> CellWords.isValue(cell) && !CellWords.isDate(cell)
                        && !YEAR.matcher(cell.strip()).matches());
        // A header may be repeated further down.
        List<String> below = rows.stream()
                .filter(row -> !row.cells.equals(cells))
                .flatMap(row -> dates.stream().map(row::cell))
                .filter(cell -> !cell.isEmpty() && CellWords.meaning(cell) != CellWords.Meaning.NOTHING)
                .toList();
        return hasNumber || below.isEmpty() || below.stream().anyMatch(CellWords::isDate) ? List.of() : dates;
    }

    Excerpt excerpt(int separator) {
        return new Excerpt(line, "", String.join(Character.toString(separator), cells));
    }
}
