package io.millrace.pipelines.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.database.system.RowSink;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ComparedColumnsTest {

    private static final List<Field> KEY = List.of(new Field("n", NumberType.INT64), new Field("s", StringType.STRING));
    private static final ComparedColumns COLUMNS = new ComparedColumns(List.of(), KEY, 2);

    private static List<List<Object>> randomKeys(Random random) {
        return Stream.generate(() -> List.<Object> of(random.nextLong(-3, 3), "é".repeat(random.nextInt(3))))
                .limit(random.nextInt(12))
                .toList();
    }

    @Test
    void eachRowIsMatchedIfAndOnlyIfTheOtherSideHasItsKey() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            List<List<Object>> left = randomKeys(random);
            List<List<Object>> right = randomKeys(random);

            int[] matches = COLUMNS.match(RowSink.blockOf(new Schema(KEY), left),
                    RowSink.blockOf(new Schema(KEY), right));

            assertThat(IntStream.of(matches).mapToObj(row -> row < 0 ? List.of() : right.get(row)).toList())
                    .as("seed %s", seed)
                    .isEqualTo(left.stream().map(key -> right.contains(key) ? key : List.of()).toList());
        }
    }

    @Test
    void anExampleIsAConditionWhateverTheKeyHolds() {
        Block keys = RowSink.blockOf(new Schema(KEY), List.of(List.of(-1L, "it's"), List.of(2L, new byte[] {-1})));

        assertThat(COLUMNS.exampleOf(keys, 0)).isEqualTo("n = -1 AND s = 'it\\'s'");
        assertThat(COLUMNS.exampleOf(keys, 1)).isEqualTo("n = 2 AND s = unhex('ff')");
    }
}
