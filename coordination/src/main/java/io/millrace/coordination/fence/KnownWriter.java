package io.millrace.coordination.fence;

import io.millrace.coordination.znode.ZnodeName;
import io.millrace.coordination.znode.Znodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A node that has written to the cluster at some time, as it last started.
 *
 * @param formatLevel of the release that it ran then
 */
public record KnownWriter(String node, String installationId, String instanceId, int formatLevel) {

    /** All of them, by name. */
    public static List<KnownWriter> list(Znodes znodes) {
        List<String> nodes = znodes.children(WriterRecord.ROOT).stream().map(ZnodeName::unescape).sorted().toList();
        List<Optional<WriterRecord>> records = znodes.readAll(nodes.stream().map(WriterRecord::path).toList())
                .stream()
                .map(found -> found.map(znode -> WriterRecord.decode(znode.text(), WriterRecord.ROOT)))
                .toList();
        List<KnownWriter> out = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            String node = nodes.get(i);
            records.get(i)
                    .ifPresent(record -> out.add(new KnownWriter(node, record.installationId(), record.instanceId(),
                            record.formatLevel())));
        }
        return out;
    }

    /** The znode of the node's fence. */
    public static String path(String node) {
        return WriterRecord.path(node);
    }
}
