package io.millrace.server.main;

import io.millrace.api.configfile.ConfigException;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.zookeeper.CuratorZnodes;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.config.ZooKeeperSection;
import io.millrace.server.logging.Logging;
import java.io.PrintStream;
import java.time.Duration;

/** {@code millrace server --apply-acl}: sets the ACL of the node's new znodes on all existing ones, and exits. */
final class ApplyAcl {
    private static final Duration OPERATION_TIMEOUT = Duration.ofSeconds(10);
    private static final long TOLD_EACH = 10_000;

    private ApplyAcl() {}

    /** @throws ConfigException without a ZooKeeper that other processes reach */
    static int run(NodeConfig config, PrintStream out) {
        ZooKeeperSection section = config.zooKeeper();
        if (section == null) {
            throw new ConfigException(
                    "--apply-acl needs the section zookeeper in the"
                            + " configuration; it does not apply to the embedded ZooKeeper");
        }
        Logging.warningsOnly();
        try (CuratorZnodes znodes = CuratorZnodes.connect(
                ZooKeeperConnection.of(() -> config, section.connectString(), OPERATION_TIMEOUT), Ticker.SYSTEM)) {
            long[] toldAt = {0};
            long done = znodes.changeAccess(count -> {
                if (count - toldAt[0] >= TOLD_EACH) {
                    toldAt[0] = count;
                    out.println("millrace: " + count + " znodes …");
                }
            });
            out.println("millrace: all " + done + " znodes below " + section.root() + " are now accessible to "
                    + (section.closesZnodes() ? "this identity only" : "everyone"));
            return 0;
        }
    }
}
