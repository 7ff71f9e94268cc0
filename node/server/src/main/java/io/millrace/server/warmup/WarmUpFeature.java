package io.millrace.server.warmup;

import com.sun.management.OperatingSystemMXBean;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.database.feature.Feature;
import io.millrace.database.feature.FeatureContext;
import io.millrace.database.feature.FeatureRegistry;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.store.PartStore;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link WarmUp} once, when the node has enough rows for it to matter, and cores to spare. */
public final class WarmUpFeature implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUpFeature.class);
    /** Queries of fewer are quick in any case. */
    private static final long LEAST_ROWS = 1_000_000;
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    @Override
    public void register(FeatureContext node, FeatureRegistry registry) {
        ReplicaContext context = node.storage().context();
        LoopSpec spec = LoopSpec.of("warm-up", "warming up for queries", OnFailure.RETRY, INTERVAL);
        if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean machine) {
            Waiting step = new Waiting(context.store(), machine, new WarmUp(node.resources(), node.tables()));
            registry.whenServing(_ -> registry.keep(context.loops().create(spec, step).start()));
        }
    }

    /** Owned by the loop's thread. */
    private static final class Waiting implements Loop.Step {
        private final PartStore store;
        private final OperatingSystemMXBean machine;
        private final WarmUp warmUp;
        private final long startNs = System.nanoTime();
        private long lastNs = startNs;
        private long lastCpuNs;

        Waiting(PartStore store, OperatingSystemMXBean machine, WarmUp warmUp) {
            this.store = store;
            this.machine = machine;
            this.warmUp = warmUp;
        }

        @Override
        public void run(Loop loop) {
            if (!store.holdsRows(LEAST_ROWS) || !loadSinceLastTime().leavesRoom()) {
                return;
            }
            try {
                int count = warmUp.run(loop::isStopping);
                LOG.info("Warmed up with {} queries of generated rows in {} ms", count,
                        Duration.ofNanos(System.nanoTime() - lastNs).toMillis());
            } catch (UserException e) {
                if (e.code() != ErrorCode.MEMORY_LIMIT_EXCEEDED) {
                    throw e;
                }
                LOG.info("The warm-up for queries is left out, because memory is short: {}", e.getMessage());
            }
            loop.signalStop();
        }

        private NodeLoad loadSinceLastTime() {
            long nowNs = System.nanoTime();
            long cpuNs = machine.getProcessCpuTime();
            // The first span reaches back to the start, and may hide that the node has just become busy.
            double ownCores = lastNs == startNs ? Double.MAX_VALUE : (double) (cpuNs - lastCpuNs) / (nowNs - lastNs);
            lastNs = nowNs;
            lastCpuNs = cpuNs;
            return new NodeLoad(ownCores, machine.getCpuLoad(), Duration.ofNanos(nowNs - startNs));
        }
    }
}
