package io.millrace.coordination.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.codec.FormatLevel;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.memory.ManualTicker;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import io.millrace.coordination.znode.Znodes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ClusterLevelTest {
    private final MemoryZooKeeper service = new MemoryZooKeeper(() -> Instant.EPOCH);
    private final MemoryZnodes own = service.connect();
    private final ClusterLevel level = new ClusterLevel(own);

    private static Ephemerals ephemerals(Znodes znodes) {
        return new Ephemerals(znodes, Duration.ofSeconds(1));
    }

    /** As a node of this release starts. */
    private void start(String name, String installation) {
        MemoryZnodes znodes = service.connect();
        RetiredLevels.lockOut(znodes, installation);
        WriterFence.open(znodes, new ManualTicker(), name, installation, "next-run", Duration.ofSeconds(1));
        join(znodes, name, installation, FormatLevel.CURRENT);
    }

    /** With the fence that an older release leaves, as in the golden files. Its installation is {@code inst}. */
    private MemoryZnodes startOlder(String name, int formatLevel) throws IOException {
        MemoryZnodes znodes = service.connect();
        znodes.ensurePath("/writers");
        String fence = golden(switch (formatLevel) {
            case 1 -> "writer";
            case 2 -> "writer-leveled";
            default -> "writer-level-" + formatLevel;
        });
        znodes.multi(List.of(new ZnodeOp.Create("/writers/" + name, fence, CreateMode.PERSISTENT)));
        join(znodes, name, "inst", formatLevel);
        return znodes;
    }

    private static void join(Znodes znodes, String name, String installation, int formatLevel) {
        Members members = new Members(znodes, ephemerals(znodes));
        assertThat(members.clusterId("c0ffee")).isEqualTo("c0ffee");
        members.register(NodeInfo.of(name, installation, "run", "0.1.0", 0, Map.of(), Map.of())
                .withFormatLevel(formatLevel));
    }

    private static String golden(String name) throws IOException {
        try (InputStream in = ClusterLevelTest.class.getResourceAsStream("/golden/" + name + "-v1.txt")) {
            return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void theRecentLevelFollowsTheNodesAfterAWhile() throws IOException {
        ManualTicker ticker = new ManualTicker();
        RecentLevel recent = new RecentLevel(level, ticker);
        start("a", "inst-a");
        assertThat(recent.isCurrent()).isTrue();
        startOlder("b", FormatLevel.PREVIOUS);
        assertThat(new RecentLevel(level, ticker).isCurrent()).isFalse();
        assertThat(recent.isCurrent()).isTrue();
        ticker.advance(RecentLevel.MAX_AGE);
        assertThat(recent.isCurrent()).isFalse();
    }

    @Test
    void theRecentLevelIsNeverGuessed() {
        ManualTicker ticker = new ManualTicker();
        RecentLevel recent = new RecentLevel(level, ticker);
        start("a", "inst-a");
        own.disconnect();
        assertThatThrownBy(recent::isCurrent).isInstanceOf(RetriableException.class);
        own.reconnect();
        assertThat(recent.isCurrent()).isTrue();

        own.disconnect();
        ticker.advance(RecentLevel.MAX_AGE);
        assertThat(recent.isCurrent()).as("the last answer").isTrue();
    }

    private void assertRefused(String... parts) {
        Map<String, String> before = service.dump();
        assertThatThrownBy(() -> start("new", "other")).isInstanceOf(CorruptionException.class)
                .hasMessageContainingAll(parts)
                .hasMessageContainingAll("stop all nodes", "to release 0.4 first");
        assertThat(service.dump()).isEqualTo(before);
    }

    @Test
    void aNodeOfThePreviousReleaseCountsUntilItHasStartedWithThisOne() throws IOException {
        MemoryZnodes previous = startOlder("n2", 8);
        start("n1", "i1");
        assertThat(level.behind()).singleElement().hasToString("n2 (release 0.1.0, format level 8)");
        previous.expire();
        assertThat(level.behind()).singleElement().hasToString("n2 (stopped, format level 8)");
        start("n2", "inst");
        assertThat(level.behind()).isEmpty();
        assertThat(service.dump().get("/cluster/id")).isEqualTo(golden("cluster"));
    }

    @Test
    void aNodeThatWasRenamedIsNotTakenForAnotherThatIsStopped() throws IOException {
        startOlder("old-name", 8).expire();
        start("new-name", "inst");
        assertThat(level.behind()).isEmpty();
    }

    @Test
    void theFenceUnderANodesFormerNameLocksNobodyOut() throws IOException {
        startOlder("old-name", 6).expire();
        startOlder("new-name", 8);
        start("n2", "other");
        assertThat(service.dump().get("/cluster/id")).isEqualTo(golden("cluster"));
    }

    @Test
    void aNodeThatIsGoneForGoodIsForgottenWithItsFence() throws IOException {
        startOlder("n2", 8).expire();
        own.multi(List.of(new ZnodeOp.Delete("/writers/n2", Znodes.ANY_VERSION)));
        assertThat(level.behind()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
    void aNodeOfARetiredLevelMustBeStoppedAndIsThenLockedOut(int formatLevel) throws IOException {
        MemoryZnodes old = startOlder("old", formatLevel);
        assertRefused("cannot run beside old (release 0.1.0, format level " + formatLevel + ")");
        old.expire();
        start("new", "other");
        assertThat(level.behind()).isEmpty();
        assertThat(service.dump().get("/cluster/id"))
                .isEqualTo(golden(formatLevel < 7 ? "cluster-closed" : "cluster-closed-to-8"));
        // A process that had only lost its session finds its fence taken.
        assertThat(KnownWriter.list(own)).contains(new KnownWriter("old", "inst", "superseded", formatLevel, 1));
        start("old", "inst");
    }

    @ParameterizedTest
    @CsvSource({"0.1.0-SNAPSHOT, 1, release 0.1", "0.1.0-SNAPSHOT, 2, a build between 0.1 and 0.2",
        "0.1.0-SNAPSHOT, 5, a build between 0.1 and 0.2", "0.1.0-SNAPSHOT, 6, release 0.2",
        "0.1.0-SNAPSHOT, 7, release 0.3", "0.1.0, 7, release 0.1.0", "0.1.0-SNAPSHOT-1, 6, release 0.1.0-SNAPSHOT-1",
        "0.3.1-SNAPSHOT, 7, release 0.3.1-SNAPSHOT"})
    void aNodeIsNamedByItsRealRelease(String reported, int formatLevel, String name) {
        Members members = new Members(own, ephemerals(own));
        members.register(NodeInfo.of("old", "inst", "run", reported, 0, Map.of(), Map.of())
                .withFormatLevel(formatLevel));
        String named = "old (" + name + ", format level " + formatLevel + ")";

        assertThat(NodeBehind.refusal("This", level.behind())).endsWith(named);
        if (formatLevel < FormatLevel.PREVIOUS) {
            assertRefused("cannot run beside " + named);
        }
        assertThat(service.dump().get("/nodes/old")).contains("\"release\":\"" + reported + "\"");
    }

    @Test
    void aStoppedNodeOfLevel7IsNotLockedOutWhileThatWouldLockOutARunningNode() throws IOException {
        startOlder("old", 7).expire();
        MemoryZnodes previous = service.connect();
        join(previous, "previous", "another", FormatLevel.PREVIOUS);
        assertRefused("beside previous (release 0.1.0, format level 8)", "has old (stopped, format level 7)");
        previous.expire();
        start("new", "other");
        assertThat(service.dump().get("/cluster/id")).isEqualTo(golden("cluster-closed-to-8"));
    }

    @Test
    void aLockOutIsNeverTakenBack() throws IOException {
        startOlder("oldest", 6).expire();
        startOlder("old", 7).expire();
        start("new", "other");
        own.multi(List.of(new ZnodeOp.Delete("/writers/old", Znodes.ANY_VERSION)));
        start("newer", "third");
        assertThat(service.dump().get("/cluster/id")).isEqualTo(golden("cluster-closed-to-8"));
    }

    @Test
    void aKilledNodeDoesNotWaitForItsOwnSession() throws IOException {
        startOlder("n1", 1);
        start("n1", "inst");
        assertThat(service.dump().get("/cluster/id")).isEqualTo(golden("cluster-closed"));
    }

    @Test
    void aRetiredNodeIsLockedOutBesideARunningNodeOfThePreviousRelease() throws IOException {
        startOlder("old", 6).expire();
        MemoryZnodes previous = service.connect();
        WriterFence fence = WriterFence.open(previous, new ManualTicker(), "previous", "another", "run",
                Duration.ofSeconds(1));
        join(previous, fence.node(), "another", 8);
        start("new", "other");
        assertThat(service.dump().get("/cluster/id")).isEqualTo(golden("cluster-closed"));
        assertThat(KnownWriter.list(own)).filteredOn(known -> known.instanceId().equals("superseded"))
                .extracting(KnownWriter::node)
                .containsExactly("old");
        assertThat(level.behind()).singleElement().hasToString("previous (release 0.1.0, format level 8)");
    }
}
