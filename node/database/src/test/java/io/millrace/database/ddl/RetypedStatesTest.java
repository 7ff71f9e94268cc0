package io.millrace.database.ddl;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.codec.FormatLevel;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.znode.ZnodeOp;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RetypedStatesTest {
    /** A statement that is let through waits in vain for the old node, which is only a znode. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            sum, Decimal(12, 2) | sum, Decimal(18, 2)  | states of column s can be used as soon
            any, Tuple(a UInt8) | any, Tuple(b UInt8)  | states of column s can be used as soon
            uniq, DateTime64(3) | uniq, DateTime64(6)  | states of column s can be used as soon
            max, DateTime       | max, DateTime('UTC') | old did not report
            """)
    void aChangeThatOnlyThisReleaseMakesWaitsForAllNodes(String before, String after, String answer) {
        Cluster.Node node = new Cluster().node("a").following();
        node.run("CREATE TABLE t (k UInt8, s AggregateFunction(" + before + ")) ENGINE = MergeTree ORDER BY k");
        NodeInfo old = NodeInfo.of("old", "i", "run", "0.1.0", 0, Map.of(), Map.of());
        node.znodes.multi(List.of(new ZnodeOp.Create("/nodes/old", old.withFormatLevel(FormatLevel.PREVIOUS).encode(),
                ZnodeOp.CreateMode.EPHEMERAL)));
        assertThatThrownBy(() -> node.run("ALTER TABLE t MODIFY COLUMN s AggregateFunction(" + after + ")"))
                .hasMessageContaining(answer);
    }
}
