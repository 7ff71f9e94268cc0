package io.millrace.pipelines.state;

import io.millrace.coordination.codec.Codec;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * All that one node reports about the pipelines.
 *
 * @param tables  those that it consumes
 * @param letters the dead letters of its shard that are not replayed, by Kafka table; empty if they could not be counted
 */
record NodeShares(String node, String shard, Condition condition, Map<UUID, PipelineShare> tables,
        Optional<Map<QualifiedName, Long>> letters) {
    /** Written by hand: the bytes leave out the node's name in each share, so they do not follow the records. */
    static final Codec<NodeShares> CODEC = new Codec<>() {
        @Override
        public byte[] encode(NodeShares shares) {
            return shares.encode();
        }

        @Override
        public NodeShares decode(byte[] bytes) {
            return NodeShares.decode(bytes);
        }
    };

    /** What keeps the whole node from consuming. */
    enum Condition {
        WELL, DRAINED, WITHOUT_ZOOKEEPER, IN_RESCUE_MODE
    }

    NodeShares {
        tables = Map.copyOf(tables);
        letters = letters.map(Map::copyOf);
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter(512 * tables.size());
        out.text(node);
        out.text(shard);
        out.text(condition.name());
        out.i32(tables.size());
        tables.forEach((id, share) -> {
            out.i64(id.getMostSignificantBits());
            out.i64(id.getLeastSignificantBits());
            share.write(out);
        });
        out.i32(letters.map(Map::size).orElse(-1));
        letters.orElse(Map.of()).forEach((table, count) -> {
            out.text(Objects.requireNonNull(table.database()));
            out.text(table.name());
            out.i64(count);
        });
        return out.copyBytes();
    }

    static NodeShares decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        String node = in.text();
        String shard = in.text();
        Condition condition = Condition.valueOf(in.text());
        Map<UUID, PipelineShare> tables = new HashMap<>();
        for (int left = in.count(); left > 0; left--) {
            tables.put(new UUID(in.i64(), in.i64()), PipelineShare.read(node, in));
        }
        int letterTableCount = in.i32();
        Map<QualifiedName, Long> letters = new HashMap<>();
        for (int i = 0; i < letterTableCount; i++) {
            letters.put(QualifiedName.of(in.text(), in.text()), in.i64());
        }
        in.expectEnd();
        return new NodeShares(node, shard, condition, tables, Optional.of(letters).filter(_ -> letterTableCount >= 0));
    }
}
