package io.millrace.jobs.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.settings.SettingValues;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BatchesTest {
    @ParameterizedTest
    @CsvSource({"5000000, 2, 2500000", "9000000, 2, 2250000", "8000000, 64, 2000000", "4000000, 1, 4000000"})
    void theRowsOfARollUpAreCutIntoEqualBatchesUnlessTheirSizeIsSet(long rowCount, int threadCount, long batchRows) {
        assertThat(Batches.largestBatch(rowCount, threadCount, SettingValues.of(Map.of())).rowCount())
                .isEqualTo(batchRows);
        assertThat(Batches.largestBatch(rowCount, threadCount, SettingValues.of(Map.of("max_insert_block_size", "70")))
                .rowCount()).isEqualTo(70);
    }
}
