package io.millrace.catalog.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class NameSetTest {
    @Test
    void oneNamedRoleDecidesForTheUser() {
        Set<String> roles = Set.of("guest", "staff");

        assertThat(new NameSet(false, Set.of("guest")).covers("alice", roles)).isTrue();
        assertThat(new NameSet(true, Set.of("guest")).covers("alice", roles)).isFalse();
        assertThat(new NameSet(true, Set.of("bob")).covers("alice", roles)).isTrue();
        assertThat(NameSet.NONE.covers("alice", roles)).isFalse();
    }

    @Test
    void followsRenamesAndDrops() {
        NameSet set = new NameSet(true, Set.of("a", "b"));

        assertThat(set.renaming("a", "c").names()).containsExactly("b", "c");
        assertThat(set.renaming("x", "c")).isEqualTo(set);
        assertThat(set.contains("a")).isFalse();
        assertThat(set.forgetting("a").contains("a")).isTrue();
    }
}
