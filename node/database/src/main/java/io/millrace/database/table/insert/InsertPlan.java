package io.millrace.database.table.insert;

import io.millrace.catalog.definer.ViewErrors;
import io.millrace.catalog.definition.RowFlow;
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
 * Says where a block for one table goes: into that table, and through its views into other tables. A plan reflects one version of the
 * catalog. It is immutable and thread-safe.
 *
 * @param columns fills in defaults and converts types; null in a plan that only passes whole blocks to its views
 * @param constraints null for rows that the table has accepted before, and that are only read again
 * @param flow the catalog that the plan was made of, with the table as that catalog has it
 * @param ownRows makes a view that reads an earlier table of its own chain see the block's rows there exactly once. Only the value of the
 *     outermost plan counts
 */
public record InsertPlan(TableEngine table, @Nullable TargetColumns columns, @Nullable Constraints constraints,
        List<View> views, RowFlow flow, OwnRows ownRows) {
    public InsertPlan {
        views = List.copyOf(views);
    }

    InsertPlan(TableEngine table, @Nullable TargetColumns columns, @Nullable Constraints constraints, List<View> views,
            RowFlow flow) {
        this(table, columns, constraints, views, flow, OwnRows.NEW);
    }

    /** Returns the version of the catalog (an index of the DDL log) that the plan was made of. */
    public long ddlIndex() {
        return flow.catalog().ddlIndex();
    }

    /**
     * One way by which inserted rows go on from a table to another, together with the plan of that target. It is a materialized view, the
     * forwarding of a Distributed or Buffer table, or the copying into a hidden table.
     *
     * @param distributed present only on the way from a Distributed table to its destination, where the splitter divides the rows by shard
     * @param isFilled whether the target has got the older rows of the source without their block hashes, as POPULATE gives them
     * @param copy present only on the way from a table to its hidden copy
     */
    record View(String name, String id, int version, CompiledView program, InsertPlan target,
            Optional<ErrorPolicy> policy, Optional<DistributedTarget> distributed, Splitter splitter,
            boolean isFilled, Optional<InsertCopies.Copy> copy) {
        View withTarget(InsertPlan other) {
            return new View(name, id, version, program, other, policy, distributed, splitter, isFilled, copy);
        }

        /**
         * Divides the rows by shard if this step forwards them from a Distributed table to its destination. Otherwise all rows stay with
         * the shard that {@code route} names.
         */
        Map<Route, Block> split(Block rows, Route route) {
            Map<Route, Block> pieces = distributed.map(table -> splitter.split(table, rows)).orElse(Map.of());
            return pieces.isEmpty() ? Map.of(route, rows) : pieces;
        }

        UserException named(UserException e) {
            return ViewErrors.inViews(id, e.getMessage() + ": while pushing to view " + name, e);
        }
    }

    /**
     * The rows that one block gives to one table in one shard, with all stored columns.
     *
     * @param ddlIndex the version of the catalog (an index of the DDL log) whose views the rows have gone through
     * @param witness present if the table has had these rows before, so that some of its views were skipped. This operation fails the
     *     commit if the table's record of that earlier insert has changed
     * @param viewPath the ids of the views that brought the rows here, joined by slashes; empty for the table that the block was inserted
     *     into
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

        /** Returns only the rows that belong into these table partitions. The result is empty if there are no such rows. */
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

        /**
         * Groups the given sets of rows by {@code key}, and concatenates each group into one block. The results are in the order in which
         * their keys first occur.
         */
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

        /**
         * Checks that the table would accept the rows, by computing their partition and sorting keys. With {@code optimize}, it also merges
         * them as {@code optimize_on_insert} would. Returns the rows unchanged.
         *
         * @throws UserException a key cannot be computed, or the table's engine refuses a value, such as one in its sign column
         */
        Routed checked(boolean optimize) {
            if (table.write(block, List.of(), 0) instanceof TableWrite.Parts parts && optimize) {
                InsertRows _ = parts.merge().apply(parts.rows());
            }
            return this;
        }
    }

    InsertPlan withViews(List<View> others) {
        return new InsertPlan(table, columns, constraints, others, flow, ownRows);
    }

    public InsertPlan withOwnRows(OwnRows other) {
        return new InsertPlan(table, columns, constraints, views, flow, other);
    }

    /**
     * Returns a plan for one block, whose rows this splitter divides among the shards. In a plan without a splitter, all rows stay in the
     * shard of their writer.
     */
    InsertPlan splitBy(Splitter splitter) {
        return withViews(views.stream()
                .map(view -> new View(view.name(), view.id(), view.version(), view.program(),
                        view.target().splitBy(splitter), view.policy(), view.distributed(), splitter, view.isFilled(),
                        view.copy()))
                .toList());
    }

    /** Returns all tables that the rows can reach, beginning with the plan's own. */
    public Stream<TableEngine> tables() {
        return plans().map(InsertPlan::table);
    }

    /**
     * A table whose rows are copied into a hidden table, and the ids of the materialized views through which the inserted rows reach it,
     * joined by slashes.
     */
    record Original(String viewPath, TableEngine table) {}

    /**
     * Returns the original table if these rows go to a hidden table that gets a {@linkplain InsertCopies copy} of its inserts. The result
     * is empty for any other table.
     *
     * @param viewPath the ids of the views, or of the steps like views, that the rows have gone through, joined by slashes
     */
    Optional<Original> originalOf(String viewPath) {
        int slash = viewPath.lastIndexOf('/');
        String last = viewPath.substring(slash + 1);
        return plans()
                .filter(each -> each.views.stream().anyMatch(view -> view.copy().isPresent() && view.id().equals(last)))
                .findFirst()
                .map(each -> new Original(viewPath.substring(0, Math.max(0, slash)), each.table));
    }

    private Stream<InsertPlan> plans() {
        return Stream.concat(Stream.of(this), views.stream().flatMap(view -> view.target().plans()));
    }

    /** Returns the plan without the views that lead to none of these tables. */
    public InsertPlan leadingTo(Set<UUID> wanted) {
        return withViews(views.stream()
                .filter(view -> view.target().tables().anyMatch(each -> wanted.contains(each.entry().uuid())))
                .map(view -> view.withTarget(view.target().leadingTo(wanted)))
                .toList());
    }

    /**
     * Runs the views that lie between some rows of this plan and the tables behind them, without storing anything.
     *
     * @param wanted the chains of views whose rows {@code out} gets, each from the plan's own table on
     */
    void passOn(Routed rows, Set<String> wanted, Consumer<Routed> out) {
        InsertPlan source = this;
        for (String id : rows.viewPath().isEmpty() ? new String[0] : rows.viewPath().split("/", -1)) {
            source = source.views.stream().filter(view -> view.id().equals(id)).findFirst().orElseThrow().target();
        }
        String prefix = rows.viewPath().isEmpty() ? "" : rows.viewPath() + "/";
        source.along(prefix, wanted).pass(rows.block(), each -> {
            if (wanted.contains(prefix + each.viewPath())) {
                out.accept(new Routed(each.table(), each.block(), prefix + each.viewPath(), each.viewVersion(),
                        each.route(), each.ddlIndex()));
            }
        });
    }

    /** Returns the plan without the views that are in none of these chains. The prefix is the chain that leads to the plan's table. */
    private InsertPlan along(String prefix, Set<String> viewPaths) {
        return withViews(views.stream()
                .filter(view -> viewPaths.stream().anyMatch(path -> (path + "/").startsWith(prefix + view.id() + "/")))
                .map(view -> view.withTarget(view.target().along(prefix + view.id() + "/", viewPaths)))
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

    /** Returns the names of the table's columns that its views read, virtual ones included. */
    Set<String> columnsOfViews() {
        Set<String> names = new LinkedHashSet<>();
        views.forEach(view -> names.addAll(view.program().requiredSourceColumns()));
        return names;
    }

    /** Returns, for all tables that the rows can reach, the objects by which an insert waits for a quorum of replicas. */
    Stream<TableQuorum> quorums() {
        return tables().flatMap(each -> each.quorum().stream());
    }

    /**
     * Computes what a block inserts, without writing anything: {@code out} gets the rows for the table itself, and then those for the
     * targets of its views.
     */
    void insert(Block given, @Nullable OmittedMask omitted, Consumer<Routed> out) {
        new ChainRun(ownRows, out, null).insert(this, given, omitted);
    }

    /**
     * Computes what a block inserts, and gives {@code out} the rows for the table and for the targets of its views. A view that fails on a
     * value does not fail the block: it is added to {@code failures}, and the other views go on.
     */
    void insert(Block given, @Nullable OmittedMask omitted, Consumer<Routed> out, List<ViewFailure> failures) {
        new ChainRun(ownRows, out, failures).insert(this, given, omitted);
    }

    /** Returns the rows with all stored columns filled in, and throws if they violate a constraint. */
    Block complete(Block given, @Nullable OmittedMask omitted) {
        Block complete = columns == null ? given : columns.complete(given, omitted);
        if (constraints != null) {
            constraints.check(complete);
        }
        return complete;
    }

    /** Sends a block through the table's views, without storing it in the table itself. */
    void pass(Block block, Consumer<Routed> out) {
        new ChainRun(ownRows, out, null).pass(this, block);
    }

    /**
     * Runs the table's views on one block that is given as consecutive slices, without storing it in the table itself. It is only for the
     * plans of a {@link HistoryWriter}: the views of this table must not split rows by shard, and any failure fails the whole block.
     */
    void passPieces(List<Block> pieces, Consumer<Routed> out) {
        new ChainRun(ownRows, out, null).passPieces(this, pieces);
    }

    void pass(Block block, Consumer<Routed> out, List<ViewFailure> failures) {
        new ChainRun(ownRows, out, failures).pass(this, block);
    }

    /** Returns the last view of the chain that these names list in order. The result is empty if the plan has no such chain. */
    Optional<View> viewAt(List<String> path) {
        return views.stream()
                .filter(view -> !path.isEmpty() && view.name().equals(path.getFirst()))
                .flatMap(view -> path.size() == 1 ? Stream.of(view)
                        : view.target().viewAt(path.subList(1, path.size())).stream())
                .findFirst();
    }
}
