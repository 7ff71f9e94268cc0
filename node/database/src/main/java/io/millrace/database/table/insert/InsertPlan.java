package io.millrace.database.table.insert;

import io.millrace.catalog.definer.ViewErrors;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.table.definition.Constraints;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.database.table.definition.TargetColumns;
import io.millrace.database.table.distributed.DistributedTarget;
import io.millrace.database.table.distributed.Route;
import io.millrace.database.table.distributed.Splitter;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.engine.TableWrite;
import io.millrace.formats.input.OmittedMask;
import io.millrace.ingest.block.ErrorPolicy;
import io.millrace.sql.execution.CompiledView;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.storage.quorum.TableQuorum;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.RowPartitions;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where a block for one table goes: into it, and through its views into others. Made of one catalog. Immutable; any thread.
 *
 * @param columns null for a Kafka table that is consumed: its block is complete
 * @param constraints null for rows that are read again from Kafka
 * @param ddlIndex of the catalog
 * @param ownRows  that of the plan which is given a block holds for the whole chain
 */
public record InsertPlan(TableEngine table, @Nullable TargetColumns columns, @Nullable Constraints constraints,
        List<View> views, long ddlIndex, OwnRows ownRows) {
    public InsertPlan {
        views = List.copyOf(views);
    }

    InsertPlan(TableEngine table, @Nullable TargetColumns columns, @Nullable Constraints constraints, List<View> views,
            long ddlIndex) {
        this(table, columns, constraints, views, ddlIndex, OwnRows.NEW);
    }

    boolean hasFilledView() {
        return views.stream()
                .anyMatch(view -> (view.isFilled() && view.former().isEmpty()) || view.target().hasFilledView());
    }

    /**
     * A materialized view and what its rows go into.
     *
     * @param distributed only for the way from a Distributed table to its destination, where the splitter divides the rows
     * @param isFilled    a job has given it the rows that its source had before
     * @param former      only for the way from a rebuilt table to the one before it
     */
    record View(String name, String id, int version, CompiledView program, InsertPlan target,
            Optional<ErrorPolicy> policy, Optional<DistributedTarget> distributed, Splitter splitter,
            boolean isFilled, Optional<FormerTable> former) {
        View withTarget(InsertPlan other) {
            return new View(name, id, version, program, other, policy, distributed, splitter, isFilled, former);
        }

        /** @param route of all the rows so far */
        Map<Route, Block> split(Block rows, Route route) {
            Map<Route, Block> pieces = distributed.map(table -> splitter.split(table, rows)).orElse(Map.of());
            return pieces.isEmpty() ? Map.of(route, rows) : pieces;
        }

        UserException named(UserException e) {
            return ViewErrors.inViews(id, e.getMessage() + ": while pushing to view " + name, e);
        }
    }

    /**
     * Complete rows for one table.
     *
     * @param ddlIndex of the catalog whose views they go through
     * @param witness  if views go without these rows because the table has them already, a check of that
     */
    record Routed(TableEngine table, Block block, String viewPath, int viewVersion, Route route, long ddlIndex,
            Optional<ZnodeOp> witness) {
        Routed(TableEngine table, Block block, String viewPath, int viewVersion, Route route, long ddlIndex) {
            this(table, block, viewPath, viewVersion, route, ddlIndex, Optional.empty());
        }

        Routed witnessedBy(ZnodeOp check) {
            return new Routed(table, block, viewPath, viewVersion, route, ddlIndex, Optional.of(check));
        }

        Routed with(Block other) {
            return new Routed(table, other, viewPath, viewVersion, route, ddlIndex, witness);
        }

        /** Those of the rows that belong into these table partitions; empty if there are none. */
        Optional<Routed> in(Set<String> partitions) {
            if (!(table.write(block, List.of(), 0) instanceof TableWrite.Parts write)) {
                return Optional.empty();
            }
            RowPartitions all = write.rows().partitions();
            return Optional.of(with(SmallRows.filter(block, row -> partitions.contains(all.idOf(row)))))
                    .filter(kept -> kept.block().rowCount() > 0);
        }

        Routed into(TableEngine other) {
            return new Routed(other, block, viewPath, viewVersion, route, ddlIndex, witness);
        }

        /** One block for all pieces with the same key, in the order of the first ones. */
        static List<Routed> joined(List<Routed> pieces, Function<Routed, Object> key) {
            return pieces.stream()
                    .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()))
                    .values()
                    .stream()
                    .map(same -> same.size() == 1 ? same.getFirst()
                            : same.getFirst().with(Columns.concat(same.stream().map(Routed::block).toList())))
                    .toList();
        }

        long viewCount() {
            return viewPath.isEmpty() ? 0 : 1 + viewPath.chars().filter(c -> c == '/').count();
        }

        /** @throws UserException what the table would say about their keys and signs */
        Routed checked(boolean optimize) {
            if (table.write(block, List.of(), 0) instanceof TableWrite.Parts parts && optimize) {
                InsertRows _ = parts.merge().apply(parts.rows());
            }
            return this;
        }
    }

    InsertPlan withViews(List<View> others) {
        return new InsertPlan(table, columns, constraints, others, ddlIndex, ownRows);
    }

    public InsertPlan withOwnRows(OwnRows other) {
        return new InsertPlan(table, columns, constraints, views, ddlIndex, other);
    }

    /** The plan for one block. Without a splitter all rows stay with their writer. */
    InsertPlan splitBy(Splitter splitter) {
        return withViews(views.stream()
                .map(view -> new View(view.name(), view.id(), view.version(), view.program(),
                        view.target().splitBy(splitter), view.policy(), view.distributed(), splitter, view.isFilled(),
                        view.former()))
                .toList());
    }

    /** All that rows can reach. */
    public Stream<TableEngine> tables() {
        return plans().map(InsertPlan::table);
    }

    /** If this path of views leads to a former table, the path and the table that it gets its rows from. */
    Optional<Map.Entry<String, TableEngine>> copiedAt(String viewPath) {
        int slash = viewPath.lastIndexOf('/');
        String last = viewPath.substring(slash + 1);
        return plans().filter(
                each -> each.views.stream().anyMatch(view -> view.former().isPresent() && view.id().equals(last)))
                .findFirst()
                .map(each -> Map.entry(viewPath.substring(0, Math.max(0, slash)), each.table));
    }

    private Stream<InsertPlan> plans() {
        return Stream.concat(Stream.of(this), views.stream().flatMap(view -> view.target().plans()));
    }

    /** Without the views that lead to none of these tables. */
    public InsertPlan leadingTo(Set<UUID> wanted) {
        return withViews(views.stream()
                .filter(view -> view.target().tables().anyMatch(each -> wanted.contains(each.entry().uuid())))
                .map(view -> view.withTarget(view.target().leadingTo(wanted)))
                .toList());
    }

    /** Whether the plan runs this view. */
    public boolean runs(UUID view) {
        return views.stream().anyMatch(each -> each.id().equals(view.toString()) || each.target().runs(view));
    }

    /** Whether rows can reach this table. */
    public boolean reaches(QualifiedName name) {
        return tables().anyMatch(each -> each.entry().name().equals(name));
    }

    /** Columns of the table, virtual ones included, that its views read. */
    Set<String> columnsOfViews() {
        Set<String> names = new LinkedHashSet<>();
        views.forEach(view -> names.addAll(view.program().requiredSourceColumns()));
        return names;
    }

    /** Of all tables that rows can reach. */
    Stream<TableQuorum> quorums() {
        return tables().flatMap(each -> each.quorum().stream());
    }

    /** Rows inserted into the table. */
    void insert(Block given, @Nullable OmittedMask omitted, Consumer<Routed> out) {
        new ChainRun(ownRows, out, null).insert(this, given, omitted);
    }

    /** The same, but a view that fails on a value is added to {@code failures}, and the others go on. */
    void insert(Block given, @Nullable OmittedMask omitted, Consumer<Routed> out, List<ViewFailure> failures) {
        new ChainRun(ownRows, out, failures).insert(this, given, omitted);
    }

    /** The rows with all stored columns, if they pass the constraints. */
    Block complete(Block given, @Nullable OmittedMask omitted) {
        Block complete = columns == null ? given : columns.complete(given, omitted);
        if (constraints != null) {
            constraints.check(complete);
        }
        return complete;
    }

    /** Rows that its views see, without keeping them. */
    void pass(Block block, Consumer<Routed> out) {
        new ChainRun(ownRows, out, null).pass(this, block);
    }

    /** The same for a block in pieces. Only for the plan of a job, whose first views neither split rows by shard nor feed a former table. */
    void passPieces(List<Block> pieces, Consumer<Routed> out) {
        new ChainRun(ownRows, out, null).passPieces(this, pieces);
    }

    void pass(Block block, Consumer<Routed> out, List<ViewFailure> failures) {
        new ChainRun(ownRows, out, failures).pass(this, block);
    }
}
