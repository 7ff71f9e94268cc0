package io.millrace.coordination.fence;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class WriterRecordTest {
    @Test
    void readsTheFenceOfALevelTwoNode() throws IOException {
        try (InputStream in = WriterRecordTest.class.getResourceAsStream("/golden/writer-leveled-v1.txt")) {
            assertThat(WriterRecord.CODEC.parse(new String(in.readAllBytes(), StandardCharsets.UTF_8), "golden"))
                    .isEqualTo(new WriterRecord("inst", "run", 2));
        }
    }
}
