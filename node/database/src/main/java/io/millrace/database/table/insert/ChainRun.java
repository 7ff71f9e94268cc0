package io.millrace.database.table.insert;

import io.millrace.database.table.distributed.Route;
import io.millrace.database.table.insert.InsertPlan.Routed;
import io.millrace.database.table.insert.InsertPlan.View;
import io.millrace.formats.input.OmittedMask;
import io.millrace.sql.execution.CompiledView;
import io.millrace.sql.execution.SharedSpans;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one block through the chains of materialized views of an {@link InsertPlan}. A Distributed table splits the block into pieces, one
 * for each shard. A table gets all its pieces before its views run on any of them, so that a view which reads the table in all shards finds
 * the whole block. Used once, by one thread.
 *
 * @param failures gets each view that fails on a value, and the other views go on; null if that fails the block
 */
record ChainRun(OwnRows ownRows, Consumer<Routed> out, @Nullable List<ViewFailure> failures) {
    /** The rows of the block that go to one shard. */
    private record Piece(Route route, Block rows) {}

    /**
     * The chain of materialized views by which a block has come to a table.
     *
     * @param passed the rows that the block gives to each earlier table on that way
     */
    private record Way(List<View> views, List<List<Routed>> passed) {
        static final Way START = new Way(List.of(), List.of());

        Way through(View view) {
            return new Way(Stream.concat(views.stream(), Stream.of(view)).toList(), passed);
        }

        Way past(List<Routed> rows) {
            return new Way(views, Stream.concat(passed.stream(), Stream.of(rows)).toList());
        }

        Routed routed(InsertPlan plan, Block complete, Route route) {
            return new Routed(plan.table(), complete, views.stream().map(View::id).collect(Collectors.joining("/")),
                    views.isEmpty() ? 0 : views.getLast().version(), route, plan.ddlIndex());
        }
    }

    /**
     * Fills in the defaults of the rows, hands them to {@code out} for the plan's table, and runs that table's views on them. Nothing is
     * written yet.
     */
    void insert(InsertPlan plan, Block given, @Nullable OmittedMask omitted) {
        keep(plan, List.of(Way.START.routed(plan, plan.complete(given, omitted), new Route.Direct())), Way.START);
    }

    /**
     * Runs the table's views on the rows without adding the rows to the table itself, because they come from a topic or the table has them
     * already.
     */
    void pass(InsertPlan plan, Block rows) {
        pass(plan, List.of(new Piece(new Route.Direct(), rows)), Way.START);
    }

    /** Runs the table's views on one block that is given as consecutive slices, without adding the rows to the table itself. */
    void passPieces(InsertPlan plan, List<Block> slices) {
        for (View view : plan.views()) {
            try {
                insert(view.target(), List.of(new Piece(new Route.Direct(), view.program().applyToPieces(slices))),
                        Way.START.through(view));
            } catch (RuntimeException | StackOverflowError | OutOfMemoryError thrown) {
                throw view.named(ViewFailure.errorOf(thrown));
            }
        }
    }

    private void insert(InsertPlan plan, List<Piece> given, Way way) {
        List<Routed> complete = given.stream()
                .filter(piece -> piece.rows().rowCount() > 0)
                .map(piece -> way.routed(plan, plan.complete(piece.rows(), null), piece.route()))
                .toList();
        if (!complete.isEmpty()) {
            keep(plan, complete, way);
        }
    }

    private void keep(InsertPlan plan, List<Routed> complete, Way way) {
        complete.forEach(out);
        pass(plan, complete.stream().map(each -> new Piece(each.route(), each.block())).toList(), way.past(complete));
    }

    private void pass(InsertPlan plan, List<Piece> pieces, Way way) {
        List<CompiledView> programs = plan.views().stream().map(View::program).toList();
        List<Block> parsed = pieces.stream().map(piece -> SharedSpans.addTo(piece.rows(), programs)).toList();
        for (View view : plan.views()) {
            if (view.copy().isPresent()) {
                pieces.forEach(piece -> copy(view, view.copy().get(), piece, way.through(view)));
            } else {
                run(view, pieces, parsed, way.through(view));
            }
        }
    }

    /**
     * Gives one shard's rows to a hidden table that gets a copy of their table's inserts, such as the old table of a rebuild. The hidden
     * table gets all of these rows or none. If it cannot take them, that is reported to {@code copy}, and the insert goes on.
     */
    private void copy(View view, InsertCopies.Copy copy, Piece piece, Way way) {
        List<Routed> routed = new ArrayList<>();
        try {
            copy.check().accept(piece.rows());
            new ChainRun(ownRows, each -> routed.add(each.checked(true)), null).insert(view.target(),
                    List.of(new Piece(piece.route(), view.program().apply(piece.rows()))), way);
        } catch (UserException e) {
            if (e.isOfStatement()) {
                throw e;
            }
            copy.onMiss().accept(e);
            return;
        }
        routed.forEach(out);
    }

    /**
     * Runs one view on each piece of a block, which is the block's rows for one shard, and passes the results on to the view's target.
     *
     * @param parsed the rows of each piece, with an extra column of JSON texts that were parsed once for all views of the table
     */
    private void run(View view, List<Piece> pieces, List<Block> parsed, Way way) {
        Block input = pieces.getFirst().rows();
        try {
            List<Piece> results = new ArrayList<>();
            for (int i = 0; i < pieces.size(); i++) {
                input = pieces.get(i).rows();
                view.split(parsed.get(i), pieces.get(i).route())
                        .forEach((route, rows) -> results
                                .add(new Piece(route, programOf(view, way, route).apply(rows))));
            }
            insert(view.target(), results, way);
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError thrown) {
            UserException e = ViewFailure.errorOf(thrown);
            if (failures == null || !ViewFailure.isOfValue(e)) {
                throw view.named(e);
            }
            failures.add(new ViewFailure(way.views(), input, e));
        }
    }

    private CompiledView programOf(View view, Way way, Route route) {
        return view.program().reading(tables -> new ChainTables(tables, way.passed(), route, ownRows));
    }
}
