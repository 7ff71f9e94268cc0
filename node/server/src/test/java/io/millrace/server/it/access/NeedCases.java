package io.millrace.server.it.access;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.millrace.server.main.TestNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;

/** Runs each {@link NeedRow} at each of its doors: without each of its grants, and with all. Owned by the test's thread. */
final class NeedCases implements AutoCloseable {
    /** Stands for the broker. */
    private static final String HOST = "host:9092";
    private static final String TABLES = """
            CREATE DATABASE db
            CREATE ROLE crew
            CREATE TABLE db.t (a UInt8, b UInt8, c UInt8, day Date DEFAULT '2026-01-01') ENGINE = MergeTree PARTITION BY a ORDER BY a
            CREATE TABLE db.other AS db.t
            CREATE TABLE db.stopped AS db.t
            INSERT INTO db.stopped (a) VALUES (1)
            SYSTEM STOP MERGES db.stopped
            CREATE TABLE db.buffer_of_t AS db.t ENGINE = Buffer(db, t, 1, 1, 1, 1, 1, 1, 1)
            CREATE TABLE db.distributed_t AS db.t ENGINE = Distributed(default, db, t, rand())
            CREATE TABLE db.small (a UInt8) ENGINE = Null
            CREATE TABLE db.tiny AS db.small
            CREATE TABLE db.keyed (a UInt8, b UInt8) ENGINE = EmbeddedRocksDB PRIMARY KEY a
            CREATE TABLE db.map (a UInt8, b UInt8) ENGINE = KeeperMap('/path_of_map') PRIMARY KEY a
            CREATE DICTIONARY db.dict (a UInt64, b UInt8) PRIMARY KEY a SOURCE(CLICKHOUSE(DB 'db' TABLE 'keyed')) LAYOUT(FLAT()) LIFETIME(0)
            CREATE VIEW db.plain_view AS SELECT 1
            CREATE TABLE db.days (a UInt8) ENGINE = MergeTree ORDER BY a
            CREATE MATERIALIZED VIEW db.daily REFRESH EVERY 1 YEAR APPEND TO db.days DEFINER = default SQL SECURITY DEFINER AS SELECT 1 AS a
            CREATE NAMED COLLECTION bucket AS url = 'http://127.0.0.1:1/b', no_sign_request = 1
            CREATE NAMED COLLECTION brokers AS kafka_broker_list = 'host:9092', kafka_topic_list = 'topic', kafka_format = 'CSV'
            CREATE TABLE db.queue (a UInt8) ENGINE = Kafka(brokers, kafka_group_name = 'group_of_queue', kafka_handle_error_mode = 'dead_letter_queue')
            CREATE MATERIALIZED VIEW db.from_queue TO db.days AS SELECT a FROM db.queue
            CREATE TABLE db.committing (a UInt8) ENGINE = Kafka(brokers, kafka_group_name = 'committing', kafka_commit_on_select = 1)
            CREATE TABLE db.with_password (a UInt8) ENGINE = Kafka SETTINGS kafka_broker_list = 'host:9092', kafka_topic_list = 'topic', \
            kafka_format = 'CSV', kafka_group_name = 'with_password', kafka_sasl_username = 'u', kafka_sasl_password = 'hush'
            BACKUP TABLE db.small TO File('kept')""";

    private final RightsRig rig;
    private final TestNode node;
    private final String broker;
    private final ManagedChannel channel;
    private final Map<Set<String>, String> users = new HashMap<>();
    private final SoftAssertions softly = new SoftAssertions();

    @FunctionalInterface
    private interface Interface {
        String send(String user, String act) throws Exception;
    }

    NeedCases(RightsRig rig) throws Exception {
        this.rig = rig;
        this.node = rig.cluster().node("s1r1");
        this.broker = rig.broker().bootstrap();
        this.channel = Grpc
                .newChannelBuilderForAddress("127.0.0.1", node.innerPort("rpc_port"),
                        InsecureChannelCredentials.create())
                .build();
    }

    void eachRowNeedsItsGrantsAndNoOthers() throws Exception {
        rig.broker().createTopic("topic", 1);
        admin(TABLES.lines().toList());
        createUsers();
        for (NeedRow row : NeedRow.all()) {
            for (String act : row.acts()) {
                if (NeedRow.methodOf(act).isPresent()) {
                    check(row, act, "RPC", this::call);
                    // A call only starts a backup or a restore.
                    node.await("SELECT count() FROM system.backups WHERE status IN ('CREATING_BACKUP', 'RESTORING')",
                            "0");
                } else {
                    check(row, act, "HTTP", (user, text) -> rig.as(user).http(text));
                    check(row, act, "TCP", (user, text) -> rig.as(user).tcp(text));
                }
            }
        }
        admin(List.of("DROP DATABASE db", "DROP USER " + String.join(", ", users.values()), "DROP ROLE crew",
                "DROP NAMED COLLECTION brokers", "DROP NAMED COLLECTION bucket"));
        softly.assertAll();
    }

    private void check(NeedRow row, String act, String name, Interface door) throws Exception {
        String text = act.replace(HOST, broker);
        admin(row.noted("before"));
        for (String lacking : row.noted("needs")) {
            String answer = door.send(userOf(row, lacking), text);
            // A user who has no column of a table is not told their names.
            softly.assertThat(withoutColumns(answer))
                    .as("%s %s without %s", name, act, lacking)
                    .contains("Code: 497", "necessary to have the grant", withoutColumns(lacking));
        }
        String answer = door.send(userOf(row, ""), text);
        List<String> codes = Pattern.compile("Code: (\\d+)")
                .matcher(answer)
                .results()
                .map(found -> found.group(1))
                .limit(1)
                .toList();
        softly.assertThat(codes).as("%s %s: %s", name, act, answer).isEqualTo(row.noted("ends"));
        if (codes.isEmpty()) {
            admin(row.noted("after"));
        }
    }

    private static String withoutColumns(String text) {
        return text.replaceAll("\\([\\w, ]+\\) ON ", " ON ");
    }

    /** One for each set of grants, with one statement for each grant. */
    private void createUsers() throws Exception {
        Map<String, List<String>> holders = new TreeMap<>();
        for (NeedRow row : NeedRow.all()) {
            Stream.concat(Stream.of(""), row.noted("needs").stream()).forEach(lacking -> userOf(row, lacking));
        }
        users.forEach((grants, user) -> grants
                .forEach(grant -> holders.computeIfAbsent(grant, _ -> new ArrayList<>()).add(user)));
        rig.admin("CREATE USER " + String.join(", ", users.values()) + " IDENTIFIED WITH no_password");
        for (Map.Entry<String, List<String>> each : holders.entrySet()) {
            rig.admin("GRANT " + each.getKey()
                    .replaceFirst("( WITH \\w+ OPTION)?$", " TO " + String.join(", ", each.getValue()) + "$1"));
        }
    }

    private String userOf(NeedRow row, String lacking) {
        Set<String> grants = Stream.concat(row.noted("given").stream(), row.noted("needs").stream())
                .filter(grant -> !grant.equals(lacking))
                .collect(Collectors.toSet());
        return users.computeIfAbsent(grants, _ -> "needy" + users.size());
    }

    private void admin(List<String> statements) throws Exception {
        for (String statement : statements) {
            softly.assertThat(node.ask(statement.replace(HOST, broker))).as(statement).doesNotContain("Code: ");
        }
    }

    private String call(String user, String act) throws IOException {
        MethodDescriptor<Message, Message> method = NeedRow.methodOf(act).orElseThrow();
        Metadata login = new Metadata();
        login.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                "Basic " + Base64.getEncoder().encodeToString((user + ":").getBytes(StandardCharsets.UTF_8)));
        try {
            ClientCalls.blockingServerStreamingCall(
                    ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(login)), method,
                    CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES), NeedRow.requestOf(act, method))
                    .forEachRemaining(_ -> {});
            return "";
        } catch (StatusRuntimeException e) {
            return e.getMessage().contains("Code: ") ? e.getMessage() : "Code: 0. " + e.getMessage();
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
