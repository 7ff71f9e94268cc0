package io.millrace.server.it.kafka;

import static io.millrace.server.it.kafka.ChangeTopics.status;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sources whose messages could make a mirror differ without a word. It follows them, asks, or says why it may differ. */
final class MirrorDoubtsIT {
    private static final String ID = "id int32";
    private static final String MONGODB = "'connector':'mongodb','db':'app','collection':'c',";

    @TempDir
    private static Path dir;
    private static EmbeddedBroker broker;
    private static ShardedCluster cluster;
    private static TestNode node;
    private static ChangeTopics changes;

    /** The connector's clock, which is also the place in the log and the time of the commit unless a test says otherwise. */
    private long clock = 1000;
    private String topic = "";
    private String table = "t";

    @BeforeAll
    static void start() throws Exception {
        broker = new EmbeddedBroker(Map.of());
        changes = new ChangeTopics(broker);
        cluster = ShardedCluster.of(dir, "", 1, 1);
        node = cluster.node("s1r1");
    }

    @AfterAll
    static void stop() {
        changes.close();
        cluster.close();
        broker.close();
    }

    private void begin(String name) throws Exception {
        topic = name;
        broker.createTopic(name, 1);
    }

    /** @param columns such as {@code id int32, v string?}, where a question mark makes a field optional and {@code =} gives its default */
    private static String struct(String columns) {
        return Stream.of(columns.split(", "))
                .map(column -> column.split("[ =]"))
                .map(words -> "{'field':'%s','type':'%s','optional':%s%s}".formatted(words[0],
                        words[1].replace("?", "").replace("array", "array','items':{'type':'string'},'x':'"),
                        words[1].endsWith("?"), words.length > 2 ? ",'default':'" + words[2] + "'" : ""))
                .collect(Collectors.joining(",", "'type':'struct','fields':[", "]"));
    }

    /** @param facts members of the source, which take the place of those that are made from the clock */
    private void send(String key, String columns, char operation, String row, String facts) {
        clock += facts.contains("same_ms") ? 0 : 1;
        changes.sendJson(topic, key,
                "{'schema':{'fields':[{'field':'after',%s}]},'payload':{'%s':%s,'source':{%s%s%s'connector':'postgresql','schema':'public','table':'%s'},'op':'%s','ts_ms':%d}}"
                        .formatted(struct(columns), operation == 'd' ? "before" : "after", row, facts,
                                facts.contains("'lsn'") ? "" : "'lsn':" + clock + ",",
                                facts.contains("'ts_ms'") ? "" : "'ts_ms':" + clock + ",", table, operation, clock));
    }

    private void send(String columns, char operation, int id, String values, String facts) {
        send("{'id':" + id + "}", ID + ", " + columns, operation, "{'id':" + id + "," + values + "}", facts);
    }

    /** Sends the rows with the ids from 1. */
    private void snapshot(String columns, String... rows) {
        String place = "'lsn':" + ++clock + ",'snapshot':'";
        for (int i = 0; i < rows.length; i++) {
            send(columns, 'r', i + 1, rows[i],
                    place + (i == 0 ? "first_in_data_collection" : i == rows.length - 1 ? "last" : "true") + "',");
        }
    }

    private void pipe() throws Exception {
        changes.pipe(node, topic, "");
    }

    private void awaitRows(String columns, String rows) throws Exception {
        changes.flush();
        node.await("SELECT " + columns + " FROM " + topic + "_all ORDER BY ALL",
                rows.replace("; ", "\n").replace(' ', '\t'));
    }

    private void awaitStatus(String columns, String values) throws Exception {
        changes.flush();
        node.await(status(columns, topic + "_all"), values);
    }

    private void answer(String text) throws Exception {
        node.run("SYSTEM ANSWER MIRROR " + topic + "_all '" + text.replace("'", "''") + "'");
    }

    @Test
    void aColumnThatOnlySnapshotsHaveIsKeptUntilTheUserDropsIt() throws Exception {
        begin("generated");
        snapshot("total int32, qty int32", "'total':10,'qty':1", "'total':20,'qty':2");
        pipe();
        send("qty int32", 'u', 1, "'qty':3", "");
        awaitRows("id, total, qty", "1 \\N 3; 2 20 2");
        awaitStatus("state, problem LIKE '%total has come only in snapshots%', length(answers)", "running\t1\t2");

        snapshot("total int32, qty int32", "'total':30,'qty':3", "'total':20,'qty':2");
        send("qty int32", 'u', 2, "'qty':4", "");
        awaitRows("id, total, qty", "1 30 3; 2 \\N 4");

        answer("drop total");
        awaitRows("* EXCEPT (_cdc_version, _cdc_deleted)", "1 3; 2 4");
        awaitStatus("state, problem, length(changes.text)", "running\t\t2");
    }

    @Test
    void aColumnThatAStreamedChangeHasHadIsDropped() throws Exception {
        begin("dropped");
        snapshot("note string, qty int32", "'note':'a','qty':1", "'note':'b','qty':2");
        send("note string, qty int32", 'u', 1, "'note':'c','qty':1", "");
        send("qty int32", 'u', 1, "'qty':3", "");
        pipe();

        awaitRows("* EXCEPT (_cdc_version, _cdc_deleted)", "1 3; 2 2");
        awaitStatus("state, length(problem)", "running\t0");
    }

    @Test
    void aNewColumnTakesAnyValueThatFitsAndOwesASnapshot() throws Exception {
        begin("filled");
        snapshot("n int32", "'n':1", "'n':2");
        pipe();
        String columns = "n int32, stock int32, author string?=CURRENT_USER";
        send(columns, 'u', 1, "'n':1,'stock':4,'author':'ada'", "");
        awaitStatus("state", "question");

        answer("fill stock with many");
        awaitStatus("question LIKE '%does not fit. Column stock%'", "1");
        answer("fill stock with 5");
        awaitStatus("question LIKE 'Column author%'", "1");
        answer("fill author with 'o''hara'");
        awaitRows("id, stock, author = 'o''hara'", "1 4 0; 2 5 1");
        awaitStatus("state, snapshot, problem LIKE '%filled column stock%'", "running\towed\t1");

        snapshot(columns, "'n':1,'stock':4,'author':'ada'", "'n':2,'stock':6,'author':'bob'");
        awaitStatus("state, snapshot, length(problem)", "running\tcomplete\t0");
    }

    @Test
    void aConversionThatFailsCanBeTakenBack() throws Exception {
        begin("lists");
        snapshot("v string?", "'v':'a,b'", "'v':null");
        pipe();
        send("v array?", 'u', 1, "'v':['a','b']", "");
        awaitStatus("state, arrayExists(answer -> answer LIKE '%Array%', answers)", "question\t0");
        var waiting = node.client()
                .sendAsync(node.request("")
                        .POST(BodyPublishers
                                .ofString("SYSTEM ANSWER MIRROR lists_all 'convert v to Array(Nullable(String))'"))
                        .build(), BodyHandlers.ofString());
        awaitStatus("state, arrayMap(answer -> splitByChar(char(39), answer)[2], answers)",
                "failing\t['convert v to Nullable(String)','drop v']");

        answer("drop v");

        assertThat(waiting.get().statusCode()).isEqualTo(200);
        awaitRows("id, v", "1 ['a','b']; 2 []");
        awaitStatus("snapshot", "owed");
        answer("accept the rows as they are");
        awaitStatus("snapshot, length(problem)", "complete\t0");
    }

    @Test
    void aLogGetsTheKeyThatItsSourceGets() throws Exception {
        begin("restored");
        String columns = "id int32?, v string?";
        for (String row : List.of("{'id':1,'v':'a'}", "{'id':2,'v':'b'}", "{'id':3,'v':'c'}", "{'id':4,'v':'d'}")) {
            send("", columns, 'c', row, "");
        }
        send("", columns, 'd', "{'id':4,'v':'d'}", "");
        pipe();
        send("v string?", 'u', 1, "'v':'__debezium_unavailable_value'", "");
        send("v string?", 'd', 2, "'v':null", "");
        awaitStatus("state", "question");

        answer("use the key id");

        awaitRows("id, v", "1 a; 3 c");
        awaitStatus("state, key, lag_messages, dead_letters_waiting, problem LIKE '%has no key%'",
                "running\t['id']\t0\t0\t0");
    }

    @Test
    void aLogSaysThatItMayHaveAChangeTwiceUntilTheUserAcceptsThat() throws Exception {
        begin("history");
        send("", "v string", 'c', "{'v':'a'}", "'lsn':100,");
        send("", "v string", 'c', "{'v':'a'}", "'lsn':100,");
        pipe();
        awaitRows("v", "a; a");
        awaitStatus("state, problem LIKE '%has no key%twice%', length(answers)", "running\t1\t1");

        answer("accept the rows as they are");

        send("", "v string, w string?", 'c', "{'v':'b','w':'new'}", "");
        awaitRows("v", "a; a; b");
        awaitStatus("state, length(problem)", "running\t0");
    }

    /** Sends one row for each mark to the topic of a table without a key. */
    private void snapshotOfLog(long place, String marks) {
        for (String mark : marks.split(" ")) {
            send("", "v string", 'r', "{'v':'a'}", "'lsn':" + place + ",'snapshot':'" + mark + "',");
        }
    }

    /** A source that has not changed gives its next snapshot the same place in its log. */
    @ParameterizedTest
    @CsvSource({"first_in_data_collection last, 200", "first last, 200", "first last, 100", "last, 200",
        "first_in_data_collection true, 100"})
    void aLogSaysThatANewSnapshotHasRepeatedItsRows(String marks, long place) throws Exception {
        begin("again_" + marks.replace(' ', '_') + place);
        snapshotOfLog(100, "first last");
        pipe();
        awaitStatus("snapshot, problem LIKE '%sent its rows again%'", "complete\t0");
        answer("accept the rows as they are");
        awaitStatus("length(problem)", "0");

        snapshotOfLog(place, marks);

        awaitRows("count()", String.valueOf(2 + marks.split(" ").length));
        awaitStatus("state, problem LIKE '%sent its rows again%', length(answers)", "running\t1\t1");
    }

    @Test
    void aLogWarnsOnceOfASnapshotThatFollowsItsChanges() throws Exception {
        begin("streamed_log");
        send("", "v string", 'c', "{'v':'a'}", "'lsn':100,");
        pipe();
        awaitRows("count()", "1");
        snapshotOfLog(200, "first_in_data_collection");
        awaitStatus("problem LIKE '%sent its rows again%'", "1");
        answer("accept the rows as they are");

        snapshotOfLog(200, "last");

        awaitStatus("snapshot, length(problem)", "complete\t0");
    }

    @Test
    void aStrictNodeFillsNoLogUntilTheUserAcceptsItsRisk() throws Exception {
        broker.createTopic("bank.public.accounts", 1);
        begin("bank.public.entries");
        send("", "v string", 'c', "{'v':'a'}", "");
        changes.send("bank.public.accounts", 'c', 1, "");
        try (TestNode strict = TestNode.alone(dir.resolve("strict"), "profiles: {default: {exactly_once: strict}}\n")) {
            changes.pipe(strict, "bank.public.*", "");
            strict.await("SELECT count() FROM bank.accounts", "1");
            strict.await(status("state, error LIKE '%strict%has no key%', length(answers)", "entries"),
                    "question\t1\t1");
            assertThat(strict.ask("SELECT count() FROM bank.entries")).isEqualTo("0");

            strict.run(strict.ask(status("answers[1]", "entries") + " FORMAT TSVRaw"));

            strict.await("SELECT v FROM bank.entries", "a");
        }
    }

    @Test
    void aShiftOfDeferrableKeysKeepsItsRows() throws Exception {
        begin("seats");
        snapshot("guest string", "'guest':'a'", "'guest':'b'", "'guest':'c'");
        pipe();
        for (int seat = 1; seat <= 3; seat++) {
            String guest = "'guest':'" + (char) ('a' + seat - 1) + "'";
            send("guest string", 'd', seat, guest, "'ts_ms':5000,");
            send("guest string", 'c', seat + 1, guest, "'ts_ms':5000,");
        }
        // Without REPLICA IDENTITY FULL, Debezium makes up the values of a delete.
        send("guest string", 'c', 9, "'guest':'z'", "'ts_ms':6000,");
        send("guest string", 'd', 9, "'guest':''", "'ts_ms':6000,");
        send("guest string", 'c', 8, "'guest':'y'", "'ts_ms':6000,");
        send("guest string", 'd', 8, "'guest':'y'", "'ts_ms':6000,");
        send("guest string", 'c', 7, "'guest':'end'", "");

        awaitRows("id, guest", "2 a; 3 b; 4 c; 7 end");
    }

    @Test
    void aDeleteWithAMadeUpKeyRemovesNoOtherRow() throws Exception {
        begin("indexed");
        send("email string", 'c', 0, "'email':'zero'", "");
        send("email string", 'c', 1, "'email':'one'", "");
        send("email string", 'd', 0, "'email':'one'", "");
        pipe();

        awaitStatus("dead_letters_waiting, problem != ''", "1\t1");
        awaitRows("id", "0; 1");
        send("email string", 'd', 0, "'email':'zero'", "");
        awaitRows("id", "1");

        // A serial key has a default, and is real all the same.
        send("{'id':1}", "id int32=0, email string", 'd', "{'id':1,'email':'differs'}", "");
        awaitRows("id", "");
    }

    @Test
    void aNullInTheKeyIsAskedAbout() throws Exception {
        begin("emails");
        send("{'email':'a'}", "email string?", 'c', "{'email':'a'}", "");
        send("{'email':null}", "email string?", 'c', "{'email':null}", "");
        send("{'email':'b'}", "email string?", 'c', "{'email':'b'}", "");
        pipe();
        awaitStatus("question LIKE '%NULL in column email%'", "1");

        answer("set aside the rows without email");

        awaitRows("email", "a; b");
        awaitStatus("dead_letters_waiting", "1");
    }

    @Test
    void severalTablesShareATopicUntilOneWouldOverwriteAnother() throws Exception {
        begin("routed");
        send("v string", 'c', 1, "'v':'t'", "");
        table = "u";
        send("v string, w string?", 'c', 2, "'v':'u','w':'new'", "");
        table = "t";
        send("v string", 'c', 3, "'v':'t'", "");
        pipe();
        awaitRows("id, v, w", "1 t \\N; 2 u new; 3 t \\N");
        awaitStatus("state, problem LIKE '%several source tables%'", "running\t1");

        send("", "id int32", 't', "null", "");
        send("v string", 'c', 4, "'v':'t'", "");
        // A restarted connector sends the TRUNCATE again, and a change before it.
        send("v string", 'c', 3, "'v':'t'", "'lsn':1003,'ts_ms':1003,");
        send("", "id int32", 't', "null", "'lsn':1004,'ts_ms':1004,");
        table = "u";
        send("v string", 'c', 5, "'v':'u'", "");
        table = "t";
        awaitRows("id, v", "2 u; 4 t; 5 u");

        send("v string", 'c', 2, "'v':'t'", "");
        awaitStatus("state, question LIKE '%public.t, public.u%'", "question\t1");
        awaitRows("id, v", "2 u; 4 t; 5 u");
        answer("treat the tables as one");
        awaitRows("id, v", "2 t; 4 t; 5 u");
    }

    @Test
    void changesOfPostgreSqlAreInTheOrderOfTheirCommitsInAnyTopicPartition() throws Exception {
        topic = "spread";
        broker.createTopic(topic, 3);
        send("v string", 'c', 1, "'v':'old'", "'lsn':100,'sequence':'[]',");
        send("v string", 'd', 1, "'v':''", "'lsn':200,'sequence':'[]',");
        send("v string", 'c', 1, "'v':'new'", "'lsn':150,'sequence':'[]','same_ms':1,");
        pipe();

        awaitRows("id, v", "1 new");
    }

    @Test
    void anInsertThatHasWaitedForADeleteComesAfterIt() throws Exception {
        begin("raced");
        send("v string", 'c', 1, "'v':'old'", "'lsn':100,");
        send("v string", 'd', 1, "'v':''", "'lsn':200,");
        send("v string", 'c', 1, "'v':'new'", "'lsn':150,'same_ms':1,");
        send("v string", 'u', 1, "'v':'__debezium_unavailable_value'", "'lsn':300,");
        send("v string", 'c', 2, "'v':'end'", "'lsn':310,");
        pipe();
        awaitRows("id, v", "1 new; 2 end");

        send("v string", 'c', 3, "'v':'before'", "'lsn':400,");
        send("", "id int32", 't', "null", "'lsn':410,'same_ms':1,");
        send("v string", 'c', 4, "'v':'after'", "'lsn':420,'same_ms':1,");
        awaitRows("id, v", "4 after");
        awaitStatus("dead_letters_waiting", "0");
    }

    @Test
    void aTopicThatBeginsWithAnUpdateHasMissedRows() throws Exception {
        begin("renamed");
        send("v string", 'u', 1, "'v':'a'", "");
        pipe();

        awaitStatus("state, snapshot, problem LIKE '%without a snapshot%'", "running\tmissed\t1");
    }

    @Test
    void aDocumentWithoutAFieldDropsNoColumn() throws Exception {
        begin("flat");
        BiConsumer<String, String> document = (columns, row) -> changes.sendJson(topic, "{'id':" + row.charAt(6) + "}",
                "{'schema':{" + struct("_id int32?, " + columns) + "},'payload':{" + row + "}}");
        document.accept("v int32?", "'_id':1,'v':1");
        changes.pipe(node, topic, ", format = 'Debezium'");
        document.accept("email string?, v int64?", "'_id':2,'email':'a','v':5000000000");
        document.accept("v int32?", "'_id':3,'v':3");
        document.accept("name string?", "'_id':4,'name':'d'");
        document.accept("email string?", "'_id':5,'email':'e'");

        awaitRows("id, v, email, name", "1 1 \\N \\N; 2 5000000000 a \\N; 3 3 \\N \\N; 4 \\N \\N d; 5 \\N e \\N");
        awaitStatus("state, length(problem)", "running\t0");
    }

    /** @param document null for none */
    private void document(String to, char operation, int id, @Nullable String document, String mark) {
        changes.sendJson(to, "{'id':'" + id + "'}",
                "{'after':%s,'source':{%s'snapshot':'%s','ts_ms':%d},'op':'%s','ts_ms':%4$d}"
                        .formatted(document == null ? "null" : "'" + document.replace("'", "\\'") + "'", MONGODB, mark,
                                ++clock, operation));
    }

    @Test
    void theLastDocumentOfAnyCollectionEndsTheSnapshotOfAll() throws Exception {
        broker.createTopic("mongo.app.last", 1);
        begin("mongo.app.docs");
        Stream.of(1, 2, 3).forEach(id -> document(topic, 'r', id, "{}", "true"));
        document("mongo.app.last", 'r', 1, "{}", "last");
        changes.pipe(node, "mongo.app.*", "");
        node.await(status("snapshot, missing_rows, length(problem)", "docs"), "complete\t0\t0");

        document(topic, 'c', 4, "{}", "false");
        clock += 5000;
        Stream.of(2, 3).forEach(id -> document(topic, 'r', id, "{}", "true"));
        changes.flush();
        node.await(status("snapshot, problem LIKE 'A snapshot has begun%'", "docs"), "running\t1");
        document("mongo.app.last", 'r', 1, "{}", "last");
        changes.flush();
        node.await(status("snapshot, missing_rows", "docs"), "complete\t2");
        node.run("SYSTEM PRUNE MIRROR mongo.docs");
        assertThat(node.ask("SELECT _id FROM mongo.docs ORDER BY _id")).isEqualTo("2\n3");

        // A mark in the middle of a snapshot does not make its first half look deleted.
        clock += 5000;
        document(topic, 'r', 3, "{}", "true");
        document("mongo.app.last", 'r', 1, "{}", "last");
        changes.flush();
        node.await(status("snapshot, missing_rows", "docs"), "complete\t1");
        document(topic, 'r', 6, "{}", "true");
        document(topic, 'c', 5, "{}", "false");
        changes.flush();
        node.await("SELECT count() FROM mongo.docs", "4");
        node.await(status("snapshot, missing_rows", "docs"), "complete\t1");
    }

    @Test
    void anUpdateWithoutItsDocumentIsDoubtedUntilOneHasIt() throws Exception {
        begin("queue");
        document(topic, 'c', 1, "{}", "false");
        document(topic, 'c', 2, "{}", "false");
        document(topic, 'u', 1, null, "false");
        document(topic, 'd', 1, null, "false");
        pipe();
        awaitRows("_id", "2");
        awaitStatus("dead_letters_waiting, problem LIKE '%capture.mode%'", "0\t1");

        document(topic, 'u', 2,
                "{'n': {'$numberLong': '201'},'d': {'$numberDecimal': '1.5'},'at': {'$date': 86400000},'old': {'$date': {'$numberLong': '-1000'}},'o': {'$oid': 'ab'}}",
                "false");

        awaitRows(
                "JSONExtractInt(plain, 'n'), JSONExtractFloat(plain, 'd'), JSONExtractInt(plain, 'at'), JSONExtractInt(plain, 'old'), JSONExtractString(plain, 'o'), document LIKE '%$numberLong%'",
                "201 1.5 86400000 -1000 ab 1");
        awaitStatus("length(problem)", "0");
    }

    @Test
    void aPipelineOfConnectsMessagesTakesTheDeclaredTypes() throws Exception {
        begin("rates");
        for (String factor : List.of("{'scale':1,'value':'Dw=='}", "{'scale':4,'value':'/y4='}", "null")) {
            changes.sendJson(topic, "", "{'schema':{'type':'struct','fields':[{'field':'created_at','type':'int64'},"
                    + "{'field':'factor','type':'struct','optional':true,'name':'io.debezium.data.VariableScaleDecimal'}]},'payload':{'created_at':1799072109241,'factor':"
                    + factor + "}}");
        }
        pipe();

        awaitRows("factor, created_at", "-0.021 1799072109241; 1.5 1799072109241; \\N 1799072109241");
    }

    /** Creates the mirror as release 0.4 does. */
    private void pipeWithoutNotes() throws Exception {
        changes.flush();
        String statements = node
                .ask("SELECT hex(replaceRegexpOne(value, ',\"notes\":[^\\']*', '}')) FROM proposePipeline('"
                        + broker.bootstrap() + "', '" + topic + "') WHERE kind = 'statement'");
        for (String statement : statements.lines()
                .map(hex -> new String(HexFormat.of().parseHex(hex), StandardCharsets.UTF_8))
                .toList()) {
            assertThat(statement).doesNotContain("\"notes\"");
            node.run(statement);
        }
    }

    @Test
    void aLogOfThePreviousReleaseSaysThatItMayHaveAChangeTwice() throws Exception {
        begin("older_log");
        send("", "v string", 'c', "{'v':'a'}", "");

        pipeWithoutNotes();

        awaitStatus("state, problem LIKE '%has no key%'", "running\t1");
    }

    @Test
    void aMirrorOfThePreviousReleaseGetsItsNotesAndOffersNoLiveDocument() throws Exception {
        begin("older");
        Stream.of(1, 2).forEach(id -> document(topic, 'r', id, "{}", "true"));
        pipeWithoutNotes();
        node.await("SELECT engine_full LIKE '%notes%' FROM system.tables WHERE name = 'older_queue'", "1");
        Stream.of(3, 4).forEach(id -> document(topic, 'c', id, "{}", "false"));
        awaitRows("_id", "1; 2; 3; 4");
        awaitStatus("missing_rows", "0");

        clock += 5000;
        document(topic, 'r', 2, "{}", "true");
        document(topic, 'r', 3, "{}", "last");

        awaitStatus("snapshot, missing_rows", "complete\t2");
    }
}
