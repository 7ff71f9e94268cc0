package io.millrace.clustertests.hosts;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The command {@code cluster-tests/run hosts}. Each fault has its {@link FaultTrial}. In the end the checker judges every answer that a
 * client has got.
 */
@Tag("slow")
final class HostsIT {
    private static final int FAULTS_PER_RUN = 6;

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void aConnectedMajorityGoesOnAndLosesNothing() throws Exception {
        Optional<String> obstacle = HostSite.obstacle();
        assumeTrue(obstacle.isEmpty(), () -> obstacle.orElseThrow());
        long seed = Long.getLong("hosts.seed", 1);
        Random random = new Random(seed);
        List<HostFault> faults = new ArrayList<>(
                HostFault.matching(System.getProperty("hosts.only", "interserver-in|no-zookeeper")));
        Collections.shuffle(faults, random);
        // The runs take turns in where ZooKeeper is, so two seeds in a row give each fault both.
        for (int run = 0; run * FAULTS_PER_RUN < faults.size(); run++) {
            boolean isInNodes = (seed + run) % 2 == 1;
            System.out.println("hosts: seed " + seed + ", run " + run + ", ZooKeeper "
                    + (isInNodes ? "inside" : "beside") + " the nodes");
            try (HostSite site = new HostSite("hosts-" + seed + "-" + run)) {
                site.start(isInNodes);
                FaultTrial.awaitCalm(site);
                for (HostFault fault : faults.subList(run * FAULTS_PER_RUN,
                        Math.min(faults.size(), (run + 1) * FAULTS_PER_RUN))) {
                    FaultTrial.strike(site, fault, random);
                }
                site.load().stopAndJudge();
            }
        }
    }
}
