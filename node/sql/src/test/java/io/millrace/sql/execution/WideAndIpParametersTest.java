package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.access.Principal;
import io.millrace.sql.table.QueryContext;
import java.math.BigInteger;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class WideAndIpParametersTest {
    @Test
    void queryParametersKeepAllDigits() {
        String greatest = BigInteger.TWO.pow(256).subtract(BigInteger.ONE).toString();
        QueryContext context = QueryContext.builder(Principal.NODE)
                .parameters(Map.of("ip", "1.2.3.4", "ips", "['0::01']", "n", greatest))
                .build();
        try (SelectResult result = SelectExecutor.execute(
                Blocks.query("SELECT {ip:IPv4}, {ip:IPv6}, {ips:Array(IPv6)}, {n:UInt256}"), context,
                new MemoryTables())) {
            assertThat(Blocks.text(result.next())).containsExactly("1.2.3.4|::ffff:1.2.3.4|['::1']|" + greatest);
        }
    }
}
