package io.millrace.server.zkrecovery;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import java.util.List;

/**
 * How far a node is after a recovery.
 *
 * @param waitsFor empty if it is ready
 * @param warnings what it has detached
 */
public record NodeProgress(String node, String waitsFor, List<String> warnings) {
    private static final ValueFormat FORMAT = new ValueFormat("rebuild-progress", 1);

    public NodeProgress {
        warnings = List.copyOf(warnings);
    }

    String encode() {
        return FORMAT
                .encode(new Fields().with("node", node).with("waitsFor", waitsFor).withStrings("warnings", warnings));
    }

    static NodeProgress decode(String text) {
        Fields fields = FORMAT.decode(text, "progress of a node");
        return new NodeProgress(fields.string("node"), fields.string("waitsFor"), fields.strings("warnings"));
    }
}
