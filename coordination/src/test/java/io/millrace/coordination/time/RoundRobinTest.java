package io.millrace.coordination.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RoundRobinTest {
    private static final List<Integer> ITEMS = IntStream.range(0, 10).boxed().toList();

    @Test
    void everyItemHasItsTurn() {
        RoundRobin roundRobin = new RoundRobin(4);
        List<List<Integer>> rounds = Stream.generate(() -> roundRobin.next(ITEMS, _ -> false)).limit(3).toList();
        assertThat(rounds).allMatch(round -> round.size() <= 4);
        assertThat(rounds.stream().flatMap(List::stream)).containsExactlyInAnyOrderElementsOf(ITEMS);
    }

    @Test
    void urgentItemsDoNotWait() {
        assertThat(new RoundRobin(1).next(ITEMS, item -> item == 7)).containsExactly(0, 7);
    }
}
