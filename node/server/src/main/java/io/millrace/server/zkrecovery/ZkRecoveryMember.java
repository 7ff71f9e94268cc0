package io.millrace.server.zkrecovery;

import io.millrace.catalog.ddl.CatalogSnapshot;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.Loops;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.ConfirmedRead;
import io.millrace.coordination.znode.Znodes;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.storage.call.NodeCalls;
import io.millrace.storage.call.PeerCall;
import io.millrace.storage.call.TypedCall;
import io.millrace.storage.zkrecovery.DiskSurvey;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member's side of a recovery. It answers leaders, each on the thread of its call. In rescue mode the thread {@code rebuild-watch} looks
 * for a tree to adopt, so a node needs no leader to come back.
 */
public final class ZkRecoveryMember implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ZkRecoveryMember.class);
    private static final Duration WATCH_INTERVAL = Duration.ofSeconds(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    /** Heartbeats end the call of a leader that is gone. */
    private static final Duration LONGEST_SILENCE = Duration.ofDays(1);

    private final ZkRecoveryNode node;
    private final AtomicReference<@Nullable PeerCall> leader = new AtomicReference<>();
    private final Loop watch;
    /** The session of the thread {@code rebuild-watch}, from its first step on. */
    private final AtomicReference<@Nullable Znodes> session = new AtomicReference<>();

    public ZkRecoveryMember(ZkRecoveryNode node, Loops loops) {
        this.node = node;
        this.watch = loops.create(LoopSpec.of("rebuild-watch", "waiting for a recovery of ZooKeeper",
                OnFailure.STOP_NODE, WATCH_INTERVAL), this::watch);
    }

    /** @param calls those of the {@code RescueAcceptor} */
    public void start(NodeCalls calls) {
        ZkRecoveryCall.SERVICE.serve(calls, (first, call) -> serve(first, call, calls.ticker()));
        node.fence().rescue().whenEntered(watch::start);
    }

    private void serve(ZkRecoveryCall first, TypedCall<MemberAnswer, ZkRecoveryCall> call, Ticker ticker) {
        try {
            for (ZkRecoveryCall ask = first;; ask = call.receive(Deadline.after(ticker, LONGEST_SILENCE))) {
                Catalog catalog = node.catalog().get();
                call.send(answer(ask, catalog, call.raw()));
                if (ask.kind() == ZkRecoveryCall.Kind.REPORT) {
                    call.send(new MemberAnswer.Disk(DiskSurvey.read(node.store(), node.name(),
                            node.fence().installationId(),
                            CatalogLogs.seats(catalog, new Macros(node.config().macros())))));
                } else if (ask.kind() == ZkRecoveryCall.Kind.ADOPT) {
                    return;
                }
            }
        } finally {
            leader.compareAndSet(call.raw(), null);
        }
    }

    private MemberAnswer answer(ZkRecoveryCall ask, Catalog catalog, PeerCall call) {
        return switch (ask.kind()) {
            case REPORT -> report(catalog);
            case PROBE -> new MemberAnswer.Text(probe(ask.argument()));
            case STOP -> new MemberAnswer.Text(stop(call, ask.argument()));
            case SAVED_TREE ->
                new MemberAnswer.Text(new SavedTrees(node.config().path()).text(UUID.fromString(ask.argument())));
            case ADOPT -> {
                node.restart().begin();
                yield new MemberAnswer.Text("");
            }
            case PROGRESS -> progress(ask.argument());
        };
    }

    private NodeReport report(Catalog catalog) {
        Map<String, String> groups = new HashMap<>();
        catalog.tables().filter(table -> table.kind() == TableKind.KAFKA).forEach(table -> {
            if (node.tables().engine(table.uuid()).orElse(null) instanceof KafkaEngine kafka) {
                groups.put(table.uuid().toString(), kafka.settings().group());
            }
        });
        return new NodeReport(node.name(), node.fence().installationId(), node.config().macros(),
                node.memory().clusterId().orElse(""),
                node.memory().formerIds(), node.fence().rescue().finding().orElse(""),
                Optional.ofNullable(leader.get()).map(PeerCall::peer).orElse(""), node.zooKeeperText(), groups,
                catalog.ddlIndex(),
                CatalogSnapshot.of(catalog).text());
    }

    private String probe(String path) {
        try (Znodes znodes = node.connect()) {
            ConfirmedRead.passThroughLeader(znodes);
            return znodes.exists(path) ? "" : "is configured with another ZooKeeper, " + node.zooKeeperText();
        } catch (RetriableException e) {
            return "cannot use " + node.zooKeeperText() + ": " + e.getMessage();
        }
    }

    // step 2
    private String stop(PeerCall call, String clusterId) {
        // A node leads one recovery at a time, so an earlier call of it is about to end.
        PeerCall other = leader.updateAndGet(held -> held == null || held.peer().equals(call.peer()) ? call : held);
        if (other != null && !other.equals(call)) {
            return other.peer();
        }
        var _ = node.fence().rescue().enter("node " + call.peer() + " has stopped it for a recovery of ZooKeeper");
        if (node.memory().clusterId().isEmpty()) { // an earlier release has used the disk until now
            node.memory().adopt(clusterId, List.of());
        }
        return "";
    }

    private NodeProgress progress(String clusterId) {
        return new NodeProgress(node.name(),
                node.memory().clusterId().filter(clusterId::equals).isEmpty() ? "it has not started again yet"
                        : node.notReady().get().stream().findFirst().orElse(""),
                node.adopted().orElse(List.of()));
    }

    private void watch(Loop loop) {
        Znodes znodes = Objects.requireNonNullElseGet(session.get(), node::connect);
        session.set(znodes);
        try {
            if (leader.get() == null && node.isToAdopt(znodes)) {
                loop.signalStop();
                node.restart().begin();
            }
        } catch (CorruptionException e) {
            LOG.warn("This node will not notice a recovery of ZooKeeper until it is restarted: {}", e.getMessage());
            loop.signalStop();
        } finally {
            if (loop.isStopping()) {
                closeSession();
            }
        }
    }

    private void closeSession() {
        Optional.ofNullable(session.getAndSet(null)).ifPresent(Znodes::close);
    }

    @Override
    public void close() {
        watch.interrupt();
        watch.stop(STOP_TIMEOUT);
        closeSession();
    }
}
