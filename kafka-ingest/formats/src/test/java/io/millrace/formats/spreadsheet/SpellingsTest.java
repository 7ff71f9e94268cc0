package io.millrace.formats.spreadsheet;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.formats.compression.FileCompression;
import io.millrace.values.error.UserException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** One table in many spellings: each must give the clean file's rows, in a new table and in one that is there. */
class SpellingsTest {
    private static final String TABLE = "id UInt32; name String; amount Nullable(Float64); qty Int32; day Date;"
            + " created DateTime; paid Bool";
    private static final List<String> NAMES = List.of("id", "name", "amount", "qty", "day", "created", "paid");

    private record Order(int id, String name, @Nullable BigDecimal amount, int quantity, LocalDateTime created,
            boolean isPaid) {}

    private static final List<Order> ORDERS = List.of(
            new Order(1, "Zoë Berg", new BigDecimal("1234.50"), 3, LocalDateTime.of(2024, 3, 4, 10, 15, 0), true),
            new Order(2, "Hale; \"Tom\", jr", new BigDecimal("-19.99"), 12000,
                    LocalDateTime.of(2024, 11, 25, 23, 59, 59), false),
            new Order(3, "two\nlines", null, -1, LocalDateTime.of(2023, 1, 9, 0, 0, 1), true));

    /** A way to save the table. */
    private static final class Style {
        String separator = ",";
        String padding = "";
        String lineEnd = "\n";
        String above = "";
        String belowHeader = "";
        String below = "";
        String afterRow = "";
        boolean quotesAll;
        boolean isJson;
        String point = ".";
        String thousands = "";
        String negative = "-%s";
        String unit = "%s";
        String nothing = "";
        String date = "yyyy-MM-dd";
        String time = " HH:mm:ss";
        List<String> truths = List.of("true", "false");
        UnaryOperator<String> name = name -> name;
        Charset charset = StandardCharsets.UTF_8;
        String mark = "";
        FileCompression compression = FileCompression.NONE;

        byte[] save(List<Order> orders) throws IOException {
            String rows = orders.stream().map(order -> line(cells(order))).collect(Collectors.joining());
            String text = isJson ? rows
                    : fill(above) + line(NAMES.stream().map(name).toList()) + fill(belowHeader) + rows + fill(below);
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (OutputStream out = compression.writer(bytes)) {
                out.write((mark + text).getBytes(charset));
            }
            return bytes.toByteArray();
        }

        private String fill(String lines) {
            return lines.replace("¦", separator).replace("\n", lineEnd);
        }

        private List<String> cells(Order order) {
            return List.of("" + order.id(), order.name(),
                    order.amount() == null ? nothing : unit.formatted(number(order.amount())),
                    number(BigDecimal.valueOf(order.quantity())),
                    DateTimeFormatter.ofPattern(date, Locale.US).format(order.created()),
                    DateTimeFormatter.ofPattern(date + time, Locale.US).format(order.created()),
                    truths.get(order.isPaid() ? 0 : 1));
        }

        private String number(BigDecimal value) {
            String[] parts = value.abs().toPlainString().split("\\.", -1);
            String digits = parts[0].replaceAll("(?<=\\d)(?=(\\d{3})+$)", thousands)
                    + (parts.length > 1 ? point + parts[1] : "");
            return value.signum() < 0 ? negative.formatted(digits) : digits;
        }

        private String line(List<String> cells) {
            if (isJson) {
                return IntStream.range(0, cells.size())
                        .mapToObj(i -> "\"" + name.apply(NAMES.get(i)) + "\":" + padding + json(i, cells.get(i)))
                        .collect(Collectors.joining(",", "{", "}" + lineEnd));
            }
            return cells.stream()
                    .map(cell -> quotesAll || cell.contains(separator) || cell.contains("\"") || cell.contains("\n")
                            ? "\"" + cell.replace("\"", "\"\"") + "\""
                            : cell)
                    .collect(Collectors.joining(separator + padding, "", fill(afterRow) + lineEnd));
        }

        private static String json(int column, String cell) {
            return Set.of(1, 4, 5).contains(column) ? "\"" + cell.replace("\"", "\\\"").replace("\n", "\\n") + "\""
                    : cell.isEmpty() ? "null" : cell;
        }
    }

    /** By what they change. Changes of different things can be combined. */
    private static final Map<String, List<Consumer<Style>>> CHANGES = new TreeMap<>();
    private static final Set<String> OF_JSON = Set.of("line ends", "dates", "times", "encoding", "compression",
            "padding");

    static {
        add("separator", (s, v) -> s.separator = v, ";", "\t", "|");
        add("padding", (s, v) -> s.padding = v, " ");
        add("line ends", (s, v) -> s.lineEnd = v, "\r\n", "\r");
        add("title", (s, v) -> s.above = v, "Orders\n\n", "Orders¦¦¦¦¦¦\n¦¦¦¦¦¦\n",
                "# Exported: 2024-04-03\n# By: me\n",
                "sep=¦\n", "Details¦¦Values¦¦¦¦\n", "Account¦12345\nFrom¦2024-01-01\n", "```csv\n");
        add("below header", (s, v) -> s.belowHeader = v, "\n", "   \n", "¦¦$¦-¦¦¦\n", "# first day\n");
        add("footer", (s, v) -> s.below = v, "\n\n", "¦¦¦¦¦¦\n¦¦¦¦¦¦\n", "Total¦¦1214¦12002¦¦¦\n", "```\n");
        add("last separator", (s, v) -> s.afterRow = v, "¦", "¦¦");
        add("quotes", (s, _) -> s.quotesAll = true, "");
        add("numbers", (s, v) -> {
            s.point = v.substring(0, 1);
            s.thousands = v.substring(1);
        }, ",", ".,", ",.", ",\u00a0", ".'");
        add("negatives", (s, v) -> s.negative = v, "(%s)", "%s-");
        add("units", (s, v) -> s.unit = v, "%s €", "%s kg");
        add("no value", (s, v) -> s.nothing = v, "n/a", "NULL", "#DIV/0!", "-", "\\N");
        add("dates", (s, v) -> s.date = v, "dd/MM/yyyy", "M/d/yyyy", "dd.MM.yyyy", "yyyy/MM/dd", "d MMM yyyy",
                "MMMM d, yyyy");
        add("times", (s, v) -> s.time = v, "'T'HH:mm:ss'Z'", " h:mm:ss a", " HH:mm:ss'+0000'");
        add("truths", (s, v) -> s.truths = List.of(v.split("/", -1)), "TRUE/FALSE", "yes/no", "WAHR/FALSCH");
        add("names", (s, v) -> s.name = name -> v.formatted(name), "%S", " %s ");
        add("encoding", (s, v) -> {
            s.charset = Charset.forName(v.replace("\uFEFF", ""));
            s.mark = v.startsWith("\uFEFF") ? "\uFEFF" : "";
        }, "\uFEFFUTF-8", "\uFEFFUTF-16LE", "\uFEFFUTF-16BE", "UTF-16LE", "windows-1252");
        add("compression", (s, v) -> s.compression = FileCompression.valueOf(v), "GZIP", "ZSTD");
    }

    private static void add(String what, BiConsumer<Style, String> change, String... values) {
        CHANGES.put(what,
                Stream.of(values).<Consumer<Style>> map(value -> style -> change.accept(style, value)).toList());
    }

    private static List<String> expected(List<Order> orders) {
        return orders.stream()
                .map(o -> "[\"%d\",%s,%s,\"%d\",\"%tF\",\"%<tF %<tT\",\"%b\"]".formatted(o.id(),
                        Style.json(1, o.name()),
                        o.amount() == null ? null : "\"" + o.amount().stripTrailingZeros().toPlainString() + "\"",
                        o.quantity(), o.created(), o.isPaid()))
                .toList();
    }

    private static void check(Style style, List<Order> orders, String what) throws IOException {
        for (String table : List.of("", TABLE)) {
            try {
                assertThat(LoadedFile.of(style.save(orders), table).rows()).as(what).isEqualTo(expected(orders));
            } catch (RuntimeException e) {
                throw new AssertionError(what, e);
            }
        }
    }

    @Test
    void readsEachSpelling() throws IOException {
        check(new Style(), ORDERS, "clean");
        for (Map.Entry<String, List<Consumer<Style>>> kind : CHANGES.entrySet()) {
            for (int i = 0; i < kind.getValue().size(); i++) {
                for (String base : OF_JSON.contains(kind.getKey()) ? List.of(",", "\t", "JSON") : List.of(",", "\t")) {
                    Style style = new Style();
                    style.isJson = base.equals("JSON");
                    style.separator = base;
                    kind.getValue().get(i).accept(style);
                    check(style, ORDERS, kind.getKey() + " " + i + " with " + base);
                }
            }
        }
    }

    /** The rows that show decimal mark and order of dates come last, and some files are longer than any buffer. */
    @Test
    void readsRandomRowsInRandomMixturesOfSpellings() throws IOException {
        long first = Long.getLong("seed", 1);
        for (long seed = first; seed < first + Integer.getInteger("rounds", 100); seed++) {
            Random random = new Random(seed);
            Style style = new Style();
            style.isJson = random.nextInt(5) == 0;
            CHANGES.forEach((what, changes) -> {
                if (random.nextBoolean() && (!style.isJson || OF_JSON.contains(what))) {
                    changes.get(random.nextInt(changes.size())).accept(style);
                }
            });
            List<Order> orders = new ArrayList<>();
            for (int i = seed == 50 ? 1000 : random.nextInt(5); i > 0; i--) {
                String name = random.ints(random.nextInt(seed == 50 ? 800 : 12), 0, 10)
                        .mapToObj(c -> "a ,;|\"\n'1#".substring(c, c + 1))
                        .collect(Collectors.joining("", "é", "x"));
                orders.add(new Order(i, name, BigDecimal.valueOf(random.nextInt(-999_999, 999_999), 3),
                        random.nextInt(999_999), LocalDateTime.of(2020, random.nextInt(1, 13), random.nextInt(1, 13),
                                random.nextInt(24), 0, 1),
                        random.nextBoolean()));
            }
            orders.addAll(ORDERS);
            check(style, orders, "-Dseed=" + seed);
        }
    }

    @Test
    void answersDamagedFilesWithAnErrorOrAQuestion() throws IOException {
        int refused = 0;
        for (int seed = 0; seed < Integer.getInteger("rounds", 150) * 4; seed++) {
            Random random = new Random(seed);
            Style style = new Style();
            style.isJson = seed % 2 == 0;
            byte[] bytes = style.save(ORDERS);
            for (int i = 0; i < 3; i++) {
                bytes[random.nextInt(bytes.length)] = (byte) "\"\\,\t\r\n{}[]:0.-e ÿ".charAt(random.nextInt(17));
            }
            try {
                var _ = LoadedFile.of(Arrays.copyOf(bytes, seed % 3 == 0 ? random.nextInt(bytes.length) : bytes.length),
                        seed % 4 < 2 ? TABLE : "");
            } catch (UserException | OpenQuestion e) {
                assertThat(e.getMessage()).as("seed " + seed).matches("(?s)(Line \\d+|The ).*");
                refused++;
            }
        }
        assertThat(refused).isGreaterThan(100);
    }
}
