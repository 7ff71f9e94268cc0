package io.millrace.coordination.member;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.ephemeral.Hold;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.znode.Watch;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeName;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import io.millrace.coordination.znode.Znodes;
import java.util.List;
import java.util.Optional;

/** Registers and lists the live nodes. Stateless; for any thread. */
public final class Members {
    static final String ROOT = "/nodes";
    private static final String CLUSTER = "/cluster";
    private static final String CLUSTER_ID = ClusterRoot.PATH;
    private static final ValueFormat CLUSTER_FORMAT = new ValueFormat("cluster", 1);
    /** The same fields. Every release up to format level 6 reads the id before it opens a table, and ends at this version. */
    static final ValueFormat CLOSED_FORMAT = new ValueFormat("cluster", 2);
    /** The same fields again. Only releases from format level 9 on read it, and it is the format with which to read all three. */
    public static final ValueFormat NEWEST_FORMAT = new ValueFormat("cluster", 3);

    private final Znodes znodes;
    private final Ephemerals ephemerals;

    public Members(Znodes znodes, Ephemerals ephemerals) {
        this.znodes = znodes;
        this.ephemerals = ephemerals;
    }

    /**
     * Lists this node, and again after each loss of the session, until the hold is closed.
     *
     * @throws RetriableException there is no connection yet; try again
     */
    public Hold register(NodeInfo self) {
        znodes.ensurePath(ROOT);
        return ephemerals.hold(path(self.name()), NodeInfo.CODEC.text(self),
                found -> isSameInstallation(found, self));
    }

    private static boolean isSameInstallation(String found, NodeInfo self) {
        return NodeInfo.CODEC.parse(found, path(self.name())).installationId().equals(self.installationId());
    }

    /** The nodes that are listed now, by name. */
    public List<NodeInfo> live() {
        return live(znodes);
    }

    public static List<NodeInfo> live(Znodes znodes) {
        List<String> paths = znodes.children(ROOT).stream().sorted().map(child -> ROOT + "/" + child).toList();
        return znodes.readAll(paths)
                .stream()
                .flatMap(Optional::stream)
                .map(znode -> NodeInfo.CODEC.parse(znode.text(), ROOT))
                .toList();
    }

    /** The node, if it is listed now. */
    public Optional<NodeInfo> find(String name) {
        return znodes.read(path(name)).map(znode -> NodeInfo.CODEC.parse(znode.text(), path(name)));
    }

    /** Calls back when nodes come and go, with the weak guarantees of {@link Znodes#watch}. */
    public Watch watch(Runnable onChange) {
        znodes.ensurePath(ROOT);
        return znodes.watch(ROOT, onChange);
    }

    /**
     * The cluster's id: the one that is there, or else the candidate.
     *
     * @param candidate random
     * @throws RetriableException not known yet; try again
     */
    public String clusterId(String candidate) {
        Optional<String> found = readClusterId(znodes);
        if (found.isEmpty()) {
            znodes.ensurePath(CLUSTER);
            try {
                znodes.multi(List.of(new ZnodeOp.Create(CLUSTER_ID,
                        CLUSTER_FORMAT.encode(new Fields().with("id", candidate)), CreateMode.PERSISTENT)));
            } catch (ZnodeConflictException | UnknownOutcomeException e) {
                // Another node may have been first; the next read shows the id that won.
            }
            found = readClusterId(znodes);
        }
        return found.orElseThrow(() -> new RetriableException("the cluster has no id yet at " + CLUSTER_ID));
    }

    /** Empty if no node has ever started with this tree. */
    public static Optional<String> readClusterId(Znodes znodes) {
        return znodes.read(CLUSTER_ID).map(znode -> NEWEST_FORMAT.decode(znode.text(), CLUSTER_ID).string("id"));
    }

    /** The write after which only releases that read the format start; empty if that holds already, or there is no cluster yet. */
    static Optional<ZnodeOp> closeToOlderReleases(Znodes znodes, ValueFormat format) {
        return znodes.read(CLUSTER_ID).flatMap(znode -> {
            Fields fields = NEWEST_FORMAT.decode(znode.text(), CLUSTER_ID);
            String closed = format.encode(fields);
            return znode.text().equals(closed) || znode.text().equals(NEWEST_FORMAT.encode(fields)) ? Optional.empty()
                    : Optional.of(new ZnodeOp.SetData(CLUSTER_ID, closed, znode.version()));
        });
    }

    /** Returns the ZooKeeper transaction since which a node has been listed as live without a break. It is empty if the node is not live. */
    public static Optional<Long> liveSinceTxn(Znodes znodes, String name) {
        return znodes.read(path(name)).map(Znode::writtenTxn);
    }

    static String path(String name) {
        return ROOT + "/" + ZnodeName.escape(name);
    }
}
