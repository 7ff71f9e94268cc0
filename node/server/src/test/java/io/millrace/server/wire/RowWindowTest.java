package io.millrace.server.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.settings.SettingValues;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RowWindowTest {

    @ParameterizedTest
    @CsvSource({"0, 0, 3 4 5", "0, 3, 3", "0, 5, 3 2", "2, 0, 1 4 5", "3, 0, 4 5", "4, 2, 2", "4, 7, 3 4", "12, 9, ''",
        "0, 18446744073709551615, 3 4 5", "18446744073709551615, 0, ''"})
    void leavesOutTheFirstRowsAndStopsAfterEnough(String offset, String limit, String rowCounts) {
        Iterator<Block> blocks = Stream.of(3, 4, 5).map(n -> new Block(new Schema(List.of()), List.of(), n)).iterator();
        RowWindow window = new RowWindow(SettingValues.of(Map.of("offset", offset, "limit", limit)),
                () -> blocks.hasNext() ? blocks.next() : null);
        List<String> sent = new ArrayList<>();
        for (Block block = window.next(); block != null; block = window.next()) {
            sent.add(Integer.toString(block.rowCount()));
        }
        assertThat(String.join(" ", sent)).isEqualTo(rowCounts);
    }
}
