package io.millrace.sql.aggregate.basic;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.column.Column;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import java.util.Arrays;
import java.util.function.LongBinaryOperator;

/** Folds integers by an operator on bits. Wide integers are folded word by word. */
final class IntegerFold extends Accumulator {
    private final DataType type;
    private final DataType result;
    private final LongBinaryOperator operator;
    private final long start;
    private final int wordBytes;
    private final int wordCount;
    private long[] words = new long[0];

    IntegerFold(DataType type, DataType result, LongBinaryOperator operator, long start) {
        this.type = type;
        this.result = result;
        this.operator = operator;
        this.start = start;
        this.wordBytes = Math.min(Long.BYTES, result.shape().widthBytes());
        this.wordCount = result.shape().widthBytes() / wordBytes;
    }

    @Override
    protected void resize(int capacity) {
        int from = words.length;
        words = Arrays.copyOf(words, Math.multiplyExact(capacity, wordCount));
        Arrays.fill(words, from, words.length, start);
    }

    private void fold(int at, long word) {
        words[at] = operator.applyAsLong(words[at], word);
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        if (arguments[0] instanceof FixedBytesColumn wide) {
            for (int i = 0; i < rowCount; i++) {
                for (int w = 0; w < wordCount; w++) {
                    fold(groups[i] * wordCount + w, wide.wordAt(i, w));
                }
            }
            return;
        }
        LongInput in = LongInput.of(arguments[0], type);
        if (groupCount == 1) {
            long word = words[0];
            for (int i = 0; i < rowCount; i++) {
                word = operator.applyAsLong(word, in.at(i));
            }
            words[0] = word;
            return;
        }
        for (int i = 0; i < rowCount; i++) {
            fold(groups[i], in.at(i));
        }
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        for (int w = 0; w < wordCount; w++) {
            fold(group * wordCount + w, ((IntegerFold) other).words[otherGroup * wordCount + w]);
        }
    }

    @Override
    protected boolean isUnchangedByMergingFrom() {
        return true;
    }

    @Override
    public void write(int group, ByteSink out) {
        for (int w = 0; w < wordCount; w++) {
            out.putLittleEndian(words[group * wordCount + w], wordBytes);
        }
    }

    @Override
    public void read(int group, StateInput in) {
        for (int w = 0; w < wordCount; w++) {
            fold(group * wordCount + w, in.signed(wordBytes));
        }
    }

    @Override
    protected Column finish(int groupCount) {
        return wordCount == 1 ? ColumnShapes.ofLongs(result, Arrays.copyOf(words, groupCount), groupCount)
                : new FixedBytesColumn(states(groupCount).bytes(), wordCount * wordBytes, 0, groupCount);
    }

    @Override
    public long sizeBytes(int groupCount) {
        return 8L * words.length;
    }
}
