package io.millrace.coordination.ensemble;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.zookeeper.server.admin.AdminServer.AdminServerException;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.apache.zookeeper.util.ServiceUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The process of a node's ZooKeeper server. Only {@link ServerSupervisor} starts it. It halts at any failure, and is started again. */
public final class EnsembleServerMain {
    private static final Logger LOG = LoggerFactory.getLogger(EnsembleServerMain.class);
    private static final Duration REPORT_INTERVAL = Duration.ofMillis(500);
    private static final Duration RESERVE_INTERVAL = Duration.ofMillis(100);
    private static final Duration UPKEEP_INTERVAL = Duration.ofSeconds(10);
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(2);
    /** These take about 15 s. Looks are counted in place of the time, so that a pause of the process does not end it. */
    private static final int LOOKS_OF_HANGING_DISK = 7;

    private interface Chore {
        void run() throws IOException;
    }

    private EnsembleServerMain() {}

    public static void main(String[] args) throws IOException, QuorumPeerConfig.ConfigException, AdminServerException {
        NodePipe.open();
        Thread.setDefaultUncaughtExceptionHandler((_, failure) -> NodePipe.halt(NodePipe.describe(failure)));
        EnsembleSettings settings = EnsembleSettings.read(new DataInputStream(System.in));
        endOnlyWithNode();
        ServiceUtils.setSystemExitProcedure(code -> NodePipe.halt("ZooKeeper has given up with code " + code));
        ServerDirectory directory = new ServerDirectory(settings.directory());
        try (FileChannel lockFile = directory.openLockFile(); FileLock _ = lockFile.lock()) { // step 1
            serve(settings, directory);
        }
    }

    /**
     * The node's end closes the pipe, also after {@code kill -9}. Ctrl-C and service managers signal both processes, but the node needs the
     * server while it stops. A shutdown hook that never returns makes those signals harmless.
     */
    private static void endOnlyWithNode() {
        Thread.ofPlatform().daemon().name("node-watch").start(() -> {
            try {
                System.in.transferTo(OutputStream.nullOutputStream());
                Runtime.getRuntime().halt(0);
            } catch (IOException e) {
                NodePipe.halt(NodePipe.describe(e));
            }
        });
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            while (true) {
                LockSupport.park();
            }
        }, "ignore-signal"));
    }

    private static void serve(EnsembleSettings settings, ServerDirectory directory)
            throws IOException, QuorumPeerConfig.ConfigException, AdminServerException {
        ReserveFile reserve = new ReserveFile(directory.path());
        reserve.adjust();
        directory.claim(settings.id(), settings.servers().size());
        directory.discardUnfinishedCatchUp();
        if (settings.servers().size() == 1 && directory.isBlank()) {
            directory.markAsFounder(); // There is nobody to ask, so this saves a restart.
        }
        Optional<PeerTls> tls = settings.tls().map(PeerTls::new);
        PeerLaunch launch = new PeerLaunch(settings, tls);
        PeerReporter reporter = new PeerReporter(settings, launch.peer(), directory, reserve);
        repeat("report", REPORT_INTERVAL, () -> NodePipe.send(NodePipe.Kind.STATUS, reporter.look().encode()));
        repeat("reserve", RESERVE_INTERVAL, reserve::adjust);
        repeat("upkeep", UPKEEP_INTERVAL, () -> {
            tls.ifPresent(PeerTls::renew);
            directory.purge();
        });
        haltIfDiskHangs(directory);
        launch.serve();
        NodePipe.halt("ZooKeeper has stopped");
    }

    /**
    * A server whose disk hangs still answers pings. Its clients would stay with it, and their writes would never end. The watch has a thread
    * of its own, because the one that writes hangs too.
    */
    private static void haltIfDiskHangs(ServerDirectory directory) {
        AtomicInteger looksSinceWrite = new AtomicInteger();
        repeat("disk-probe", PROBE_INTERVAL, () -> {
            try {
                directory.probe();
            } finally {
                looksSinceWrite.set(0);
            }
        });
        repeat("disk-watch", PROBE_INTERVAL, () -> {
            if (looksSinceWrite.incrementAndGet() > LOOKS_OF_HANGING_DISK) {
                NodePipe.halt("its disk does not finish a write");
            }
        });
    }

    /** A chore that fails on the disk is tried again, since the server may still be able to serve. */
    private static void repeat(String name, Duration interval, Chore chore) {
        Thread.ofPlatform().daemon().name(name).start(() -> {
            boolean hasFailed = false;
            while (true) {
                try {
                    Thread.sleep(interval);
                    chore.run();
                    hasFailed = false;
                } catch (IOException e) {
                    if (!hasFailed) {
                        LOG.warn("The task {} has failed, and tries again", name, e);
                    }
                    hasFailed = true;
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return;
                }
            }
        });
    }
}
