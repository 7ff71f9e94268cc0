package io.millrace.values.column;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DictionaryEncoder;
import io.millrace.values.type.LowCardinalityType;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RecentStringsTest {
    private static final int ROW_COUNT = 5000;

    /** They differ only in their lengths, in zeros at their ends, or in one byte. */
    private static StringColumn similarStrings(int distinct) {
        Random random = new Random(distinct);
        StringColumnBuilder strings = new StringColumnBuilder(0);
        for (int row = 0; row <= ROW_COUNT; row++) {
            int choice = random.nextInt(distinct);
            byte[] value = new byte[choice % 19];
            if (value.length > 0) {
                value[choice / 57 % value.length] = (byte) (choice / 19 % 3 * 127);
            }
            strings.append(value);
        }
        return strings.build().slice(1, ROW_COUNT + 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 19, 300, 2000})
    void aDictionaryHasTheCodesThatItWouldHaveWithoutTheCache(int distinct) {
        StringColumn strings = similarStrings(distinct);
        for (String name : new String[] {"LowCardinality(String)", "LowCardinality(Nullable(String))"}) {
            LowCardinalityType type = (LowCardinalityType) DataTypes.parse(name);
            DictionaryColumnBuilder plain = (DictionaryColumnBuilder) type.newBuilder(0);
            IntStream.range(0, ROW_COUNT).forEach(row -> plain.appendFrom(strings, row));
            assertThat(IntStream.range(0, ROW_COUNT).map(new DictionaryEncoder(type).encode(strings)::codeAt).toArray())
                    .isEqualTo(IntStream.range(0, ROW_COUNT).map(plain.build()::codeAt).toArray());
        }
    }
}
