package io.millrace.coordination.table;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TablePathTest {
    @ParameterizedTest
    @ValueSource(strings = {"/nodes/t", "/kafka/t", "/kafka-names/t", "/kafka-clusters/t"})
    void noTableIsMadeAmongWhatBelongsToOthers(String path) {
        assertThatThrownBy(() -> new TablePath(path)).hasMessageContaining("must not start with one of");
    }
}
