package io.millrace.formats.spreadsheet;

import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Where the table lies in a text with separators.
 *
 * @param header its cells as they stand; empty if there is none
 * @param names of the columns; empty where the header has none
 * @param firstLine where the rows begin
 * @param holdsValues by column, whether it has mostly numbers or dates in the first lines
 */
record SheetLayout(List<String> header, List<String> names, long firstLine, List<Boolean> holdsValues) {
    private static final int MOST_TITLE_LINES = 50;
    private static final Pattern UNIT = Pattern.compile("[\\[(].{1,12}[\\])]|\\p{Sc}|[-%]|°[CF]"
            + "|(?i:[kmc]?m|[km]?g|ms|s|sec|min|h|m?l|k?hz|v|k?wh?|[kmgt]b|k?m/[sh]|pcs|eur|usd|gbp|chf)");

    static SheetLayout find(List<HeadLine> head, int separator, TargetColumnNames target, LoadOptions options,
            FileFindings findings) {
        List<HeadLine> lines = head.stream().filter(line -> line.filledCount() > 0).toList();
        if (lines.isEmpty()) {
            long firstLine = head.isEmpty() ? Long.MAX_VALUE : head.getFirst().line();
            return new SheetLayout(List.of(), List.of(), firstLine, List.of());
        }
        int width = HeadLine.usualWidth(lines);
        List<HeadLine> uncommented = lines.stream().dropWhile(HeadLine::isComment).toList();
        HeadLine top = uncommented.isEmpty() || width == 1 && options.given(LoadOption.SKIP_LINES).isPresent()
                ? lines.getFirst()
                : uncommented.getFirst();
        List<HeadLine> table = lines.subList(lines.indexOf(top), lines.size());
        int at = options.is(LoadOption.HEADER, "no") ? -1 : headerOf(table, width, separator, target, options);
        HeadLine first = table.get(Math.max(at, 0));
        if (lines.getFirst().line() < first.line()) {
            findings.add("title", FileFindings.counted(lines.indexOf(first), "line"), "What stands above line "
                    + first.line() + " is left out, from " + lines.getFirst().excerpt(separator).shown() + " on");
        }
        List<HeadLine> rows = table.subList(at + 1, table.size());
        if (at < 0) {
            findings.add("header", "none", "The columns are taken in their order");
            return new SheetLayout(List.of(), Collections.nCopies(width, ""), first.line(), valueColumns(rows, width));
        }
        findings.add("header", "line " + first.line(), "It names the columns");
        List<String> names = first.cells()
                .stream()
                .map(name -> name.replaceAll("[\\s\\h\uFEFF]+", " ").strip())
                .toList();
        long firstLine = first.line() + 1;
        if (rows.size() > 1 && describesColumns(rows.getFirst(), valueColumns(rows.subList(1, rows.size()), width))) {
            findings.add("units", "line " + rows.getFirst().line(),
                    rows.getFirst().excerpt(separator).says("has units or types, and is left out"));
            firstLine = rows.getFirst().line() + 1;
        }
        return new SheetLayout(first.cells(), names, firstLine, valueColumns(rows, names.size()));
    }

    /** The header's position among the lines; negative if there is none. */
    private static int headerOf(List<HeadLine> lines, int width, int separator, TargetColumnNames target,
            LoadOptions options) {
        boolean isFirst = options.given(LoadOption.SKIP_LINES).isPresent();
        if (isFirst && options.is(LoadOption.HEADER, "yes")) {
            return 0;
        }
        int searched = isFirst ? 1 : Math.min(lines.size(), MOST_TITLE_LINES);
        int at = byKnownNames(lines, searched, width, target);
        if (at >= 0) {
            return at;
        }
        at = byShape(lines, searched, width);
        HeadLine top = lines.getFirst();
        if (at > 0 && !valueColumns(lines.subList(at + 1, lines.size()), width).contains(true)
                && lines.get(at).line() == lines.get(at - 1).line() + 1
                || at < 0 && !isFirst && top.cells().size() < width && top.canBeNames()) {
            throw new OpenQuestion(LoadOption.SKIP_LINES, top.excerpt(separator),
                    "has fewer cells than the lines below it, and may be a title. If it is the header of the only column,"
                            + " say none with " + LoadOption.SEPARATOR.shown()
                            + ". How many lines stand above the table",
                    "0", Long.toString(lines.get(Math.max(at, 1)).line() - 1));
        }
        if (options.is(LoadOption.HEADER, "yes")) {
            return Math.max(at, 0);
        }
        int candidate = Math.max(at, 0);
        List<Integer> dates = lines.get(candidate).datesAbove(below(lines, candidate));
        if (dates.size() > 1 && dates.stream().allMatch(column -> isValueColumn(below(lines, candidate), column))) {
            return candidate; // dates above numbers
        }
        boolean isDoubtful = at < 0 ? top.canBeNames() && !isRepeated(lines, 0) : isRepeated(lines, at);
        if (isDoubtful && at <= 0 && valueColumns(lines.subList(1, lines.size()), width).contains(true)
                && IntStream.range(0, width).anyMatch(i -> !top.cell(i).isEmpty() && isValueColumn(lines, i))) {
            return 0; // a word above numbers
        }
        if (isDoubtful || !dates.isEmpty()) {
            throw new OpenQuestion(LoadOption.HEADER, lines.get(candidate).excerpt(separator),
                    "may be the header or a row. Is there a header", "yes", "no");
        }
        return at;
    }

    private static List<HeadLine> below(List<HeadLine> lines, int at) {
        return lines.subList(at + 1, lines.size());
    }

    /** The line that names the most columns of the table, with at least half of its cells. */
    private static int byKnownNames(List<HeadLine> lines, int searched, int width, TargetColumnNames target) {
        int best = -1;
        long mostKnown = 0;
        for (int i = 0; i < searched; i++) {
            HeadLine line = lines.get(i);
            long known = line.cells().stream().filter(cell -> target.find(cell) >= 0).distinct().count();
            if (known > mostKnown && 2 * line.filledCount() > width
                    && (2 * known > line.filledCount() || i == 0 && line.canBeNames())) {
                best = i;
                mostKnown = known;
            }
            if (line.filledCount() >= width) {
                break;
            }
        }
        return best;
    }

    /** The first line that names all columns that are used, but perhaps the first, which data frames leave without a name. */
    private static int byShape(List<HeadLine> lines, int searched, int width) {
        int[] used = IntStream.range(width > 2 ? 1 : 0, width)
                .filter(i -> lines.stream().anyMatch(line -> !line.cell(i).isEmpty()))
                .toArray();
        for (int i = 0; i < searched; i++) {
            HeadLine line = lines.get(i);
            if (IntStream.of(used).noneMatch(column -> line.cell(column).isEmpty())) {
                boolean isBelowRows = lines.subList(0, i)
                        .stream()
                        .anyMatch(
                                above -> above.cells().size() == width && above.filledCount() > Math.max(2, width / 2));
                boolean canBeNames = line.canBeNames() || !line.datesAbove(below(lines, i)).isEmpty();
                return canBeNames && !isBelowRows ? i : -1;
            }
        }
        return -1;
    }

    /** Whether a cell of the line comes again in its column, in a line that is not the same as a whole. */
    private static boolean isRepeated(List<HeadLine> lines, int at) {
        HeadLine line = lines.get(at);
        return lines.stream()
                .skip(at + 1L)
                .filter(below -> !below.cells().equals(line.cells()))
                .anyMatch(below -> IntStream.range(0, line.cells().size())
                        .anyMatch(i -> !line.cell(i).isEmpty() && !CellWords.isValue(line.cell(i))
                                && line.cell(i).equals(below.cell(i))));
    }

    private static List<Boolean> valueColumns(List<HeadLine> rows, int width) {
        return IntStream.range(0, width).mapToObj(column -> isValueColumn(rows, column)).toList();
    }

    private static boolean isValueColumn(List<HeadLine> rows, int column) {
        List<String> cells = rows.stream().map(row -> row.cell(column)).filter(c -> !c.isEmpty()).limit(20).toList();
        return !cells.isEmpty() && 2 * cells.stream().filter(CellWords::isValue).count() >= cells.size();
    }

    private static boolean describesColumns(HeadLine line, List<Boolean> holdsValues) {
        if (line.cells().stream().allMatch(SheetLayout::isType)) {
            return line.cells().size() > 1 || holdsValues.contains(true); // JSON or Date alone may be a text
        }
        // (7.25) is a negative number, and a line of dashes is a row without values.
        return line.cells().stream().noneMatch(CellWords::isValue)
                && line.cells().stream().anyMatch(c -> CellWords.meaning(c.strip()) != CellWords.Meaning.NOTHING)
                && IntStream.range(0, line.cells().size())
                        .filter(i -> !line.cell(i).isEmpty())
                        .allMatch(i -> i < holdsValues.size() && holdsValues.get(i)
                                && UNIT.matcher(line.cell(i)).matches());
    }

    private static boolean isType(String text) {
        try {
            return DataTypes.parse(text).text().equals(text);
        } catch (UserException _) {
            return false;
        }
    }
}
