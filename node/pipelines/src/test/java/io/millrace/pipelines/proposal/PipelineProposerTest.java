package io.millrace.pipelines.proposal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.catalog.definition.Catalog;
import io.millrace.database.table.insert.TableFixture;
import io.millrace.ingest.block.KeptMessage;
import io.millrace.ingest.peek.TopicSample;
import io.millrace.ingest.peek.TopicSummary;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.settings.SettingValue;
import io.millrace.pipelines.naming.LakeRequest;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Setting;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class PipelineProposerTest {
    private static final Instant NOW = Instant.parse("2026-03-04T05:06:07Z");
    private static final FormatSettings FORMATS = FormatSettings.defaults(ZoneOffset.UTC);
    private static final String DEAD = "a dead letter";

    private final List<KeptMessage> messages = new ArrayList<>();
    private String format = "JSONEachRow";
    private boolean isCompacted;
    private boolean hasShards;
    private Set<String> taken = Set.of();
    private Optional<String> table = Optional.empty();
    private Optional<LakeRequest> lake = Optional.empty();

    @Test
    void timesAreRecognisedByTextOrByNameAndRange() {
        long seconds = NOW.getEpochSecond();
        send(20, i -> """
                {"iso":"2026-03-04T05:06:07.1234Z","local":"2026-03-04 05:06:07","day":"2026-03-04","ts":%d,"createdAt":%d000,
                 "seen_at":"%d000000","time":%d.5,"order_id":%d,"size":%d,"load_time":%d}"""
                .formatted(seconds, seconds, seconds, seconds, seconds, seconds, i));
        Proposal proposal = propose();
        assertThat(columns(proposal)).containsExactly("iso DateTime64(6, 'UTC')", "local DateTime64(3)", "day Date32",
                "ts DateTime64(0, 'UTC')", "createdAt DateTime64(3, 'UTC')", "seen_at DateTime64(6, 'UTC')",
                "time DateTime64(6, 'UTC')", "order_id Int64", "size Int64", "load_time Int64");
        assertThat(proposal.statement("view")).contains("fromUnixTimestamp64Milli(createdAt + throwIf(");
        assertThat(note(proposal, "accepted")).isEqualTo("20");
    }

    @Test
    void typesAreWideAndNullableOnlyWhereAValueIsMissing() {
        send(50, i -> "{\"kind\":\"k" + i % 3 + "\",\"user_id\":\"u" + i % 3 + "\",\"price\":" + i + ",\"tags\":[\"a\"]"
                + ",\"trace\":\"" + new UUID(i, i) + "\",\"geo\":{\"city\":\"x\"" + (i == 1 ? ",\"zip\":1}" : "}")
                + (i % 2 == 0 ? ",\"age\":3,\"note\":\"n" + i + "\"}" : "}"));
        Proposal proposal = propose();
        assertThat(columns(proposal)).containsExactlyInAnyOrder("kind LowCardinality(String)", "user_id String",
                "price Float64",
                "tags Array(String)", "trace UUID", "geo JSON(city String)", "age Nullable(Int64)", "note String",
                "kafka_time DateTime64(3)");
        assertThat(proposal.statement("table")).endsWith("ORDER BY (kind, kafka_time)");
        assertThat(note(proposal, "accepted")).isEqualTo("50");
    }

    @Test
    void deduplicationIsOfferedForAnIdUnlessItsRepeatsAreInOtherTopicPartitions() {
        send(40, i -> "{\"user_id\":" + i + ",\"id\":" + i % 4 + ",\"eventId\":\"e" + i % 39 + "\"}");
        assertThat(note(propose(), "repeats")).isEqualTo("kafka_deduplicate_by = 'eventId'");
        assertThat(lines(propose(), Proposal.Kind.NOTE)).as("a script shows only the reason of a note")
                .anyMatch(line -> line.reason().contains("kafka_deduplicate_by = 'eventId'"));
        assertThat(propose().statement("queue")).doesNotContain("deduplicate");

        messages.add(KeptMessage.of("shop.orders", 1, 0, NOW.toEpochMilli(), new byte[0],
                "{\"user_id\":5,\"id\":1,\"eventId\":\"e5\"}".getBytes(StandardCharsets.UTF_8)));
        assertThat(lines(propose(), Proposal.Kind.NOTE)).filteredOn(line -> line.name().equals("repeats"))
                .singleElement()
                .satisfies(line -> {
                    assertThat(line.value()).isEmpty();
                    assertThat(line.reason()).contains("would miss repeats", "several topic partitions: 1.");
                });
    }

    @Test
    void trueAndFalseAreNoNumbersUnderAnyName() {
        send(5, _ -> "{\"value\":true,\"order\":{\"discount\":false}}");
        assertThat(columns(propose())).startsWith("value Bool", "order JSON");
    }

    @Test
    void scatteredTimesDoNotPartitionAndPartitionsAreBounded() {
        send(50, i -> "{\"joined\":\"" + (1950 + i) + "-01-01\",\"expires_at\":\"2026-04-01 00:00:00\"}");
        assertThat(propose().statement("table")).contains("PARTITION BY clamp(toYYYYMM(kafka_time), 202401, 203112)");
    }

    @Test
    void theKeyHasColumnsThatDivideTheRowsAndTheFinestTime() {
        send(60, i -> """
                {"hour":"2026-03-04 05:00:00","at":"2026-03-04 05:00:%02d","rare":"%s","same":"%s","kind":"k%d","land":"l%d"}"""
                .formatted(i, i % 2 == 0 ? "" : "r", i == 0 ? "a" : "b", i % 5, i % 3));
        assertThat(propose().statement("table")).endsWith("ORDER BY (land, kind, at)");
    }

    @Test
    void aFieldThatOftenHasAnotherShapeGetsATypeForAll() {
        send(9, i -> i % 3 == 0 ? "{\"n\":1,\"v\":\"text\",\"o\":{\"a\":[1]}}"
                : "{\"n\":1,\"v\":{\"a\":1},\"o\":{\"a\":{\"b\":1}}}");
        Proposal proposal = propose();
        assertThat(columns(proposal)).startsWith("n Int64", "v String", "o JSON");
        assertThat(note(proposal, "accepted")).isEqualTo("9");
    }

    @Test
    void theDryRunNamesWhatThePipelineRejects() {
        send(98, _ -> "{\"at\":\"2026-03-04 05:06:07\"}");
        send(1, _ -> "{\"at\":\"soon\"}");
        send(1, _ -> "{\"at\": oops");
        Proposal proposal = propose();
        assertThat(lines(proposal, Proposal.Kind.REJECTED)).extracting(Proposal.Line::name)
                .containsExactly("0:98", "0:99");
        assertThat(note(proposal, "accepted")).isEqualTo("98");
    }

    @Test
    void aStructureKeepsConversionsAndLeavesOutTheRest() {
        send(20, i -> "{\"ts\":" + NOW.toEpochMilli() + ",\"n\":" + (i == 7 ? "\"many\"" : i) + ",\"x\":1}");
        Proposal proposal = propose(field("ts", "DateTime"), field("n", "UInt8"), field("later", "String"));
        assertThat(columns(proposal)).containsExactly("ts DateTime", "n UInt8", "later String");
        assertThat(proposal.statement("view")).contains("fromUnixTimestamp64Milli(ts");
        assertThat(lines(proposal, Proposal.Kind.REJECTED)).extracting(Proposal.Line::name).containsExactly("0:7");
    }

    @Test
    void aStructureGetsTheVirtualColumnsThatItNamesUnlessAFieldHasTheName() {
        for (String shape : List.of("%s", "{\"op\":\"c\",\"source\":{\"db\":\"d\"},\"after\":%s}")) {
            messages.clear();
            String message = shape.formatted("{\"id\":1,\"_table\":\"own\"}");
            add("", message);
            Proposal proposal = propose(field("_offset", "UInt64"), field("id", "Int64"), field("_table", "String"),
                    field("_topic", "String"), field("_headers.name", "Array(String)"));
            assertThat(later(proposal, message)).startsWith("1|own|").endsWith("|9|shop.orders|[]");
        }
    }

    @Test
    void fieldsWithoutNamesAreAllReadOrNamedByPosition() {
        format = "CSV";
        send(20, i -> i + ",text," + NOW.toEpochMilli());
        Proposal fewer = propose(field("c1", "UInt8"), field("c3", "Int64"));
        assertThat(fewer.statement("view")).contains("* EXCEPT (c2)");
        assertThat(note(fewer, "accepted")).isEqualTo("20");
        Proposal named = propose(field("id", "UInt8"), field("word", "String"), field("at", "DateTime64(3)"));
        assertThat(named.statement("view")).contains("fromUnixTimestamp64Milli(at");
        assertThat(note(named, "accepted")).isEqualTo("20");
        Proposal virtual = propose(field("_key", "String"), field("word", "String"), field("at", "Int64"),
                field("_offset", "UInt64"));
        assertThat(later(virtual, "k,w,5")).isEqualTo("k|w|5|9");
        assertThat(later(propose(field("c1", "UInt8"), field("_offset", "UInt64")), "1,w,5")).isEqualTo("1|9");
    }

    @Test
    void anyNamesOfFieldsGiveAPipelineThatRunsAndCanBeFedBack() {
        List<String> pieces = List.of("a", "op", "after", "select", "from", " ", ".", "`", "'", "\\\\", "\\\"", "\\n",
                "--", ",", "é",
                "1", "source", "ts_ms", "new_fields", "_offset", "_timestamp_ms", "kafka_time", "is_deleted", "message",
                "_at", "null", "*");
        Random random = new Random(31);
        for (int round = 0; round < 30; round++) {
            messages.clear();
            Set<String> names = new LinkedHashSet<>(List.of("id"));
            while (names.size() < 5) {
                names.add(pieces.get(random.nextInt(pieces.size()))
                        + (random.nextBoolean() ? "" : pieces.get(random.nextInt(pieces.size()))));
                names.remove("null"); // no element of a tuple can have this name
            }
            String row = names.stream()
                    .map(name -> "\"" + name + "\":" + NOW.toEpochMilli())
                    .collect(Collectors.joining(",", "{", "}"));
            isCompacted = round % 3 == 1;
            lake = round % 4 < 2 ? Optional.empty()
                    : Optional.of(new LakeRequest("lake/", List.of(), Set.of(), round % 4 == 2));
            add("{\"id\":1}",
                    round % 3 == 2 ? "{\"op\":\"c\",\"ts_ms\":1,\"source\":{\"lsn\":1},\"after\":" + row + "}" : row);
            Proposal proposal = propose();
            assertThat(note(proposal, "accepted")).as(row).isEqualTo("1");
            assertThat(lines(propose(lines(proposal, Proposal.Kind.COLUMN).stream()
                    .map(column -> field(column.name(), column.value()))
                    .toArray(Field[]::new)), Proposal.Kind.STATEMENT)).as(row)
                    .isEqualTo(lines(proposal, Proposal.Kind.STATEMENT));
        }
    }

    @Test
    void aCompactedTopicOnShardsIsWrittenThroughADistributedTable() {
        isCompacted = true;
        hasShards = true;
        add("a", "{\"n\":1,\"__deleted\":\"true\"}");
        add("a", null);
        Proposal proposal = propose();
        assertThat(lines(proposal, Proposal.Kind.STATEMENT)).extracting(Proposal.Line::name)
                .containsExactly("table", "distributed", "queue", "view");
        assertThat(proposal.statement("table"))
                .endsWith(
                        "ReplacingMergeTree(row_version, is_deleted)\nORDER BY kafka_key\nSETTINGS force_select_final = 1");
        assertThat(proposal.statement("distributed")).endsWith("cityHash64(kafka_key))");
        assertThat(proposal.statement("view")).contains("TO db.shop_orders_all",
                "_tombstone OR ifNull(toString(__deleted)");
        assertThat(note(proposal, "accepted")).isEqualTo("2");
    }

    @Test
    void changesWithoutKeysAreKeptAsALog() {
        add("", "{\"op\":\"c\",\"before\":null,\"after\":{\"n\":1}}");
        add("", "{\"op\":\"t\",\"before\":null,\"after\":null}");
        Proposal proposal = propose();
        assertThat(columns(proposal)).containsExactly("n Nullable(Int64)", "kafka_time DateTime64(3)",
                "operation LowCardinality(String)", "new_fields JSON");
        assertThat(lines(proposal, Proposal.Kind.REJECTED)).singleElement()
                .satisfies(line -> assertThat(line.reason()).contains("Not a change of one row"));
    }

    @Test
    void theKeyOfAChangeCannotBeLeftOut() {
        add("{\"id\":1}", "{\"op\":\"c\",\"after\":{\"id\":1,\"n\":1}}");
        assertThatThrownBy(() -> propose(field("n", "Int8"))).hasMessageContaining("must have the column id");
    }

    @Test
    void takenNamesAreAvoidedUnlessTheUserChoseThem() {
        send(1, _ -> "{\"n\":1}");
        taken = Set.of("shop_orders_mv", "shop_orders_2");
        assertThat(note(propose(), "target")).isEqualTo("db.shop_orders_3");
        table = Optional.of("shop_orders_2");
        assertThatThrownBy(this::propose).hasMessageContaining("db.shop_orders_2 already exists");
    }

    @Test
    void aTimeInAnotherUnitIsADeadLetter() {
        for (String zeros : List.of("", "000", "000000", "000000000")) {
            messages.clear();
            send(1, _ -> "{\"ts\":" + NOW.getEpochSecond() + zeros + "}");
            Proposal proposal = propose();
            for (String other : List.of("", "000", "000000", "000000000")) {
                assertThat(later(proposal, "{\"ts\":" + NOW.getEpochSecond() + other + "}"))
                        .startsWith(other.equals(zeros) ? "2026-03-04 05:06:07" : DEAD);
            }
            assertThat(later(proposal, "{\"ts\":0}")).startsWith("1970-01-01");
            assertThat(later(proposal, "{\"ts\":100000000" + zeros + "}")).startsWith("1973-03-03");
        }
        send(1, _ -> "{\"ts\":null}");
        assertThat(later(propose(), "{\"ts\":null}")).startsWith("NULL|");
    }

    @Test
    void noNumberLosesItsDigits() {
        send(1, _ -> "{\"id\":123456789012345678901234567,\"total\":12345678901234567.89,\"o\":{\"n\":1,\"price\":2}}");
        Proposal proposal = propose();
        assertThat(columns(proposal)).startsWith("id String", "total String", "o JSON(price Float64)");
        assertThat(
                later(proposal, "{\"id\":123456789012345678901234567,\"total\":0.10,\"o\":{\"n\":1.5,\"price\":2.5}}"))
                .startsWith("123456789012345678901234567|0.10|{\"n\":1.5,\"price\":2.5}|");
    }

    @Test
    void whatATypeCannotHoldIsADeadLetter() {
        send(1, _ -> "{\"n\":1,\"day\":\"2026-03-04\",\"list\":[1]}");
        Proposal proposal = propose();
        assertThat(List.of("{\"n\":1.5}", "{\"n\":9223372036854775808}", "{\"list\":[1.5]}", "{\"day\":\"2026-02-30\"}",
                "{\"day\":\"2026-03-04T05:06:07Z\"}"))
                .allSatisfy(value -> assertThat(later(proposal, value)).as(value).isEqualTo(DEAD));
    }

    @Test
    void onlyANameThatSaysTimeMakesATimeOfANumber() {
        Map.of("DateTime64", "ts sent_at eventTime time_sent created last_seen updated_at_utc unixtime exp",
                "Int64", "bytes_sent sent_to sent rows_updated end_user candidate cpu_time time_ns on_hand t_shirt")
                .forEach((type, names) -> Stream.of(names.split(" ", -1)).forEach(name -> {
                    messages.clear();
                    send(1, _ -> "{\"" + name + "\":" + NOW.getEpochSecond() + "}");
                    assertThat(columns(propose()).getFirst()).startsWith(name + " " + type);
                }));
    }

    @Test
    void fieldsThatANumberWouldChangeStayText() {
        for (String separator : List.of(",", "\t")) {
            messages.clear();
            format = separator.equals(",") ? "CSV" : "TSV";
            add("", "01067,+4930,10.1,1E2,12.50,1".replace(",", separator));
            add("", "10115,+4940,10.10,2E4,7.05,".replace(",", separator));
            Proposal proposal = propose();
            assertThat(columns(proposal)).startsWith("c1 String", "c2 String", "c3 String", "c4 String", "c5 Float64",
                    "c6 Nullable(Int64)");
            assertThat(lines(proposal, Proposal.Kind.COLUMN).get(2).reason()).contains("10.1 and 10.10");
            assertThat(later(proposal, "007,+1,1.10,1E2,0.50,".replace(",", separator)))
                    .startsWith("007|+1|1.10|1E2|0.5|NULL|");
        }
    }

    @Test
    void theProposedTypesHoldTheSample() {
        String first = """
                {"day":"1872-11-13","end":"9999-12-31","odd":"2026-02-30","fine":"1500-01-01T00:00:00.123456789Z","n":10,
                 "all":[0.5,9007199254740993],"o":{"big":123456789012345678901234567},"":1,"p":{"":2,"a":true}}""";
        add("", first);
        add("", "{\"day\":\"1961-04-02\",\"n\":10.0,\"o\":{}}");
        Proposal proposal = propose();
        assertThat(note(proposal, "accepted")).isEqualTo("2");
        assertThat(note(proposal, "empty_key")).isEmpty();
        assertThat(columns(proposal)).contains("n Float64");
        assertThat(later(proposal, first)).contains("1872-11-13|9999-12-31|2026-02-30|1500-01-01T00:00:00.123456789Z",
                "9007199254740993", "123456789012345678901234567", "\"\":2");
    }

    @Test
    void aLaterValueInAnotherSpellingIsADeadLetter() {
        String message = "{\"n\":12,\"x\":0.5,\"at\":\"2026-03-04T05:06:07Z\",\"day\":\"2026-03-04\",\"o\":{\"x\":0.5}}";
        send(1, _ -> message);
        Proposal proposal = propose();
        Map.of("n", List.of("\"007\"", "\"\"", "\"+7\"", "\"-\"", "true", "007", "1e2"),
                "x", List.of("\"01.5\"", "\"\"", "\"+1\"", "false", "9007199254740993", "1e999"),
                "at", List.of("1740823215", "\"1740823215\"", "\"03/04/2026 05:06:07\"", "\"\"", "\"2026\"",
                        "\"2026-03-04T05:06:07.1234Z\""),
                "day", List.of("20000", "true", "\"2026/03/04\"", "\"9999-12-31\""),
                "o", List.of("{\"x\":\"007\"}", "{\"x\":true}"))
                .forEach((name, values) -> assertThat(values).allSatisfy(
                        value -> assertThat(later(proposal, "{\"" + name + "\":" + value + "}")).isEqualTo(DEAD)));
        assertThat(later(proposal, "{\"n\":\"-7\",\"x\":1E2,\"at\":\"2026-03-04T06:06:07.120000+01:00\",\"day\":null}"))
                .startsWith("-7|100|2026-03-04 05:06:07.120|");
        for (String separator : List.of(",", "\t")) {
            messages.clear();
            format = separator.equals(",") ? "CSV" : "TSV";
            add("", "1" + separator + "a");
            Proposal positional = propose();
            assertThat(List.of("007", "+7", "", "\"\"", "1.5"))
                    .allSatisfy(value -> assertThat(later(positional, value + separator + "a")).isEqualTo(DEAD));
            assertThat(later(positional, "0" + separator)).startsWith("0||");
        }
    }

    @Test
    void aGivenTypeTakesTheSpellingOfTheSample() {
        send(1, _ -> "{\"code\":\"007\",\"n\":1}");
        assertThat(later(propose(field("code", "UInt8")), "{\"code\":\"008\"}")).isEqualTo("8");
        assertThat(later(propose(field("n", "UInt8")), "{\"n\":\"008\"}")).isEqualTo(DEAD);
    }

    @Test
    void textsInObjectsStayAsTheyWereSent() {
        add("", "{\"o\":{\"a\":1}}");
        String texts = "{\"at\":\"2026-03-04T05:06:07+01:00\",\"day\":\"3 Apr 2026\"}";
        assertThat(later(propose(), "{\"o\":" + texts + "}")).startsWith(texts);
    }

    @Test
    void aMessageWithoutTheHeaderOfTheSampleIsADeadLetter() {
        format = "CSVWithNames";
        add("", "id,item\n1,bolt\n");
        assertThat(later(propose(), "item,id\nnut,2\n")).startsWith("2|nut|");
        assertThat(later(propose(), "2,nut\n")).isEqualTo(DEAD);
        assertThat(later(propose(field("id", "Int64")), "id,item\n2,nut\n")).isEqualTo("2");
    }

    @Test
    void aChangeWithoutItsKeyTouchesNoOtherRow() {
        add("{\"a\":1,\"b\":\"x\"}", "{\"op\":\"c\",\"after\":{\"a\":1,\"b\":\"x\",\"o\":{\"s\":\"y\"}}}");
        Proposal proposal = propose();
        assertThat(later(proposal, "{\"op\":\"d\",\"before\":{\"a\":0,\"b\":\"\"},\"after\":null}"))
                .matches("0\\|\\|\\{}\\|\\d+\\|1\\|\\{}");
        assertThat(later(proposal, "{\"op\":\"d\",\"before\":null,\"after\":null}")).isEqualTo(DEAD);
        assertThat(later(proposal, "{\"op\":\"c\",\"after\":{\"renamed\":1,\"b\":\"x\"}}")).isEqualTo(DEAD);
    }

    @Test
    void aMessageWithoutTheEnvelopeOfTheSampleIsADeadLetter() {
        String wrapped = """
                {"schema":{"type":"struct","fields":[{"field":"schema","type":"int32"}]},"payload":{"schema":7}}""";
        send(1, _ -> wrapped);
        Proposal proposal = propose();
        assertThat(later(proposal, wrapped)).startsWith("7|");
        assertThat(later(proposal, "{\"n\":7}")).isEqualTo(DEAD);
    }

    @Test
    void anApplicationsLogOfChangesKeepsAllItsFields() {
        send(1, _ -> "{\"op\":\"u\",\"user\":\"ann\",\"after\":{\"n\":1}}");
        assertThat(columns(propose())).startsWith("op String", "user String", "after JSON");
    }

    @Test
    void aLaterChangeWinsFromAnyTopicPartition() {
        String change = "{\"op\":\"%s\",\"ts_ms\":%d,\"before\":{\"id\":1},\"after\":{\"id\":1},\"source\":{%s}}";
        String binlog = "\"file\":\"db-2.bin.%06d\",\"pos\":%d";
        for (List<String> places : List.of(List.of("\"lsn\":50", "\"lsn\":40", "\"lsn\":60", "\"lsn\":null"),
                List.of(binlog.formatted(9, 800), binlog.formatted(9, 700), binlog.formatted(10, 4),
                        binlog.formatted(1, 4)))) {
            messages.clear();
            add("{\"id\":1}", change.formatted("r", 1000, places.get(0)));
            Proposal proposal = propose();
            // A transaction that was open during the snapshot has an earlier place in the log. The last one is in a new log.
            assertThat(List.of(version(proposal, 900, 0, change.formatted("r", 1000, places.get(0))),
                    version(proposal, 901, 0, change.formatted("u", 1001, places.get(1))),
                    version(proposal, 0, 0, change.formatted("u", 1001, places.get(2))),
                    version(proposal, 1, 0, change.formatted("d", 1001, places.get(2))),
                    version(proposal, 0, 0, change.formatted("r", 1002, places.get(3))))).isSorted()
                    .doesNotHaveDuplicates();
            assertThat(later(proposal, change.formatted("u", 0, places.get(2)))).isEqualTo(DEAD);
        }
    }

    @Test
    void aLaterValueOrTombstoneWinsFromAnyTopicPartition() {
        isCompacted = true;
        add("a", "{\"n\":1}");
        Proposal proposal = propose();
        assertThat(List.of(version(proposal, 950, -1, "{}"), version(proposal, 900, 1000, "{}"),
                version(proposal, 0, 1001, "{}"), version(proposal, 1, 1001, null), version(proposal, 0, 1002, "{}")))
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @Test
    void aColumnThatTheSourceAddsIsKeptButNotOneThatTheStructureLeavesOut() {
        String change = "{\"op\":\"c\",\"source\":{\"db\":\"d\"},\"after\":{\"id\":1,\"secret\":\"s\"%s}}";
        add("{\"id\":1}", change.formatted(""));
        String wider = change.formatted(",\"email\":\"e\"");
        assertThat(later(propose(), wider)).endsWith("|{\"email\":\"e\"}");
        assertThat(later(propose(field("id", "Int64"), field("new_fields", "JSON")), wider))
                .endsWith("|{\"email\":\"e\"}");
        assertThat(later(propose(field("id", "Int64")), wider)).doesNotContain("email", "secret");
    }

    @Test
    void anotherScaleOrUnitInConnectsSchemaIsADeadLetter() {
        String fields = """
                "type":"struct","fields":[{"field":"id","type":"int32"},{"field":"f","type":"int32"},{"field":"s","type":"int32"},
                {"field":"total","type":"bytes","name":"org.apache.kafka.connect.data.Decimal","parameters":{"scale":"2"}},
                {"field":"at","type":"int64","name":"io.debezium.time.Timestamp"}]""";
        String row = "{\"id\":1,\"total\":\"B88=\",\"at\":1000,\"f\":1,\"s\":1}";
        for (String message : List.of("{\"schema\":{" + fields + "},\"payload\":" + row + "}",
                "{\"schema\":{\"fields\":[{\"field\":\"after\"," + fields + "}]},\"payload\":{\"op\":\"c\",\"after\":"
                        + row + "}}")) {
            messages.clear();
            add("{\"id\":1}", message);
            Proposal proposal = propose();
            assertThat(later(proposal, message)).contains("|19.99|", "1970-01-01 00:00:01");
            assertThat(later(proposal, message.replace("\"2\"", "\"3\""))).isEqualTo(DEAD);
            assertThat(later(proposal, message.replace("Timestamp", "MicroTimestamp"))).isEqualTo(DEAD);
        }
    }

    @Test
    void aLakeAloneGetsObjectsAsTheyWereSentAndDaysAsPartitions() {
        hasShards = true;
        lake = Optional.of(new LakeRequest("s3://bucket/lake/", List.of(), Set.of(), false));
        String message = "{\"at\":\"2026-03-04T05:06:07Z\",\"geo\":{\"b\":null,\"a\":\"2026-03-04T00:00:00Z\"},\"all\":[{\"a\":1}]}";
        send(5, _ -> message);
        Proposal proposal = propose();
        assertThat(lines(proposal, Proposal.Kind.STATEMENT)).extracting(Proposal.Line::name)
                .containsExactly("lake", "queue", "view");
        assertThat(proposal.statement("lake"))
                .endsWith("IcebergS3('s3://bucket/lake/db/shop_orders')\nPARTITION BY toRelativeDayNum(at)");
        assertThat(note(proposal, "target")).isEqualTo(note(proposal, "lake")).isEqualTo("db.shop_orders");
        assertThat(later(proposal, message))
                .isEqualTo("2026-03-04 05:06:07.000|{\"b\":null,\"a\":\"2026-03-04T00:00:00Z\"}|['{\"a\":1}']");
    }

    @Test
    void whatIcebergLacksIsConvertedWholeAndSaid() {
        String big = "170141183460469231731687303715884105727";
        String message = "{\"at\":\"2026-03-04T05:06:07.123456789Z\",\"at_nanos\":1,\"big\":" + big
                + ",\"any\":\"1\",\"id\":1,\"ID\":\"a\\u0000\",\"u\":18446744073709551615}";
        send(5, _ -> message);
        for (boolean isBesideTable : List.of(false, true)) {
            lake = Optional.of(new LakeRequest("lake/", List.of(), Set.of(), isBesideTable));
            Proposal proposal = propose(field("at", "DateTime64(9, 'UTC')"), field("at_nanos", "Int64"),
                    field("big", "Int128"), field("any", "Dynamic"), field("id", "Int64"), field("ID", "String"),
                    field("u", "UInt64"));
            assertThat(later(proposal, message)).isEqualTo(
                    "2026-03-04 05:06:07.123456|1772600767123456789|1|" + big + "|\"1\"|1|YQA=|18446744073709551615");
            assertThat(lines(proposal, Proposal.Kind.COLUMN).stream()
                    .map(Proposal.Line::reason)
                    .collect(Collectors.joining()))
                    .contains("also has at_nanos_2", "so many digits", "JSON text", "Base64", "called ID_2",
                            "decimal(20");
        }
    }

    @Test
    void aLakeBesideACopyGetsAllChangesFromTheTableBeforeReadingStarts() {
        isCompacted = true;
        lake = Optional.of(new LakeRequest("shared", List.of(), Set.of("url"), true));
        add("a", "{\"created\":\"2026-03-04 05:06:07\"}");
        add("a", null);
        Proposal proposal = propose();
        assertThat(lines(proposal, Proposal.Kind.STATEMENT)).extracting(Proposal.Line::name)
                .containsExactly("lake", "table", "lake_view", "queue", "view");
        assertThat(proposal.statement("lake")).contains("db.shop_orders_lake", "row_version String",
                "IcebergS3(shared, filename = 'db/shop_orders')", "toRelativeDayNum(kafka_time)");
        assertThat(proposal.statement("lake_view")).contains("FROM db.shop_orders\n");
        assertThat(note(proposal, "accepted")).isEqualTo("2");
    }

    @Test
    void noColumnOfALakeHasThePartitionsName() {
        lake = Optional.of(new LakeRequest("lake/", List.of(), Set.of(), false));
        send(5, _ -> "{\"at\":\"2026-03-04 05:06:07\",\"at_day\":3}");
        assertThat(propose().statement("lake")).contains("at_day_2 Int64", "toRelativeDayNum(at)");
    }

    @Test
    void theDryRunRejectsWhatTheLakeWould() {
        lake = Optional.of(new LakeRequest("lake/", List.of(), Set.of(), false));
        format = "CSV";
        send(20, _ -> "1,text");
        messages.add(KeptMessage.of("shop.orders", 0, 20, NOW.toEpochMilli(), new byte[0], new byte[] {'1', ',', -1}));
        assertThat(lines(propose(), Proposal.Kind.REJECTED)).singleElement()
                .satisfies(line -> assertThat(line.reason()).contains("not UTF-8"));
    }

    @Test
    void aCatalogGetsTheNameAndChoosesTheFolder() {
        send(1, _ -> "{\"n\":1}");
        table = Optional.of("a.b/c");
        lake = Optional.of(new LakeRequest("s3://bucket",
                List.of(new Setting("storage_catalog_url", new Literal.StringLiteral("http://c"))), Set.of(), false));
        assertThat(propose().statement("lake")).contains("IcebergS3('s3://bucket')", "storage_catalog_type = 'rest'")
                .containsPattern("iceberg_table_name = 'db\\.a_b_c_\\p{XDigit}{8}'");
    }

    /** What ReplacingMergeTree would compare. */
    private BigInteger version(Proposal proposal, long offset, long timestampMs, @Nullable String value) {
        DryRun.Outcome outcome = dryRun().run(proposal, List.of(KeptMessage.of("shop.orders", 0, offset, timestampMs,
                new byte[] {'a'}, value == null ? null : value.getBytes(StandardCharsets.UTF_8))));
        assertThat(outcome.rejected()).isEmpty();
        Block rows = outcome.stored().getFirst();
        String name = proposal.statement("table").replaceFirst("(?s).*ReplacingMergeTree\\((\\w+).*", "$1");
        return new BigInteger(
                FieldSample.find(FieldSample.of(rows.schema(), rows), name).orElseThrow().texts().getFirst());
    }

    private void send(int count, IntFunction<String> value) {
        IntStream.range(0, count).forEach(i -> add("", value.apply(i)));
    }

    private void add(String key, @Nullable String value) {
        messages.add(KeptMessage.of("shop.orders", 0, messages.size(), NOW.toEpochMilli(),
                key.getBytes(StandardCharsets.UTF_8),
                value == null ? null : value.getBytes(StandardCharsets.UTF_8)));
    }

    private Proposal propose(Field... structure) {
        TopicSample sample = new TopicSample(
                new TopicSummary("shop.orders", 1, messages.size(), 0, isCompacted, Optional.empty()),
                messages, Optional.empty());
        PipelineRequest request = new PipelineRequest(new Literal.StringLiteral("kafka:9092"), List.of(), Set.of(),
                "db", table,
                Optional.empty(), Optional.of(List.of(structure)).filter(given -> !given.isEmpty()), taken::contains,
                hasShards, "1", lake);
        Proposal proposal = new PipelineProposer(sample, parser(List.of()), request).propose(NOW);
        return dryRun().of(proposal, messages);
    }

    private DryRun dryRun() {
        return new DryRun(queue -> parser(queue.storage().settings()), new TableFixture(Catalog.EMPTY),
                TableFixture.CONTEXTS);
    }

    /** The row that a message gives which the sample did not have, or {@link #DEAD}. */
    private String later(Proposal proposal, String value) {
        DryRun.Outcome outcome = dryRun().run(proposal, List.of(KeptMessage.of("shop.orders", 0, 9, NOW.toEpochMilli(),
                new byte[0], value.getBytes(StandardCharsets.UTF_8))));
        return !outcome.rejected().isEmpty() ? DEAD
                : outcome.stored()
                        .stream()
                        .flatMap(rows -> FieldSample.of(rows.schema(), rows).stream())
                        .map(field -> field.textByRow().apply(0).orElse("NULL"))
                        .collect(Collectors.joining("|"));
    }

    private SampleParser parser(List<Setting> settings) {
        Map<String, SettingValue> named = new HashMap<>(
                Map.of("date_time_overflow_behavior", SettingValue.string("throw"))); // as in a new table
        settings.forEach(setting -> named.put(setting.name(), setting.value() instanceof Literal.IntegerLiteral number
                ? new SettingValue(SettingValue.Kind.UINT64, number.value().toString())
                : SettingValue.string(Settings.text(setting.value()))));
        return new SampleParser(KafkaTableSettings.parse(
                Stream.of("kafka:9092", "shop.orders", "", format).map(SettingValue::string).toList(),
                named, KafkaTableSettings.SessionDefaults.CLICKHOUSE), FORMATS);
    }

    private static Field field(String name, String type) {
        return new Field(name, DataTypes.parse(type));
    }

    private static List<Proposal.Line> lines(Proposal proposal, Proposal.Kind kind) {
        return proposal.lines().stream().filter(line -> line.kind() == kind).toList();
    }

    private static List<String> columns(Proposal proposal) {
        return lines(proposal, Proposal.Kind.COLUMN).stream().map(line -> line.name() + " " + line.value()).toList();
    }

    private static String note(Proposal proposal, String name) {
        return lines(proposal, Proposal.Kind.NOTE).stream()
                .filter(line -> line.name().equals(name))
                .findFirst()
                .orElseThrow()
                .value();
    }
}
