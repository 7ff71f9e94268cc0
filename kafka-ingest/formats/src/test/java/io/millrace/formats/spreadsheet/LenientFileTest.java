package io.millrace.formats.spreadsheet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.output.OutputFormats;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;

class LenientFileTest {
    /** Asks in a new table, and reads the file as each answer says. */
    private static void asks(String text, String option, String message, String... answersAndCells) {
        assertThatThrownBy(() -> LoadedFile.of(text, "")).isInstanceOfSatisfying(OpenQuestion.class, question -> {
            assertThat(question.row().name()).isEqualTo("load_" + option);
            assertThat(question).hasMessageContaining(message).hasMessageContaining("--" + option.replace('_', '-'));
        });
        for (int i = 0; i < answersAndCells.length; i += 2) {
            assertThat(LoadedFile.of(text, "", option + "=" + answersAndCells[i]).cells())
                    .isEqualTo(answersAndCells[i + 1]);
        }
    }

    private static void refuses(String text, String table, String message) {
        assertThatThrownBy(() -> LoadedFile.of(text, table)).isInstanceOf(UserException.class)
                .hasMessageContaining(message);
    }

    @Test
    void spacesInsideACellAreNoPaddingWhereAChunkEnds() {
        String rows = "n,s\n" + ("1,a" + " ".repeat(100_000) + "b\n").repeat(3);
        assertThat(LoadedFile.of(rows, "").findings()).doesNotContain("spaces");
        assertThat(LoadedFile.of(rows + "2,c ", "").findings()).contains("spaces");
    }

    @Test
    void asksWhereAFileCanBeReadInTwoWays() {
        asks("d\n01/01/2026\n03/04/2026\n", "date_order", "Line 3, column d: '03/04/2026'", "dmy",
                "2026-01-01|2026-04-03",
                "mdy", "2026-01-01|2026-03-04");
        asks("d\n21/04/26\n", "date_order", "year", "dmy", "2026-04-21", "ymd", "2021-04-26");
        asks("d\n2026-03-04\n13/04/2026\n", "date_order", "Line 3", "dmy", "2026-03-04|2026-04-13");
        asks("a;b\nx;1.234\n", "decimal", "Line 2, column b: '1.234'", "point", "x,1.234", "comma", "x,1234");
        asks("id,day\n1,45355\n", "serial_dates", "'45355'", "yes", "1,2024-03-04", "no", "1,45355");
        asks("a\tb\n1\tC:\\temp\n", "escapes", "Line 2", "none", "1,C:\\\\temp", "backslash", "1,C:\\temp");
        asks("a,b\nShell,1\nTotal,1\n", "last_row", "Line 3", "skip", "Shell,1", "keep", "Shell,1|Total,1");
        asks("a,b\n1,2\n3\n4,5\n", "short_rows", "Line 3", "fill", "1,2|3,null|4,5");
        asks("a,b\n1,2\n4,5\n(2 rows)\n", "last_row", "cut off", "skip", "1,2|4,5");
        asks("a,b;c\nx,y;z\n", "separator", "Line 1", "comma", "x,y;z", ";", "x,y,z");
        asks("Ann,Oslo\nTom,Oslo\n", "header", "Line 1", "no", "Ann,Oslo|Tom,Oslo", "yes", "Tom,Oslo");
        asks("name\nBerg, Ann\nHale, Tom\n", "skip_lines", "--separator", "1", "Hale,Tom");
        asks("price\n1,5\n2,5\n", "skip_lines", "--separator");
        assertThat(LoadedFile.of("price\n1,5\n2,5\n", "", "separator=none").cells()).isEqualTo("1.5|2.5");
    }

    @Test
    void datesAboveNumbersAreTheHeader() {
        String rows = "North,105,1125\nSouth,75,8\n";
        for (String head : List.of("store,2026-01-01,2026-01-02\n", ",31.01.2026,28.02.2026\n",
                "Sales\n\nstore,1/31/2026,2/28/2026\n")) {
            assertThat(LoadedFile.of(head + rows, "").cells()).as(head).isEqualTo("North,105,1125|South,75,8");
        }
        assertThat(LoadedFile.of("2026-01-01,2026-01-02\n1,2\n", "").cells()).isEqualTo("1,2");
        assertThat(LoadedFile.of("a,2026-01-01,2026-01-02\nb,2026-02-01,2026-02-02\n", "").cells()).startsWith("a,");
        asks("name,2026-01-01,2026-01-02\nAnn,early,late\n", "header", "Line 1", "yes", "Ann,early,late");
        asks("store,2026-01-01\nNorth,105\n", "header", "Line 1", "yes", "North,105");
    }

    @Test
    void asksForAnEncodingThatIsNotWestern() {
        byte[] russian = "n,city\n1,Москва\n".getBytes(Charset.forName("windows-1251"));
        assertThatThrownBy(() -> LoadedFile.of(russian, "")).hasMessageContainingAll("Line 2", "--encoding");
        assertThat(LoadedFile.of(russian, "", "encoding=windows-1251").cells()).isEqualTo("1,Москва");
        byte[] mixed = "n,s\n1,Ã©\n2,é\n".getBytes(StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> LoadedFile.of(mixed, "")).hasMessageContainingAll("Line 3", "mixes encodings");
    }

    @Test
    void refusesASpellingThatChanges() {
        refuses("a;b\n" + "1;1,5\n".repeat(60_000) + "2;2.5\n", "",
                "Line 60002, column b: '2.5' has another decimal mark");
        refuses("d\n13/01/2026\n01/13/2026\n", "d Date", "Line 3, column d: '01/13/2026' has another order");
        refuses("p\n$1\n€2\n", "", "Line 3, column p: '€2' has another unit");
        refuses("a,b\n1,2\n3,4\n5;6,7,8\n", "", "Line 4");
        assertThat(LoadedFile.of("p\n$1\n€2\n", "", "text=p").cells()).isEqualTo("$1|€2");
    }

    @Test
    void namesTheLineOfAValueThatDoesNotFit() {
        refuses("s,n\n\"a\nb\",1\nc,300\n", "s String; n UInt8", "Line 4, column n: '300'");
        refuses("n\n-1\n", "n UInt8", "Line 2, column n: '-1'");
        refuses("n\n1.5\n", "n UInt8", "Line 2, column n: '1.5'");
        refuses("n\n1\nabout 2\n", "n Float64", "Line 3, column n: 'about 2'");
        refuses("d\n2026-02-30\n", "d Date", "Line 2, column d: '2026-02-30'");
        refuses("d\n1950-02-03\n", "d Date", "Line 2, column d: '1950-02-03'");
        refuses("a,b\n1,\"x\n2,y\n3,z\n", "", "Line 2: '\"x' begins with a quote");
        refuses("{\"a\":1}\n{\"a\" 2}\n", "", "Line 2");
        refuses("[{\"a\":1},\n", "", "cut off");
        refuses("x,y\n1,2\n", "a UInt8; b UInt8", "The table has no column 'x', 'y'");
        assertThat(LoadedFile.of("n\n1\nnone yet\n", "n Nullable(UInt8)", "null=none yet").cells()).isEqualTo("1|null");
    }

    @Test
    void choosesTypesThatLoseNothing() {
        LoadedFile file = LoadedFile.of("""
                zip,ip,long,country,money,born,at,dirty,note
                10115,192.168.100.200,12345678901234567890123,NO,12345678901234567.89,1950-01-01,2026-01-01 10:00:00.5,1,NULL
                01067,192.168.100.201,1,NO,1.5,2000-01-01,2026-01-01T12:00:00+02:00,2,NA
                20095,192.168.100.202,2,NO,,2000-01-01,2026-01-01 10:00,about 3,x
                """, "");
        assertThat(file.columns()).isEqualTo("zip String; ip String; long String; country String;"
                + " money Nullable(Decimal(38, 2)); born Date32; at DateTime64(3); dirty String; note String");
        assertThat(file.cells())
                .contains(",1,NULL|01067,192.168.100.201,1,NO,1.5,2000-01-01,2026-01-01 10:00:00.000,2,NA");
        assertThat(file.findings()).contains("Line 4, column dirty: 'about 3' is no number");
    }

    @Test
    void keepsCellsAsTextThatANumberWouldChange() {
        LoadedFile file = LoadedFile.of("""
                version;well;comma;phone;price;float;grouped
                10.1;1E2;1,1;+49;12.50;1e5;1,200.50
                10.10;2E4;1,10;+1;3.5;0.5;1200.50
                """, "");
        assertThat(file.columns()).isEqualTo("version String; well String; comma String; phone String; price Float64;"
                + " float Float64; grouped Float64");
        assertThat(file.findings()).contains("10.1 and 10.10", "1E2");
        assertThat(LoadedFile.of("a;b\n1;1,5\n1.000;2\n", "").cells()).isEqualTo("1,1.5|1000,2");
        assertThat(LoadedFile.of("a;b\n1;1,250\n2;1.25\n", "").cells()).isEqualTo("1,1250|2,1.25");
        assertThat(LoadedFile.of("{\"a\":10}\n{\"a\":10.0}\n{\"a\":1E2}", "").cells()).isEqualTo("10|10|100");
        assertThat(LoadedFile.of("a\n10.1\n10.10\n1E2\n", "a Float64").cells()).isEqualTo("10.1|10.1|100");
    }

    @Test
    void cellsThatMayBecomeEqualAreFoundInALongFileToo() {
        String versions = IntStream.range(0, 3000)
                .mapToObj(n -> n + ".1;" + n + ".50;" + n + ",1;" + n + ".25\n")
                .collect(Collectors.joining());
        LoadedFile file = LoadedFile.of("version;price;comma;float\n" + versions + "2999.10;7.05;2999,10;7.0\n", "");
        assertThat(file.columns()).isEqualTo("version String; price Float64; comma String; float Float64");
        assertThat(file.findings()).contains("2999.10");
    }

    @Test
    void aLongColumnOfPricesWithABareZeroIsOfNumbers() {
        String prices = IntStream.range(1, 5000)
                .mapToObj(cents -> BigDecimal.valueOf(cents, 2) + "\n")
                .collect(Collectors.joining("", "price\n", ""));
        assertThat(LoadedFile.of(prices + "0\n", "").columns()).isEqualTo("price Float64");
        assertThat(LoadedFile.of(prices + "49\n", "").columns()).isEqualTo("price String");
    }

    @Test
    void guessedTypesKeepDifferentCellsApartAndKeepTheirZeros() {
        List<List<String>> parts = List.of(List.of("", "-", "+", "0"), List.of("1", "10", "0", "9007199254740993"),
                List.of("", ".1", ".10", ".0", ".25", ".10000000000000001"), List.of("", "E1", "e+1", "e-1"));
        long first = Long.getLong("seed", 1);
        int numeric = 0;
        for (long seed = first; seed < first + Integer.getInteger("rounds", 400); seed++) {
            Random random = new Random(seed);
            List<String> cells = Stream.generate(() -> parts.stream()
                    .map(choices -> choices.get(random.nextBoolean() ? 0 : random.nextInt(choices.size())))
                    .collect(Collectors.joining()))
                    .filter(cell -> !cell.matches("-0(\\.0)?([eE].*)?")) // the sign of zero makes no other value
                    .limit(3)
                    .distinct()
                    .toList();
            LoadedFile file = LoadedFile.of("a\n" + String.join("\n", cells), "", "decimal=point");
            List<String> stored = List.of(file.cells().split("\\|", -1));
            String what = "-Dseed=" + seed + ": " + cells + " as " + file.columns();
            assertThat(stored).as(what).hasSameSizeAs(cells).doesNotHaveDuplicates();
            assertThat(cells).as(what).filteredOn(cell -> cell.matches("(\\+|0\\d).*")).isSubsetOf(stored);
            numeric += file.columns().endsWith("String") ? 0 : 1;
        }
        assertThat(numeric).isPositive();
    }

    @Test
    void readsTheAccountingZero() {
        Map.of("$1.50", List.of("$-", " $ -   ", "$–", "$     -"), "1,50 €", List.of("- €", "-   €", "-,-- €"),
                "CHF   1.50", List.of("CHF -.-"))
                .forEach((amount, zeros) -> zeros.forEach(zero -> {
                    for (String table : List.of("", "n UInt8; a Decimal(9, 2)")) {
                        assertThat(LoadedFile.of("n;a\n1;" + zero + "\n2;" + amount + "\n", table).cells())
                                .isEqualTo("1,0|2,1.5");
                    }
                }));
    }

    @Test
    void readsATextThatIsWrittenAsAFormula() {
        String text = "a,b,c\n=\"00123\",=\"5\",=\"x,y\"\n\"=\"\"00456\"\"\",=\"6\",\"=\"\"a\"\"&\"\"b\"\"\"\n";
        LoadedFile file = LoadedFile.of(text, "");
        assertThat(file.columns()).isEqualTo("a String; b String; c String");
        assertThat(file.cells()).isEqualTo("00123,5,x,y|00456,6,=\\a\\&\\b\\");
        assertThat(LoadedFile.of(text, "b UInt8").cells()).isEqualTo("5|6");
    }

    @Test
    void guessesNoDatesInObjects() {
        assertThat(LoadedFile.of("{\"o\":{\"a\":\"3 Apr 2026\"}}", "").cells()).contains("3 Apr 2026");
        assertThat(LoadedFile.of("{\"o\":{\"a\":\"03/04/2026\"}}", "o JSON(a DateTime)", "date_order=mdy").cells())
                .contains("2026-03-04");
    }

    @Test
    void keepsAFirstRowThatLooksLikeUnitsOrTypes() {
        assertThat(LoadedFile.of("debit,credit\n(7.25),(3)\n1.5,2\n", "").cells()).isEqualTo("-7.25,-3|1.5,2");
        assertThat(LoadedFile.of("a,b\n-,(null)\n1,2\n", "").cells()).isEqualTo("null,null|1,2");
        assertThat(LoadedFile.of("format\nJSON\nXML\n", "").cells()).isEqualTo("JSON|XML");
        assertThat(LoadedFile.of("n\nUInt8\n1\n", "").cells()).isEqualTo("1");
    }

    @Test
    void keepsTheQuotedEmptyCellOfASingleColumn() {
        assertThat(LoadedFile.of("n\n1\n\"\"\n\n2\n", "").cells()).isEqualTo("1|null|2");
    }

    @Test
    void doesNotTakeTotalsForARowInSilence() {
        for (String last : List.of("Total,-,3", "Total général,,3", "Subtotal,,3", "Gesamtsumme,2 Posten,3")) {
            asks("a,b,c\nx,y,1\nz,w,2\n" + last + "\n", "last_row", "Line 4", "skip", "x,y,1|z,w,2");
        }
        assertThat(LoadedFile.of("a,b\nx,1\nSummer,2\n", "").cells()).isEqualTo("x,1|Summer,2");
        assertThat(LoadedFile.of("a,b\nx,1\nTotal,1\nPage 1\n", "", "last_row=skip").findings())
                .contains("Line 3: 'Total,1' may be totals");
    }

    @Test
    void makesNoFloatOfWhatItWouldRound() {
        LoadedFile file = LoadedFile.of("""
                ether;euro;id;shortest;printed
                1.123456789012345678;1,123456789012345678;9007199254740993;0.30000000000000004;0.10000000000000001
                2;2;NaN;0.00012345678901234567;1.234567890123456789e-05
                """, "");
        assertThat(file.columns()).isEqualTo(
                "ether Decimal(38, 18); euro Decimal(38, 18); id String; shortest Float64; printed Float64");
        assertThat(file.cells()).startsWith("1.123456789012345678,1.123456789012345678,9007199254740993,");
    }

    @Test
    void readsRarerSpellings() {
        Map.of("a,b\r\n1,\"x\ry\"\n2,z\r3,\u0000", "1,x\\ry|2,z|3,\\u0000",
                "a,b\n−1,1.2E+03\n2,-inf\n", "-1,1200|2,-inf",
                "a;b\n\"12,34,567.5\";1'234.50\n", "1234567.5,1234.5",
                "a,a,\n1,2,3\n", "1,2,3",
                "id,b\n18446744073709551616,9007199254740993\n", "18446744073709551616,9007199254740993",
                "a,b\n1,東京 서울 e\u0301 😀\n2,<b>\t#fff **x**\n", "1,東京 서울 e\u0301 😀|2,<b>\\t#fff **x**",
                "```json\n{\"a\":\"\\u00e9\",\"b\":1}\n{\"b\":2,\"a\":\"NA\"}\n```\n", "é,1|NA,2")
                .forEach((text, cells) -> assertThat(LoadedFile.of(text, "").cells()).isEqualTo(cells));
        assertThat(LoadedFile.of("{\"a\":\"12\"}", "a UInt8").cells()).isEqualTo("12");
        assertThat(LoadedFile.of("[1] x,2\n", "", "separator=comma").cells()).isEqualTo("1 x,2");
        assertThat(LoadedFile.of("", "a UInt8").rows()).isEmpty();
        assertThat(LoadedFile.of("a,b\n", "a UInt8; b UInt8").rows()).isEmpty();
        refuses("", "", "The file is empty");
    }

    @Test
    void readsJsonAsPeopleLeaveIt() {
        LoadedFile file = LoadedFile.of("""
                // exported
                [{"id": "007", "n": 1.234, "tags": ["a"], "o": {"k": 1}},
                 {"late": true, "n": NaN, "id": "", "tags": [],},
                 {"n": "n/a"}]
                """, "");
        assertThat(file.columns())
                .isEqualTo("id String; n Nullable(Float64); tags Array(String); o JSON; late Nullable(Bool)");
        assertThat(file.rows()).hasSize(3).first().isEqualTo("[\"007\",\"1.234\",\"['a']\",\"{\\\"k\\\":1}\",null]");
    }

    @Test
    void matchesColumnsByNameOrElseByOrder() {
        String table = "order_id UInt8; name Nullable(String); at DateTime64(3)";
        LoadedFile named = LoadedFile.of("Remark,NAME,Order ID\nx,NULL,１２\ny,,12.0\n", table);
        assertThat(named.columns()).isEqualTo("name Nullable(String); order_id UInt8");
        assertThat(named.rows()).containsExactly("[\"NULL\",\"12\"]", "[null,\"12\"]");
        assertThat(named.findings()).contains("not loaded, value='Remark'", "missing, value='at'");
        assertThat(LoadedFile.of("1\ta\\\\b\t1700000000\n2\t\\N\t1700000000123\n", table).cells())
                .isEqualTo("1,a\\\\b,2023-11-14 22:13:20.000|2,null,2023-11-14 22:13:20.123");
    }

    @Test
    void leavesOutTheHeadersOfJoinedFilesWithByteOrderMarks() {
        for (String header : List.of("\uFEFFa,b\r\n", "\uFEFF\"a\",\"b\"\r\n")) {
            LoadedFile file = LoadedFile.of(header + "1,x\r\n" + header + "2,y\r\n", "a String; b String");
            assertThat(file.cells()).isEqualTo("1,x|2,y");
            assertThat(file.findings()).contains("repeated header");
        }
    }

    @Test
    void hasNoRowsIfAllLinesAreSkipped() {
        assertThat(LoadedFile.of("x,y\n", "a UInt8; b UInt8", "skip_lines=1").rows()).isEmpty();
        assertThat(LoadedFile.of("sep=;\n", "a UInt8; b UInt8").rows()).isEmpty();
    }

    @Test
    void asksAboutANumberWithMuchPadding() {
        asks("a;b\nx;\"1.234" + " ".repeat(100) + "\"\n", "decimal", "'1.234'", "comma", "x,1234");
    }

    @Test
    void choosesTypesForHugeExponentsAndLongNumbersInArrays() {
        assertThat(LoadedFile.of("n\n1e100\n2\n", "").cells()).isEqualTo("1e100|2");
        assertThat(LoadedFile
                .of("{\"a\":[9007199254740993,0.5],\"b\":[1.123456789012345678],\"c\":[0.30000000000000004,1],"
                        + "\"d\":[9007199254740993]}", "")
                .columns()).isEqualTo("a String; b String; c Array(Float64); d Array(Int64)");
    }

    @Test
    void makesNoInfinityOrZeroOfANumber() {
        assertThat(LoadedFile.of("a,b,c\n1e999,-1e-999,1e+308\n1.5,2,0e5\n", "").columns())
                .isEqualTo("a String; b String; c Float64");
        assertThat(LoadedFile.of("{\"a\":1e999,\"b\":[1e999],\"c\":[1e-999],\"d\":[1e9,0e1]}", "").columns())
                .isEqualTo("a String; b String; c String; d Array(Float64)");
        refuses("n\n1\n-1e999\n", "n Nullable(Float64)", "Line 3, column n: '-1e999' is no value of type Float64");
        refuses("n\n1e39\n", "n Float32", "Line 2, column n: '1e39'");
        refuses("n\n" + "9".repeat(39) + "\n", "n Float32", "Line 2, column n");
        assertThat(LoadedFile.of("n\n3e38\ninf\n", "n Float32").cells()).isEqualTo("3e38|inf");
    }

    @Test
    void takesNoJsonArrayForAHeader() {
        for (String text : List.of("[[1,2],[3,4]]", "\uFEFF[\n [\"a\", 1],\n [\"b\", 2]\n]\n", "[[null,-1],[3,4]]")) {
            refuses(text, "", "may be rows or columns");
        }
        for (String text : List.of("// rows\n[1,2]\n[3,4]\n", "```json\n[[1,2],[3,4]]\n```\n", "[1,2,]\n[3,4,]\n")) {
            refuses(text, "", "looks like JSON arrays");
        }
        assertThat(LoadedFile.of("[1,2]\t[3]\n[4]\t[5]\n", "").rows()).hasSize(2);
        assertThat(LoadedFile.of("[[1,2],[3,4]]", "", "format=JSONCompactColumns").cells()).isEqualTo("1,3|2,4");
        assertThat(LoadedFile.of("[-1,2]\n[3,4]\n", "").cells()).isEqualTo("-1,2|3,4");
        assertThat(LoadedFile.of("\uFEFF[null,true]\n[3,false]\n", "").cells()).isEqualTo("null,true|3,false");
        assertThat(LoadedFile.of("[[page]],[nullable]\n1,2\n", "").cells()).isEqualTo("1,2");
    }

    @Test
    void doesNotTakeHoursForMinutes() {
        refuses("t\n09:30:00\n10:15\n", "t Nullable(Time)", "Line 3, column t: '10:15' may be hours and minutes");
        assertThat(LoadedFile.of("t\n10:15:00\n", "t Time").cells()).isEqualTo("10:15:00");
    }

    @Test
    void refusesTwoFieldsOfASchemaForOneColumn() {
        Schema schema = new Schema(List.of(new Field("ID", NumberType.INT64), new Field("id", NumberType.INT64)));
        BlockEncoder avro = OutputFormats.encoder("Avro", schema, FormatSettings.defaults(ZoneOffset.UTC));
        ByteSink file = new ByteSink(64);
        avro.begin(file);
        assertThatThrownBy(() -> LoadedFile.of(file.copyBytes(), "id Int64"))
                .hasMessageContaining("both 'ID' and 'id' for the column id");
    }

    @Test
    void holdsFewRowsEvenIfEachChunkEndsWithOne() {
        byte[] chunk = "Shell,12\r\n".repeat(10).getBytes(StandardCharsets.UTF_8);
        DelimitedRecords records = new DelimitedRecords(() -> chunk, new DelimitedRecords.Dialect(',', '"', false));
        for (int row = 0; row < 1000; row++) {
            assertThat(records.next() && !records.isLast()).isTrue();
            assertThat(records.texts()).containsExactly("Shell", "12");
        }
        assertThat(records.bytes.length).isLessThan(4 * chunk.length);
    }

    @Test
    void unpacksAZipOfOneFile() throws IOException {
        assertThat(LoadedFile.of(zip("a.csv", "__MACOSX/._a.csv"), "").cells()).isEqualTo("1,2");
        assertThatThrownBy(() -> LoadedFile.of(zip("a.csv", "b.csv"), "")).hasMessageContaining("several files");
        assertThatThrownBy(() -> LoadedFile.of(zip("[Content_Types].xml"), "")).hasMessageContaining("as CSV");
    }

    private static byte[] zip(String... names) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            for (String name : names) {
                zip.putNextEntry(new ZipEntry(name));
                zip.write("a,b\n1,2\n".getBytes(StandardCharsets.UTF_8));
            }
        }
        return bytes.toByteArray();
    }
}
