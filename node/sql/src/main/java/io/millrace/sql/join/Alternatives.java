package io.millrace.sql.join;

import io.millrace.sql.bulk.Buckets;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.plan.Equality;
import io.millrace.sql.table.Workers;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Columns;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a table by the keys of each alternative of an OR. It only narrows the candidates: the join still tests its whole condition on
 * them. Any thread may find.
 */
final class Alternatives {
    private record Index(List<Equality> equalities, JoinKeys keys, Buckets rows) {}

    private final JoinShape shape;
    private final int rowCount;
    private final List<Index> indexes = new ArrayList<>();

    private Alternatives(JoinShape shape, int rowCount) {
        this.shape = shape;
        this.rowCount = rowCount;
    }

    /** Null if some key cannot be computed. */
    static @Nullable Alternatives of(JoinShape shape, Batch rows, Workers workers) {
        Alternatives all = new Alternatives(shape, rows.rowCount());
        for (List<Equality> equalities : shape.alternatives()) {
            Column[] values = all.keys(shape.held(), rows, equalities, Equality::second);
            if (values == null) {
                return null;
            }
            JoinKeys keys = new JoinKeys(Stream.concat(shape.held().keyTypes().stream(), equalities.stream()
                    .map(each -> each.matchesNull() ? new TupleType(List.of(each.type())) : each.type())).toList(),
                    JoinKeys.indexCountFor(rows.rowCount(), workers));
            int[] numbers = keys.add(values, rows.rowCount(), workers);
            all.indexes.add(new Index(equalities, keys, new Buckets(numbers, keys.count())));
        }
        return all;
    }

    /** The keys of the join, then those of the alternative. Null if one fails: the condition may never ask for it in that row. */
    private Column @Nullable [] keys(JoinSide side, Batch batch, List<Equality> equalities,
            Function<Equality, Bound> ofSide) {
        Evaluator evaluator = new Evaluator(batch);
        List<Column> keys = new ArrayList<>(List.of(side.keys(batch)));
        try {
            for (Equality equality : equalities) {
                Bound value = ofSide.apply(equality);
                Column key = Columns
                        .full(Casts.of(value.type(), equality.type(), shape.zone()).apply(evaluator.evaluate(value)));
                keys.add(equality.matchesNull() ? new TupleColumn(List.of(key), batch.rowCount()) : key);
            }
        } catch (UserException e) {
            if (e.isOfStatement()) {
                throw e;
            }
            return null;
        }
        return keys.toArray(Column[]::new);
    }

    long sizeBytes() {
        return indexes.stream().mapToLong(index -> index.keys().sizeBytes() + index.rows().sizeBytes()).sum();
    }

    /** Lowers the counts of the rows for which the alternatives have fewer candidates. Null if some key cannot be computed. */
    @Nullable
    Candidates find(Batch batch, int[] counts) {
        int[][] numbers = new int[indexes.size()][];
        for (int i = 0; i < numbers.length; i++) {
            Column[] values = keys(shape.stream(), batch, indexes.get(i).equalities(), Equality::first);
            if (values == null) {
                return null;
            }
            numbers[i] = indexes.get(i).keys().find(values, batch.rowCount());
        }
        Candidates candidates = new Candidates(numbers);
        for (int row = 0; row < counts.length; row++) {
            long count = 0;
            for (int i = 0; i < numbers.length; i++) {
                count += numbers[i][row] < 0 ? 0 : indexes.get(i).rows().size(numbers[i][row]);
            }
            if (count < counts[row]) {
                counts[row] = (int) count;
                candidates.narrowed.set(row);
            }
        }
        return candidates;
    }

    /** For each row of a batch, the build rows that its alternatives have found, ascending. One that several have found counts for each. */
    final class Candidates {
        /** By alternative and row, the number of the key; -1 if no build row has it. */
        private final int[][] numbers;
        private final BitSet narrowed = new BitSet();

        private Candidates(int[][] numbers) {
            this.numbers = numbers;
        }

        boolean has(int row) {
            return narrowed.get(row);
        }

        long sizeBytes() {
            return 4L * numbers.length * numbers[0].length;
        }

        /** The build rows that first appear in this range of the row's candidates, each once and ascending. */
        int[] copyRows(int row, int from, int endExclusive, int count) {
            int least = from == 0 ? 0 : firstRowAfter(row, from);
            int end = endExclusive == count ? rowCount : firstRowAfter(row, endExclusive);
            int[] rows = new int[endExclusive - from + numbers.length];
            int size = 0;
            for (int i = 0; i < numbers.length; i++) {
                int first = place(i, row, least);
                int length = place(i, row, end) - first;
                System.arraycopy(indexes.get(i).rows().rows(), first, rows, size, length);
                size += length;
            }
            Arrays.sort(rows, 0, size);
            int distinct = 0;
            for (int i = 0; i < size; i++) {
                if (distinct == 0 || rows[i] != rows[distinct - 1]) {
                    rows[distinct++] = rows[i];
                }
            }
            return Arrays.copyOf(rows, distinct);
        }

        /** The least build row that has at least so many candidates before it. */
        private int firstRowAfter(int row, int candidateCount) {
            int low = 0;
            int high = rowCount;
            while (low < high) {
                int middle = (low + high) >>> 1;
                int before = IntStream.range(0, numbers.length)
                        .map(i -> place(i, row, middle) - place(i, row, 0))
                        .sum();
                low = before < candidateCount ? middle + 1 : low;
                high = before < candidateCount ? high : middle;
            }
            return low;
        }

        /** Where the row's candidates from this build row on begin in the buckets of an alternative. */
        private int place(int alternative, int row, int heldRow) {
            int key = numbers[alternative][row];
            if (key < 0) {
                return 0;
            }
            Buckets rows = indexes.get(alternative).rows();
            int found = Arrays.binarySearch(rows.rows(), rows.start(key), rows.start(key) + rows.size(key), heldRow);
            return found < 0 ? -found - 1 : found;
        }
    }
}
