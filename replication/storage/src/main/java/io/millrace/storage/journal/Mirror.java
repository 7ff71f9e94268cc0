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
 * @param formerClusterIds those that this disk's mirrors had before a recovery
 * @param takenAtMs        when all of it was last read; some znodes may be newer
 * @param znodes           by path
 * @param beginnings       by path: the first state that this node saw of a ledger after the last RESTORE or recovery
 */
public record Mirror(String clusterId, List<String> formerClusterIds, long takenAtMs, List<RememberedNode> nodes,
        SortedMap<String, Copy> znodes, SortedMap<String, LedgerState> beginnings) {

    private static final RecordFormat FORMAT = new RecordFormat("MJMI", 1);

    /** A znode as it was read. */
    public record Copy(String text, int version, long writtenTxn) {

        public static Copy of(Znode znode) {
            return new Copy(znode.text(), znode.version(), znode.writtenTxn());
        }
    }

    public Mirror {
        formerClusterIds = List.copyOf(formerClusterIds);
        nodes = List.copyOf(nodes);
        znodes = Collections.unmodifiableSortedMap(new TreeMap<>(znodes));
        beginnings = Collections.unmodifiableSortedMap(new TreeMap<>(beginnings));
    }

    /** By path. */
    public SortedMap<String, LedgerState> ledgers() {
        SortedMap<String, String> texts = new TreeMap<>();
        znodes.forEach((path, copy) -> texts.put(path, copy.text()));
        return LedgerStates.among(texts);
    }

    Mirror withBeginnings(Map<String, LedgerState> more) {
        SortedMap<String, LedgerState> all = new TreeMap<>(beginnings);
        LedgerStates.advance(all, more);
        return new Mirror(clusterId, formerClusterIds, takenAtMs, nodes, znodes, all);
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
            RecordFormat.writeMap(out, znodes, copy -> {
                out.text(copy.text());
                out.i32(copy.version());
                out.i64(copy.writtenTxn());
            });
            out.sized(LedgerStates.encode(beginnings));
        });
    }

    static Mirror decode(byte[] bytes) {
        return FORMAT.decode(bytes, in -> new Mirror(in.text(), RecordFormat.readAll(in, in::text), in.i64(),
                RecordFormat.readAll(in, () -> readNode(in)),
                RecordFormat.readMap(in, () -> new Copy(in.text(), in.i32(), in.i64())),
                LedgerStates.decode(in.sized())));
    }

    private static RememberedNode readNode(ByteReader in) {
        return new RememberedNode(in.text(), in.text(),
                Optional.of(in.text())
                        .filter(text -> !text.isEmpty())
                        .map(text -> NodeInfo.CODEC.parse(text, "in the mirror")));
    }
}
