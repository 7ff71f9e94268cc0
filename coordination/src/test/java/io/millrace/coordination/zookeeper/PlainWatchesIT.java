package io.millrace.coordination.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.SessionState;
import io.millrace.coordination.znode.Watch;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import io.millrace.coordination.znode.Znodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.curator.test.TestingServer;
import org.apache.zookeeper.KeeperException.Code;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On a server that answers, but takes no persistent watches. */
final class PlainWatchesIT {
    private static final int UNKNOWN_CODE = -999;
    private static final int THROTTLED = -127;
    private static final int BATCH = 1000;

    private static TestingServer server;

    @BeforeAll
    static void startServer() throws Exception {
        server = new TestingServer(true);
    }

    @AfterAll
    static void stopServer() throws Exception {
        server.close();
    }

    private static CuratorZnodes connect(AddWatchRefusingProxy proxy, String base) {
        return CuratorZnodes.connect(ZooKeeperConfig.of(proxy.connectString())
                .withBasePath(base)
                .withTimeouts(Duration.ofSeconds(30), Duration.ofSeconds(10)), Ticker.SYSTEM);
    }

    private static void create(Znodes client, String path) {
        List<String> _ = client.multi(List.of(new ZnodeOp.Create(path, "", CreateMode.PERSISTENT)));
    }

    @ParameterizedTest
    @ValueSource(ints = {THROTTLED, UNKNOWN_CODE})
    void whateverTheRefusalCallsAreSentAndChangesTold(int error) throws Exception {
        try (AddWatchRefusingProxy proxy = new AddWatchRefusingProxy(server.getPort(), error);
                CuratorZnodes client = connect(proxy, "/refused" + error)) {
            client.ensurePath("/log");
            assertChangesAreTold(client, "/log");
        }
    }

    @Test
    void aServerThatCannotTakeOverWatchesIsReconnectedTo() throws Exception {
        try (AddWatchRefusingProxy proxy = new AddWatchRefusingProxy(server.getPort(), Code.UNIMPLEMENTED.intValue());
                CuratorZnodes client = connect(proxy, "/again")) {
            client.ensurePath("/log");
            Semaphore told = new Semaphore(0);
            try (Watch _ = client.watch("/log", told::release)) {
                assertThat(told.tryAcquire(10, TimeUnit.SECONDS)).isTrue();
                Semaphore reconnected = new Semaphore(0);
                client.addSessionListener(state -> reconnected.release(state == SessionState.RECONNECTED ? 1 : 0));

                proxy.endConnections();

                assertThat(reconnected.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
                assertThat(client.read("/log")).isPresent();
                assertThat(client.children("/log")).isEmpty();
                told.drainPermits();
                create(client, "/log/one");
                assertThat(told.tryAcquire(10, TimeUnit.SECONDS)).as("told of the child").isTrue();
            }
        }
    }

    private static void assertChangesAreTold(Znodes client, String path) throws InterruptedException {
        Semaphore told = new Semaphore(0);
        try (Watch watch = client.watch(path, told::release)) {
            assertThat(watch).isNotNull();
            assertThat(told.tryAcquire(10, TimeUnit.SECONDS)).as("told that the watch is set").isTrue();
            create(client, path + "/one");
            assertThat(told.tryAcquire(10, TimeUnit.SECONDS)).as("told of the child").isTrue();
        }
    }

    @Test
    void childrenThatWereTooManyAreWatchedAgainOnceALookFindsFewer() throws Exception {
        try (AddWatchRefusingProxy proxy = new AddWatchRefusingProxy(server.getPort(), Code.UNIMPLEMENTED.intValue());
                CuratorZnodes client = connect(proxy, "/long")) {
            client.ensurePath("/log");
            List<String> children = new ArrayList<>();
            while (children.size() <= PathWatch.MAX_LISTED) {
                List<ZnodeOp> batch = new ArrayList<>();
                for (int i = 0; i < BATCH; i++) {
                    batch.add(new ZnodeOp.Create("/log/n-", "", CreateMode.PERSISTENT_SEQUENTIAL));
                }
                children.addAll(client.multi(batch));
            }
            Semaphore told = new Semaphore(0);
            try (Watch watch = client.watch("/log", told::release)) {
                assertThat(watch).isNotNull();
                assertThat(told.tryAcquire(10, TimeUnit.SECONDS)).isTrue();
                for (int from = 0; from < children.size(); from += BATCH) {
                    List<String> _ = client.multi(children.subList(from, Math.min(from + BATCH, children.size()))
                            .stream()
                            .<ZnodeOp> map(child -> new ZnodeOp.Delete(child, Znodes.ANY_VERSION))
                            .toList());
                }
                Optional<Znode> look = client.read("/log");
                assertThat(look).isPresent();
                assertThat(told.tryAcquire(10, TimeUnit.SECONDS)).as("told that the watch is set").isTrue();
                create(client, "/log/one");
                assertThat(told.tryAcquire(10, TimeUnit.SECONDS)).as("told of the child").isTrue();
            }
        }
    }
}
