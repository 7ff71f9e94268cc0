package io.millrace.incremental.round;

import io.millrace.incremental.shape.Planning;
import io.millrace.incremental.shape.ResultTable;
import io.millrace.incremental.shape.ViewShape;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.syntax.Expression;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.number.NumberType;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares computed rows with stored ones, and passes on what has to be written (step 4). Both are sorted together by key and version, with the
 * computed row last. So it holds only the rows of one key, and the sort can spill to disk. Used once.
 */
final class Difference {

    /** The version that sorts a computed row after all stored ones. */
    private static final long COMPUTED = Long.MAX_VALUE;

    private final ViewShape shape;
    private final StoredRows table;
    private final RowSets sets;
    private final ChangeWriter out;
    /** The position of the flag for a deleted row. The version follows it, then whether a row is present, whether it is immutable, and the signs of zeros. */
    private final int deleted;
    private @Nullable Batch lastKey;
    private long shownBefore;
    private long shownNow;

    Difference(StoredRows table, RowSets sets, ChangeWriter out) {
        this.shape = table.shape();
        this.table = table;
        this.sets = sets;
        this.out = out;
        this.deleted = ResultTable.columnsOf(shape).indexOf(ResultTable.DELETED);
    }

    /** @param immutable the condition for stored rows that stay as they are */
    void write(Computation.Compared rows, Optional<Expression> immutable) {
        PlanNode both = RowSets.union(
                with(rows.stored(), table.isPresent(rows.stored()),
                        immutable.map(condition -> table.fulfils(condition, rows.stored()))
                                .orElse(Planning.flag(false))),
                with(rows.computed(), Bound.Constant.of(NumberType.UINT64, COMPUTED), Planning.flag(true),
                        Planning.flag(false)));
        List<OrderColumn> order = Stream.concat(table.key().stream(), Stream.of(deleted + 1))
                .map(position -> new OrderColumn(both.layout().slots().get(position), false, false))
                .toList();
        sets.stream(new SortNode(both, order, Long.MAX_VALUE),
                batch -> compare(lastKey == null ? batch : RowSets.concat(batch.layout(), List.of(lastKey, batch)),
                        false));
        if (lastKey != null) {
            compare(lastKey, true);
        }
    }

    /** Returns how many of the compared keys readers have seen so far. */
    long shownBefore() {
        return shownBefore;
    }

    /** Returns how many of the compared keys readers will see. */
    long shownNow() {
        return shownNow;
    }

    private PlanNode with(PlanNode rows, Bound... more) {
        return sets.planning()
                .computing(
                        rows, Stream
                                .of(rows.layout().slots(), List.of(more),
                                        sets.planning()
                                                .signsOfZeros(rows.layout().slots().subList(0, shape.columns().size())))
                                .<Bound> flatMap(List::stream)
                                .toList());
    }

    /** @param isLast whether no more rows follow. Otherwise those of the last key wait for the next batch */
    private void compare(Batch rows, boolean isLast) {
        Comparison comparison = new Comparison(rows);
        int first = 0;
        for (int row = 1; row <= rows.rowCount(); row++) {
            if (row == rows.rowCount() ? isLast : !comparison.haveSameKey(first, row)) {
                comparison.judge(first, row - 1);
                first = row;
            }
        }
        lastKey = first == rows.rowCount() ? null : rows.slice(first, rows.rowCount());
        comparison.flush();
    }

    /** The rows of one batch, and which of them go where. */
    private final class Comparison {

        private final Batch rows;
        private final List<RowComparator> columns;
        private final List<RowComparator> values;
        private final List<RowComparator> key;
        private final LongInput isDeleted;
        private final LongInput versions;
        private final LongInput isPresent;
        private final LongInput isImmutable;
        private final IntStream.Builder stored = IntStream.builder();
        private final IntStream.Builder removed = IntStream.builder();
        private final IntStream.Builder shown = IntStream.builder();
        private final IntStream.Builder hidden = IntStream.builder();

        Comparison(Batch rows) {
            this.rows = rows;
            this.columns = comparators(deleted + 1);
            this.values = comparators(shape.columns().size());
            this.key = table.key().stream().map(columns::get).toList();
            this.isDeleted = numbers(deleted);
            this.versions = numbers(deleted + 1);
            this.isPresent = numbers(deleted + 2);
            this.isImmutable = numbers(deleted + 3);
        }

        /** Returns those of the first columns, and of the signs of zeros. */
        private List<RowComparator> comparators(int count) {
            return IntStream.concat(IntStream.range(0, count), IntStream.range(deleted + 4, rows.layout().size()))
                    .mapToObj(i -> RowComparator.of(rows.layout().slots().get(i).type(), rows.columns().get(i),
                            rows.columns().get(i)))
                    .toList();
        }

        private LongInput numbers(int position) {
            return LongInput.of(rows.columns().get(position), rows.layout().slots().get(position).type());
        }

        boolean haveSameKey(int one, int other) {
            return areEqual(key, one, other);
        }

        private static boolean areEqual(List<RowComparator> by, int one, int other) {
            for (RowComparator column : by) {
                if (column.compare(one, other) != 0) {
                    return false;
                }
            }
            return true;
        }

        /** Decides about one key, which the rows from {@code first} to {@code last} have. */
        void judge(int first, int last) {
            int computed = versions.at(last) == COMPUTED ? last : -1;
            int old = computed < 0 ? last : last - 1;
            if (old >= first && versions.at(old) == COMPUTED) {
                throw twice(last);
            }
            boolean wasThere = old >= first && isPresent.at(old) != 0;
            boolean wasShown = wasThere && isDeleted.at(old) == 0;
            int now = wasThere && isImmutable.at(old) != 0 ? old : computed;
            boolean isShown = now >= 0 && isDeleted.at(now) == 0;
            shownBefore += wasShown ? 1 : 0;
            shownNow += isShown ? 1 : 0;
            if (now >= 0 && (out.isSwap() || !wasThere || !areEqual(columns, old, now))) {
                stored.add(now);
            } else if (now < 0 && wasThere && !out.isSwap()) {
                removed.add(old);
            }
            if (isShown && (out.sendsAll() || !wasShown
                    || !areEqual(values, old, now))) {
                shown.add(now);
            } else if (!isShown && wasShown) {
                hidden.add(old);
            }
        }

        private UserException twice(int row) {
            return new UserException(ErrorCode.INCORRECT_DATA, "The query gives several rows with "
                    + sets.text(table.key().stream().map(position -> shape.columns().field(position).name()).toList(),
                            rows, table.key(), row)
                    + ", because one of its tables has that key in several shards. Shard the table by its key, with a Distributed table and a rebalance");
        }

        void flush() {
            out.store(gather(stored), false);
            out.store(gather(removed), true);
            out.send(gather(shown), false);
            out.send(gather(hidden), true);
        }

        private Batch gather(IntStream.Builder chosen) {
            int[] positions = chosen.build().toArray();
            return rows.gather(positions, positions.length);
        }
    }
}
