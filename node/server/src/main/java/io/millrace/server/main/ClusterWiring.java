package io.millrace.server.main;

import io.millrace.catalog.ddl.StoredCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.link.Links;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.member.RetiredLevels;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.zkrecovery.RescueMode;
import io.millrace.coordination.znode.MeasuredZnodes;
import io.millrace.coordination.znode.Znodes;
import io.millrace.coordination.zookeeper.CuratorZnodes;
import io.millrace.coordination.zookeeper.ZooKeeperConfig;
import io.millrace.coordination.zookeeper.ZooKeeperInspector;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.failpoint.StartFailpoints;
import io.millrace.server.identity.ClusterCheck;
import io.millrace.server.identity.ClusterMemory;
import io.millrace.server.identity.SecretCheck;
import io.millrace.server.identity.ShardIdentity;
import io.millrace.server.zkrecovery.Adoption;
import io.millrace.storage.journal.Journal;
import io.millrace.storage.journal.JournalKeeper;
import io.millrace.storage.journal.JournalLimits;
import io.millrace.storage.journal.RollbackDetector;
import io.millrace.values.allowance.Allowance;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/** Step 3 of the start: the node connects to ZooKeeper, raises its fence and joins the cluster. Used by the thread {@code startup}. */
final class ClusterWiring {
    static final Duration OPERATION_TIMEOUT = Duration.ofSeconds(10);

    final RescueMode rescue = new RescueMode();
    final Links links = new Links(InstantSource.system(), Ticker.SYSTEM);
    final Znodes znodes;
    final ZooKeeperInspector inspector;
    final WriterFence fence;
    final Ephemerals ephemerals;
    final Members members;

    final StoredCatalog stored;
    final Catalog onDisk;
    final ClusterMemory known;
    final ClusterCheck check;
    final String clusterId;
    final ZooKeeperConfig connection;
    /** Present if this start has adopted a recovered ZooKeeper: the message for the operator. */
    final Optional<List<String>> adopted;
    private final StartRetry patient;
    private final String servers;

    /** Waits for ZooKeeper as long as it takes. */
    ClusterWiring(Startup start, String servers, String installationId) {
        this.patient = start.patiently();
        this.servers = servers;
        NodeConfig config = start.config();
        Macros macros = new Macros(config.macros());
        start.readiness().waitingFor("there is no connection to ZooKeeper at " + servers + " yet");
        rescue.whenEntered(() -> rescue.message().ifPresent(start.readiness()::inRescueMode));
        connection = ZooKeeperConnection.of(start.inForce(), servers, OPERATION_TIMEOUT);
        CuratorZnodes session = CuratorZnodes.connect(connection, Ticker.SYSTEM,
                () -> start.isStopping() || Allowance.isCurrentTimeUp(), rescue);
        inspector = new ZooKeeperInspector(session, servers, InstantSource.system());
        znodes = start.keep(new MeasuredZnodes(session, Ticker.SYSTEM, InstantSource.system(), start.meters()));
        fence = new WriterFence(znodes, Ticker.SYSTEM, config.nodeName(), installationId, UUID.randomUUID().toString(),
                start.failpoints(), rescue);
        ephemerals = new Ephemerals(znodes, Duration.ofSeconds(1));
        members = new Members(znodes, ephemerals);

        stored = new StoredCatalog(start.store().space("catalog"));
        known = new ClusterMemory(start.store().space(ClusterMemory.SPACE));
        Adoption adoption = new Adoption(znodes, start.store(), known, stored, config.nodeName(), macros,
                start.failpoints());
        adopted = unlessRescued(adoption::run).flatMap(warnings -> warnings);
        onDisk = stored.load().orElse(Catalog.EMPTY);
        Journal journal = new Journal(start.store());
        check = new ClusterCheck(znodes, fence, known, new RollbackDetector(journal, znodes), onDisk, macros,
                (config.zooKeeper() == null ? "the embedded ZooKeeper" : "ZooKeeper at " + servers)
                        + " (root " + connection.basePath() + ")");
        session.checkConnectionsWith(check);
        SecretCheck secret = new SecretCheck(znodes, config.nodeName(), installationId, start.peerGuard());
        var _ = patient.unlessRescued(rescue, "this node cannot join the cluster at " + servers + " (root "
                + connection.basePath() + ") yet", () -> {
                    secret.run();
                    return secret;
                });
        ShardIdentity shard = new ShardIdentity(znodes, fence, known, start.store(), onDisk, macros);
        Runnable settleShard = unlessRescued(shard::check).orElse(() -> {});
        start.failpoints().reach(StartFailpoints.BEFORE_FENCE);
        var _ = unlessRescued(() -> {
            RetiredLevels.lockOut(znodes, installationId);
            fence.raise(OPERATION_TIMEOUT);
            settleShard.run();
            return fence;
        });
        start.failpoints().reach(StartFailpoints.AFTER_FENCE);
        ephemerals.start(start.loops());
        start.keep(ephemerals);
        // In rescue mode the node belongs to no cluster, and exchanges parts with nobody.
        clusterId = unlessRescued(() -> check.join(members)).orElseGet(() -> UUID.randomUUID().toString());
        if (!rescue.isOn()) {
            // The replicas stamp their records by this node's own clock, so the journal must be trimmed by that one.
            start.keep(
                    new JournalKeeper(journal, znodes, fence, clusterId, InstantSource.system(), JournalLimits.DEFAULT,
                            () -> Outbox.senderIdPaths(start.store(), macros.shard())))
                    .start(start.loops());
        }
    }

    /** Tries a step that needs ZooKeeper until it is done. Empty if the node is in rescue mode, or enters it meanwhile. */
    <T> Optional<T> unlessRescued(Supplier<T> step) {
        return patient.unlessRescued(rescue, "ZooKeeper at " + servers + " cannot be used yet", step);
    }
}
