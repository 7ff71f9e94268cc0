package io.millrace.clustertests.fault;

import io.millrace.clustertests.fault.FaultProxy.Direction;
import io.millrace.clustertests.fault.FaultProxy.Shot;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/** Small troubles of the network beside the planned faults. Its own thread {@code weather}; ended for each calm. */
public final class Weather implements AutoCloseable {
    private static final int LONGEST_PAUSE_MS = 4_000;

    private final List<NodeNetwork> networks;
    private final Random random;
    private final AtomicLong fired = new AtomicLong();
    private final Thread thread;

    public Weather(List<NodeNetwork> networks, long seed) {
        this.networks = networks;
        this.random = new Random(seed);
        thread = Thread.ofPlatform().daemon().name("weather").start(this::run);
    }

    private void run() {
        try {
            while (true) {
                Thread.sleep(500 + random.nextInt(LONGEST_PAUSE_MS));
                trouble();
            }
        } catch (InterruptedException calm) {
            Thread.currentThread().interrupt();
        }
    }

    private void trouble() {
        NodeNetwork network = networks.get(random.nextInt(networks.size()));
        List<FaultProxy> proxies = network.all();
        FaultProxy any = proxies.get(random.nextInt(proxies.size()));
        switch (random.nextInt(7)) {
            case 0 -> {
                countIf(any.linkCount() > 0);
                any.cutOnce();
            }
            case 1 -> {
                any.delay(1 + random.nextInt(120));
                countIf(any.linkCount() > 0);
            }
            case 2 -> any.delay(0);
            case 3 -> {
                network.parts().throttle(2_000 + random.nextInt(20_000));
                countIf(network.parts().linkCount() > 0);
            }
            case 4 -> network.parts().throttle(Long.MAX_VALUE);
            case 5 -> network.parts().plan(new Shot(Direction.REPLY, random.nextInt(2_000), random.nextBoolean()));
            default -> {
                MultiFault.Kind[] kinds = MultiFault.Kind.values();
                FaultProxy proxy = network.zooKeeper().get(random.nextInt(network.zooKeeper().size()));
                if (proxy.plannedCount() < 2) {
                    proxy.plan(MultiFault.of(kinds[random.nextInt(kinds.length)], ""));
                }
            }
        }
    }

    private void countIf(boolean hasHit) {
        fired.addAndGet(hasHit ? 1 : 0);
    }

    /** The breaks, delays and throttles that have met an open connection. Their ends do not count, nor do plans, which may never fire. */
    public long firedCount() {
        return fired.get();
    }

    @Override
    public void close() throws InterruptedException {
        thread.interrupt();
        thread.join(5_000);
    }
}
