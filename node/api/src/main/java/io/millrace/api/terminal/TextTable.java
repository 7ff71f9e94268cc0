package io.millrace.api.terminal;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Rows in columns under a heading. A column whose heading begins with {@code >} is aligned right. Not thread-safe. */
public final class TextTable {
    private enum Style {
        PLAIN, RULED, MARKDOWN
    }

    private final Style style;
    private final List<List<String>> rows = new ArrayList<>();
    private final boolean[] isRight;
    private final int[] widths;

    private TextTable(Style style, List<String> headings) {
        this.style = style;
        isRight = new boolean[headings.size()];
        widths = new int[headings.size()];
        for (int i = 0; i < isRight.length; i++) {
            isRight[i] = headings.get(i).startsWith(">") || style == Style.MARKDOWN && i > 0;
        }
        row(headings.stream().map(heading -> heading.replaceFirst("^>", "")).toList());
    }

    /** Only spaces between the columns. */
    public static TextTable plain(List<String> headings) {
        return new TextTable(Style.PLAIN, headings);
    }

    /** Indented, with a line under the heading. */
    public static TextTable ruled(List<String> headings) {
        return new TextTable(Style.RULED, headings);
    }

    /** Figures in Markdown: all columns but the first are aligned right. */
    public static TextTable markdown(List<String> headings) {
        return new TextTable(Style.MARKDOWN, headings);
    }

    public void row(List<String> values) {
        if (values.size() != widths.length) {
            throw new IllegalArgumentException("values=" + values.size() + " columns=" + widths.length);
        }
        rows.add(values.stream().map(TextTable::oneLine).toList());
        Arrays.setAll(widths, i -> Math.max(widths[i], length(values.get(i))));
    }

    public int rowCount() {
        return rows.size() - 1;
    }

    public List<String> lines() {
        List<String> lines = new ArrayList<>(rows.stream().map(this::line).toList());
        switch (style) {
            case PLAIN -> {}
            case RULED -> lines.add(1, "  " + join("──", i -> "─".repeat(widths[i])));
            case MARKDOWN ->
                lines.add(1, "|" + join("|", i -> "-".repeat(widths[i] + 1) + (isRight[i] ? ":" : "-")) + "|");
        }
        return lines;
    }

    public void print(PrintStream out) {
        lines().forEach(out::println);
    }

    private String line(List<String> row) {
        IntFunction<String> cell = i -> {
            String space = " ".repeat(widths[i] - length(row.get(i)));
            return isRight[i] ? space + row.get(i) : row.get(i) + space;
        };
        return switch (style) {
            case PLAIN -> join("  ", cell).stripTrailing();
            case RULED -> ("  " + join("  ", cell)).stripTrailing();
            case MARKDOWN -> "| " + join(" | ", cell) + " |";
        };
    }

    private String join(String separator, IntFunction<String> cell) {
        return IntStream.range(0, widths.length).mapToObj(cell).collect(Collectors.joining(separator));
    }

    private static int length(String text) {
        return text.codePointCount(0, text.length());
    }

    /** Keeps text from a node from breaking the table or sending control codes to the terminal. */
    public static String oneLine(String text) {
        StringBuilder out = new StringBuilder(text.length());
        text.codePoints().forEach(c -> out.appendCodePoint(Character.isISOControl(c) ? ' ' : c));
        return out.toString();
    }

    /** Returns the same SQL without terminal control characters. They occur only in quotes, where an escape means the same. */
    public static String printableSql(String sql) {
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < sql.length(); i++) {
            char c = sql.charAt(i);
            if (c == '\n' || !Character.isISOControl(c)) {
                out.append(c);
            } else {
                out.append(
                        HexFormat.of().withPrefix("\\x").formatHex(String.valueOf(c).getBytes(StandardCharsets.UTF_8)));
            }
        }
        return out.toString();
    }
}
