package io.millrace.formats.infer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.InputFormats;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ExternalSchemas;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.RegisteredSchema;
import io.millrace.values.text.SchemaId;
import io.millrace.values.type.Schema;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Streams, messages and damaged input. Agreement with ClickHouse is recorded in {@code schema_inference.txt} of the module sql. */
class SchemaInferenceTest {
    private static final FormatSettings SETTINGS = FormatSettings.defaults(ZoneOffset.UTC)
            .with(FormatSetting.SCHEMA_INFERENCE_MAKE_COLUMNS_NULLABLE, "0");
    private static final List<RegisteredSchema> SCHEMAS = List.of(
            new RegisteredSchema("AVRO",
                    "{'type':'record','name':'R','fields':[{'name':'a','type':'int'}]}".replace('\'', '"'),
                    Map.of()),
            new RegisteredSchema("AVRO",
                    "{'type':'record','name':'R','fields':[{'name':'a','type':'long'},{'name':'b','type':['null','string']}]}"
                            .replace('\'', '"'),
                    Map.of()),
            new RegisteredSchema("PROTOBUF", "syntax = 'proto3'; message M { sint64 n = 1; }", Map.of()));

    private static final class ThreeSchemas implements ExternalSchemas, ExternalSchemas.Registry {
        @Override
        public Registry registry(FormatSettings settings) {
            return this;
        }

        @Override
        public RegisteredSchema fetch(SchemaId id) {
            return SCHEMAS.get(((SchemaId.Numbered) id).number());
        }

        @Override
        public int register(String subject, String type, String text) {
            throw new AssertionError("inference registers nothing");
        }

        @Override
        public String readFile(String path) {
            throw new AssertionError("no file is named");
        }
    }

    private static byte[] bytes(String text) {
        return text == null ? null : text.getBytes(StandardCharsets.ISO_8859_1);
    }

    private static List<byte[]> messages(String... texts) {
        return Stream.of(texts).map(SchemaInferenceTest::bytes).toList();
    }

    private static String text(Schema schema) {
        return schema.fields()
                .stream()
                .map(field -> field.name() + " " + field.type().text())
                .collect(Collectors.joining(", "));
    }

    @Test
    void leavesOutBrokenMessagesAndLetsTheMajorityDecide() {
        Schema found = SchemaInference.ofMessages("JSONEachRow", SETTINGS, "t",
                messages("{\"a\":[1],\"odd\":1}", "{\"a\":1}", null, "{\"half\":1,", "{\"a\":2.5}",
                        "{\"a\":3,\"b\":\"x\"}"));
        assertThat(text(found)).isEqualTo("a Float64, b String");
    }

    @Test
    void saysWhyNoMessageGivesColumns() {
        assertThatThrownBy(() -> SchemaInference.ofMessages("JSONEachRow", SETTINGS, "t", messages("oops", null)))
                .hasMessageContainingAll("None of the 2 messages", "oops", "schema_inference_hints");
    }

    @Test
    void detectsAndJoinsSchemasOfARegistry() {
        FormatSettings settings = SETTINGS.with(FormatSetting.FORMAT_AVRO_SCHEMA_REGISTRY_URL, "http://localhost")
                .withSchemas(new ThreeSchemas());
        List<byte[]> avro = messages("\0\0\0\0\0\2", "\0\0\0\0\1\2\0");
        List<byte[]> protobuf = messages("\0\0\0\0\2\0\b\1");
        assertThat(FormatDetection.ofMessages(settings, "t", avro).name()).isEqualTo("AvroConfluent");
        assertThat(FormatDetection.ofMessages(settings, "t", protobuf).name()).isEqualTo("ProtobufConfluent");
        assertThat(text(SchemaInference.ofMessages("AvroConfluent", settings, "t", avro)))
                .isEqualTo("a Int64, b Nullable(String)");
        assertThat(text(SchemaInference.ofMessages("ProtobufConfluent", settings, "t", protobuf)))
                .isEqualTo("n Int64");
        assertThatThrownBy(() -> FormatDetection.ofMessages(SETTINGS, "t", avro))
                .hasMessageContaining("format_avro_schema_registry_url");
    }

    private static DetectedFormat detected(String... messages) {
        return FormatDetection.ofMessages(SETTINGS, "t", messages(messages));
    }

    @Test
    void findsTheSeparatorOfMessages() {
        for (String separator : List.of(";", "|")) {
            for (String row : List.of("1;Tea;12,50", "Tea;12,50", "12,50;7,05", "1;a,b,c,d;5", "Berg, Ann;Oslo;NO",
                    "2026-03-04 05:06:07,123 ; INFO ; up, at last")) {
                assertThat(detected(row.replace(";", separator))).as(row)
                        .isEqualTo(new DetectedFormat("CSV", 0, Map.of("format_csv_delimiter", separator)));
            }
        }
        assertThat(List.of("1,Tea,a;b", "5,x|y|z|w", "Ann Berg,Oslo", "The Old Man,1952", "2026-03-04 05:06:07,123,x",
                "\"a;b\",c", "INFO,a b c d", "2026-03-04 05:06:07 +0000 UTC,5"))
                .allSatisfy(row -> assertThat(detected(row)).isEqualTo(new DetectedFormat("CSV", 0)));
    }

    @Test
    void doesNotCutLogLines() {
        assertThat(List.of("2026-03-04 05:06:07,123 started", "[INFO] got ids 1,2,3", "the disk is full, again",
                "Mar  4 05:06:07 host su: failed for 1,2",
                "10.0.0.1 - - [04/Mar/2026:05:06:07 +0000] \"GET /\" 200 5 \"Mozilla (X11; Linux) (KHTML, like)\""))
                .allSatisfy(line -> assertThat(detected(line, line).name()).isEqualTo("LineAsString"));
        assertThat(detected("1;Tea;12,50", "2;Jam;x;7,05").name()).isEqualTo("LineAsString");
    }

    @Test
    void findsTheHeaderOfEachMessage() {
        assertThat(detected("id,item\n1,a\n", "id,item\r\n2,b").name()).isEqualTo("CSVWithNames");
        assertThat(detected("from\tto\na\tb", "from\tto\nc\td").name()).isEqualTo("TSVWithNames");
        assertThat(detected("id;n\n1;2,5"))
                .isEqualTo(new DetectedFormat("CSVWithNames", 0, Map.of("format_csv_delimiter", ";")));
        assertThat(detected(",n\n0,2", ",n\n1,3"))
                .isEqualTo(new DetectedFormat("CSV", 0, Map.of("input_format_csv_skip_first_lines", "1")));
        assertThat(List.of(detected("a,b", "a,b"), detected("a,b\nc,d", "e,f\ng,h"), detected("a,1\nb,2", "a,1\nc,3")))
                .containsOnly(new DetectedFormat("CSV", 0));
    }

    @Test
    void anEmptyKeyIsStillJson() {
        assertThat(detected("{\"\":0,\"a\":{\"\":1,\"b\":2}}").name()).isEqualTo("JSONEachRow");
    }

    @Test
    void detectsTheFormatOfMostMessages() {
        Map.of(messages("{\"a\":{\"b\":1}}", "oops", null, "{\"a\":1}"), new DetectedFormat("JSONEachRow", 0),
                messages("\0\0\0\0\7{\"a\":1}"), new DetectedFormat("JSONEachRow", 5),
                messages("1,a", "2,b"), new DetectedFormat("CSV", 0),
                messages("1\ta,b,c", "2\tb"), new DetectedFormat("TSV", 0),
                messages("well, yes", "no, no, no", "a, b, c, d"), new DetectedFormat("LineAsString", 0),
                messages("\3\4\5"), new DetectedFormat("RawBLOB", 0))
                .forEach((messages, format) -> assertThat(FormatDetection.ofMessages(SETTINGS, "t", messages))
                        .isEqualTo(format));
    }

    @Test
    void detectsByNameAndByAHeadThatEndsAnywhere() {
        assertThat(FormatDetection.ofFileName("a.b/events.NDJSON.gz")).contains("JSONEachRow");
        assertThat(FormatDetection.ofFileName("x.parquet")).contains("Parquet");
        assertThat(FormatDetection.ofFileName("a.csv/csv")).isEmpty();
        Map.of("JSONEachRow", "{\"a\":false,\"b\":\"some text\"}\n", "CSV", "1,\"some text\",2\n")
                .forEach((format, row) -> {
                    for (int cut = 0; cut < row.length(); cut++) {
                        assertThat(FormatDetection.ofContent(SETTINGS, bytes(row.repeat(3) + row.substring(0, cut)),
                                false))
                                .as("cut at %d", cut)
                                .isEqualTo(format);
                    }
                });
    }

    @Test
    void readsAStreamUpToTheLimitOfRowsAndNoFurther() throws IOException {
        String row = "1,\"" + "x".repeat(1000) + "\"\n";
        InputStream stream = new ByteArrayInputStream(bytes(row.repeat(1999) + "1.5,x\n" + ("y" + row).repeat(4000)));
        FormatSettings settings = SETTINGS.with(FormatSetting.INPUT_FORMAT_MAX_ROWS_TO_READ_FOR_SCHEMA_INFERENCE,
                "2000");
        assertThat(text(SchemaInference.ofStream("CSV", settings, stream))).isEqualTo("c1 Float64, c2 String");
        assertThat(stream.available()).isPositive();
    }

    @Test
    void damagedInputGivesColumnsOrAnErrorOfTheUser() {
        Random random = new Random(1);
        List<String> seeds = List.of("{\"a\":[1,{\"b\":null}],\"c\":\"2024-03-05\"}", "a,\"b\"\n1,\"[1]\"\n",
                "a=1\tb={'k':(1,2)}\n",
                "(1,['a'])", "[[1],[2]]", "\f\0\0\0\20a\0\1\0\0\0\0", "\1\1\1a\4Int8\1", "\222\1\201\241k\300");
        FormatSettings settings = SETTINGS.with(FormatSetting.INPUT_FORMAT_MSGPACK_NUMBER_OF_COLUMNS, "1");
        int inferred = 0;
        for (int round = 0; round < 200; round++) {
            byte[] data = bytes(seeds.get(round % seeds.size()));
            data[random.nextInt(data.length)] = random.nextBoolean() ? (byte) random.nextInt()
                    : data[random.nextInt(data.length)];
            int end = random.nextBoolean() ? data.length : random.nextInt(data.length);
            for (String format : InputFormats.names()) {
                try {
                    inferred += SchemaInference.ofBytes(format, settings, data, 0, end).size();
                } catch (UserException e) {
                    assertThat(e.code()).as(format)
                            .isEqualTo(format.matches("Template.*|RowBinary(WithNames|WithDefaults)?")
                                    ? ErrorCode.BAD_ARGUMENTS
                                    : ErrorCode.CANNOT_EXTRACT_TABLE_STRUCTURE);
                }
            }
        }
        assertThat(inferred).isGreaterThan(1000);
    }

    @Test
    void refusesMoreColumnsAndKeysThanATableCanUse() {
        String keys = IntStream.rangeClosed(0, GuessMerger.MAX_KEYS)
                .mapToObj(i -> "\"" + i + "\":1")
                .collect(Collectors.joining(",", "{\"a\":{", "}}"));
        assertThatThrownBy(() -> infer("JSONEachRow", keys)).hasMessageContaining("more than 10000 different keys");
        assertThatThrownBy(() -> infer("CSV", ",".repeat(FoundColumns.MAX_COLUMNS)))
                .hasMessageContaining("more than 100000 columns");
        assertThatThrownBy(() -> infer("JSONEachRow", "{\"a\":" + "[".repeat(100_000)))
                .hasMessageContaining("128 levels");
    }

    @Test
    void aHugeValueCountsAsMemoryOfTheStatement() {
        String huge = "{\"b\":1,\"a\":[" + "1,".repeat(100_000) + "1]}";
        assertAll(() -> lacksMemory(() -> infer("JSONEachRow", huge)),
                () -> lacksMemory(() -> FormatDetection.ofContent(SETTINGS, bytes(huge), true)),
                () -> lacksMemory(
                        () -> SchemaInference.ofMessages("JSONEachRow", SETTINGS, "t", messages("{\"b\":1}", huge))));
    }

    private static void lacksMemory(Callable<?> look) {
        try (Allowance small = new Allowance(new MemoryBudget(Long.MAX_VALUE), 4 << 20, 0, false)) {
            assertThatThrownBy(() -> small.during(look::call)).isInstanceOfSatisfying(UserException.class,
                    e -> assertThat(e.code()).isEqualTo(ErrorCode.MEMORY_LIMIT_EXCEEDED));
        }
    }

    @Test
    void findsTheLineEndsThatTheReadersFind() throws IOException {
        for (String format : List.of("CSV", "CSVWithNames", "TSV", "TSVWithNames", "TSVRaw")) {
            for (String lineEnd : List.of("\r\n", "\r")) {
                String data = "a,b|1,2||3,4|".replace("|", lineEnd).replace(",", format.startsWith("T") ? "\t" : ",");
                Schema schema = infer(format, data);
                assertThat(text(schema)).as(format + " " + data).isEqualTo("a Int64, b Int64");
                assertThat(InputFormats.decoder(format, schema, SETTINGS)
                        .decode(bytes(data), 0, data.length(), new BlockBuilder(schema, 2))).isEqualTo(2);
            }
        }
        assertThat(text(infer("TSV", "1\t2\n3\t4\r\n"))).isEqualTo("c1 Int64, c2 String");
    }

    private static Schema infer(String format, String text) throws IOException {
        return SchemaInference.ofStream(format, SETTINGS, new ByteArrayInputStream(bytes(text)));
    }
}
