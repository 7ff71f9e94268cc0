package io.millrace.formats.spreadsheet;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds how the cells of a text are separated and quoted. */
final class Separators {
    private static final Map<String, Integer> NAMED = Map.of("comma", (int) ',', "semicolon", (int) ';', "tab",
            (int) '\t', "\\t", (int) '\t', "pipe", (int) '|', "space", (int) ' ', "none", DelimitedRecords.NONE);
    private static final String USUAL = "\t;|,";
    private static final Pattern TOLD = Pattern.compile("(?i)\"?sep=([\\p{Punct}\t])\"?[,;\t]*[\r\n]");
    private static final Pattern SINGLE_QUOTES = Pattern.compile("'[^'\r\n]*'(?:[,;|\t] ?'[^'\r\n]*')++[\r\n]");
    private static final Pattern COMMA_IN_TEXT = Pattern.compile("(?<!\\d),|,(?!\\d)");

    /** How well a separator cuts the first lines: so many of them get the commonest number of cells. */
    private record Fit(int separator, int width, long lineCount) {}

    private Separators() {}

    /** @param head the beginning of the text */
    static DelimitedRecords.Dialect find(Supplier<Supplier<byte[]>> text, String head, LoadOptions options,
            FileFindings findings) {
        int quote = switch (options.given(LoadOption.QUOTE)
                .orElse(SINGLE_QUOTES.matcher(head).lookingAt() ? "single" : "double")) {
            case "single" -> '\'';
            case "none" -> DelimitedRecords.NONE;
            default -> '"';
        };
        if (quote == '\'') {
            findings.add("quotes", "single", "Cells are in single quotes");
        }
        Matcher told = TOLD.matcher(head);
        int separator = options.given(LoadOption.SEPARATOR)
                .map(Separators::parse)
                .orElseGet(() -> told.lookingAt() ? told.group(1).charAt(0) : best(text, quote, options));
        findings.add("separator", name(separator), separator == DelimitedRecords.NONE ? "Each line is one cell"
                : "It stands between the cells of a row");
        boolean hasEscapes = options.given(LoadOption.ESCAPES)
                .map("backslash"::equals)
                .orElseGet(() -> separator == '\t' && TabEscapes.areUsed(text.get()));
        if (hasEscapes) {
            findings.add("escapes", "backslash", "\\t is a tab, \\n a line break and \\\\ a backslash");
        }
        // Programs that escape tabs write quotes as they are.
        boolean isUnquoted = hasEscapes && separator == '\t' && options.given(LoadOption.QUOTE).isEmpty()
                && !head.startsWith("\"");
        return new DelimitedRecords.Dialect(separator, isUnquoted ? DelimitedRecords.NONE : quote, hasEscapes);
    }

    private static int parse(String given) {
        if (!NAMED.containsKey(given) && !given.matches("[\\p{ASCII}&&[^\r\n\"]]")) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The separator " + Excerpt.quoted(given)
                    + " must be one ASCII character, or comma, semicolon, tab, pipe, space or none");
        }
        return NAMED.getOrDefault(given, (int) given.charAt(0));
    }

    static String name(int separator) {
        return NAMED.entrySet()
                .stream()
                .filter(entry -> entry.getValue() == separator && !entry.getKey().startsWith("\\"))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseGet(() -> Character.toString(separator));
    }

    private static int best(Supplier<Supplier<byte[]>> text, int quote, LoadOptions options) {
        Function<Integer, List<HeadLine>> cut = separator -> HeadLine
                .read(new DelimitedRecords(text.get(), new DelimitedRecords.Dialect(separator, quote, false)), options)
                .stream()
                .filter(line -> line.filledCount() > 0)
                .toList();
        List<Fit> fits = USUAL.chars()
                .mapToObj(separator -> fit(separator, cut.apply(separator)))
                .filter(fit -> fit.width() > 1)
                .sorted(Comparator.comparingLong(fit -> -fit.lineCount()))
                .toList();
        if (fits.isEmpty()) {
            return DelimitedRecords.NONE;
        }
        Fit best = fits.getFirst();
        if (fits.size() > 1 && fits.get(1).lineCount() == best.lineCount() && best.separator() != '\t') {
            List<HeadLine> lines = cut.apply(best.separator());
            boolean areDecimalCommas = fits.get(1).separator() == ',' && lines.stream()
                    .flatMap(line -> line.cells().stream())
                    .noneMatch(
                            cell -> COMMA_IN_TEXT.matcher(cell).find() || cell.indexOf(',') != cell.lastIndexOf(','));
            if (!areDecimalCommas) {
                throw new OpenQuestion(LoadOption.SEPARATOR, lines.getFirst().excerpt(best.separator()),
                        "and the lines below it can be cut in two ways", name(best.separator()),
                        name(fits.get(1).separator()));
            }
        }
        return best.separator();
    }

    private static Fit fit(int separator, List<HeadLine> lines) {
        List<HeadLine> whole = lines.stream().filter(line -> !line.hasStrayQuote()).toList();
        int width = HeadLine.usualWidth(whole);
        return new Fit(separator, width, whole.stream().filter(line -> line.cells().size() == width).count());
    }
}
