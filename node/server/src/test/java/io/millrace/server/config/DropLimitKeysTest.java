package io.millrace.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.configfile.ConfigNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DropLimitKeysTest {
    @Test
    void aBadValueIsReportedAndDoesNotStopTheNode() {
        ConfigNode root = new ConfigNode("clickhouse", "", List.of(new ConfigNode("display_name", "n1", List.of()),
                new ConfigNode("max_table_size_to_drop", "50GB", List.of()),
                new ConfigNode("max_partition_size_to_drop", "1000", List.of())));
        assertThat(NodeConfigParser.parse(root).profile().texts())
                .isEqualTo(Map.of("max_partition_size_to_drop", "1000"));
        assertThat(ConfigKeys.withoutEffect(root))
                .containsExactly("max_table_size_to_drop ('50GB' is not a number of bytes)");
    }
}
