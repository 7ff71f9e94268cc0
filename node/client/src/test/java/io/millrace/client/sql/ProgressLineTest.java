package io.millrace.client.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ProgressLineTest {
    @Test
    void showsTheRateAndLeavesNothingBehind() throws InterruptedException {
        ByteArrayOutputStream screen = new ByteArrayOutputStream();
        NodeLookup node = _ -> List.of(List.of("3000000", "24000000", "2", "75"));
        ProgressLine line = new ProgressLine(new PrintStream(screen, false, StandardCharsets.UTF_8));
        line.update(node, "id");
        line.close();
        line.update(node, "id");
        assertThat(screen.toString(StandardCharsets.UTF_8))
                .containsOnlyOnce("Progress: 3.00 million rows, 24.00 MB (1.50 million rows/s., 12.00 MB/s.) 75%")
                .endsWith("\r\033[K");
    }
}
