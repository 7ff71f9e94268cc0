package io.millrace.api.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class TextTableTest {
    @Test
    void writesMarkdown() {
        TextTable table = TextTable.markdown(List.of("topic", "rows"));
        table.row(List.of("a\nb", "7"));
        assertThat(table.lines()).containsExactly("| topic | rows |", "|-------|-----:|", "| a b   |    7 |");
    }
}
