package io.millrace.storage.zkrecovery;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.znode.ZnodeName;
import io.millrace.coordination.znode.Znodes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The value of {@code /cluster/rebuilds/<former id>}: the cluster has another id now, and a node of the former one may adopt it.
 *
 * @param ddlIndex of the catalog that was taken from the disks
 * @param nodes    those that took part
 * @param forkedNodes those of them whose history was not continued
 */
public record ClusterSuccessor(String formerId, String nextId, Kind kind, long ddlIndex, List<String> nodes,
        List<String> forkedNodes) {
    private static final String ROOT = "/cluster/rebuilds";
    private static final ValueFormat FORMAT = new ValueFormat("succession", 1);

    /** The names are stored in ZooKeeper. */
    public enum Kind {
        /** The tree is a copy of the former one. */
        MOVED,
        /** The tree was built from the disks, and ZooKeeper was empty. So all disks belong to one history. */
        EMPTIED,
        /** The tree was built from the disks and replaced an older copy, which some nodes may have continued from. */
        OUTDATED,
        /** The record of how the tree was built was lost in a later loss of ZooKeeper. */
        FORGOTTEN
    }

    public ClusterSuccessor {
        nodes = List.copyOf(nodes);
        forkedNodes = forkedNodes.stream().sorted().toList();
    }

    public static String path(String formerId) {
        return ROOT + "/" + ZnodeName.escape(formerId);
    }

    /** The steps from one id to another; empty if they are the same, or the tree does not descend from that cluster. */
    public static List<ClusterSuccessor> between(Znodes znodes, String formerId, String presentId) {
        List<ClusterSuccessor> steps = new ArrayList<>();
        String id = formerId;
        while (!id.equals(presentId)) {
            Optional<ClusterSuccessor> next = read(znodes, id);
            if (next.isEmpty()) {
                return List.of();
            }
            steps.add(next.get());
            id = next.get().nextId();
        }
        return steps;
    }

    /** All ids that the cluster has had. */
    public static List<String> formerIds(Znodes znodes) {
        return znodes.children(ROOT).stream().map(ZnodeName::unescape).sorted().toList();
    }

    /** The id that the cluster had at first; empty if it still has it. */
    public static Optional<String> firstId(Znodes znodes) {
        List<ClusterSuccessor> steps = formerIds(znodes).stream().flatMap(id -> read(znodes, id).stream()).toList();
        return steps.stream()
                .filter(step -> steps.stream().noneMatch(other -> other.nextId.equals(step.formerId)))
                .min(Comparator.comparing(step -> step.kind != Kind.FORGOTTEN))
                .map(ClusterSuccessor::formerId);
    }

    /** The step that has led to the present id. */
    public static Optional<ClusterSuccessor> last(Znodes znodes, String presentId) {
        return formerIds(znodes).stream()
                .flatMap(id -> read(znodes, id).stream())
                .filter(step -> step.nextId.equals(presentId) && step.kind != Kind.FORGOTTEN)
                .findFirst();
    }

    private static Optional<ClusterSuccessor> read(Znodes znodes, String formerId) {
        return znodes.read(path(formerId)).map(znode -> decode(formerId, znode.text()));
    }

    public String encode() {
        return FORMAT.encode(new Fields().with("next", nextId)
                .with("kind", kind.name())
                .with("ddlIndex", ddlIndex)
                .withStrings("nodes", nodes)
                .withStrings("forked", forkedNodes));
    }

    static ClusterSuccessor decode(String formerId, String text) {
        Fields fields = FORMAT.decode(text, path(formerId));
        return new ClusterSuccessor(formerId, fields.string("next"), Kind.valueOf(fields.string("kind")),
                fields.longValue("ddlIndex"),
                fields.strings("nodes"), fields.strings("forked"));
    }
}
