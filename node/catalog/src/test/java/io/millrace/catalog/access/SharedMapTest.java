package io.millrace.catalog.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SharedMapTest {
    @Test
    void tellsWhatChangedAndLeavesTheEarlierVersionAlone() {
        SharedMap<Integer> before = SharedMap.empty();
        for (int i = 0; i < 1000; i++) {
            before = before.with("u" + i, i);
        }
        SharedMap<Integer> after = before.with("u1", -1).with("u2", null).with("u3", 3).with("new", 7);

        assertThat(after.changedSince(before)).containsExactly("new", "u1", "u2");
        assertThat(before.get("u1")).contains(1);
        assertThat(after.get("u2")).isEmpty();
        assertThat(after.values().limit(3)).containsExactly(7, 0, -1);
        assertThat(after).isNotEqualTo(before);
        assertThat(after.with("u1", 1).with("u2", 2).with("new", null)).isEqualTo(before);
    }
}
