package io.millrace.coordination.replica;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The value of {@code <table>/quorum}: which blocks may belong to quorum inserts.
 *
 * @param lastBlocks by number of copies, the highest block number that may need so many
 * @param turn       the unfinished insert with {@code insert_quorum_parallel = 0}
 */
public record QuorumMark(Map<Integer, Long> lastBlocks, Optional<Turn> turn) {
    /** Of a table that never had a quorum insert. */
    public static final QuorumMark NONE = new QuorumMark(Map.of(), Optional.empty());

    private static final ValueFormat FORMAT = new ValueFormat("quorum", 1);

    /** @param afterIndex the insert's log entries, if it commits, come after this one */
    public record Turn(String token, int copyCount, long afterIndex) {}

    public QuorumMark {
        lastBlocks = Map.copyOf(lastBlocks);
    }

    /** The highest block number that may need at least so many copies; -1 for none. */
    public long lastBlock(int copyCount) {
        return lastBlocks.entrySet()
                .stream()
                .filter(each -> each.getKey() >= copyCount)
                .mapToLong(Map.Entry::getValue)
                .max()
                .orElse(-1);
    }

    /** The most copies that this block or a later one may need. */
    public int copiesFrom(long block) {
        return lastBlocks.entrySet()
                .stream()
                .filter(each -> each.getValue() >= block)
                .mapToInt(Map.Entry::getKey)
                .max()
                .orElse(1);
    }

    public QuorumMark raised(int copyCount, long lastBlock) {
        Map<Integer, Long> next = new HashMap<>(lastBlocks);
        next.merge(copyCount, lastBlock, Math::max);
        return new QuorumMark(next, turn);
    }

    public QuorumMark withTurn(Optional<Turn> next) {
        return new QuorumMark(lastBlocks, next);
    }

    public String encode() {
        List<Fields> marks = new ArrayList<>();
        new TreeMap<>(lastBlocks)
                .forEach((copies, block) -> marks.add(new Fields().with("copies", copies).with("lastBlock", block)));
        Fields fields = new Fields().withObjects("marks", marks);
        turn.ifPresent(now -> fields.with("turn",
                new Fields().with("token", now.token())
                        .with("copies", now.copyCount())
                        .with("afterIndex", now.afterIndex())));
        return FORMAT.encode(fields);
    }

    public static QuorumMark decode(String text, String where) {
        Fields fields = FORMAT.decode(text, where);
        Map<Integer, Long> lastBlocks = new HashMap<>();
        fields.objects("marks").forEach(mark -> lastBlocks.put(mark.intValue("copies"), mark.longValue("lastBlock")));
        Optional<Fields> turn = fields.has("turn") ? Optional.of(fields.object("turn")) : Optional.empty();
        return new QuorumMark(lastBlocks,
                turn.map(now -> new Turn(now.string("token"), now.intValue("copies"), now.longValue("afterIndex"))));
    }
}
