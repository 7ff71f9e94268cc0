package io.millrace.values.column;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.values.error.UserException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ColumnBytesTest {
    /** Never edit it; add a version. */
    private static final byte[] GOLDEN = HexFormat.of()
            .parseHex("01" + "02000000" + "0c03000000" + "0101000000" + "0201" + "0a01000000" + "02000000"
                    + "0802000000" + "0100000000000000" + "01" + "0702000000" + "0000000001000000" + "78");

    @Test
    void bytesAreThoseOfVersionOne() {
        Column words = new DictionaryColumn(new StringColumn(new byte[] {'x'}, new int[] {0, 0, 1}, 0, 2), true,
                new int[] {1, 0}, 0, 2);
        assertThat(ColumnBytes.encode(List.of(new ConstColumn(new ShortColumn(new short[] {0x102}, 0, 1), 3),
                new ArrayColumn(new int[] {0, 2}, 0, 1, words)))).isEqualTo(GOLDEN);
        assertThat(ColumnBytes.encode(ColumnBytes.decode(GOLDEN))).isEqualTo(GOLDEN);
    }

    @Test
    void slicesOfEveryTypeComeBack() {
        Random random = new Random(1);
        ColumnFixtures.allTypes().forEach(type -> {
            Column column = ColumnFixtures.column(type, 50, ColumnFixtures.Draw.WILD, random).slice(7, 20);
            Column back = ColumnBytes.decode(ColumnBytes.encode(List.of(column))).getFirst();
            assertThat(ColumnFixtures.plainValues(back)).as(type.toString())
                    .isEqualTo(ColumnFixtures.plainValues(column));
        });
    }

    @Test
    void bytesThatAreCutOrHaveAWrongLengthOrCodeAreRefused() {
        for (int length = 0; length <= GOLDEN.length + 1; length++) {
            byte[] cut = Arrays.copyOf(GOLDEN, length);
            if (length != GOLDEN.length) {
                assertThatThrownBy(() -> ColumnBytes.decode(cut)).isInstanceOf(UserException.class);
            }
        }
        for (int at : new int[] {0, 4, 5, 14, 21, 25, 30, 31, 44, 48, 52}) {
            byte[] changed = GOLDEN.clone();
            changed[at] = 0x7f;
            assertThatThrownBy(() -> ColumnBytes.decode(changed)).as("byte " + at).isInstanceOf(UserException.class);
        }
    }
}
