package io.millrace.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.input.RowDecoder;
import io.millrace.formats.unknown.UnknownField;
import io.millrace.formats.unknown.UnknownFields;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UnknownFieldsTest {
    /** Drives a decoder as a consumer does. Messages may be written with single quotes. */
    private static final class Reading {
        private final UnknownFields unknown;
        private final RowDecoder decoder;
        private final BlockBuilder rows;
        private long offset;

        Reading(String format, String columns, FormatSettings settings, UnknownFields unknown) {
            Schema schema = Golden.schema(columns);
            this.unknown = unknown;
            this.decoder = InputFormats.decoder(format, schema, settings);
            this.rows = new BlockBuilder(schema, 1);
            assertThat(decoder.tellUnknownFields(unknown)).isTrue();
        }

        static Reading ofJson(String columns, UnknownFields unknown) {
            return new Reading("JSONEachRow", columns, Golden.DEFAULTS, unknown);
        }

        Reading read(String... messages) {
            Stream.of(messages).forEach(message -> add(message.replace('\'', '"').getBytes(StandardCharsets.UTF_8)));
            return this;
        }

        /** False if it is broken. */
        boolean add(byte[] message) {
            int before = rows.rowCount();
            UnknownField.Origin origin = new UnknownField.Origin("topic", 0, offset++, -1);
            unknown.beginMessage();
            try {
                decoder.decode(message, 0, message.length, rows);
                unknown.place(origin);
                return true;
            } catch (UserException e) {
                rows.truncate(before);
                unknown.forgetMessage();
                return false;
            }
        }

        List<String> fields() {
            return unknown.take()
                    .stream()
                    .map(field -> "%s %d@%d %s %s"
                            .formatted(field.name(), field.messages(), field.first().offset(), field.example(),
                                    field.type())
                            .strip())
                    .toList();
        }

        String rows() {
            return Golden.tsv(rows.build()).strip();
        }
    }

    private static UnknownFields adding() {
        return new UnknownFields(true, UnknownFields.NO_COLUMN);
    }

    @Test
    void aMessageCountsOnceAndABrokenOneNotAtAll() {
        Reading reading = Reading.ofJson("id UInt8", new UnknownFields())
                .read("{'ID':1}", "{'a':null,'id':2}", "{'a':'broken','b':1,'id':'x'}", "{'a':1,'a':2}{'a':3}",
                        "{'a':'s'}");
        assertThat(reading.fields()).containsExactly("a 3@1 1 Nullable(Int64)");
        assertThat(reading.read("{'a':true}", "{'a':true}").fields()).containsExactly("a 2@5 true Nullable(Bool)");
    }

    @Test
    void countsAgreeWithAPlainCountOfRandomMessages() {
        long seed = 31;
        Random random = new Random(seed);
        List<String> values = List.of("null", "[]", "1", "-2.5", "'s'", "[1,null]", "{'k':[{}]}", "true");
        for (UnknownFields unknown : List.of(new UnknownFields(), adding(), new UnknownFields(true, 1))) {
            Reading reading = Reading.ofJson("id UInt8, rest String", unknown);
            for (int block = 0; block < 50; block++) {
                Map<String, Long> expected = new HashMap<>();
                for (int message = random.nextInt(20); message > 0; message--) {
                    List<String> names = random.ints(random.nextInt(5), 0, 6).mapToObj(i -> "f" + i).toList();
                    boolean isBroken = random.nextInt(5) == 0;
                    String members = names.stream()
                            .map(name -> "'" + name + "':" + values.get(random.nextInt(values.size())) + ",")
                            .collect(Collectors.joining());
                    reading.read(("{" + members + (isBroken ? "'id':'x'}" : "'id':1}")).repeat(1 + random.nextInt(2)));
                    names.stream()
                            .distinct()
                            .filter(_ -> !isBroken)
                            .forEach(name -> expected.merge(name, 1L, Long::sum));
                }
                assertThat(
                        unknown.take().stream().collect(Collectors.toMap(UnknownField::name, UnknownField::messages)))
                        .as("seed %d", seed)
                        .isEqualTo(expected);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            1;-2                      | Nullable(Int64)
            null;1;2.5;1e3            | Nullable(Float64)
            1;18446744073709551615    | Nullable(UInt64)
            -1;18446744073709551615   | Nullable(String)
            -9223372036854775808      | Nullable(Int64)
            18446744073709551616      | Nullable(String)
            '2026-01-01';7;false;{};[1] | Nullable(String)
            {'a':1};{};null           | JSON
            [];[ null , 1 ];[2.5];null | Array(Nullable(Float64))
            [['a]'],[]]               | Array(Array(Nullable(String)))
            [{'a':[1]},null]          | Array(JSON)
            [1,'a',{}]                | Array(Nullable(String))
            [];5                      | Nullable(String)
            [[],1]                    | Nullable(String)
            {};null;[]                | Nullable(String)
            [1,[2]]                   | Nullable(String)
            [[[[[[[[[1]]]]]]]]]       | Nullable(String)
            """)
    void aColumnOfTheTypeTakesAllValuesOfTheBlock(String values, String type) {
        String[] messages = Stream.of(values.split(";", -1)).map(value -> "{'x':" + value + "}").toArray(String[]::new);
        Reading reading = Reading.ofJson("id UInt8", adding()).read(messages);
        assertThat(reading.unknown.take()).extracting(UnknownField::type).containsExactly(type);
        assertThat(Reading.ofJson("x " + type, adding()).read(messages).rows.rowCount()).isEqualTo(messages.length);
    }

    @Test
    void noRandomValueIsBrokenByTheTypeThatItsBlockChose() {
        long seed = 5;
        Random random = new Random(seed);
        for (int i = 0; i < 500; i++) {
            String[] messages = Stream.generate(() -> "{'x':" + randomValue(random) + "}")
                    .limit(1 + random.nextInt(3))
                    .toArray(String[]::new);
            String type = Reading.ofJson("id UInt8", adding()).read(messages).unknown.take().getFirst().type();
            if (!type.isEmpty()) {
                assertThat(Reading.ofJson("x " + type, adding()).read(messages).rows.rowCount())
                        .as("seed %d: %s of %s", seed, type, List.of(messages))
                        .isEqualTo(messages.length);
            }
        }
    }

    private static String randomValue(Random random) {
        List<String> values = List.of("null", "[]", "1", "-1", "2.5", "18446744073709551615", "true", "''", "{'k':1}");
        return random.nextInt(3) > 0 ? values.get(random.nextInt(values.size()))
                : Stream.generate(() -> randomValue(random))
                        .limit(random.nextInt(3))
                        .collect(Collectors.joining(",", "[", "]"));
    }

    @Test
    void aFieldThatDiffersFromAnotherOnlyInLetterCaseIsNew() {
        String[] messages = {"{'e':'trade','E':1}", "{'E':2,'e':'quote'}", "{'E':'alone'}", "{'E':'one','E':'two'}"};
        assertThat(Reading.ofJson("e String", new UnknownFields()).read(messages).fields())
                .containsExactly("E 2@0 1 Nullable(Int64)");
        assertThat(Reading.ofJson("e String, rest String", new UnknownFields(false, 1)).read(messages).rows())
                .isEqualTo("trade\t{'E':1}\nquote\t{'E':2}\nalone\t{}\none\t{}".replace('\'', '"'));
    }

    @Test
    void aThirdSpellingOfTwoAddedColumnsIsNewAndNotBroken() {
        assertThat(Reading.ofJson("city String, City String", adding()).read("{'CITY':1}").fields())
                .containsExactly("CITY 1@0 1 Nullable(Int64)");
        assertThat(Reading.ofJson("city String, City String", new UnknownFields()).read("{'CITY':1}").rows.rowCount())
                .isZero();
    }

    @Test
    void aFloodOfNamesIsBoundedAndHidesNoFieldThatCanBeAColumn() {
        for (UnknownFields unknown : List.of(new UnknownFields(), adding())) {
            Reading reading = Reading.ofJson("id UInt8", unknown)
                    .read("{'" + "é".repeat(5000) + "':'" + "é".repeat(5000) + "'}");
            IntStream.range(0, 5000).forEach(i -> reading.read("{'n" + i + "':null,'odd." + i + "':1}"));
            List<UnknownField> fields = reading.read("{'late':null}", "{'late':1}").unknown.take();
            assertThat(fields).hasSizeLessThanOrEqualTo(UnknownFields.MAX_NAMES + 2)
                    .extracting(UnknownField::name)
                    .contains("é".repeat(64) + "…", UnknownField.OTHERS);
            assertThat(fields.getFirst().example()).isEqualTo('"' + "é".repeat(127) + "…");
        }
        Reading reading = Reading.ofJson("id UInt8", adding());
        IntStream.range(0, 1010).forEach(i -> reading.read("{'n" + i + "':null}"));
        assertThat(reading.read("{'n1005':1}").unknown.take()).extracting(UnknownField::name, UnknownField::type)
                .contains(tuple("n1005", "Nullable(Int64)"));
    }

    @Test
    void theShortWayToSkipEndsWhereTheLongOneDoes() {
        long seed = 7;
        Random random = new Random(seed);
        List<String> pieces = List.of("0", "19", "123456", ",", ",", "\"", "\\", "null", "nul", ".", "e", "-", ":", "/",
                "é", " ", "}", "true", "tru", "false", "fals", "+", "1766000000000", "12345678", "1.5", "[",
                "E", "-7", "[]", "]");
        for (int i = 0; i < 20_000; i++) {
            String text = random.ints(16, 0, pieces.size()).mapToObj(pieces::get).collect(Collectors.joining());
            byte[] b = text.getBytes(StandardCharsets.UTF_8);
            int end = random.nextInt(b.length + 1);
            int from = random.nextInt(Math.min(2, end + 1));
            int depth = random.nextInt(-1, 9);
            assertThat(endOrError(() -> JsonScan.skipField(b, from, end, depth)))
                    .as("seed %d: %s from %d to %d", seed, text, from, end)
                    .isEqualTo(endOrError(() -> JsonScan.skipValue(b, from, end, "", depth)));
        }
    }

    private static String endOrError(Supplier<Integer> skip) {
        try {
            return skip.get().toString();
        } catch (ParseFailure e) {
            return e.code() + " at " + e.position();
        }
    }

    @Test
    void keptFieldsAreOneObjectForEachRow() {
        String[] messages = {"{'id':1}{'a\\'':[1, 2],'id':2,'rest':3,'a\\'':4,'n':null}", "{'z':1,'id':'x'}",
            "{'b':{'c':1}}"};
        assertThat(Reading.ofJson("rest String, id UInt8", new UnknownFields(false, 0)).read(messages).rows())
                .isEqualTo("{}\t1\n{'a\\\\'':[1, 2],'rest':3,'n':null}\t2\n{'b':{'c':1}}\t0".replace('\'', '"'));
    }

    @Test
    void membersThatATupleLacksAreCountedAndKeptByTheirPaths() {
        String columns = "rest String, p Tuple(a Tuple(id UInt8), b Tuple(id UInt8))";
        String[] messages = {"{'top':1,'p':{'a':null,'b':{'x':1}}}", "{'p':{'a':{'broken':1,'id':'x'}}}",
            "{'p':{'op':2,'a':{'\\u0065':'\\n','id':1,'e':3,'o':{'k':1}}}}", "{'p':{'a':{'e':4}}}{'p':{'a':{'e':5}}}"};
        assertThat(Reading.ofJson(columns, new UnknownFields()).read(messages).unknown.take())
                .extracting(field -> field.name() + " " + field.messages() + "@" + field.first().offset())
                .containsExactly("top 1@0", "p.b.x 1@0", "p.op 1@2", "p.a.e 2@2", "p.a.o 1@2");
        assertThat(Reading.ofJson(columns, new UnknownFields(false, 0)).read(messages[0]).rows())
                .startsWith("{'top':1,'p.b.x':1}".replace('\'', '"'));
        Reading within = Reading.ofJson(columns, new UnknownFields(false, 0, "p.a")).read(messages);
        assertThat(within.fields()).containsExactly("p.a.e 2@2 \"\\n\" Nullable(String)", "p.a.o 1@2 {\"k\":1} JSON");
        assertThat(within.rows().lines().map(row -> row.split("\t", -1)[0].replace('"', '\'')))
                .containsExactly("{}", "{'e':'\\\\n','o':{'k':1}}", "{'e':4}", "{'e':5}");
    }

    @Test
    void aFloodOfMembersIsBoundedAndAllAreKept() {
        Reading reading = Reading.ofJson("rest String, t Tuple(id UInt8)", new UnknownFields(false, 0, "t"));
        IntStream.range(0, 1500).forEach(i -> reading.read("{'t':{'n" + i + "':1,'same':2}}"));
        assertThat(reading.unknown.take()).hasSize(UnknownFields.MAX_NAMES + 1)
                .extracting(UnknownField::name, UnknownField::messages)
                .contains(tuple("t.same", 1500L), tuple(UnknownField.OTHERS, 501L));
        assertThat(reading.rows()).endsWith("{\"n1499\":1,\"same\":2}\t(0)");
    }

    @Test
    void avroFieldsHaveTheTypesOfTheirSchema() {
        String schema = """
                {'type':'record','name':'r','fields':[{'name':'id','type':'int'},
                {'name':'s','type':['null','string']},
                {'name':'t','type':{'type':'long','logicalType':'timestamp-millis'}},
                {'name':'d','type':{'type':'bytes','logicalType':'decimal','precision':5,'scale':2}},
                {'name':'p','type':['null',{'type':'record','name':'p','fields':[{'name':'e','type':{'type':'enum','name':'e','symbols':['A']}},
                    {'name':'m','type':{'type':'map','values':{'type':'array','items':'boolean'}}}]}]},
                {'name':'self','type':['null','r']}]}""";
        byte[] full = AvroData.container(schema, "null", 1,
                AvroData.hex("02" + "020261" + "04" + "027b" + "020002026b02010000" + "00"), 2);
        byte[] sparse = AvroData.container(schema, "null", 1, AvroData.hex("04" + "00" + "06" + "0201" + "00" + "00"),
                1);
        Reading reading = new Reading("Avro", "id Int32, rest String", Golden.DEFAULTS, new UnknownFields(false, 1));
        assertThat(List.of(reading.add(full), reading.add(Arrays.copyOf(full, full.length - 1)), reading.add(sparse)))
                .containsExactly(true, false, true);
        List<UnknownField> fields = reading.unknown.take();
        assertThat(fields).extracting(UnknownField::name, UnknownField::messages, UnknownField::type)
                .containsExactly(tuple("s", 2L, "Nullable(String)"), tuple("t", 2L, "Nullable(DateTime64(3))"),
                        tuple("d", 2L, "Nullable(Decimal(38, 2))"),
                        tuple("p", 2L, "Tuple(`e` String, `m` Map(String, Array(Bool)))"), tuple("self", 2L, ""));
        assertThat(reading.rows()).isEqualTo(
                ("1\t{'s':'a','t':2,'d':1.23,'p':{'e':'A','m':{'k':[true]}}}\n".repeat(2) + "2\t{'t':3,'d':0.01}")
                        .replace('\'', '"'));

        Reading added = new Reading("Avro",
                fields.stream()
                        .limit(4)
                        .map(field -> field.name() + " " + field.type())
                        .collect(Collectors.joining(", ")),
                Golden.DEFAULTS, adding());
        assertThat(List.of(added.add(full), added.add(sparse))).containsOnly(true);
    }
}
