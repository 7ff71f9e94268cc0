package io.millrace.deploy.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DemoShardsTest {
    private final DemoShards shards = new DemoShards(2, 2);

    private static List<NodeState> nodes(long... rows) {
        return IntStream.range(0, rows.length)
                .mapToObj(i -> new NodeState("node" + (i + 1), rows[i], 0, List.of(), 1, 1, "sums of " + rows[i],
                        List.of()))
                .toList();
    }

    @Test
    void aReplicaThatIsBehindLacksOnlyItsOwnRows() {
        List<Long> counts = List.of(6L, 5L, 4L, 4L);
        assertThat(shards.total(counts)).isEqualTo(10);
        assertThat(IntStream.range(0, 4).mapToObj(node -> shards.totalWith(node, counts))).containsExactly(10L, 9L, 10L,
                10L);
    }

    @Test
    void shardsMayDifferButTheirReplicasAndTheTotalMayNot() {
        assertThat(shards.faults(nodes(6, 6, 4, 4), List.of(10L, 10L, 10L, 10L), 10)).isEmpty();
        assertThat(shards.faults(nodes(6, 6, 4, 5), List.of(9L, 10L, 10L, 10L), 10)).containsExactly(
                "node1 counts 9 rows in all shards, not 10",
                "node4 and node3 have different rows: sums of 5 against sums of 4", "the shards have 11 rows, not 10");
    }
}
