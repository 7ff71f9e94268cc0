package io.millrace.storage.zkrecovery;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.ZnodeName;
import io.millrace.coordination.znode.Znodes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The value of {@code /cluster/rebuilds/<former id>/<table>/<path>}: what a recovered log continues from. A replica uses it to find out
 * whether it has something that the log lacks.
 *
 * @param appliedIndex  of the replica that was taken as the base
 * @param rolledForward the parts that the entries after the base add
 * @param forks         for the nodes whose history is known to be another: the last log index that they share with the base
 * @param detached      by node: the parts whose rows neither the log nor Kafka has
 */
public record LogOrigin(long appliedIndex, String stateHash, Set<PartId> rolledForward, Map<String, Long> forks,
        Map<String, Set<PartId>> detached) {
    private static final ValueFormat FORMAT = new ValueFormat("log-origin", 1);

    public LogOrigin {
        rolledForward = Set.copyOf(rolledForward);
        forks = Map.copyOf(forks);
        detached = Map.copyOf(detached);
    }

    static String path(String formerId, UUID tableId, TablePath log) {
        return ClusterSuccessor.path(formerId) + "/" + tableId + "/" + ZnodeName.escape(log.path());
    }

    /** Empty if no node that took part had the log. */
    static Optional<LogOrigin> read(Znodes znodes, String formerId, UUID tableId, TablePath log) {
        String path = path(formerId, tableId, log);
        return znodes.read(path).map(znode -> decode(znode.text(), path));
    }

    String encode() {
        return FORMAT.encode(new Fields().with("appliedIndex", appliedIndex)
                .with("stateHash", stateHash)
                .withStrings("rolledForward", texts(rolledForward))
                .withObjects("detached",
                        new TreeMap<>(detached).entrySet()
                                .stream()
                                .map(each -> new Fields().with("node", each.getKey())
                                        .withStrings("parts", texts(each.getValue())))
                                .toList())
                .withObjects("forks", new TreeMap<>(forks).entrySet()
                        .stream()
                        .map(fork -> new Fields().with("node", fork.getKey()).with("sharedIndex", fork.getValue()))
                        .toList()));
    }

    static LogOrigin decode(String text, String where) {
        Fields fields = FORMAT.decode(text, where);
        return new LogOrigin(fields.longValue("appliedIndex"), fields.string("stateHash"),
                ids(fields.strings("rolledForward")),
                fields.objects("forks")
                        .stream()
                        .collect(Collectors.toMap(fork -> fork.string("node"), fork -> fork.longValue("sharedIndex"))),
                fields.objects("detached")
                        .stream()
                        .collect(Collectors.toMap(each -> each.string("node"), each -> ids(each.strings("parts")))));
    }

    private static List<String> texts(Set<PartId> parts) {
        return parts.stream().map(PartId::toString).sorted().toList();
    }

    private static Set<PartId> ids(List<String> texts) {
        return texts.stream().map(PartId::parse).collect(Collectors.toSet());
    }
}
