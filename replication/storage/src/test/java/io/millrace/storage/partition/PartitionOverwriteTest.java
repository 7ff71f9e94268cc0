package io.millrace.storage.partition;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PartitionOverwriteTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            6 | [[90], [2], [1], [30], [5]]
            5 | [[90], [2], [1], [30], [5]]
            4 | [[90], [2, 1], [30], [5]]
            2 | [[90], [2, 1, 30, 5]]
            1 | [[90, 2, 1, 30, 5]]
            """)
    void theSmallestNeighboursAreMergedIfThereAreTooManyParts(int mostGroups, String groups) {
        assertThat(PartitionOverwrite.groups(List.of(90, 2, 1, 30, 5), size -> size, mostGroups)).hasToString(groups);
    }
}
