package io.millrace.coordination.fence;

import io.millrace.coordination.znode.ZnodeOp;

/**
 * What a node gives to a writer that is to commit parts which this node has prepared: the version of its fence. While the fence has that
 * version, the node keeps the parts, unless the writer tells it that they will never be committed.
 */
public record FenceToken(String node, int version) {
    public FenceToken {
        if (node.isEmpty() || version < 0) {
            throw new IllegalArgumentException("node='" + node + "' version=" + version);
        }
    }

    /** For the commit. It fails once the node has raised its fence, for whatever reason. */
    public ZnodeOp check() {
        return new ZnodeOp.Check(WriterRecord.path(node), version);
    }
}
