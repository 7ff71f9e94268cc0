package io.millrace.backup.offsets;

import static io.millrace.backup.offsets.RestoreScene.FIRST;
import static io.millrace.backup.offsets.RestoreScene.at;
import static io.millrace.backup.offsets.RestoreScene.brokers;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backup.plan.PlanLine;
import io.millrace.backup.plan.RestoredTable.Action;
import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.ingest.fetch.LogBounds;
import io.millrace.ingest.seek.GroupDescription;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class OffsetDecisionTest {
    private static final String QUEUE = kafka("queue", "events", "g");
    private static final String T = table("t");
    private static final String MV = view("mv", "queue", "t");
    private static final String HIDING = "CREATE MATERIALIZED VIEW sums ENGINE = SummingMergeTree ORDER BY x AS SELECT x FROM queue";
    private static final String TO_T = "Distributed('default', 'default', 't')";
    private static final String REWOUND = "g/events-0=100";
    private static final String DUPLICATES = "allow_duplicates = 1";
    private static final String KEEP = "restore_kafka_offsets = 0";
    private static final LedgerKey SECOND = new LedgerKey("g", "events", 1);

    /** @param said each notice and refusal in order: its severity, and then pieces of its text, separated by bars */
    record Row(String name, RestoreScene scene, String ledgers, List<String> said) {
        @Override
        public String toString() {
            return name;
        }
    }

    private static Row row(String name, RestoreScene scene, String ledgers, String... said) {
        return new Row(name, scene, ledgers, List.of(said));
    }

    private static String kafka(String name, String topics, String group) {
        return "CREATE TABLE " + name + " (x UInt8) ENGINE = Kafka('b:9092', '" + topics + "', '" + group + "', 'CSV')";
    }

    private static String table(String name) {
        return engine(name, "MergeTree ORDER BY x");
    }

    private static String engine(String name, String engine) {
        return "CREATE TABLE " + name + " (x UInt8) ENGINE = " + engine;
    }

    private static String view(String name, String source, String target) {
        return "CREATE MATERIALIZED VIEW " + name + " TO " + target + " AS SELECT x FROM " + source;
    }

    private static RestoreScene plain(String... more) {
        return new RestoreScene(Stream.concat(Stream.of(QUEUE, T, MV), Stream.of(more)).toArray(String[]::new));
    }

    private static RestoreScene twoTargets() {
        return plain(table("u"), view("mu", "queue", "u"));
    }

    private static RestoreScene sending(String... more) {
        return plain(Stream.concat(Stream.of(kafka("out", "alerts", "o"), view("mo", "queue", "out")), Stream.of(more))
                .toArray(String[]::new));
    }

    private static RestoreScene withPolicy(String policy) {
        return new RestoreScene(QUEUE + " SETTINGS kafka_gap_policy = '" + policy + "'", T, MV).restore("t");
    }

    private static RestoreScene groupPerShard() {
        return new RestoreScene(kafka("q", "events", "g{shard}"), T, view("mv", "q", "t"))
                .saved("q", new LedgerKey("g01", "events", 0), at(100), "cluster")
                .saved("q", new LedgerKey("g02", "events", 0), at(90), "cluster")
                .inEmptyCluster()
                .restoreAll();
    }

    static Stream<Row> feeds() {
        return Stream.of(row("the only target", plain().restore("t"), REWOUND),
                row("everything in place", twoTargets().restoreAll(), REWOUND),
                row("an empty cluster", twoTargets().inEmptyCluster().restoreAll(), REWOUND),
                row("through Null, Buffer and Distributed", new RestoreScene(QUEUE, T, engine("n", "Null"),
                        engine("d", TO_T),
                        engine("b", "Buffer('default', 'd', 1, 1, 1, 1, 1, 1, 1)"), view("a", "queue", "n"),
                        view("c", "n", "b")).restore("t"), REWOUND),
                row("a detached view counts", plain().since("DETACH TABLE mv").restore("t"), REWOUND),
                row("a table that Kafka never fed", plain(table("u")).restore("u"), ""),
                row("a copy that nothing feeds", plain().restore("t>copy").as(table("copy")), ""),
                row("the view is gone", plain().since("DROP TABLE mv").restore("t"), "", "NOTICE|Nothing feeds it"),
                row("a view was added", plain().since(view("more", "queue", "t")).restore("t"), REWOUND,
                        "NOTICE|Added since the backup: default.more"),
                row("a view was changed", plain().since("DROP TABLE mv", MV + " WHERE x > 1").restore("t"), REWOUND,
                        "NOTICE|Changed since the backup: default.mv"),
                row("the Kafka table has another group", plain()
                        .since("DROP TABLE mv", "DROP TABLE queue", kafka("queue", "events", "h"), MV)
                        .restore("t"), "h/events-0=100", "NOTICE|Changed since the backup: default.queue"),
                row("a Kafka table was added", plain().since(kafka("q2", "logs", "h"), view("m2", "q2", "t"))
                        .now(new LedgerKey("h", "logs", 0), at(5))
                        .restore("t"), REWOUND, "NOTICE|default.q2 has read topics|lacks those messages"),
                row("a ledger that the backup lacks", plain().now(SECOND, at(9)).restore("t"),
                        REWOUND + " g/events-1=none"),
                row("the Kafka table alone, beside its targets", plain().restore("queue"), "",
                        "NOTICE|No position of default.queue is restored"),
                row("the Kafka table alone, in an empty cluster", plain().inEmptyCluster().restore("queue"), REWOUND),
                row("structure only", plain().inEmptyCluster().restoreAll().with("structure_only = 1"), "",
                        "NOTICE|structure_only is set|at the earliest message"),
                row("a copy of everything", plain().restore("queue>q2", "t>t2", "mv>m2")
                        .as(kafka("q2", "events", "own"), table("t2"), view("m2", "q2", "t2")), "own/events-0=100"),
                row("a group for each shard", groupPerShard().shards(Map.of("01", "a", "02", "b"), "a", "b"),
                        "ga/events-0=100 gb/events-0=90"),
                row("a group for each shard, and fewer shards",
                        groupPerShard().shards(Map.of("01", "a", "02", "a"), "a"),
                        "", "REFUSAL|cannot be paired shard by shard"),
                row("a group name without a Kafka table", plain().restore("t").with("kafka_group_name = 'h'"), REWOUND,
                        "REFUSAL|creates or replaces no Kafka table"));
    }

    static Stream<Row> repeats() {
        return Stream.of(row("another target", twoTargets().restore("t"), REWOUND,
                "REFUSAL|reads 30 messages again, so their rows would be in default.u twice|RESTORE TABLE default.t, TABLE default.u FROM|"
                        + DUPLICATES),
                row("another target, allowed", twoTargets().restore("t").with(DUPLICATES), REWOUND,
                        "NOTICE|in default.u twice"),
                row("another target, and nothing read since", twoTargets().now(FIRST, at(100)).restore("t"), REWOUND),
                row("another target that the backup lacks", twoTargets().without("u").restore("t"), REWOUND,
                        "REFUSAL|does not have all of default.u"),
                row("a Memory table", plain(engine("u", "Memory"), view("mu", "queue", "u")).restore("t"), REWOUND,
                        "REFUSAL|drop default.u, and then RESTORE TABLE default.t, TABLE default.u"),
                row("another target that is behind", twoTargets().now(FIRST, at(60)).restore("t"), REWOUND,
                        "NOTICE|default.u will miss 40 messages"),
                row("another target, of a ledger that the backup lacks",
                        twoTargets().now(FIRST, at(100)).now(SECOND, at(9)).restore("t"), REWOUND + " g/events-1=none",
                        "REFUSAL|reads 9 messages again"),
                row("another target, and a new group", twoTargets().restore("t", "queue")
                        .with("kafka_group_name = 'h'")
                        .as("DROP TABLE queue", kafka("queue", "events", "h")), "h/events-0=100",
                        "REFUSAL|reads 30 messages again, so their rows would be in default.u twice"),
                row("another target that is hidden in a view that was restored before",
                        plain(HIDING)
                                .since("DROP TABLE sums",
                                        HIDING.replace(" ENGINE",
                                                " UUID '00000000-0000-0000-0001-000000000000' ENGINE"))
                                .restore("t"),
                        REWOUND,
                        "REFUSAL|in default.sums twice|RESTORE TABLE default.t, TABLE default.sums FROM"),
                row("a view behind the restored table", plain(table("u"), view("mu", "t", "u")).restore("t"), REWOUND,
                        "REFUSAL|in default.u twice"),
                row("a table that shares the group", plain(kafka("queue2", "^eve", "g"), table("u"),
                        view("mu", "queue2", "u")).restore("t"), REWOUND, "REFUSAL|in default.u twice"),
                row("the same group, another topic",
                        plain(kafka("q2", "logs", "g"), table("u"), view("mu", "q2", "u")).restore("t"), REWOUND),
                row("two groups become one", plain(kafka("q2", "events", "h"), table("u"), view("mu", "q2", "u"))
                        .saved("q2", new LedgerKey("h", "events", 0), at(70), "cluster")
                        .inEmptyCluster()
                        .restoreAll()
                        .as("DROP TABLE q2", kafka("q2", "events", "g")), "g/events-0=70|g/events-0=100",
                        "REFUSAL|positions of several groups"),
                row("partitions into a table that stays", plain().restorePartition("t", Action.ADD), REWOUND,
                        "REFUSAL|in default.t twice|" + KEEP),
                row("partitions alone", plain().restorePartition("t", Action.REPLACE), REWOUND,
                        "NOTICE|Only some partitions of default.t"),
                row("keys are set again", plain(engine("r", "Redis('r:6379') PRIMARY KEY x"), view("mr", "queue", "r"))
                        .restoreAll(), REWOUND, "NOTICE|30 messages again|set again in default.r"),
                row("a topic", sending().restoreAll(), REWOUND),
                row("a topic, with duplicates", sending().restoreAll().with("allow_duplicates = 1"), REWOUND,
                        "NOTICE|topic alerts again|30 messages"),
                row("a topic, during an upgrade", sending().besideLevel8().restoreAll(), REWOUND,
                        "NOTICE|topic alerts again|30 messages"),
                row("a topic that may lack dead letters", sending().now(FIRST, new LedgerState("id", 130, 4, "n1", 7,
                        new Counters(130, 127, 0, 0, 3, 0), List.of(), "token")).restoreAll(), REWOUND,
                        "NOTICE|topic alerts again|30 messages", "NOTICE|3 messages|system.dead_letter_queue"),
                row("a topic whose view was dropped", sending().since("DROP VIEW mo").restoreAll(), REWOUND,
                        "NOTICE|topic alerts again|30 messages"),
                row("a topic whose view was changed",
                        sending().since("ALTER TABLE mo MODIFY QUERY SELECT x FROM default.queue WHERE x > 1")
                                .restoreAll(),
                        REWOUND, "NOTICE|topic alerts again|30 messages"),
                row("a table that has got another topic",
                        sending().since("DROP TABLE out", kafka("out", "other", "o")).restoreAll(), REWOUND,
                        "NOTICE|topic alerts again|30 messages"),
                row("a topic, after the loss of the cluster", sending().inEmptyCluster()
                        .kafka(brokers("cluster", "id", 0, 150, Map.of(0, 120L), List.of()))
                        .restoreAll(), REWOUND, "NOTICE|topic alerts again|20 messages"),
                row("a topic, and nothing has come since", sending().inEmptyCluster()
                        .kafka(brokers("cluster", "id", 0, 100, Map.of(), List.of()))
                        .restoreAll(), REWOUND),
                row("a topic that feeds a table", sending(table("u"), view("mu", "out", "u")).restoreAll(), REWOUND),
                row("the same during an upgrade",
                        sending(table("u"), view("mu", "out", "u")).besideLevel8().restoreAll(),
                        REWOUND, "REFUSAL|That topic feeds default.u"),
                row("an outbox", sending().now(FIRST, at(100)).unsent("out", 7).restoreAll(), REWOUND,
                        "NOTICE|7 messages that waited in its outbox"),
                row("dead letters", plain().now(FIRST, new LedgerState("id", 130, 4, "n1", 7,
                        new Counters(130, 127, 0, 0, 3, 0), List.of(), "token")).restore("t"), REWOUND,
                        "NOTICE|3 messages|system.dead_letter_queue|A replay leaves out"),
                row("replayed letters",
                        plain().now(new LedgerKey(".dead-letters", "01.default.queue", 0), at(0)).restore("t"), REWOUND,
                        "NOTICE|lack their rows|system.dead_letter_replays"),
                row("a copy of a view that writes to a topic which feeds a table",
                        sending(table("u"), view("mu", "out", "u")).restore("mo>m2").as(view("m2", "queue", "out")), "",
                        "NOTICE|No position", "REFUSAL|default.m2 and default.mo would both write to topic alerts"),
                row("a copy that reaches the original's table through a Distributed table",
                        new RestoreScene(QUEUE, T, engine("d", TO_T), view("mv", "queue", "d")).now(FIRST, at(100))
                                .restore("queue>q2", "mv>m2", "d>d2")
                                .as(kafka("q2", "events", "own"), engine("d2", TO_T), view("m2", "q2", "d2")),
                        "own/events-0=100", "REFUSAL|would both write to default.t"),
                row("unknown offsets", plain().withoutOffsets("t").restore("t"), "g/events-0=none",
                        "REFUSAL|lacks offsets for some rows of default.t|allow_duplicates",
                        "NOTICE|no position for events-0"),
                row("unknown offsets that stay", plain().withoutOffsets("t").inEmptyCluster().restoreAll().with(KEEP),
                        "", "NOTICE|lacks offsets"),
                row("unknown offsets of a copy that nothing feeds",
                        plain().withoutOffsets("t").restore("t>copy").as(table("copy")), ""),
                row("a hole", twoTargets().restore("t").with(KEEP), "", "NOTICE|lack the 30 messages"),
                row("an overlap", plain().inEmptyCluster().restoreAll().with(KEEP), "",
                        "NOTICE|100 messages that the backup has will be read again"),
                row("a hole by the group's offset", plain().inEmptyCluster()
                        .kafka(brokers("cluster", "id", 0, 150, Map.of(0, 120L), List.of()))
                        .restoreAll()
                        .with(KEEP), "", "NOTICE|lack the 20 messages"));
    }

    static Stream<Row> topics() {
        GroupDescription shortened = brokers("cluster", "id", 112, 150, Map.of(), List.of());
        GroupDescription used = brokers("cluster", "id", 0, 150, Map.of(), List.of("millrace-n1-default-queue-0"));
        GroupDescription silent = new GroupDescription.Unknown("no answer", true);
        return Stream.of(
                row("retention", withPolicy("earliest").kafka(shortened), REWOUND,
                        "NOTICE|no longer has 12 messages|12 of partition 0|goes on at the earliest"),
                row("retention, latest", withPolicy("latest").kafka(shortened), REWOUND, "NOTICE|skips to the end"),
                row("retention, error", withPolicy("error").kafka(shortened), REWOUND, "NOTICE|waits there"),
                row("a short log", plain().restore("t").kafka(brokers("cluster", "id", 0, 80, Map.of(), List.of())),
                        REWOUND, "NOTICE|ends before the backup's position in partition 0"),
                row("a recreated topic",
                        plain().restore("t").kafka(brokers("cluster", "new", 0, 5, Map.of(), List.of())),
                        REWOUND, "NOTICE|deleted and created again|from its beginning"),
                row("a missing topic",
                        plain().restore("t").kafka(new GroupDescription.Seen("cluster", Map.of(), Map.of(), List.of())),
                        REWOUND, "NOTICE|events of default.queue does not exist"),
                row("a new partition", plain().restore("t")
                        .kafka(new GroupDescription.Seen("cluster", Map.of("events",
                                new GroupDescription.Topic("id",
                                        Map.of(0, new LogBounds(0, 150), 1, new LogBounds(0, 9)))),
                                Map.of(),
                                List.of())),
                        REWOUND, "NOTICE|no position for events-1"),
                row("another Kafka cluster", plain().inEmptyCluster()
                        .restoreAll()
                        .kafka(brokers("mirror", "new", 0, 150, Map.of(), List.of())), "",
                        "REFUSAL|Kafka cluster cluster, but its brokers are of cluster mirror"),
                row("another Kafka cluster has the names here",
                        plain().namesBelongTo("other").restore("t"), "g/events-0 of Kafka cluster cluster=100"),
                row("the ledgers of two Kafka clusters",
                        plain().saved("queue", FIRST.in("other"), new LedgerState("id2", 5, 0, "n1", 1, Counters.ZERO,
                                List.of(), "token"), "other").restore("t"),
                        REWOUND),
                row("the ledgers of two Kafka clusters, and no answer",
                        plain().saved("queue", FIRST.in("other"), at(5), "other").restore("t").kafka(silent), REWOUND,
                        "REFUSAL|several Kafka clusters"),
                row("no answer", plain().restore("t").kafka(silent), REWOUND, "NOTICE|do not answer|it is unknown"),
                row("the members are ours", plain().restore("t").kafka(used), REWOUND),
                row("members are left when ours have stopped", plain().restore("t").kafka(used).held(), REWOUND,
                        "REFUSAL|not consumers of this cluster"),
                row("another cluster is alive", plain().inEmptyCluster().restoreAll().kafka(used), REWOUND,
                        "REFUSAL|millrace-n1-default-queue-0|kafka_group_name"),
                row("another cluster is alive, and only the structure is wanted",
                        plain().inEmptyCluster().restoreAll().with("structure_only = 1").kafka(used), "",
                        "NOTICE|structure_only", "REFUSAL|not consumers of this cluster"));
    }

    @ParameterizedTest
    @MethodSource({"feeds", "repeats", "topics"})
    void setsTheseLedgersAndSaysThis(Row row) {
        OffsetDecision decision = row.scene().decide();

        List<PlanLine> said = decision.lines()
                .stream()
                .filter(line -> line.severity() != PlanLine.Severity.INFO)
                .toList();
        assertThat(said).as(row.name()).hasSameSizeAs(row.said());
        for (int i = 0; i < said.size(); i++) {
            assertThat(said.get(i).severity() + " " + said.get(i).text()).as(row.name())
                    .contains(row.said().get(i).split("\\|", -1));
        }
        assertThat(ledgersOf(decision).entrySet()
                .stream()
                .map(each -> each.getKey() + "="
                        + (each.getValue().owner().equals(LedgerState.RESTORE) ? each.getValue().nextOffset() : "none"))
                .collect(Collectors.joining(" "))).as(row.name()).isIn(List.of(row.ledgers().split("\\|", -1)));
    }

    private static Map<LedgerKey, LedgerState> ledgersOf(OffsetDecision decision) {
        Map<LedgerKey, LedgerState> all = new LinkedHashMap<>();
        decision.restores().forEach(restore -> all.putAll(restore.ledgers()));
        return all;
    }

    @Test
    void aRestoredLedgerHasTheCountersAndLeaderEpochOfTheBackup() {
        LedgerState restored = ledgersOf(plain().restore("t").decide()).get(FIRST);

        assertThat(restored.counters()).isEqualTo(at(100).counters());
        assertThat(restored.leaderEpoch()).isEqualTo(4);
        assertThat(restored.gaps().getLast().reason()).isEqualTo("RESTORE: to the backup of 2026-01-31T12:00:00Z");
    }

    @Test
    void allTablesThatShareTheLedgersAreHeld() {
        assertThat(plain(kafka("queue2", "events", "g"), kafka("q3", "logs", "g")).restore("t").decide().held())
                .hasSize(2);
        assertThat(plain().restore("t").with(KEEP).decide().held()).isEmpty();
    }

    @Test
    void homesGoWithTheRowsOfTheirShards() {
        String keyed = engine("t", "ReplacingMergeTree ORDER BY x");
        Function<RestoreScene, String> home = scene -> ledgersOf(scene.restore("t").decide()).get(FIRST).shard();

        assertThat(
                home.apply(new RestoreScene(QUEUE, keyed, MV).saved("queue", FIRST, at(100).withShard("02"), "cluster")
                        .shards(Map.of("01", "a", "02", "b"), "a", "b")))
                .isEqualTo("b");
        assertThat(home.apply(new RestoreScene(QUEUE, keyed, MV).shards(Map.of("02", "02"), "01", "02")))
                .isEqualTo("02");
        assertThat(home.apply(plain().shards(Map.of("02", "02"), "01", "02"))).isEmpty();
    }
}
