package io.millrace.server.main;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.loop.Loops;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.tls.TlsFiles;
import io.millrace.database.audit.AuditTrail;
import io.millrace.database.meter.MeterList;
import io.millrace.server.config.ConfigInForce;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.config.SecurePorts;
import io.millrace.server.health.ProcessEnd;
import io.millrace.server.health.Readiness;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.transfer.ClientGuard;
import java.util.Optional;

/**
 * What all steps of a node's start share.
 *
 * @param config as it was when the start began
 */
record Startup(ConfigInForce inForce, NodeConfig config, PartStore store, NodeCertificates certificates,
        MeterList meters, Failpoints failpoints, Readiness readiness, ProcessEnd end, StartedComponents started,
        NodeRuns runs, AuditTrail audit, Loops loops) {

    /** The component is closed when the node stops, before those that were kept earlier. */
    <T extends AutoCloseable> T keep(T piece) {
        return started.keep(piece);
    }

    void restart() {
        runs.restart(started);
    }

    boolean isStopping() {
        return started.isStopping();
    }

    StartRetry patiently() {
        return new StartRetry(Ticker.SYSTEM, this::isStopping, readiness::waitingFor);
    }

    /** What this node requires of the peers that it fetches parts from, or calls. */
    ClientGuard peerGuard() {
        SecurePorts ports = config.securePorts();
        Optional<TlsFiles> tls = ports.transfer().isPresent() ? certificates.client() : Optional.empty();
        return new ClientGuard(() -> inForce.get().secret(), tls, ports.isTransferPlain());
    }
}
