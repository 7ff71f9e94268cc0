package io.millrace.incremental.round;

import io.millrace.database.refresh.IncrementalRounds;
import io.millrace.database.statement.insert.BlockGatherer;
import io.millrace.database.table.insert.InsertPlan;
import io.millrace.database.table.insert.StagedInsert;
import io.millrace.incremental.shape.ChangeReceiver;
import io.millrace.incremental.shape.Planning;
import io.millrace.incremental.shape.ViewShape;
import io.millrace.incremental.shape.ViewTableColumns;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.SetFilterNode;
import io.millrace.sql.plan.UnionNode;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stages the changed rows of one round for the result and for the receiver. Closing it discards what was not committed.
 *
 * <p>Other replicas get parts one by one, and their readers must not see half of a round. So the result gets either one part with the changes, or a
 * swap with all rows, which a replica shows only when it has all of its parts.
 */
final class ChangeWriter implements AutoCloseable {

    private static final int BLOCK_ROWS = 1_000_000;
    private static final long BLOCK_BYTES = 64 << 20;

    private final IncrementalRounds.Call call;
    private final RowSets sets;
    private final ViewShape shape;
    private final List<String> key;
    private final Bound version;
    private final Destination result;
    private final Optional<Sending> sending;
    private final List<StagedInsert> staged = new ArrayList<>();
    private final boolean isSwap;
    private long changedRows;

    /** The changes are too many for one part. The round has to write a swap instead. */
    static final class TooManyChanges extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** @param sendsAll whether the receiver is new, and so gets the unchanged rows too */
    record Target(ChangeReceiver receiver, InsertPlan plan, boolean sendsAll) {}

    private record Sending(Target target, Destination destination) {}

    /**
    * @param version higher than that of any stored row
    * @param isSwap whether the result gets all rows, in place of those that it has
    */
    ChangeWriter(IncrementalRounds.Call call, RowSets sets, ViewTableColumns stored, long version, boolean isSwap,
            InsertPlan result,
            Optional<Target> receiver) {
        this.call = call;
        this.sets = sets;
        this.shape = stored.shape();
        this.key = stored.key().stream().map(shape.columns().names()::get).toList();
        this.version = Bound.Constant.of(NumberType.UINT64, version);
        this.isSwap = isSwap;
        this.result = new Destination(result, stored.storedNames(), isSwap);
        this.sending = receiver.map(target -> new Sending(target,
                new Destination(target.plan(), target.receiver().columns(shape.columns()), false)));
    }

    boolean isSwap() {
        return isSwap;
    }

    boolean sendsAll() {
        return sending.filter(to -> to.target().sendsAll()).isPresent();
    }

    long changedRows() {
        return changedRows;
    }

    /**
     * Writes rows to the result. The batch begins with the columns of a computed row.
     *
     * @param areRemoved whether their keys have neither a row nor a state any more
     */
    void store(Batch rows, boolean areRemoved) {
        List<Bound> values = new ArrayList<>(rows.layout().slots().subList(0, shape.columns().size()));
        shape.state()
                .ifPresent(state -> values.add(areRemoved ? Bound.Constant.defaultOf(state.type())
                        : rows.layout().slots().get(values.size())));
        values.add(areRemoved ? Planning.flag(true) : rows.layout().slots().get(values.size()));
        values.add(version);
        result.add(rows, values);
        if (result.isFull()) {
            if (!isSwap) {
                throw new TooManyChanges();
            }
            result.flush();
        }
    }

    /** Takes rows whose change readers see, and sends them to the receiver if there is one. */
    void send(Batch rows, boolean areDeleted) {
        changedRows += rows.rowCount();
        sending.ifPresent(to -> {
            ChangeReceiver receiver = to.target().receiver();
            Stream<Bound> columns = IntStream.range(0, shape.columns().size())
                    .filter(i -> receiver.takes(shape.columns().field(i).name()))
                    .mapToObj(rows.layout().slots()::get);
            to.destination()
                    .add(rows, Stream.of(columns, Stream.of(Planning.flag(areDeleted)),
                            receiver.version().map(_ -> version).stream()).flatMap(each -> each).toList());
            if (to.destination().isFull()) {
                to.destination().flush();
            }
        });
    }

    /** Writes the last rows, and returns the inserts for the round's transaction. */
    List<StagedInsert> finish() {
        result.flush();
        if (isSwap) {
            var _ = result.insert(); // A swap without rows empties the table.
        }
        sending.ifPresent(to -> to.destination().flush());
        return List.copyOf(staged);
    }

    @Override
    public void close() {
        staged.forEach(StagedInsert::close);
        result.gathered.clear();
        sending.ifPresent(to -> to.destination().gathered.clear());
    }

    /** Gathers the rows for one table into large blocks, since each block becomes a part. */
    private final class Destination {

        private final InsertPlan plan;
        private final Schema columns;
        private final boolean replacesRows;
        private final BlockGatherer gathered;
        private @Nullable StagedInsert insert;

        Destination(InsertPlan plan, List<String> names, boolean replacesRows) {
            this.plan = plan;
            this.replacesRows = replacesRows;
            this.columns = plan.table().describe().schemaOf(names);
            this.gathered = new BlockGatherer(columns, call.context().allowance());
        }

        void add(Batch rows, List<Bound> values) {
            if (rows.rowCount() == 0) {
                return;
            }
            IntStream.range(0, values.size()).forEach(i -> requireKept(rows, values.get(i), i));
            List<Bound> converted = IntStream.range(0, values.size())
                    .mapToObj(i -> converted(values.get(i), columns.field(i).type()))
                    .toList();
            sets.stream(sets.planning().computing(RowSets.of(rows), converted),
                    batch -> gathered.add(new Block(columns, batch.columns(), batch.rowCount())));
        }

        boolean isFull() {
            return gathered.rowCount() >= BLOCK_ROWS || gathered.sizeBytes() >= BLOCK_BYTES;
        }

        /** A key that lost digits could replace the row of another key, and a Decimal, or a number inside an array, would be wrong without a sign of it. */
        private void requireKept(Batch rows, Bound value, int position) {
            String name = columns.field(position).name();
            DataType type = columns.field(position).type();
            if (TypeTraits.plain(value.type()).equals(TypeTraits.plain(type))
                    || !(key.contains(name) || (hasUncheckedDigits(value.type()) && hasUncheckedDigits(type)))) {
                return;
            }
            Planning planning = sets.planning();
            PlanNode written = RowSets.of(sets.collect(planning.computing(RowSets.of(rows), List.of(value))));
            Bound back = planning.cast(planning.cast(written.layout().slots().getFirst(), type), value.type());
            PlanNode kept = planning.computing(written, List.of(back));
            Batch lost = sets.collect(new LimitNode(
                    new SetFilterNode(written, new UnionNode(List.of(kept), written.layout()), false), 1, 0));
            if (lost.rowCount() > 0) {
                throw new UserException(ErrorCode.CANNOT_CONVERT_TYPE,
                        sets.text(List.of(name), lost, List.of(0), 0) + " does not fit the type " + type.text()
                                + " that the column has in " + plan.table().entry().name()
                                + ". Create the view, or the table after its TO, anew");
            }
        }

        /** Whether it has exact numbers that {@link #converted} does not check. */
        private static boolean hasUncheckedDigits(DataType type) {
            return !NumberRules.isInteger(TypeTraits.plain(type))
                    && TypeTraits.contains(type, inner -> inner instanceof DecimalType || NumberRules.isInteger(inner));
        }

        /** The type of a source's column may have grown since the table was defined. An integer that no longer fits must not wrap around. */
        private Bound converted(Bound value, DataType type) {
            DataType from = TypeTraits.plain(value.type());
            DataType to = TypeTraits.plain(type);
            boolean mayWrap = !from.equals(to) && NumberRules.isInteger(from) && NumberRules.isInteger(to);
            return sets.planning()
                    .cast(mayWrap ? sets.planning().call("accurateCast", value, Bound.Constant.of(type.text())) : value,
                            type);
        }

        void flush() {
            if (gathered.rowCount() > 0) {
                call.write(insert(), gathered.take());
                gathered.clear();
            }
        }

        StagedInsert insert() {
            if (insert == null) {
                insert = call.stage(plan, replacesRows);
                staged.add(insert);
            }
            return insert;
        }
    }
}
