package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.access.Principal;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.Column;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Functions that work on the bytes of a whole column give what a plain definition gives for each row. The columns are slices, with bytes
 * before them and sometimes none after them.
 */
class ColumnKernelsTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int ROW_COUNT = 300;
    private static final Schema SCHEMA = new Schema(
            List.of(new Field("s", StringType.STRING), new Field("n", NumberType.INT64)));
    /** With stray bytes, as {@link ByteText} has them. */
    private static final List<String> LETTERS = List.of("a", "a", "b", "ab", "A", "B", "k", "s", " ", " ", "-", "7",
            "\0", "é", "É", "ß",
            "Ош", "字", "🦔", "\uDCC3 ", "a\uDCA9", "abababababAB");
    /** Their other case is ASCII, has another length, or depends on what follows. */
    private static final List<String> RARE_LETTERS = List.of("\u212A", "ſ", "İ", "Σ");
    private static final List<String> URL_PIECES = List.of("http://", "//", ":", "/", "/", "?", "?", "#", "&", "&", "=",
            "a", "a=", "b=",
            "www.", ".", "co", ".uk", "@", ":80", "65536", "1.2", "%", "%41", "+", "é", "x-y.example.com");

    private final Random random = new Random(SEED);
    private List<String> texts = List.of();
    private long[] numbers = {};
    private Block block;

    private void draw(List<String> pieces, int mostPieces, LongSupplier number) {
        texts = Stream
                .generate(() -> random.ints(random.nextInt(mostPieces), 0, pieces.size())
                        .mapToObj(pieces::get)
                        .collect(Collectors.joining()))
                .limit(ROW_COUNT)
                .toList();
        numbers = LongStream.generate(number).limit(ROW_COUNT).toArray();
        StringColumnBuilder all = new StringColumnBuilder(ROW_COUNT);
        all.append(String.join("", pieces));
        texts.forEach(all::append);
        Column exact = all.build().gather(ColumnShapes.sequence(ROW_COUNT + 1), ROW_COUNT + 1);
        block = new Block(SCHEMA, List.of(exact.slice(1, ROW_COUNT + 1), new LongColumn(numbers, 0, ROW_COUNT)),
                ROW_COUNT);
    }

    private void drawLetters(boolean withRareOnes) {
        draw(withRareOnes ? Stream.concat(LETTERS.stream(), RARE_LETTERS.stream()).toList() : LETTERS, 30,
                () -> random.nextInt(-9, 10));
    }

    private List<String> evaluate(String expression) {
        CompiledExpressions compiled = CompiledExpressions.compile(List.of(SqlParser.parseExpression(expression)),
                SCHEMA,
                () -> QueryContext.builder(Principal.NODE).build());
        return Blocks.text(new Block(new Schema(compiled.fields()), compiled.apply(block), ROW_COUNT));
    }

    private void assertSame(String expression, String plain) {
        assertThat(evaluate(expression)).as("seed %d: %s", SEED, expression).isEqualTo(evaluate(plain));
    }

    private void assertRows(String expression, BiFunction<String, Long, Object> plain) {
        assertThat(evaluate(expression)).as("seed %d: %s", SEED, expression)
                .isEqualTo(IntStream.range(0, ROW_COUNT)
                        .mapToObj(row -> plain.apply(texts.get(row), numbers[row]).toString())
                        .toList());
    }

    private void assertTexts(String expression, Function<String, Object> plain) {
        assertRows(expression, (text, _) -> plain.apply(text));
    }

    private void assertPieces(String expression, Function<String, Stream<String>> plain) {
        assertTexts("arrayStringConcat(arrayMap(x -> concat(x, '|'), " + expression + "))",
                text -> plain.apply(text).map(piece -> piece + "|").collect(Collectors.joining()));
    }

    /** The first group of the first match, or nothing. */
    private static String group(String regexp, String text) {
        Matcher match = Pattern.compile(regexp, Pattern.DOTALL).matcher(text);
        return match.find() ? match.group(1) : "";
    }

    private static Stream<String> matches(String regexp, String text) {
        return Pattern.compile(regexp).matcher(text).results().map(MatchResult::group);
    }

    @Test
    void constantNeedlesAreFoundAsThoseOfEachRow() {
        for (String letters : List.of("", "CaseInsensitive", "UTF8", "CaseInsensitiveUTF8")) {
            for (int round = 0; round < 8; round++) {
                drawLetters(round % 2 == 0);
                List<String> needles = Stream.generate(() -> {
                    byte[] text = ByteText.encode(texts.get(random.nextInt(ROW_COUNT)));
                    return "unhex('" + HexFormat.of().formatHex(text, 0, Math.min(text.length, random.nextInt(1, 14)))
                            + "')";
                }).limit(random.nextInt(1, 5)).toList();
                String first = needles.getFirst();

                assertSame("position" + letters + "(s, " + first + ")",
                        "position" + letters + "(s, materialize(" + first + "))");
                assertSame("multiSearchAny" + letters + "(s, " + needles + ")",
                        "multiSearchFirstIndex" + letters + "(s, materialize(" + needles + ")) > 0");
                for (String function : List.of("multiSearchFirstIndex" + letters,
                        "multiSearchFirstPosition" + letters)) {
                    assertSame(function + "(s, " + needles + ")", function + "(s, materialize(" + needles + "))");
                }
            }
        }
    }

    @Test
    void patterns() {
        for (boolean withRareLetters : new boolean[] {false, true}) {
            drawLetters(withRareLetters);
            // The compiler for bytes gives up at a flag that changes nothing, and Java's engine takes over.
            for (String regexp : List.of("(?i)ks|s |b7", "(?i)k.*(b-|s)", "(?i)[^k]s", "ab7|Ош", "b (.)", "[^a]+",
                    "(?i)[k-s]+")) {
                for (String call : List.of("match(s, '%s')", "extract(s, '%s')",
                        "replaceRegexpAll(s, '%s', '<\\\\0>')")) {
                    assertSame(call.formatted(regexp), call.formatted("(?s)" + regexp));
                }
            }
            assertSame("s ILIKE '%ks%'", "match(s, '(?s)(?i)ks')");
            assertSame("multiMatchAny(s, ['b7', '(?i)ks'])", "match(s, '(?s)b7|(?i)ks')");
            assertTexts("hasToken(s, 'ab')", text -> matches("[^ \0-]+", text).anyMatch("ab"::equals) ? 1 : 0);
            assertSame("replaceAll(s, 'aba', toString(n))", "replaceAll(s, materialize('aba'), toString(n))");
            assertSame("replaceOne(s, 'a ', '')", "replaceOne(s, materialize('a '), '')");
            assertTexts("countSubstrings(s, 'aba')", text -> matches("aba", text).count());
            for (String part : List.of("", "a", "é", "abababab", "abababababAB")) {
                assertTexts("(startsWith(s, '$'), s LIKE '$%', endsWith(s, '$'), s LIKE '%$')".replace("$", part),
                        text -> (text.startsWith(part) ? "(1,1," : "(0,0,") + (text.endsWith(part) ? "1,1)" : "0,0)"));
            }
        }
    }

    @Test
    void casesAndParts() {
        drawLetters(true);
        assertTexts("lowerUTF8(s)", text -> text.toLowerCase(Locale.ROOT));
        assertTexts("upperUTF8(s)", text -> text.toUpperCase(Locale.ROOT));
        assertTexts("upper(s)",
                text -> Pattern.compile("[a-z]").matcher(text).replaceAll(m -> m.group().toUpperCase(Locale.ROOT)));
        assertTexts("lengthUTF8(s)", text -> text.codePoints().filter(point -> point != 0xDCA9).count());
        assertTexts("translate(s, 'ab-', 'XY')", text -> text.replace('a', 'X').replace('b', 'Y').replace("-", ""));
        assertTexts("encodeXMLComponent(translate(s, 'a-', '<&'))",
                text -> text.replace("a", "&lt;").replace("-", "&amp;"));
        assertRows("substringUTF8(s, abs(n) + 1, 11)", (text, n) -> group("^.{" + Math.abs(n) + "}(.{0,11})", text));
        assertRows("substringUTF8(s, -abs(n))", (text, n) -> group("(.{0," + Math.abs(n) + "})\\z", text));
        assertRows("leftPad('é', n * 9, 'xyz')",
                (_, n) -> n <= 0 ? "" : "xyz".repeat(30).substring(0, n.intValue() * 9 - 2) + "é");
        assertRows("substringIndexUTF8(s, 'é', n % 3)", (text, n) -> {
            List<String> pieces = List.of(text.split("é", -1));
            int count = Math.min(pieces.size(), Math.abs(n.intValue() % 3));
            return String.join("é",
                    n > 0 ? pieces.subList(0, count) : pieces.subList(pieces.size() - count, pieces.size()));
        });
    }

    @Test
    void splitting() {
        drawLetters(false);
        assertPieces("splitByChar('a', s)", text -> Stream.of(text.split("a", -1)));
        assertPieces("splitByChar('\\0', s, 2)", text -> Stream.of(text.split("\0", -1)).limit(2));
        assertPieces("splitByWhitespace(s)", text -> matches("[^ ]+", text));
        assertPieces("alphaTokens(s, 3)", text -> matches("[A-Za-z]+", text).limit(3));
        assertPieces("alphaTokens(repeat(s, 70))", text -> matches("[A-Za-z]+", text.repeat(70)));
    }

    @Test
    void encodings() {
        drawLetters(false);
        assertTexts("hex(s)", text -> HexFormat.of().withUpperCase().formatHex(ByteText.encode(text)));
        assertTexts("base64Encode(s)", text -> Base64.getEncoder().encodeToString(ByteText.encode(text)));
        assertSame("unhex(lower(hex(s)))", "s");
        assertSame("base64Decode(base64Encode(s))", "s");
        assertSame("base32Decode(base32Encode(s))", "s");
        draw(List.of("QQ", "QUJD", "QUI", "A", "/+", "=", "==", "é"), 5, () -> 0);
        assertTexts("tryBase64Decode(s)", text -> {
            try {
                return ByteText.decode(Base64.getDecoder().decode(ByteText.encode(text)));
            } catch (IllegalArgumentException _) {
                return "";
            }
        });
    }

    private static String host(String url) {
        String authority = group("^([^/?#]*)",
                url.contains("://") ? group("://(.*)", url) : url.replaceFirst("^//", ""));
        String userAndHost = authority.matches("[^@]*:.*@.*") ? "" : group("^([^:]*)", authority);
        String host = userAndHost.substring(userAndHost.indexOf('@') + 1);
        return userAndHost.contains(".") && !host.equals(".") ? host : "";
    }

    private static String site(String host) {
        return host.endsWith(".") ? "" : group("((?:[^.]*\\.)?(?:(?<=\\.)com?\\.[^.]{2}|[^.]*))\\z", host);
    }

    @Test
    void urls() {
        for (int round = 0; round < 4; round++) {
            draw(URL_PIECES, 14, () -> 0);
            assertTexts("protocol(s)", url -> group("^([A-Za-z][A-Za-z0-9+.-]*)://", url));
            assertTexts("netloc(s)", url -> group("://([^/?#]*)", url));
            assertTexts("port(s)", url -> {
                int port = Integer.parseInt("0" + group(":(\\d{1,5})\\z", group("://([^/?#]*)", url)));
                return port < 65_536 ? port : 0;
            });
            assertTexts("domain(s)", ColumnKernelsTest::host);
            assertTexts("domainWithoutWWW(s)", url -> host(url).replaceFirst("^www\\.", ""));
            assertTexts("topLevelDomain(s)",
                    url -> host(url).matches("[0-9.]+") ? "" : group("\\.([^.]*)\\z", host(url)));
            assertTexts("cutToFirstSignificantSubdomainWithWWW(replaceAll(s, 'é', 'a'))",
                    url -> site(host(url.replace('é', 'a'))));
            assertTexts("path(s)", url -> group("^(?>.*?://)[^/]*(/[^?#]*)", url));
            assertTexts("queryString(s)", url -> group("\\?([^#]*)", url));
            assertTexts("queryStringAndFragment(s)", url -> group("([?#].*)", url).replaceFirst("^\\?", ""));
            assertTexts("cutQueryString(s)",
                    url -> url.replaceFirst(url.matches("[^?]*#.*") ? "\\?.*" : "\\?[^#]*", ""));
            assertTexts("extractURLParameter(s, 'a')", url -> group("[?&#]a=([^&#]*)", group("([?#].*)", url)));
            assertTexts("cutURLParameter(s, 'a')", url -> group("^([^?#]*)", url)
                    + group("([?#].*)", url).replaceFirst("(?<=[?&#])a=[^&#]*+&|&a=[^&#]*+(?!&)|(?<=[?#])a=[^&#]*+",
                            ""));
            assertPieces("extractURLParameters(s)",
                    url -> matches("[^&#]*[&#]|[^&#]*=[^&#]*\\z", group("[?#](.*)", url))
                            .map(parameter -> parameter.replaceFirst("[&#]", "").replaceFirst("^[^=]*\\?", "")));
            assertPieces("URLPathHierarchy(s)", url -> {
                String path = group("^[a-z0-9]+://[^/?#]*(.*)", url);
                return Pattern.compile("[^/?#]+[/?#]?")
                        .matcher(path)
                        .results()
                        .map(level -> path.substring(0, level.end()));
            });
            assertSame("decodeURLComponent(encodeURLComponent(s))", "s");
        }
    }

    @Test
    void choicesAndArrays() {
        draw(List.of("a", "b", "abababab", " ", " "), 7, () -> random.nextInt(-1, 3));
        assertSame("(nullIf(s, ''), assumeNotNull(nullIf(n, 0)))",
                "(nullIf(s, materialize('')), assumeNotNull(nullIf(n, materialize(0))))");
        assertTexts("coalesce(nullIf(s, ''), 'none')", text -> text.isEmpty() ? "none" : text);
        assertRows("coalesce(nullIf(n, 0), nullIf(toInt64(length(s)), 1), -7)",
                (text, n) -> n != 0 ? n : text.length() != 1 ? text.length() : -7L);
        assertRows("if(n != 0, intDiv(8, n), 5)", (_, n) -> n != 0 ? 8 / n : 5);
        String words = "splitByChar(' ', repeat(s, 9))";
        Function<String, List<String>> wordsOf = text -> List.of(text.repeat(9).split(" ", -1));
        assertPieces("arrayDistinct(" + words + ")", text -> wordsOf.apply(text).stream().distinct());
        assertPieces("arrayDistinct(arrayMap(x -> nullIf(x, 'a'), " + words + "))",
                text -> wordsOf.apply(text).stream().filter(word -> !word.equals("a")).distinct());
        assertPieces("arrayReverseSort(" + words + ")",
                text -> wordsOf.apply(text).stream().sorted(Comparator.reverseOrder()));
        assertTexts("arrayUniq(" + words + ")", text -> wordsOf.apply(text).stream().distinct().count());
        for (String word : List.of("", "a", "abababab", "ababababa")) {
            assertTexts("indexOf(" + words + ", '" + word + "')", text -> wordsOf.apply(text).indexOf(word) + 1);
            assertTexts("hasAll(" + words + ", ['b', '" + word + "'])",
                    text -> wordsOf.apply(text).containsAll(List.of("b", word)) ? 1 : 0);
        }
        assertSame("arrayMap(x -> length(x), " + words + ")",
                "arrayMap(x -> length(x) + length(left(s, 0)), " + words + ")");
        assertSame("mapUpdate(map(s, 1, 'b', 2), map('a', 3))",
                "mapUpdate(map(s, 1, 'b', 2), materialize(map('a', 3)))");
    }

    /** The values of later rounds no longer fit a long. */
    @Test
    void decimals() {
        for (int bits : new int[] {10, 30, 45, 63}) {
            draw(LETTERS, 1, () -> random.nextLong() >> Long.SIZE - bits);
            assertDecimals("$ + toDecimal32(7.5, 1) - n",
                    x -> x.add(new BigDecimal("7.5")).subtract(x.movePointRight(3)));
            assertDecimals("$ * $", x -> x.multiply(x));
            assertDecimals("$ / -7", x -> x.divide(BigDecimal.valueOf(-7), 3, RoundingMode.DOWN));
            assertDecimals("toDecimal256($, 1)", x -> x.setScale(1, RoundingMode.DOWN));
            assertDecimals("round($, 2)", x -> x.setScale(2, RoundingMode.HALF_UP));
            assertDecimals("floor($, 1)", x -> x.setScale(1, RoundingMode.FLOOR));
            assertDecimals("ceil($)", x -> x.setScale(0, RoundingMode.CEILING));
            assertRows("toDecimal128(n / 8, 1)", (_, n) -> new BigDecimal(n / 8.0 * 10).setScale(0, RoundingMode.DOWN)
                    .movePointLeft(1)
                    .stripTrailingZeros()
                    .toPlainString());
            assertRows("formatReadableSize(n % 200000 / 200)",
                    (_, n) -> String.format(Locale.ROOT, "%.2f B", n % 200_000 / 200.0));
        }
    }

    private void assertDecimals(String expression, UnaryOperator<BigDecimal> plain) {
        assertRows(expression.replace("$", "(toDecimal128(n, 3) / 1000)"),
                (_, n) -> plain.apply(BigDecimal.valueOf(n, 3)).stripTrailingZeros().toPlainString());
    }

    @Test
    void timesOfAFewDaysAroundAClockChange() {
        draw(LETTERS, 1,
                () -> Instant.parse("2021-10-31T01:00:00Z").toEpochMilli() + random.nextInt(-100_000_000, 100_000_000));
        Map.of("formatDateTime($, 'é%F %T.%f%z %% %a %j %r')", "'é'yyyy-MM-dd HH:mm:ss.SSSSSSZ % EEE DDD hh:mm a",
                "formatDateTimeInJodaSyntax($, 'y-MM-d H:mm')", "y-MM-d H:mm", "$", "yyyy-MM-dd HH:mm:ss.SSS",
                "toYYYYMMDD($)", "yyyyMMdd",
                "toDate($)", "yyyy-MM-dd", "toStartOfDay($)", "yyyy-MM-dd 00:00:00")
                .forEach((expression, pattern) -> assertRows(
                        expression.replace("$", "fromUnixTimestamp64Milli(n, 'Europe/Berlin')"),
                        (_, n) -> DateTimeFormatter.ofPattern(pattern, Locale.US)
                                .format(Instant.ofEpochMilli(n).atZone(ZoneId.of("Europe/Berlin")))));
    }
}
