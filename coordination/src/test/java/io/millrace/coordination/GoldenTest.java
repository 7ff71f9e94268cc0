package io.millrace.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.commit.BlockCommit;
import io.millrace.coordination.commit.Committer;
import io.millrace.coordination.commit.LogPosition;
import io.millrace.coordination.commit.TargetCommit;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ddl.DdlProgress;
import io.millrace.coordination.ddl.DdlResult;
import io.millrace.coordination.ddl.DdlSnapshot;
import io.millrace.coordination.ddl.DdlTruncation;
import io.millrace.coordination.ddl.LoggedStatement;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.ephemeral.Hold;
import io.millrace.coordination.ephemeral.HoldState;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.lease.Leases;
import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.Gap;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerPosition;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.link.LinkReport;
import io.millrace.coordination.link.LinkReports;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.CommitScope;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogEntryCodec;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.memory.ManualTicker;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.replica.QuorumMark;
import io.millrace.coordination.replica.ReplicaOwner;
import io.millrace.coordination.replica.ReplicaState;
import io.millrace.coordination.table.CursorPhase;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.JobMarks;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.TableSchema;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.table.TruncationMark;
import io.millrace.coordination.table.ViewCursor;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.Znodes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The text of every value, as it is in files of version 1. A difference is a change of the format: it needs a new
 * version, a reader of the old one, and a new file beside the old.
 */
class GoldenTest {
    private static final PartFact PART = PartFact.inserted(new PartId(0x0123456789abcdefL, -2L), "202611", 8192,
            123_456, new ContentChecksum(1, 2), "xxh3:00ff", 3,
            List.of(new SourceRange("Zr8kXq2tQ0yWc3fJ5uVbNw", "github", 4, 100, 8292)));
    private static final PartFact MERGED = new PartFact(new PartId(7, 8), "all", 20, 30, new ContentChecksum(9, 10),
            "f", 2, 5, 17, 3, List.of());
    private static final LogEntry.PartsAdded PLAIN = new LogEntry.PartsAdded("tok-1", "r1", "", 0, Optional.empty(),
            List.of());

    record Golden(String name, Object value, String text, BiFunction<String, String, Object> decode) {}

    static List<Arguments> values() {
        return List.of(
                entry("parts-added",
                        new LogEntry.PartsAdded("tok-1", "r1", "db.github_mv", 2, Optional.of(new BlockHash(11, 12)),
                                List.of(PART))),
                entry("parts-added-plain",
                        new LogEntry.PartsAdded("tok-2", "r\"1", "", 0, Optional.empty(), List.of())),
                entry("parts-added-positions", PLAIN.with(new CommitScope(2, List.of(
                        new LedgerPosition(new LedgerKey("g", "github", 4), 17, "id", 8292, 6, 3,
                                new Counters(8292, 8000, 100, 50, 42, 100), "", 100),
                        new LedgerPosition(new LedgerKey("g", "github", 5), 1, "id", 9, -1, 1,
                                new Counters(9, 9, 0, 0, 0, 0), "eu 1", 0),
                        new LedgerPosition(new LedgerKey("other", "g", "t", 0), 2, "", 1, 0, 1,
                                new Counters(1, 1, 0, 0, 0, 0), "", 0)),
                        Optional.empty()))),
                entry("parts-added-positions-in",
                        PLAIN.with(new CommitScope(2, List.of(), Optional.of(new TablePath("/tables/t/01"))))),
                entry("parts-replaced",
                        new LogEntry.PartsReplaced("tok-3", "r2", List.of(new PartId(1, 2), new PartId(3, 4)), MERGED)),
                entry("parts-replaced-cold",
                        new LogEntry.PartsReplaced("tok-3", "r2", List.of(new PartId(1, 2)),
                                MERGED.placed(Optional.of(new ColdPlace("s3", "c0ffee/t/"))))),
                entry("parts-overwritten",
                        new LogEntry.PartsReplaced("tok-3", "r2", List.of(new PartId(1, 2), new PartId(3, 4)),
                                List.of(MERGED),
                                true)),
                entry("parts-overwritten-by-several",
                        new LogEntry.PartsReplaced("tok-3", "r2", List.of(new PartId(1, 2)), List.of(MERGED,
                                PartFact.inserted(new PartId(9, 9), "all", 1, 2, MERGED.contentChecksum(), "g", 3,
                                        List.of()).at(18)),
                                true)),
                entry("parts-dropped", new LogEntry.PartsDropped("tok-4", "r1", List.of(new PartId(1, 2)), "TTL")),
                entry("schema-changed", new LogEntry.SchemaChanged("tok-5", "r1", 4, "a UInt8,\nb String")),
                entry("swap-started", new LogEntry.SwapMark("tok-7", "r1", false)),
                entry("swap-ended", new LogEntry.SwapMark("tok-7", "r1", true)),
                entry("part-lost", new LogEntry.PartLost("tok-6", "r3", new PartId(1, 2), "disk gone")),
                of("ledger",
                        new LedgerState("Zr8kXq2tQ0yWc3fJ5uVbNw", 8292, 6, "node1/c-1", 3,
                                new Counters(8292, 8000, 100, 50, 42, 100), List.of(new Gap(0, 100, "retention", 1000)),
                                "tok-7"),
                        LedgerState::encode, LedgerState::decode),
                of("ledger-recreated",
                        new LedgerState("Zr8kXq2tQ0yWc3fJ5uVbNw", 5, -1, "node1/c-1", 3,
                                new Counters(12, 12, 0, 0, 0, 0), List.of(), "tok-7", List.of("first", "second")),
                        LedgerState::encode, LedgerState::decode),
                of("ledger-pinned", new LedgerState("Zr8kXq2tQ0yWc3fJ5uVbNw", 5, -1, "node1/c-1", 3,
                        new Counters(5, 5, 0, 0, 0, 0), List.of(), "tok-7").withShard("02"), LedgerState::encode,
                        LedgerState::decode),
                of("log-head", new LogHead("5f2c", 1, false), LogHead.CODEC::text, LogHead.CODEC::parse),
                of("log-head-with-jobs",
                        new LogHead("5f2c", 1, false).with(new JobMarks(12,
                                List.of(new JobCursor("j1", new CursorPhase.Reading(3, 9,
                                        new JobCursor.Place(4, "202603", 2), "j1/f"), true,
                                        new JobCursor.Report("n1", 5, 6, 7, 8, "room"))),
                                "j1/f", "j0")),
                        LogHead.CODEC::text, LogHead.CODEC::parse),
                of("log-head-with-views",
                        new LogHead("5f2c", 1, false)
                                .with(new ViewCursor("v1", 3, List.of(7L, 9L), ViewCursor.Cause.NONE))
                                .with(ViewCursor.broken("v2", ViewCursor.Cause.DROP)),
                        LogHead.CODEC::text, LogHead.CODEC::parse),
                of("truncation", new TruncationMark(99), TruncationMark.CODEC::text, TruncationMark.CODEC::parse),
                of("schema", new TableSchema(3, "a UInt8"), TableSchema.CODEC::text, TableSchema.CODEC::parse),
                of("node-leveled",
                        NodeInfo.of("n1", "inst", "run", "0.1.0", 1000, Map.of("http", "h:8123"), Map.of())
                                .withFormatLevel(2),
                        NodeInfo.CODEC::text, NodeInfo.CODEC::parse),
                of("replica", new ReplicaState("n1", 42, "0a0b"), ReplicaState.CODEC::text, ReplicaState.CODEC::parse),
                of("quorum",
                        QuorumMark.NONE.raised(3, 200)
                                .raised(2, 450)
                                .withTurn(Optional.of(new QuorumMark.Turn("tok-1", 2, 260))),
                        QuorumMark::encode, QuorumMark::decode),
                of("alive", new ReplicaOwner("n1", "inst", "run"), ReplicaOwner.CODEC::text, ReplicaOwner.CODEC::parse),
                of("ddl-leveled", LoggedStatement.of("tok-8", "n1", "TRUNCATE TABLE t", Map.of()).withFormatLevel(2),
                        LoggedStatement::encode, LoggedStatement::decode),
                of("ddl-result", new DdlResult(57, "Table default.t already exists"), DdlResult.CODEC::text,
                        DdlResult.CODEC::parse));
    }

    private static Arguments entry(String name, LogEntry entry) {
        return of("log-entry-" + name, entry, LogEntryCodec::encode, LogEntryCodec::decode);
    }

    private static <T> Arguments of(String name, T value, java.util.function.Function<T, String> encode,
            BiFunction<String, String, T> decode) {
        return Arguments.of(new Golden(name, value, encode.apply(value), decode::apply));
    }

    /** Values whose types are private to their packages, as they appear in the tree. */
    static List<Arguments> znodes() {
        MemoryZooKeeper service = new MemoryZooKeeper(InstantSource.fixed(Instant.EPOCH));
        Znodes znodes = service.connect();
        WriterFence fence = WriterFence.open(znodes, new ManualTicker(), "n1", "inst", "run", Duration.ofSeconds(1));
        Ephemerals ephemerals = new Ephemerals(znodes, Duration.ofSeconds(1));
        Hold lease = new Leases(znodes, ephemerals).contend("truncate", "n1");
        assertThat(lease.state()).isEqualTo(HoldState.HELD);
        Members members = new Members(znodes, ephemerals);
        members.clusterId("c0ffee");
        truncateDdl(znodes, fence);
        LinkReports.read(znodes)
                .with("n1",
                        new LinkReport("run", List.of("n2"), List.of("k1:9092"), List.of("k2:9092"),
                                LinkReport.Disk.FULL, false, true))
                .write(znodes);
        TablePath table = new TablePath("/tables/t/01");
        new Tables(znodes).create(table, "5f2c", new TableSchema(0, ""));
        LogEntry.PartsAdded entry = new LogEntry.PartsAdded("tok-9", "r1", "", 0, Optional.of(new BlockHash(1, 2)),
                List.of());
        new Committer(znodes, fence, Duration.ofSeconds(1), Failpoints.NONE)
                .commit(new BlockCommit("tok-9", List.of(),
                        List.of(new TargetCommit(new LogPosition(table, "5f2c", TableLog.START), entry))));
        return List.of(Arguments.of("writer-level-9", service.dump().get("/writers/n1")),
                Arguments.of("ddl-applied", service.dump().get("/ddl/applied/n1")),
                Arguments.of("ddl-snapshot", service.dump().get("/ddl/snapshot")),
                Arguments.of("ddl-piece", service.dump().get("/ddl/pieces/piece-0000000000")),
                Arguments.of("ddl-guard", service.dump().get("/ddl/log/log-0000000000")),
                Arguments.of("lease", service.dump().get("/leases/truncate")),
                Arguments.of("links", service.dump().get("/links")),
                Arguments.of("cluster", service.dump().get("/cluster/id")),
                Arguments.of("block", service.dump().get(table.blocks() + "/" + new BlockHash(1, 2))));
    }

    private static void truncateDdl(Znodes znodes, WriterFence fence) {
        DdlLog log = new DdlLog(znodes, fence);
        for (int i = 0; i < 3; i++) {
            log.append(LoggedStatement.of("tok-" + i, "n1", "SELECT " + i, Map.of()),
                    Deadline.after(new ManualTicker(), Duration.ofSeconds(1)));
        }
        new DdlProgress(znodes, fence).publish(2);
        assertThat(new DdlTruncation(znodes, fence, 1)
                .run(() -> new DdlSnapshot(2, "{\"format\":1}"))).isEqualTo(1);
    }

    @Test
    void valuesOfTheFirstLevelAreRead() throws IOException {
        assertThat(NodeInfo.CODEC.parse(file("node"), "node")).isEqualTo(NodeInfo.of("n1", "inst", "run", "0.1.0", 1000,
                Map.of("http", "h:8123", "transfer", "h:9009", "rpc", "h:9100"), Map.of("shard", "01", "replica", "n1"))
                .withFormatLevel(1));
        assertThat(LoggedStatement.decode(file("ddl"), "ddl")).isEqualTo(LoggedStatement
                .of("tok-8", "n1", "CREATE TABLE t (a UInt8)\nENGINE = MergeTree ORDER BY a",
                        Map.of("database", "default"))
                .withFormatLevel(1));
    }

    private static String file(String name) throws IOException {
        try (InputStream in = GoldenTest.class.getResourceAsStream("/golden/" + name + "-v1.txt")) {
            return new String(Objects.requireNonNull(in, name).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @ParameterizedTest
    @MethodSource("znodes")
    void znodeIsThatOfTheGoldenFile(String name, String text) throws IOException {
        assertThat(text).isEqualTo(file(name));
    }

    @ParameterizedTest
    @MethodSource("values")
    void textIsThatOfTheGoldenFile(Golden golden) throws IOException {
        String file = file(golden.name());
        assertThat(golden.text()).isEqualTo(file);
        assertThat(golden.decode().apply(file, golden.name())).isEqualTo(golden.value());
    }
}
