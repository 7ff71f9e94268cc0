package io.millrace.storage.journal;

import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.znode.Znode;
import io.millrace.storage.part.ByteReader;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A copy of the znodes that change slowly. It is not of one instant.
 *
 * @param formerClusterIds those that this disk's znode copies had before a recovery
 * @param takenAtMs        when all of it was last read; some znodes may be newer
 * @param znodes           by path
 * @param beginnings       by path: the first state that this node saw of a ledger after the last RESTORE or recovery
 */
public record ZnodeCopy(String clusterId, List<String> formerClusterIds, long takenAtMs, List<RememberedNode> nodes,
        SortedMap<String, Value> znodes, SortedMap<String, LedgerState> beginnings) {

    private static final RecordFormat FORMAT = new RecordFormat("MJMI", 1);

    /** A znode as it was read. */
    public record Value(String text, int version, long writtenTxn) {

        public static Value of(Znode znode) {
            return new Value(znode.text(), znode.version(), znode.writtenTxn());
        }
    }

    public ZnodeCopy {
        formerClusterIds = List.copyOf(formerClusterIds);
        nodes = List.copyOf(nodes);
        znodes = Collections.unmodifiableSortedMap(new TreeMap<>(znodes));
        beginnings = Collections.unmodifiableSortedMap(new TreeMap<>(beginnings));
    }

    /** By path. */
    public SortedMap<String, LedgerState> ledgers() {
        SortedMap<String, String> texts = new TreeMap<>();
        znodes.forEach((path, value) -> texts.put(path, value.text()));
        return LedgerStates.among(texts);
    }

    ZnodeCopy withBeginnings(Map<String, LedgerState> more) {
        SortedMap<String, LedgerState> all = new TreeMap<>(beginnings);
        LedgerStates.advance(all, more);
        return new ZnodeCopy(clusterId, formerClusterIds, takenAtMs, nodes, znodes, all);
    }

    byte[] encode() {
        return FORMAT.encode(out -> {
            out.text(clusterId);
            RecordFormat.writeAll(out, formerClusterIds, out::text);
            out.i64(takenAtMs);
            RecordFormat.writeAll(out, nodes, node -> {
                out.text(node.name());
                out.text(node.installationId());
                out.text(node.lastSeen().map(NodeInfo::encode).orElse(""));
            });
            RecordFormat.writeMap(out, znodes, value -> {
                out.text(value.text());
                out.i32(value.version());
                out.i64(value.writtenTxn());
            });
            out.sized(LedgerStates.encode(beginnings));
        });
    }

    static ZnodeCopy decode(byte[] bytes) {
        return FORMAT.decode(bytes, in -> new ZnodeCopy(in.text(), RecordFormat.readAll(in, in::text), in.i64(),
                RecordFormat.readAll(in, () -> readNode(in)),
                RecordFormat.readMap(in, () -> new Value(in.text(), in.i32(), in.i64())),
                LedgerStates.decode(in.sized())));
    }

    private static RememberedNode readNode(ByteReader in) {
        return new RememberedNode(in.text(), in.text(),
                Optional.of(in.text())
                        .filter(text -> !text.isEmpty())
                        .map(text -> NodeInfo.CODEC.parse(text, "in the znode copy")));
    }
}
