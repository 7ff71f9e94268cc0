package io.millrace.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.input.RowDecoder;
import io.millrace.formats.input.StreamDecoder;
import io.millrace.formats.protobuf.ShownProto;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ExternalSchemas;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.RegisteredSchema;
import io.millrace.values.text.SchemaId;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where schemas come from, and what Millrace reads beyond ClickHouse. */
final class ProtobufSchemasTest {
    private static final Schema COLUMNS = Golden.schema("id UInt8, name String");
    private static final String PROTO3 = "syntax = 'proto3'; ";

    private static final class FakeSchemas implements ExternalSchemas, ExternalSchemas.Registry {
        final Map<String, String> files = new HashMap<>();
        final List<RegisteredSchema> registered = new ArrayList<>();
        long generation;
        int fetchCount;

        @Override
        public Registry registry(FormatSettings settings) {
            return this;
        }

        @Override
        public long generation() {
            return generation;
        }

        @Override
        public String readFile(String path) {
            if (!files.containsKey(path)) {
                throw new UserException(ErrorCode.FILE_DOESNT_EXIST, path + " is missing");
            }
            return files.get(path);
        }

        @Override
        public RegisteredSchema fetch(SchemaId named) {
            int id = AvroData.indexOf(named);
            fetchCount++;
            if (id >= registered.size()) {
                throw new DecoderUnavailableException("away", null);
            }
            return registered.get(id);
        }

        @Override
        public int register(String subject, String type, String text) {
            registered.add(new RegisteredSchema(type, text, Map.of()));
            return registered.size() - 1;
        }
    }

    private final FakeSchemas schemas = new FakeSchemas();
    private final FormatSettings settings = Golden.DEFAULTS.withSchemas(schemas);

    private static String read(RowDecoder decoder, String hex) {
        return Golden.tsv(BinaryFormatsTest.decode(decoder, COLUMNS, HexFormat.of().parseHex(hex)));
    }

    private FormatSettings inline(String text) {
        return settings.with("format_schema_source", "string").with("format_schema", PROTO3 + text);
    }

    @Test
    void aMissingOrWrongFileDelaysAndALoadedOneStaysUntilTheCacheIsDropped() {
        RowDecoder decoder = InputFormats.decoder("ProtobufSingle", COLUMNS,
                settings.with("format_schema", "v1.0/m:M"));
        assertThatThrownBy(() -> read(decoder, "0801")).isInstanceOf(DecoderUnavailableException.class)
                .hasMessageContaining("v1.0/m.proto");
        for (String wrong : List.of("", "message M {", "import 'gone.proto';", "message M { int32 other = 1; }")) {
            schemas.files.put("v1.0/m.proto", PROTO3 + wrong);
            assertThatThrownBy(() -> read(decoder, "0801")).isInstanceOf(DecoderUnavailableException.class);
        }
        schemas.files.put("v1.0/m.proto", PROTO3 + "message M { int32 id = 1; }");
        assertThat(read(decoder, "0801120161")).isEqualTo("1\t\n");
        schemas.files.put("v1.0/m.proto", PROTO3 + "message M { int32 id = 1; string name = 2; }");
        assertThat(read(decoder, "0801120161")).isEqualTo("1\t\n");
        schemas.generation++;
        assertThat(read(decoder, "0801120161")).isEqualTo("1\ta\n");
    }

    @Test
    void eachMessageIsReadWithTheTypeThatItsHeaderNames() {
        RowDecoder decoder = InputFormats.decoder("ProtobufConfluent", COLUMNS, settings);
        assertThatThrownBy(() -> read(decoder, "0000000000000801")).isInstanceOf(DecoderUnavailableException.class);
        schemas.registered.add(new RegisteredSchema("PROTOBUF",
                PROTO3 + "import 'e.proto'; message A { int32 id = 1; }"
                        + "message B { map<string, A> m = 1; message C { e.E name = 1; } }",
                Map.of("e.proto", PROTO3 + "package e; enum E { X = 0; Y = 1; }")));
        schemas.register("s", "AVRO", "{}");
        for (int i = 0; i < 3; i++) {
            assertThat(read(decoder, "0000000000" + "00" + "0801")).isEqualTo("1\t\n");
            assertThat(read(decoder, "0000000000" + "00")).isEqualTo("0\t\n");
            assertThat(read(decoder, "0000000000" + "040200" + "0801")).isEqualTo("0\tY\n");
            Map.of("00000000000204", "indexes [2]", "00000000000202", "None of the columns", "000000000100", "is AVRO",
                    "0801", "zero byte", "0000", "ends inside")
                    .forEach(
                            (hex, why) -> assertThatThrownBy(() -> read(decoder, hex)).isInstanceOf(UserException.class)
                                    .hasMessageContaining(why));
        }
        assertThat(schemas.fetchCount).isEqualTo(6);
    }

    @Test
    void writesTheHeaderOfTheSchemaThatItRegisters() {
        schemas.register("s", "AVRO", "{}");
        FormatSettings own = inline("message A {} message B { message C { int32 id = 2; } }")
                .with("format_schema_message_name", "B.C")
                .with("output_format_avro_confluent_subject", "s");
        String hex = HexFormat.of()
                .formatHex(BinaryFormatsTest.encode("ProtobufConfluent", BinaryFormatsTest.rows(COLUMNS, "7\tx"), own));
        assertThat(hex).isEqualTo("0000000001" + "040200" + "1007");
        assertThat(read(InputFormats.decoder("ProtobufConfluent", COLUMNS, own), hex)).isEqualTo("7\t\n");
        assertThat(schemas.fetchCount).isZero();
        assertThat(read(InputFormats.decoder("ProtobufConfluent", COLUMNS, settings), hex)).isEqualTo("7\t\n");
        assertThatThrownBy(
                () -> BinaryFormatsTest.encode("ProtobufSingle", BinaryFormatsTest.rows(COLUMNS, "7\tx\n8\ty"), own))
                .hasMessageContaining("only one row");
    }

    @Test
    void timestampsAndDurationsAreSecondsWithAFraction() {
        FormatSettings own = inline("import 'google/protobuf/timestamp.proto'; import 'google/protobuf/duration.proto';"
                + "message M { google.protobuf.Timestamp t = 1; google.protobuf.Duration d = 2; }");
        Schema times = Golden.schema("t Nullable(DateTime64(3)), d Decimal(18, 3)");
        String tsv = "1969-12-31 23:59:58.500\t-1.5\n\\N\t0\n1970-01-01 00:00:00.000\t2\n";
        byte[] bytes = BinaryFormatsTest.encode("Protobuf", BinaryFormatsTest.rows(times, tsv), own);
        assertThat(Golden.tsv(BinaryFormatsTest.decode("Protobuf", times, own, bytes))).isEqualTo(tsv);
        assertThat(Golden.tsv(BinaryFormatsTest.decode("Protobuf",
                Golden.schema("t Tuple(Int64, Int32), d Tuple(Int64, Int32)"), own, bytes)))
                .startsWith("(-2,500000000)\t(-1,-500000000)\n");
        assertThatThrownBy(() -> BinaryFormatsTest.decode("Protobuf", Golden.schema("t DateTime"), own, bytes))
                .hasMessageContaining("-2 s");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a UInt8 | int32 a = 1; | 0a0105 | ! 444
            a UInt8 | int32 a = 1; | 0d01000000 | ! 444
            a UInt8 | int32 a = 1; | 00 | ! 444
            a UInt8 | int32 a = 1; | 130801140802 | 2
            a String | string a = 1; | 0a01610a0162 | b
            a UInt8 | string a = 1; | 0a027a7a | ! 6
            a DateTime64(3) | int64 a = 1; | 08aeb683c1cc31 | ! 436
            a UUID | bytes a = 1; | 0a1000112233445566778899aabbccddeeff | 00112233-4455-6677-8899-aabbccddeeff
            a Array(UInt8) | repeated int32 a = 1; | 08010a000a020203 | [1,2,3]
            a Tuple(x UInt8, y UInt8) | M a = 1; int32 x = 2; int32 y = 3; | 0a0210010a021802 | (1,2)
            """)
    void readsMoreCarefullyThanClickHouse(String column, String fields, String hex, String expected) {
        assertThat(
                BinaryFormatsTest
                        .outcome(
                                () -> Golden
                                        .tsv(BinaryFormatsTest.decode("ProtobufSingle", Golden.schema(column),
                                                inline("message M {" + fields + "}"), HexFormat.of().parseHex(hex)))
                                        .strip()))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            n_value Nullable(Int64) | 0a00 | 0
            n_value Nullable(Int64) | 1800 | \\N
            n.value LowCardinality(Nullable(String)) | 0a00 | 0
            n Tuple(value Nullable(Int64)) | 0a00 | (0)
            n Tuple(value Nullable(Int64)) | 1800 | (NULL)
            all_value Array(Nullable(Int64)) | 120012020807 | [0,7]
            """)
    void aWrapperThatIsThereHoldsAValue(String column, String hex, String expected) {
        FormatSettings own = inline("import 'google/protobuf/wrappers.proto';"
                + "message M { google.protobuf.Int64Value n = 1; repeated google.protobuf.Int64Value all = 2; }")
                .with("input_format_protobuf_flatten_google_wrappers", "1")
                .with("output_format_protobuf_nullables_with_google_wrappers", "1");
        Schema schema = Golden.schema(column);
        Block rows = BinaryFormatsTest.decode("ProtobufSingle", schema, own, HexFormat.of().parseHex(hex));
        assertThat(Golden.tsv(rows)).isEqualTo(expected + "\n");
        assertThat(Golden.tsv(
                BinaryFormatsTest.decode("Protobuf", schema, own, BinaryFormatsTest.encode("Protobuf", rows, own))))
                .isEqualTo(expected + "\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            '' | 091a020804a201020805 | 040a020804
            message Envelope { repeated R r = 20; } | 0b0a020804a2010208051805 | 040a020804
            message Envelope { string from = 1; repeated R r = 2; } | 120a02080912020804220208091202080518010412020805 | 0412020804
            """)
    void theEnvelopeTellsWhichFieldsOfAListHoldRows(String envelope, String read, String written) {
        FormatSettings own = inline("message R { uint32 id = 1; }" + envelope);
        assertThat(read(InputFormats.decoder("ProtobufList", COLUMNS, own), read)).matches("4\t\n(5\t\n)+");
        assertThat(HexFormat.of()
                .formatHex(BinaryFormatsTest.encode("ProtobufList", BinaryFormatsTest.rows(COLUMNS, "4\t"), own)))
                .isEqualTo(written);
    }

    @Test
    void aStreamOfListsMayEndAfterAFieldThatHoldsNoRow() {
        FormatSettings own = inline(
                "message R { uint32 id = 1; } message Envelope { repeated R r = 2; int32 count = 3; }");
        byte[] list = HexFormat.of().parseHex("06" + "12020804" + "1801");
        StreamDecoder decoder = new StreamDecoder("ProtobufList", COLUMNS, own, StreamDecoder.Limits.DEFAULT,
                () -> new BlockBuilder(COLUMNS, 16), null);
        for (int i = 0; i < 10_000; i++) {
            decoder.feed(list, 0, list.length);
            assertThat(decoder.next()).isNull();
        }
        decoder.finish();
        assertThat(Golden.tsv(decoder.next().build())).isEqualTo("4\t\n".repeat(10_000));
    }

    @Test
    void theShownSchemaIsTheOneThatIsUsed() {
        Schema columns = Golden.schema("a.x UInt8, b.x UInt8, c.y.z String, Id Int64, e Enum8('p' = 1, 'q' = 5),"
                + " m Map(String, Array(UInt8)), f Map(Float64, UInt8), t Array(Tuple(UInt8, Array(Array(String))))");
        Block rows = BinaryFormatsTest.rows(columns, "1\t2\tz\t-3\tq\t{'k':[4]}\t{0.5:6}\t[(7,[['s']])]");
        FormatSettings shown = settings.with("format_schema_source", "string")
                .with("format_schema", ShownProto.of(columns, "M"));
        assertThat(BinaryFormatsTest.encode("Protobuf", rows, shown))
                .isEqualTo(BinaryFormatsTest.encode("Protobuf", rows, settings));
    }

    @Test
    void deepGroupsAreAnError() {
        assertThatThrownBy(() -> read(InputFormats.decoder("ProtobufSingle", COLUMNS, settings), "1b".repeat(50_000)))
                .hasMessageContaining("100 deep");
    }

    /** ClickHouse numbers these groups e, d, b, c, a. Messages that earlier releases wrote must keep their meaning. */
    @Test
    void aGeneratedSchemaNumbersGroupsFromLastToFirst() {
        Schema groups = Golden.schema("a.x UInt8, b.x UInt8, c.x UInt8, d.x UInt8, e.x UInt8");
        byte[] message = HexFormat.of().parseHex("0a020801" + "12020802" + "1a020803" + "22020804" + "2a020805");
        assertThat(Golden.tsv(
                BinaryFormatsTest.decode(InputFormats.decoder("ProtobufSingle", groups, settings), groups, message)))
                .isEqualTo("5\t4\t3\t2\t1\n");
    }

    @Test
    void findsTheSchemaByTopicByGuidAndByHeader() {
        schemas.register("s", "PROTOBUF", PROTO3 + "message A { int32 id = 1; } message B { int32 id = 3; }");
        schemas.register("s", "PROTOBUF", PROTO3 + "message A { int32 id = 2; }");
        RowDecoder decoder = InputFormats.decoder("ProtobufConfluent", COLUMNS, settings);
        String guid = "01" + "ab".repeat(12) + "0000000";
        String all = "080110021803";
        for (String each : List.of("own||000000000000" + all + "|1", "linked||000000000000" + all + "|2",
                "own||" + guid + "100" + all + "|2", "own|" + guid + "00202|" + all + "|3",
                "own|000000000100|" + all + "|2",
                "own|" + guid + "000||0", "own|" + guid + "100|000000000000" + all + "|1",
                "own|01ab|" + all + "|! 117")) {
            String[] parts = each.split("\\|", -1);
            decoder.nextIsFrom(parts[0], parts[1].isEmpty() ? null : HexFormat.of().parseHex(parts[1]));
            assertThat(BinaryFormatsTest.outcome(() -> read(decoder, parts[2]).strip())).as(each).isEqualTo(parts[3]);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"confluent/meta Meta", "confluent/type/decimal Decimal", "confluent/type/variant Variant",
        "google/type/calendar_period CalendarPeriod", "google/type/color Color", "google/type/date Date",
        "google/type/datetime DateTime", "google/type/dayofweek DayOfWeek", "google/type/decimal Decimal",
        "google/type/expr Expr",
        "google/type/fraction Fraction", "google/type/interval Interval", "google/type/latlng LatLng",
        "google/type/money Money",
        "google/type/month Month", "google/type/phone_number PhoneNumber", "google/type/postal_address PostalAddress",
        "google/type/quaternion Quaternion", "google/type/timeofday TimeOfDay", "google/protobuf/any Any",
        "google/protobuf/api Api",
        "google/protobuf/descriptor FieldDescriptorProto.Type", "google/protobuf/duration Duration",
        "google/protobuf/empty Empty",
        "google/protobuf/field_mask FieldMask", "google/protobuf/source_context SourceContext",
        "google/protobuf/struct Struct",
        "google/protobuf/timestamp Timestamp", "google/protobuf/type Type", "google/protobuf/wrappers BoolValue"})
    void aRegisteredSchemaNeedsNoReferenceToABuiltInFile(String fileAndType) {
        String[] parts = fileAndType.split(" ", -1);
        String type = parts[0].replaceFirst("[^/]*$", parts[1]).replace('/', '.');
        schemas.register("s", "PROTOBUF",
                PROTO3 + "import '" + parts[0] + ".proto'; message M { int32 id = 1; " + type + " other = 2; }");
        assertThat(read(InputFormats.decoder("ProtobufConfluent", COLUMNS, settings), "0000000000000807"))
                .isEqualTo("7\t\n");
    }
}
