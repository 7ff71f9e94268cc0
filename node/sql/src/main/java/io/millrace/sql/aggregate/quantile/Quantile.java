package io.millrace.sql.aggregate.quantile;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.SlidingState;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;

/** Quantiles of values that are kept as they are: all of them, or a sample. */
final class Quantile extends Accumulator implements SlidingState.Source {
    private final QuantileNumbers numbers;
    private final DataType each;
    private final QuantileLevels levels;
    private final QuantileRule rule;
    private final Supplier<KeptValues> newValues;
    private KeptValues[] values = new KeptValues[0];
    private long heldWords;

    Quantile(QuantileNumbers numbers, DataType each, QuantileLevels levels, QuantileRule rule,
            Supplier<KeptValues> newValues) {
        this.numbers = numbers;
        this.each = each;
        this.levels = levels;
        this.rule = rule;
        this.newValues = newValues;
    }

    @Override
    protected void resize(int capacity) {
        values = Arrays.copyOf(values, capacity);
    }

    private KeptValues of(int group) {
        if (values[group] == null) {
            values[group] = newValues.get();
        }
        return values[group];
    }

    @Override
    protected void addRows(Column[] arguments, int[] groups, int rowCount, int groupCount) {
        long[] words = numbers.wordsOf(arguments[0], rowCount);
        if (numbers.wordCount() == 1 && groupCount > 1 && groupCount <= rowCount / 8) {
            addSortedByGroup(words, groups, groupCount);
            return;
        }
        int row = 0;
        while (row < rowCount) {
            int from = row;
            while (row < rowCount && groups[row] == groups[from] && numbers.counts(words, row)) {
                row++;
            }
            if (row == from) {
                row++;
            } else {
                keep(groups[from], words, from, row);
            }
        }
    }

    @Override
    protected void addRowsToGroup(Column[] arguments, int group, int rowCount) {
        long[] words = numbers.wordsOf(arguments[0], rowCount);
        for (int from = 0, end; from < rowCount; from = end + 1) {
            end = from;
            while (end < rowCount && numbers.counts(words, end)) {
                end++;
            }
            if (end > from) {
                keep(group, words, from, end);
            }
        }
    }

    /** A counting sort, which keeps the order within a group. Each group then takes its values in one copy. */
    private void addSortedByGroup(long[] words, int[] groups, int groupCount) {
        int[] places = new int[groupCount + 1];
        for (int row = 0; row < words.length; row++) {
            places[groups[row] + 1] += numbers.counts(words, row) ? 1 : 0;
        }
        for (int g = 0; g < groupCount; g++) {
            places[g + 1] += places[g];
        }
        long[] sorted = new long[Allowance.arrayLength(places[groupCount], Long.BYTES)];
        for (int row = 0; row < words.length; row++) {
            if (numbers.counts(words, row)) {
                sorted[places[groups[row]]++] = words[row];
            }
        }
        for (int g = 0, from = 0; g < groupCount; from = places[g++]) {
            if (places[g] > from) {
                keep(g, sorted, from, places[g]);
            }
        }
    }

    private void keep(int group, long[] words, int from, int endExclusive) {
        KeptValues kept = of(group);
        long before = kept.heldWords();
        if (endExclusive == from + 1) {
            kept.add(words, from);
        } else if (from == 0 && endExclusive == words.length) {
            kept.addShared(words, endExclusive);
        } else {
            kept.addAll(words, from, endExclusive);
        }
        heldWords += kept.heldWords() - before;
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        KeptValues theirs = ((Quantile) other).values[otherGroup];
        if (theirs == null) {
            return;
        }
        KeptValues kept = of(group);
        long before = kept.heldWords();
        kept.merge(theirs);
        heldWords += kept.heldWords() - before;
    }

    @Override
    protected boolean isUnchangedByMergingFrom() {
        return true;
    }

    @Override
    public void write(int group, ByteSink out) {
        of(group).write(out);
    }

    @Override
    public void read(int group, StateInput in) {
        KeptValues kept = of(group);
        long before = kept.heldWords();
        kept.read(in);
        heldWords += kept.heldWords() - before;
    }

    @Override
    protected Column finish(int groupCount) {
        return resultOf(this, groupCount);
    }

    /** Dashboards ask for several levels of one column, and its values are kept once. */
    @Override
    public Optional<IntFunction<Column>> resultFrom(Accumulator other) {
        return other instanceof Quantile that && newValues.get().getClass() == that.newValues.get().getClass()
                ? Optional.of(groupCount -> resultOf(that, groupCount))
                : Optional.empty();
    }

    private Column resultOf(Quantile holder, int groupCount) {
        holder.reserve(groupCount);
        ColumnBuilder out = each.newBuilder(groupCount);
        for (int g = 0; g < groupCount; g++) {
            KeptValues kept = holder.of(g);
            KeptValues.Ranked ranked = kept.rank(rule.ranks(kept.totalCount(), levels.all()));
            append(ranked.words(), ranked.placeOf(), kept.totalCount(), out);
        }
        return levels.result(out, groupCount);
    }

    /** Appends each level of {@code count} values. {@code placeOf} finds a value in {@code sorted} by its rank. */
    void append(long[] sorted, IntUnaryOperator placeOf, int count, ColumnBuilder out) {
        for (double level : levels.all()) {
            if (count == 0) {
                QuantileNumbers.appendResult(Double.NaN, out);
            } else if (rule.interpolates()) {
                QuantileNumbers.appendResult(
                        rule.interpolate(i -> numbers.toDouble(sorted, placeOf.applyAsInt(i)), count, level), out);
            } else {
                numbers.append(sorted, placeOf.applyAsInt(rule.index(count, level)), out);
            }
        }
    }

    @Override
    public Optional<SlidingState> slideOver(Column[] arguments, int rowCount) {
        return numbers.wordCount() > 1 ? Optional.empty()
                : Optional.of(new SlidingQuantile(this, numbers, levels, arguments[0], each.newBuilder(rowCount)));
    }

    @Override
    public long sizeBytes(int groupCount) {
        return 8 * heldWords + 80L * groupCount;
    }
}
