package io.millrace.coordination.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReserveFileTest {
    @ParameterizedTest
    @CsvSource({"0,1000,1", "256,1000,256", "100,255,100", "100,32,100", "100,30,98", "100,0,68", "10,0,0"})
    void growsWhileThereIsRoomAndGivesUpOnlyWhatIsMissing(long sizeMib, long freeMib, long nextMib) {
        assertThat(ReserveFile.nextSizeBytes(sizeMib << 20, freeMib << 20, 1L << 40)).isEqualTo(nextMib << 20);
    }

    @Test
    void givesUpSmallerSlicesOfASmallDisk() {
        assertThat(ReserveFile.nextSizeBytes(100L << 20, 0, 1000L << 20)).isEqualTo(95L << 20);
    }
}
