package io.millrace.coordination.fence;

import io.millrace.coordination.codec.FormatLevel;
import io.millrace.coordination.znode.Watch;
import io.millrace.coordination.znode.ZnodeName;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.util.ArrayList;
import java.util.List;

/**
 * A node that has written to the cluster at some time, as it last started.
 *
 * @param formatLevel  of the release that it ran then
 * @param fenceVersion as it was read
 */
public record KnownWriter(String node, String installationId, String instanceId, int formatLevel, int fenceVersion) {
    private static final String UNCLAIMED = "rebuilt";

    /** All of them, by name. */
    public static List<KnownWriter> list(Znodes znodes) {
        return read(znodes, names(znodes));
    }

    /** Their names, sorted, in one request. */
    public static List<String> names(Znodes znodes) {
        return znodes.children(WriterRecord.ROOT).stream().map(ZnodeName::unescape).sorted().toList();
    }

    /** Calls back when a node first starts or is dropped, with the weak guarantees of {@link Znodes#watch}. */
    public static Watch watch(Znodes znodes, Runnable onChange) {
        return znodes.watch(WriterRecord.ROOT, onChange);
    }

    /** Those of the nodes that are known. */
    public static List<KnownWriter> read(Znodes znodes, List<String> nodes) {
        List<KnownWriter> out = new ArrayList<>();
        znodes.readExisting(nodes, WriterRecord::path).forEach((node, znode) -> {
            WriterRecord record = WriterRecord.CODEC.parse(znode.text(), WriterRecord.ROOT);
            out.add(new KnownWriter(node,
                    record.installationId(), record.instanceId(), record.formatLevel(), znode.version()));
        });
        return out;
    }

    /** Takes the fence from that run of the node: if its process still lives, it ends at its next write. */
    public ZnodeOp superseding() {
        return new ZnodeOp.SetData(path(node),
                WriterRecord.CODEC.text(new WriterRecord(installationId, "superseded", formatLevel)),
                fenceVersion);
    }

    /** The text of a node's fence in a tree that is recovered. No process has it. */
    public static String unclaimed(String installationId) {
        return WriterRecord.CODEC.text(new WriterRecord(installationId, UNCLAIMED, FormatLevel.CURRENT));
    }

    /** Whether the node has not started since the tree was recovered. */
    public boolean isUnclaimed() {
        return instanceId.equals(UNCLAIMED);
    }

    /** The znode of the node's fence. */
    public static String path(String node) {
        return WriterRecord.path(node);
    }
}
