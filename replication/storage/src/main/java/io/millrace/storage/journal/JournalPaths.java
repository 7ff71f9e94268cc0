package io.millrace.storage.journal;

import io.millrace.coordination.ledger.DeliveredRecords;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.ZnodeOp;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Which znodes the journal remembers. */
public final class JournalPaths {

    static final String TOPOLOGY = "/cluster/topology";
    public static final String PLACEMENTS = "/cluster/placements";
    public static final String ORDERS = "/cluster/orders";
    static final String BACKUPS = "/cluster/backups";
    static final String RESTORED_GROUPS = "/cluster/restored-groups";
    /** These roots are read together, and a restored group before its ledgers, which lie deeper. */
    static final Set<String> OF_POSITIONS = Set.of("/kafka", "/kafka-clusters", RESTORED_GROUPS, DeliveredRecords.ROOT);
    /** The znode copy has these, with all below them. */
    public static final List<String> COPIED = List.of("/kafka", "/kafka-clusters", "/kafka-names", "/refreshes",
            "/initial-statements",
            TOPOLOGY, PLACEMENTS, ORDERS, "/cluster/rebalance", BACKUPS,
            RESTORED_GROUPS, "/cluster/restored-ledgers", DeliveredRecords.ROOT);

    private static final Pattern ENTRY = Pattern.compile("(/([^/]+)/.+)/log/([^/]+)-(\\d{1,9})/log-\\d*");

    /** Where a log entry is, or is to be created. */
    public record EntryPath(TablePath table, String incarnation, int generation) {}

    private JournalPaths() {}

    public static boolean isCopied(String path) {
        return rootOf(path).isPresent();
    }

    /** The one of {@link #COPIED} that the path is in. */
    public static Optional<String> rootOf(String path) {
        for (String root : COPIED) {
            if (path.startsWith(root) && (path.length() == root.length() || path.charAt(root.length()) == '/')) {
                return Optional.of(root);
            }
        }
        return Optional.empty();
    }

    public static boolean isLedger(String path) {
        int depth = path.startsWith("/kafka/") ? 4 : path.startsWith("/kafka-clusters/") ? 5 : 0;
        return depth > 0 && path.chars().filter(c -> c == '/').count() == depth;
    }

    /** Empty if the path is not that of a table's log entry. */
    public static Optional<EntryPath> entryPath(String path) {
        Matcher match = ENTRY.matcher(path);
        return match.matches() && !TablePath.isReserved(match.group(2))
                ? Optional.of(
                        new EntryPath(new TablePath(match.group(1)), match.group(3), Integer.parseInt(match.group(4))))
                : Optional.empty();
    }

    static boolean isLogEntry(ZnodeOp op) {
        return op instanceof ZnodeOp.Create create && create.mode() == ZnodeOp.CreateMode.PERSISTENT_SEQUENTIAL
                && entryPath(op.path()).isPresent();
    }

    /** Whether the znode is a child of that of some table, such as {@code blocks}. */
    public static boolean isChildOf(String name, String path) {
        return path.startsWith("/" + name + "/", path.lastIndexOf('/') - name.length() - 1);
    }
}
