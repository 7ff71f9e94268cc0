package io.millrace.storage.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.member.NodeInfo;
import io.millrace.storage.memory.MemoryCalls;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class NodeCallsTest extends CallsContract {
    private final MemoryCalls network = new MemoryCalls();
    private final NodeCalls a = network.start("a");
    private final NodeCalls b = network.start("b");

    @Override
    protected NodeCalls a() {
        return a;
    }

    @Override
    protected NodeCalls b() {
        return b;
    }

    @Override
    protected NodeInfo info(String node) {
        return NodeInfo.of(node, node, node, "test", 0, Map.of(), Map.of());
    }

    @Override
    protected void killB() {
        network.cutOff("b");
    }

    @Test
    void requestAndFarewellHaveTheDocumentedBytes() {
        assertThat(HexFormat.of().formatHex(new CallRequest("a", "rd", 5, 256).encode()))
                .isEqualTo("0100000061" + "020000007264" + "0500000000000000" + "0001000000000000");
        assertThat(HexFormat.of().formatHex(CallOutcome.retriable("x").encode())).isEqualTo("feffffff" + "0100000078");
    }
}
