package io.millrace.sql.function.string;

import io.millrace.sql.function.Kernels;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringInput;
import io.millrace.values.text.Utf8;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import java.util.BitSet;
import java.util.List;

/** What a search for several texts, the needles, tells of a row. It is 0 if the row has none of them. */
enum NeedleQuestion {
    /** 1. */
    ANY,
    /** The least number of a needle that the row has, from 1. */
    FIRST_INDEX,
    /** The least position of any needle, from 1. */
    FIRST_POSITION;

    /** @param positions of each needle in a row: from 1, or 0 for nowhere */
    long answer(int[] positions) {
        long least = 0;
        for (int needle = 0; needle < positions.length; needle++) {
            least = positions[needle] == 0 ? least : better(least, needle, positions[needle]);
        }
        return least;
    }

    private long better(long known, int needle, int position) {
        long value = this == ANY ? 1 : this == FIRST_INDEX ? needle + 1 : position;
        return known == 0 ? value : Math.min(known, value);
    }

    /**
     * Answers for all rows of a column, in one pass over its bytes where the needles allow it.
     *
     * @param needles as {@link Letters#read} gives them
     * @param general answers for one row, whatever it has
     */
    Column answer(DataType type, Letters letters, Column column, List<String> needles, Kernels.RowToLong general) {
        int rowCount = column.rowCount();
        List<byte[]> bytes = needles.stream().map(letters::bytes).toList();
        // A needle with a stray byte could match within a character.
        if (!Needles.takes(bytes) || !needles.stream().allMatch(ByteText::isUtf8)) {
            return Kernels.longs(type, rowCount, general);
        }
        BitSet irregular = new BitSet();
        StringInput texts = StringInput
                .of(letters == Letters.UTF8_ANY_CASE ? Utf8Case.LOWER.applyToRegular(column, irregular) : column);
        long[] answers = new long[rowCount];
        new Needles(bytes, letters == Letters.ASCII_ANY_CASE).search(texts, rowCount, (row, needle, place) -> {
            answers[row] = better(answers[row], needle, place - texts.start(row) + 1);
            return answers[row] == 1 || bytes.size() == 1;
        });
        for (int row = 0; this == FIRST_POSITION && letters.isUtf8() && row < rowCount; row++) {
            if (answers[row] > 1) {
                int from = texts.start(row);
                answers[row] = 1L + Utf8.characterCount(texts.bytes(), from, from + (int) answers[row] - 1);
            }
        }
        irregular.stream().forEach(row -> answers[row] = general.apply(row));
        return ColumnShapes.ofLongs(type, answers, rowCount);
    }
}
