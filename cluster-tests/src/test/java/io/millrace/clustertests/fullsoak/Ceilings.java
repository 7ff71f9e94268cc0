package io.millrace.clustertests.fullsoak;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.process.Usage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.apache.zookeeper.ZooKeeper;

/** What the cluster may use at a check, however long it has run. Each use of a node is that of the node that uses most. */
final class Ceilings {
    /** Eleven tables and two outboxes in two shards, and the table of keys. */
    private static final int REPLICATED_LOGS = 27;
    private static final int MAX_ZNODES = 1_000 + REPLICATED_LOGS * (3 * Site.KEPT_ENTRIES + Site.KEPT_HASHES);
    /** Those that are kept, the bases that they need, and one that is under way. */
    private static final int MAX_BACKUPS = Site.KEPT_BACKUPS + Site.BACKUPS_PER_FULL_ONE + 1;

    record Use(String what, long amount, long ceiling) {
        @Override
        public String toString() {
            return amount + " " + what;
        }
    }

    private Ceilings() {}

    /** Returns the uses, which are all within their ceilings. */
    static List<Use> check(Site site) throws Exception {
        List<Usage> usages = new ArrayList<>();
        long heapMb = 0;
        for (Node node : site.nodes()) {
            usages.add(Usage.of(node.process()));
            heapMb = Math.max(heapMb, Usage.heapMbAfterCollection(node.process()));
        }
        List<Use> uses = List.of(new Use("MB of heap", heapMb, 256),
                new Use("MB resident", most(usages, Usage::residentMb), 1_400),
                new Use("threads", most(usages, Usage::threads), 160),
                new Use("open files", most(usages, Usage::files), 1_500),
                new Use("znodes", znodeCount(site), MAX_ZNODES),
                new Use("cold objects", site.s3().keys(Site.COLD_FOLDER).size(), 200),
                new Use("files of the lake's metadata", site.s3().keys(Clicks.LAKE_FOLDER + "/metadata/").size(), 400),
                new Use("backups",
                        site.sql().rows("SHOW BACKUPS FROM Disk('archive', '" + Site.BACKUP_FOLDER + "')").size(),
                        MAX_BACKUPS));
        assertThat(uses).as("of " + uses).allMatch(use -> use.amount() <= use.ceiling(), "within its ceiling");
        return uses;
    }

    private static long most(List<Usage> usages, ToLongFunction<Usage> amount) {
        return usages.stream().mapToLong(amount).max().orElseThrow();
    }

    private static int znodeCount(Site site) throws Exception {
        try (ZooKeeper zooKeeper = site.cluster().connectToZooKeeper()) {
            zooKeeper.addAuthInfo("digest", Site.ZOOKEEPER_IDENTITY.getBytes(StandardCharsets.UTF_8));
            return zooKeeper.getAllChildrenNumber(Site.ROOT);
        }
    }
}
