package io.millrace.coordination.shard;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.failure.CorruptionException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.IntStream;

/**
 * The shards of thousands of slots in a few bytes. Slots are listed by their remainder modulo a <i>stride</i>, and then by number.
 * ClickHouse's layout has one run for each shard in that order, and a move of neighbouring slots adds a few. A run is written
 * {@code shard*length}, where the shard is a position in a list of names.
 */
final class SlotRuns {
    private SlotRuns() {}

    static Fields encode(List<String> slots) {
        List<String> shards = slots.stream().distinct().toList();
        Map<String, Integer> positions = new HashMap<>();
        shards.forEach(shard -> positions.put(shard, positions.size()));
        int[] owners = slots.stream().mapToInt(shard -> positions.getOrDefault(shard, 0)).toArray();
        int bestStride = 1;
        String best = runs(owners, 1);
        for (int stride = 2; stride < owners.length; stride++) {
            String other = owners.length % stride == 0 ? runs(owners, stride) : best;
            if (other.length() < best.length()) {
                best = other;
                bestStride = stride;
            }
        }
        return new Fields().withStrings("shards", shards).with("stride", bestStride).with("runs", best);
    }

    private static String runs(int[] owners, int stride) {
        StringJoiner text = new StringJoiner(",");
        int each = owners.length / stride;
        int start = 0;
        for (int end = 1; end <= owners.length; end++) {
            int owner = owners[start % each * stride + start / each];
            if (end == owners.length || owners[end % each * stride + end / each] != owner) {
                text.add(owner + "*" + (end - start));
                start = end;
            }
        }
        return text.toString();
    }

    static List<String> decode(Fields fields, String where) {
        List<String> shards = fields.strings("shards");
        int stride = fields.intValue("stride");
        String runs = fields.string("runs");
        List<String> listed = new ArrayList<>();
        try {
            for (String run : runs.isEmpty() ? new String[0] : runs.split(",", -1)) {
                String[] pair = run.split("\\*", -1);
                listed.addAll(Collections.nCopies(Integer.parseInt(pair[1]), shards.get(Integer.parseInt(pair[0]))));
            }
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new CorruptionException("unreadable znode " + where + ": runs=" + runs + " shards=" + shards, e);
        }
        if (stride < 1 || listed.size() % stride != 0) {
            throw new CorruptionException(
                    "unreadable znode " + where + ": stride=" + stride + " slots=" + listed.size());
        }
        int each = listed.size() / stride;
        return IntStream.range(0, listed.size())
                .mapToObj(slot -> listed.get(slot % stride * each + slot / stride))
                .toList();
    }
}
