package io.millrace.sql.join;

import io.millrace.sql.bulk.Buckets;
import io.millrace.sql.bulk.KeyHashes;
import io.millrace.sql.bulk.KeyIndex;
import io.millrace.sql.table.Workers;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.type.DataType;
import java.util.Arrays;
import java.util.List;

/**
 * Gives the keys of a table numbers from 0. A large table has an index for each thread, so the numbers depend on the threads and must not
 * show in a result. Any thread may find once they are added.
 */
final class JoinKeys {
    /** Below this, sorting the rows of each probe by index costs more than building with one thread. */
    private static final int MIN_ROWS_FOR_THREADS = 1 << 19;
    private static final int MAX_INDEX_COUNT = 32;
    private static final int STEP_ROWS = 1 << 14;

    private final List<DataType> types;
    private final KeyIndex[] indexes;
    /** For each index, the number of its first key; at the end, the count of all. */
    private final int[] firstNumbers;

    JoinKeys(List<DataType> types, int indexCount) {
        this.types = types;
        this.indexes = new KeyIndex[indexCount];
        this.firstNumbers = new int[indexCount + 1];
        Arrays.setAll(indexes, _ -> new KeyIndex(types));
    }

    static int indexCountFor(int rowCount, Workers workers) {
        return rowCount < MIN_ROWS_FOR_THREADS ? 1 : Math.min(workers.threadCount(), MAX_INDEX_COUNT);
    }

    /** Once. Returns the number of each row's key. */
    int[] add(Column[] keys, int rowCount, Workers workers) {
        int[] numbers = new int[Allowance.arrayLength(rowCount, 4)];
        if (indexes.length == 1) {
            for (int from = 0; from < rowCount; from += STEP_ROWS) {
                Allowance.checkCurrent();
                int count = Math.min(STEP_ROWS, rowCount - from);
                System.arraycopy(indexes[0].add(slice(keys, from, count), count), 0, numbers, from, count);
            }
            firstNumbers[1] = indexes[0].size();
            return numbers;
        }
        Buckets[] steps = new Buckets[Math.ceilDiv(rowCount, STEP_ROWS)];
        Allowance.ask(8L * rowCount);
        workers.forEach(steps.length, step -> {
            int count = Math.min(STEP_ROWS, rowCount - step * STEP_ROWS);
            steps[step] = byIndex(slice(keys, step * STEP_ROWS, count), count);
        });
        // Threads that wrote into one array would contend for its cache lines.
        int[][][] own = new int[steps.length][indexes.length][];
        workers.forEach(indexes.length, index -> {
            for (int step = 0; step < steps.length; step++) {
                Allowance.checkCurrent();
                Column[] some = slice(keys, step * STEP_ROWS, steps[step].rows().length);
                own[step][index] = indexes[index].add(gather(some, steps[step].copyRows(index)),
                        steps[step].size(index));
            }
        });
        for (int index = 0; index < indexes.length; index++) {
            firstNumbers[index + 1] = firstNumbers[index] + indexes[index].size();
        }
        workers.forEach(steps.length, step -> {
            for (int index = 0; index < indexes.length; index++) {
                spread(own[step][index], index, steps[step], numbers, step * STEP_ROWS);
            }
        });
        return numbers;
    }

    /** The number of each row's key; -1 if it is not there or has a NULL in it, which equals nothing. */
    int[] find(Column[] keys, int rowCount) {
        int[] numbers = indexes.length == 1 ? indexes[0].find(keys, rowCount) : findInAll(keys, rowCount);
        for (int k = 0; k < keys.length; k++) {
            if (types.get(k).isNullable()) {
                for (int row = 0; row < rowCount; row++) {
                    numbers[row] = keys[k].isNull(row) ? -1 : numbers[row];
                }
            }
        }
        return numbers;
    }

    private int[] findInAll(Column[] keys, int rowCount) {
        Buckets buckets = byIndex(keys, rowCount);
        int[] numbers = new int[rowCount];
        for (int index = 0; index < indexes.length; index++) {
            spread(indexes[index].find(gather(keys, buckets.copyRows(index)), buckets.size(index)), index, buckets,
                    numbers, 0);
        }
        return numbers;
    }

    private Buckets byIndex(Column[] keys, int rowCount) {
        return new Buckets(Buckets.ofHashes(KeyHashes.of(types, keys, rowCount), indexes.length), indexes.length);
    }

    /** Puts what one index has answered at the places of its rows. */
    private void spread(int[] own, int index, Buckets buckets, int[] numbers, int firstRow) {
        int[] rows = buckets.rows();
        int start = buckets.start(index);
        int firstNumber = firstNumbers[index];
        for (int i = 0; i < own.length; i++) {
            numbers[firstRow + rows[start + i]] = own[i] < 0 ? -1 : firstNumber + own[i];
        }
    }

    private static Column[] slice(Column[] keys, int fromRow, int count) {
        return Arrays.stream(keys).map(key -> key.slice(fromRow, fromRow + count)).toArray(Column[]::new);
    }

    private static Column[] gather(Column[] keys, int[] rows) {
        return Arrays.stream(keys).map(key -> key.gather(rows, rows.length)).toArray(Column[]::new);
    }

    int count() {
        return firstNumbers[indexes.length];
    }

    long sizeBytes() {
        return Arrays.stream(indexes).mapToLong(KeyIndex::sizeBytes).sum();
    }
}
