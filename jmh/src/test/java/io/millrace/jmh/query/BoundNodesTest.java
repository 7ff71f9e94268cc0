package io.millrace.jmh.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class BoundNodesTest {
    @Test
    void nodesAreBoundOnlyToCoresThatTheBenchmarkMayUse() {
        assertThat(BoundNodes.allowedCores(List.of("Cpus_allowed:\t11c", "Cpus_allowed_list:\t2-4,8")))
                .containsExactly("2", "3", "4", "8");
    }
}
