package io.millrace.formats.debezium;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.formats.debezium.SourceLayout.SourceColumn;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.Integers;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.tuple.TupleType;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DebeziumDecoderTest {
    private static final FormatSettings SETTINGS = FormatSettings.defaults(ZoneOffset.UTC);
    private static final String KEYED = "id Int64, v Nullable(String), _cdc_version UInt256, _cdc_deleted UInt8, _cdc_omitted Array(String)";
    private static final SourceLayout ID_AND_V = layout("id", "v");

    private record Sent(String key, long offset, Map<String, String> headers) implements KafkaMessage {
        @Override
        public String topic() {
            return "t";
        }

        @Override
        public long timestampMs() {
            return 1;
        }

        @Override
        public byte[] keyBytes() {
            return key.getBytes(UTF_8);
        }

        @Override
        public int keyAt() {
            return 0;
        }

        @Override
        public int keyLength() {
            return keyBytes().length;
        }

        @Override
        public byte @Nullable [] header(String name) {
            return headers.containsKey(name) ? quoted(headers.get(name)).getBytes(UTF_8) : null;
        }
    }

    /** A table with its decoder. */
    private static final class Table {
        private final Schema columns;
        private final DebeziumDecoder decoder;
        private final BlockBuilder rows;

        Table(String structure, Optional<SourceHistory> history) {
            TupleType members = (TupleType) DataTypes.parse("Tuple(" + structure + ")");
            columns = new Schema(IntStream.range(0, members.names().size())
                    .mapToObj(i -> new Field(members.nameAt(i), members.innerTypes().get(i)))
                    .toList());
            decoder = new DebeziumDecoder(columns, history, DebeziumDecoder.USUAL_PLACEHOLDER, true, SETTINGS);
            rows = new BlockBuilder(columns, 1);
        }

        String read(String key, String value) {
            return read(key, value, Map.of());
        }

        /** The rows without their versions. */
        String read(String key, String value, Map<String, String> headers) {
            rows.clear();
            byte[] bytes = quoted(value).getBytes(UTF_8);
            decoder.nextIs(new Sent(quoted(key), 0, headers));
            int count = decoder.decode(bytes, 0, bytes.length, rows);
            Block block = rows.build();
            return IntStream.range(0, count)
                    .mapToObj(row -> columns.fields()
                            .stream()
                            .filter(field -> !field.name().equals(ChangeColumns.VERSION))
                            .map(field -> {
                                ByteSink text = new ByteSink(16);
                                new ValueText(field.type(), SETTINGS).writeLiteral(block.column(field.name()), row,
                                        text);
                                return text.copyString();
                            })
                            .collect(Collectors.joining(" ")))
                    .collect(Collectors.joining("; "));
        }

        SourceEvent awaited(String key, String value) {
            assertThatThrownBy(() -> read(key, value)).isInstanceOf(DecoderUnavailableException.class);
            return decoder.awaited().orElseThrow();
        }
    }

    private static String quoted(String json) {
        return json.replace('\'', '"');
    }

    private static SourceLayout layout(String... names) {
        return new SourceLayout(Stream.of(names).map(name -> new SourceColumn(name, "Nullable(String)")).toList(),
                List.of("id"), false, false);
    }

    /** The source commits it at its place in the log. */
    private static String change(char op, String row, long timeMs, long place) {
        return "{'%s':%s,'source':{'ts_ms':%d,'lsn':%d},'op':'%s','ts_ms':%d}".formatted(op == 'd' ? "before" : "after",
                row, place, place, op, timeMs);
    }

    private static ChangePosition at(long timeMs, long place) {
        return new ChangePosition(timeMs, 0, place, 0, place);
    }

    private static String declared(String field, String value) {
        return "{'schema':{'fields':[{'field':'after','fields':[{'field':'x'," + field + "}]}]},'payload':"
                + change('c', "{'x':" + value + "}", 1, 1) + "}";
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'name':'org.apache.kafka.connect.data.Decimal','parameters':{'scale':'2','connect.decimal.precision':'10'}  | 'z8c=' | Decimal(10, 2) | -123.45
            'name':'org.apache.kafka.connect.data.Decimal','parameters':{'scale':'-2','connect.decimal.precision':'3'}  | 'AQ==' | Decimal(5, 0)  | 100
            'name':'org.apache.kafka.connect.data.Decimal','parameters':{'scale':'1','connect.decimal.precision':'78'}  | 'MDk=' | String         | '1234.5'
            'name':'org.apache.kafka.connect.data.Decimal','parameters':{'scale':'2'}                                   | 19.99  | Decimal(76, 2) | 19.99
            'name':'io.debezium.data.VariableScaleDecimal' | {'scale':4,'value':'MDk='}     | Decimal(76, 30)         | 1.2345
            'name':'io.debezium.time.Date'                 | -1                             | Date32                  | '1969-12-31'
            'name':'io.debezium.time.Date'                 | 2146033979                     | Date32                  | '2299-12-31'
            'name':'io.debezium.time.IsoDate'              | '2024-04-05Z'                  | Date32                  | '2024-04-05'
            'name':'io.debezium.time.Timestamp'            | -1                             | DateTime64(3, 'UTC')    | '1969-12-31 23:59:59.999'
            'name':'io.debezium.time.MicroTimestamp'       | 9223372036854775807            | DateTime64(6, 'UTC')    | '9999-12-31 23:59:59.999999'
            'name':'io.debezium.time.ZonedTimestamp'       | '2026-01-01T01:02:03.5+02:00'  | DateTime64(6, 'UTC')    | '2025-12-31 23:02:03.500000'
            'name':'io.debezium.time.ZonedTimestamp'       | '-infinity'                    | DateTime64(6, 'UTC')    | '0000-01-01 00:00:00.000000'
            'name':'io.debezium.time.MicroTime'            | 86400000000                    | Time64(6)               | '24:00:00.000000'
            'name':'io.debezium.time.MicroDuration'        | -1500000                       | Decimal(19, 6)          | -1.5
            'type':'bytes'                                 | 'YWI='                         | String                  | 'ab'
            'type':'double'                                | '-Infinity'                    | Float64                 | -inf
            'type':'float'                                 | 'NaN'                          | Float32                 | nan
            'type':'int64'                                 | -9223372036854775808           | Int64                   | -9223372036854775808
            'type':'string'                                | '2026-01-01'                   | String                  | '2026-01-01'
            'type':'struct'                                | {'x':1.5}                      | String                  | '{"x":1.5}'
            'type':'array','items':{'type':'int32'}        | [1, null]                      | Array(Nullable(Int32))  | [1,NULL]
            'type':'array','items':{'type':'int32'}        | null                           | Array(Nullable(Int32))  | []
            """)
    void aDeclaredTypeGivesItsColumnAndItsValue(String field, String value, String type, String expected) {
        ChangeSample sample = new ChangeSample(SETTINGS);
        sample.add(new Sent("", 0, Map.of()), quoted(declared(field, value)).getBytes(UTF_8));

        assertThat(sample.firstLayout().orElseThrow().columns()).containsExactly(new SourceColumn("x", type));
        assertThat(new Table("x " + type, Optional.empty()).read("", declared(field, value))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            Decimal(10, 2)        | 'B88='                  | 19.99
            Decimal(10, 2)        | '19.99'                 | 19.99
            Array(Decimal(8, 2))  | ['AJY=','/x8=']         | [1.5,-2.25]
            Date32                | 20454                   | '2026-01-01'
            DateTime64(6, 'UTC')  | 1767225600000001        | '2026-01-01 00:00:00.000001'
            DateTime('UTC')       | 1767225600000           | '2026-01-01 00:00:00'
            DateTime64(3, 'UTC')  | '2026-01-01T00:00:00Z'  | '2026-01-01 00:00:00.000'
            Int64                 | 9007199254740993        | 9007199254740993
            String                | 1.10                    | '1.10'
            """)
    void withoutASchemaTheColumnSaysHowToDecode(String type, String value, String expected) {
        assertThat(new Table("x " + type, Optional.empty()).read("", change('c', "{'x':" + value + "}", 1, 1)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            Int32            | 3000000000
            Int64            | 1.5
            Int64            | null
            Nullable(UUID)   | 'legacy-7'
            Decimal(3, 2)    | 'B88='
            Decimal(10, 2)   | {'scale':4,'value':'MDk='}
            Decimal(10, 2)   | {'scale':2000000000,'value':'MDk='}
            Decimal(10, 0)   | '123'
            Decimal(10, 0)   | '1234'
            Date32           | 'soon'
            """)
    void aValueThatDoesNotFitIsNeverChanged(String type, String value) {
        assertThatThrownBy(
                () -> new Table("x " + type, Optional.empty()).read("", change('c', "{'x':" + value + "}", 1, 1)))
                .isInstanceOf(UserException.class)
                .hasMessageContaining("column x");
    }

    @Test
    void aFlatDeleteHasItsKeyInEveryMode() {
        Table table = new Table("id Int64, op String, _cdc_deleted UInt8", Optional.empty());

        assertThat(table.read("{'id':1}", "{'id':1,'op':'x','source':'web','__deleted':'false'}")).isEqualTo("1 'x' 0");
        for (String delete : List.of("", "null", "{'schema':{'fields':[{'field':'id','type':'int32'}]},'payload':null}",
                "{'id':0,'op':null,'__deleted':'true'}", "{'id':0,'__op':'d'}")) {
            assertThat(table.read("{'id':7}", delete)).as(delete).isEqualTo("7 '' 1");
        }
    }

    @Test
    void aDocumentOfMongoDbHasTheKeyOfItsMessage() {
        Table table = new Table("_key String, document String, _cdc_op String", Optional.empty());
        String envelope = "{'before':null,'after':%s,'source':{'connector':'mongodb'},'op':'%s'}";

        assertThat(table.read("{'id':'101'}", envelope.formatted("'{}'", "c"))).isEqualTo("'101' '{}' 'c'");
        assertThat(table.read("{'id':'101'}", envelope.formatted("null", "d"))).isEqualTo("'101' '' 'd'");
        assertThatThrownBy(() -> table.read("{'id':'101'}", envelope.formatted("null", "u")))
                .hasMessageContaining("capture.mode");
    }

    @Test
    void aTableThatIsNoMirrorRefusesWhatItCannotApply() {
        Table table = new Table("id Int64, v String", Optional.empty());

        assertThatThrownBy(() -> table.read("", change('u', "{'id':1,'v':'__debezium_unavailable_value'}", 1, 1)))
                .hasMessageContaining("REPLICA IDENTITY FULL");
        assertThatThrownBy(() -> table.read("", change('d', "{'id':1}", 1, 1))).hasMessageContaining("_cdc_deleted");
        assertThatThrownBy(() -> table.read("", change('t', "null", 1, 1))).hasMessageContaining("truncated");
    }

    @Test
    void aMirrorNamesOmittedColumnsAndTheKeyThatARowHad() {
        Table table = new Table(KEYED, Optional.of(SourceHistory.of(ID_AND_V)));
        String row = "{'id':2,'v':'__debezium_unavailable_value'}";

        assertThat(table.read("{'id':2}", change('u', row, 1, 1))).isEqualTo("2 NULL 0 ['v']");
        assertThat(table.read("{'id':2}", change('r', row, 1, 1))).isEqualTo("2 '__debezium_unavailable_value' 0 []");
        assertThat(table.read("{'id':1}", change('d', "{'id':1}", 1, 1), Map.of("__debezium.newkey", "{'id':2}")))
                .isEqualTo("1 NULL 1 ['v']");
        assertThat(table.read("{'id':2}", change('c', row, 1, 1), Map.of("__debezium.oldkey", "{'id':1}")))
                .isEqualTo("1 NULL 1 ['']; 2 NULL 0 ['v']");
        assertThat(table.read("{'id':2}", "")).as("the tombstone after an envelope").isEmpty();
    }

    @Test
    void aTruncateRemovesByTheOrderOfTheSource() {
        assertThat(new Table(KEYED, Optional.of(SourceHistory.of(ID_AND_V))).awaited("", change('t', "null", 50, 50)))
                .isEqualTo(new SourceEvent.Truncate(0));
        Table table = new Table(KEYED, Optional.of(SourceHistory.of(ID_AND_V).truncated(at(50, 50))));
        String row = "{'id':1,'v':'a'}";

        assertThat(table.read("{'id':1}", change('c', row, 40, 40))).as("late").isEmpty();
        assertThat(table.read("{'id':1}", change('c', row, 90, 40))).as("sent again").isEmpty();
        assertThat(table.read("", change('t', "null", 91, 50))).as("itself, sent again").isEmpty();
        assertThat(table.read("{'id':1}", change('c', row, 50, 51))).isNotEmpty();
        assertThat(table.read("{'id':1}", change('c', row, 99, 99).replace("'lsn':99", "'lsn':3"))).as("in a new log")
                .isNotEmpty();
    }

    @Test
    void anOldChangeIsReadThroughLaterSchemaChangesAndOneThatIsSentAgainIsDropped() {
        SourceHistory history = SourceHistory.of(layout("id", "w"))
                .after(new SourceHistory.SchemaChange(at(50, 50), layout("id", "w").hash(), Map.of("w", "v"),
                        Map.of("n", "7")),
                        layout("id", "v", "n"), List.of("id"));
        Table table = new Table("n Int32, " + KEYED, Optional.of(history));

        assertThat(table.read("{'id':1}", change('c', "{'id':1,'w':'a'}", 40, 40))).isEqualTo("7 1 'a' 0 []");
        assertThat(table.read("{'id':1}", change('c', "{'id':1,'w':'a'}", 90, 40))).isEmpty();
        assertThat(table.read("{'id':1}", change('c', "{'id':1,'v':'a','n':1}", 90, 49))).as("a concurrent transaction")
                .isEqualTo("1 1 'a' 0 []");
        assertThat(table.awaited("{'id':1}", change('c', "{'id':1,'w':'a'}", 90, 90)))
                .isInstanceOf(SourceEvent.NewLayout.class);
        assertThat(table.awaited("{'id':1}", change('c', "{'id':1,'v':'a','n':1.5}", 90, 90)))
                .isInstanceOf(SourceEvent.UnfitValue.class);
        assertThatThrownBy(() -> table.read("{'id':1}", change('c', "{'id':1,'z':1}", 40, 40)))
                .hasMessageContaining("does not remember");
    }

    @Test
    void theStoredHistoryKeepsItsText() {
        SourceHistory history = SourceHistory.of(ID_AND_V)
                .after(new SourceHistory.SchemaChange(new ChangePosition(1, 2, 3, 4, 5), ID_AND_V.hash(),
                        Map.of("v", ""), Map.of("n", "7")),
                        new SourceLayout(List.of(new SourceColumn("id", "Int32")), List.of("id"), true, true),
                        List.of("id"))
                .truncated(at(6, 7))
                .held(true);
        String text = """
                {"layout":{"columns":[{"name":"id","type":"Int32"}],"key":["id"],"isDeclared":true,"isFlat":true},"key":["id"],\
                "changes":[{"at":{"timeMs":1,"file":2,"place":3,"offset":4,"sourceTimeMs":5},"formerHash":-1196830855559953903,\
                "renamed":{"v":""},"defaults":{"n":"7"}}],"truncatedAt":{"timeMs":6,"place":7,"sourceTimeMs":7},\
                "snapshotAt":{},"prunedAt":{},"isHeld":true}""";

        assertThat(SettingJson.text(history)).isEqualTo(text);
        assertThat(SettingJson.parse("s", text, SourceHistory.class)).isEqualTo(history);
        assertThatThrownBy(() -> SettingJson.parse("s", "{}", SourceHistory.class)).isInstanceOf(UserException.class);
    }

    /** The decoder remembers names and schemas. What it has seen, broken or not, must not change what it reads next. */
    @Test
    void aUsedDecoderReadsAsANewOneDoes() {
        List<String> messages = List.of(change('c', "{'id':1,'v':'a'}", 1, 1),
                change('u', "{ 'v' : 'b\\n', 'id':2 }", 1, 1),
                change('d', "{'id':3}", 1, 1), "{'id':4,'v':'c','w':[1,{}]}", "{'v':'d'}", "null",
                "{'payload':{'id':5},'schema':null}",
                declared("'type':'bytes'", "'YWI='").replace("'x'", "'v'"),
                declared("'type':'string'", "'YWI='").replace("'x'", "'v'"));
        String structure = "id Nullable(Int64), v Nullable(String), _cdc_op String";
        Table used = new Table(structure, Optional.empty());
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 5_000; round++) {
            StringBuilder message = new StringBuilder(messages.get(random.nextInt(messages.size())));
            int at = random.nextInt(message.length());
            switch (random.nextInt(6)) {
                case 0 -> message.setLength(at);
                case 1 -> message.deleteCharAt(at);
                case 2 -> message.setCharAt(at, "{}[],:'\\ n1".charAt(random.nextInt(11)));
                default -> {}
            }
            String key = random.nextBoolean() ? "{'id':9}" : "";
            assertThat(outcome(used, key, message.toString())).as("%s", message)
                    .isEqualTo(outcome(new Table(structure, Optional.empty()), key, message.toString()));
        }
    }

    private static String outcome(Table table, String key, String message) {
        try {
            return table.read(key, message);
        } catch (UserException _) {
            return "broken";
        }
    }

    @Test
    void isoTextsAreReadAsTheJdkReadsThem() {
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 5_000; round++) {
            long micros = random.nextLong(-100_000_000_000L, 400_000_000_000L) * 1_000_000
                    + random.nextInt(1000) * Integers.powerOfTen(random.nextInt(4)) * random.nextInt(2);
            byte[] text = Instant.EPOCH.plus(micros, ChronoUnit.MICROS).toString().getBytes(UTF_8);
            assertThat(IsoTimes.ticks(text, 0, text.length, 6)).as(new String(text, UTF_8)).isEqualTo(micros);
        }
    }
}
