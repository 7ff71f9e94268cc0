package io.millrace.database.table.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.ShardNode;
import io.millrace.database.table.definition.AllowedHosts;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class NamedNodesTest {
    private final NamedNodes nodes = new NamedNodes(
            List.of(live("a", "one.test", 8123), live("b", "two.test", 8123), live("c", "two.test", 8124),
                    live("six", "fd00::6", 8123), new ShardNode("off", Optional.empty())),
            "a", new AllowedHosts(Set.of("friend.test"), List.of()));

    private static ShardNode live(String name, String host, int port) {
        return new ShardNode(name, Optional.of(NodeInfo.of(name, name, name, "test", 0,
                Map.of("http", host + ":" + port, "transfer", host + ":" + (port + 1000)), Map.of())));
    }

    private String named(String pattern) {
        return nodes.shardsOf(pattern)
                .stream()
                .map(shard -> shard.nodes().stream().map(ShardNode::name).collect(Collectors.joining("|")))
                .collect(Collectors.joining(","));
    }

    private void assertRefused(String pattern, ErrorCode code) {
        assertThatThrownBy(() -> named(pattern)).as(pattern)
                .isInstanceOfSatisfying(UserException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    @Test
    void commasAndRangesGiveShardsAndBarsReplicas() {
        assertThat(AddressPattern.expand("h{08..10}-{a|b}:1, x")).containsExactly(List.of("h08-a:1", "h08-b:1"),
                List.of("h09-a:1", "h09-b:1"), List.of("h10-a:1", "h10-b:1"), List.of("x"));
        assertThat(AddressPattern.expand("h{9..10},{x,y{1|2}}|z")).containsExactly(List.of("h9"), List.of("h10"),
                List.of("x", "z"), List.of("y1", "y2", "z"));
    }

    @Test
    void badPatternsAreRefused() {
        for (String pattern : List.of("", "a,", "a{1", "a{2..1}", "a{1..1001}", "{1..99}{1..99}",
                "{".repeat(99) + "}".repeat(99))) {
            assertRefused(pattern, ErrorCode.BAD_ARGUMENTS);
        }
    }

    @Test
    void aNodeIsFoundByItsNameOrByItsHostAndAnyPort() {
        assertThat(named("b,ONE.test,two.test:{8123|9124},localhost,[fd00::6]:8123,fd00::6,off"))
                .isEqualTo("b,a,b|c,a,six,six,off");
        assertRefused("two.test", ErrorCode.BAD_ARGUMENTS);
    }

    @Test
    void otherHostsAndPortsAreRefused() {
        assertRefused("one.test:22", ErrorCode.UNACCEPTABLE_URL);
        assertRefused("a,stranger.test", ErrorCode.UNACCEPTABLE_URL);
        assertRefused("friend.test", ErrorCode.NOT_IMPLEMENTED);
    }

    @Test
    void anAddressThatMayBeOfAStoppedReplicaIsLeftOut() {
        assertThat(named("{three|one}.test:8123")).isEqualTo("a");
    }
}
