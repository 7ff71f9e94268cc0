package io.millrace.incremental.round;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.database.round.LogRounds;
import io.millrace.database.system.RoundState;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.iceberg.ViewRows;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.incremental.shape.LakeReceiver;
import io.millrace.incremental.shape.Planning;
import io.millrace.incremental.shape.ResultTable;
import io.millrace.incremental.shape.ViewDefinition;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.table.ScanRequest;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads the result for its lake, as a committed round has left it (step 6). It keeps those parts until it is closed. */
final class LakeRows implements ViewRows, AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ViewDefinition definition;
    private final LakeReceiver lake;
    private final RoundState round;
    private final MergeTreeSource result;
    private final PartSnapshot parts;
    private final Planning planning;

    private LakeRows(ViewDefinition definition, LakeReceiver lake, RoundState round, MergeTreeSource result,
            Planning planning) {
        this.definition = definition;
        this.lake = lake;
        this.round = round;
        this.result = result;
        this.parts = result.replica().storage().snapshot();
        this.planning = planning;
    }

    /** @throws RetriableException this node lacks rows of the result */
    static LakeRows open(ViewDefinition definition, LakeReceiver lake, RoundState round, MergeTreeSource result,
            Planning planning,
            StorageServices storage) {
        TableReplica replica = result.replica();
        long end = new LogRounds(storage.context()).look(replica.path()).end();
        Deadline deadline = Deadline.after(storage.ticker(), TIMEOUT);
        if (!replica.awaitApplied(end, deadline) || !Retry.doubling(Duration.ofMillis(1), Duration.ofMillis(100))
                .await(deadline, () -> replica.showsUpTo(end), planning.context()::checkRunning)) {
            throw new RetriableException(
                    "node " + storage.nodeName() + " lacks parts of the view; see system.replication_queue");
        }
        return new LakeRows(definition, lake, round, result, planning);
    }

    @Override
    public long epochMs() {
        return round.epochMs();
    }

    @Override
    public long version() {
        return round.version();
    }

    @Override
    public long rowCount() {
        return round.rowCount();
    }

    /**
     * A round changes the type of a stored column only if the new one holds the old values. But their text may then be another, an Enum may have other
     * names, and the user may convert IMMUTABLE rows to any type.
     */
    @Override
    public ViewRows.Origin originOf(String column) {
        CatalogColumn stored = definition.columns().stored(column).orElseThrow();
        DataType type = TypeTraits.plain(stored.type());
        boolean isText = TypeTraits.contains(type, EnumType.class::isInstance)
                || TypeTraits.plain(lake.table().column(column).orElseThrow().type()) instanceof StringType;
        return new ViewRows.Origin(
                stored.id() + (isText ? " " + type.text() : "")
                        + (definition.keepsRows() ? " " + stored.sinceVersion() : ""),
                stored.type().isNullable() && stored.typeChanges().isEmpty()
                        && stored.written().defaultKind() != DdlStatement.DefaultKind.DEFAULT);
    }

    @Override
    public void keysAfter(long version, Predicate<Block> wantsMore) {
        requireNoLaterRound();
        read(after(version, parts, lake.key(), false), lake.key(), wantsMore);
    }

    /** FINAL cannot skip parts by their versions, so it is given only those with newer rows. The newest row of such a key is among them. */
    @Override
    public void rowsAfter(long version, Consumer<Block> to) {
        requireNoLaterRound();
        List<String> names = lake.columns().names();
        try (PartSnapshot newer = parts.only(part -> hasRowsAfter(version, part))) {
            PlanNode rows = after(version, newer, names, true);
            List<OrderColumn> order = lake.key()
                    .stream()
                    .map(name -> new OrderColumn(rows.layout().slots().get(names.indexOf(name)), false, false))
                    .toList();
            read(order.isEmpty() ? rows : new SortNode(rows, order, Long.MAX_VALUE), names, block -> {
                to.accept(block);
                return true;
            });
        }
    }

    /** If the claim has ended meanwhile, another node may have gone on. */
    private void requireNoLaterRound() {
        if (hasRows(round.version(), parts)) {
            throw new RetriableException("a later round has changed the view");
        }
    }

    private boolean hasRowsAfter(long version, VisiblePart part) {
        try (PartSnapshot one = parts.only(each -> each.fact().equals(part.fact()))) {
            return hasRows(version, one);
        }
    }

    private boolean hasRows(long afterVersion, PartSnapshot in) {
        try (RowSets sets = new RowSets(planning)) {
            return sets.collect(new LimitNode(after(afterVersion, in, List.of(), false), 1, 0)).rowCount() > 0;
        }
    }

    /** Returns a plan with these columns of the query, as they are stored, and then the version. */
    private PlanNode after(long version, PartSnapshot in, List<String> names, boolean isFinal) {
        List<CatalogColumn> columns = Stream.concat(names.stream(), Stream.of(ResultTable.VERSION))
                .map(name -> definition.columns().stored(name).orElseThrow())
                .toList();
        List<Bound.Slot> slots = columns.stream()
                .map(column -> planning.slot(column.declaredType(), column.name()))
                .toList();
        ScanRequest request = new ScanRequest(columns.stream().map(CatalogColumn::name).toList(), Optional.empty(),
                OptionalLong.empty(), isFinal,
                Optional.empty());
        return new FilterNode(new ScanNode(result.limitedTo(in), request, new Layout(slots)),
                planning.call("greater", slots.getLast(), Bound.Constant.of(NumberType.UINT64, version)));
    }

    /** Runs a plan that begins with these columns, and passes them on in the lake's types. */
    private void read(PlanNode rows, List<String> names, Predicate<Block> wantsMore) {
        Schema all = lake.columns();
        Schema columns = new Schema(names.stream().map(name -> all.field(all.indexOf(name))).toList());
        List<Bound> converted = IntStream.range(0, names.size())
                .mapToObj(i -> planning.cast(rows.layout().slots().get(i), columns.field(i).type()))
                .toList();
        try (RowSets sets = new RowSets(planning)) {
            sets.streamWhile(planning.computing(rows, converted),
                    batch -> wantsMore.test(new Block(columns, batch.columns(), batch.rowCount())));
        }
    }

    @Override
    public void checkRunning() {
        planning.context().checkRunning();
    }

    @Override
    public void close() {
        parts.close();
    }
}
