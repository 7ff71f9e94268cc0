package io.millrace.database.table.insert;

import io.millrace.database.table.definition.Constraints;
import io.millrace.database.table.definition.TargetColumns;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.engine.TableWrite;
import io.millrace.formats.input.OmittedMask;
import io.millrace.ingest.block.ErrorPolicy;
import io.millrace.sql.execution.CompiledView;
import io.millrace.storage.quorum.TableQuorum;
import io.millrace.storage.table.InsertRows;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where a block for one table goes: into it, and through its views into others. Made of one catalog. Immutable; any thread.
 *
 * @param columns null for a Kafka table that is consumed: its block is complete
 * @param constraints null for rows that are read again from Kafka
 */
public record InsertPlan(TableEngine table, @Nullable TargetColumns columns, @Nullable Constraints constraints,
        List<View> views) {
    public InsertPlan {
        views = List.copyOf(views);
    }

    /** A materialized view and what its rows go into. */
    record View(String name, String id, int version, CompiledView program, InsertPlan target,
            Optional<ErrorPolicy> policy) {
        View withTarget(InsertPlan other) {
            return new View(name, id, version, program, other, policy);
        }

        UserException named(UserException e) {
            return new UserException(e.code(), e.getMessage() + ": while pushing to view " + name, e);
        }
    }

    /** Complete rows for one table. */
    record Routed(TableEngine table, Block block, String viewPath, int viewVersion) {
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
        return new InsertPlan(table, columns, constraints, others);
    }

    /** Columns of the table, virtual ones included, that its views read. */
    Set<String> columnsOfViews() {
        Set<String> names = new LinkedHashSet<>();
        views.forEach(view -> names.addAll(view.program().requiredSourceColumns()));
        return names;
    }

    /** Of all tables that rows can reach. */
    Stream<TableQuorum> quorums() {
        return Stream.concat(table.quorum().stream(), views.stream().flatMap(view -> view.target().quorums()));
    }

    /** Rows inserted into the table. */
    void insert(Block given, @Nullable OmittedMask omitted, Consumer<Routed> out) {
        insert(given, omitted, List.of(), out, null);
    }

    /** The same, but a view that fails on a value is added to {@code failures}, and the others go on. */
    void insert(Block given, @Nullable OmittedMask omitted, Consumer<Routed> out, List<ViewFailure> failures) {
        insert(given, omitted, List.of(), out, failures);
    }

    private void insert(Block given, @Nullable OmittedMask omitted, List<View> path, Consumer<Routed> out,
            @Nullable List<ViewFailure> failures) {
        Block complete = complete(given, omitted);
        out.accept(new Routed(table, complete, path.stream().map(View::id).collect(Collectors.joining("/")),
                path.isEmpty() ? 0 : path.getLast().version()));
        pass(complete, path, out, failures);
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
        pass(block, List.of(), out, null);
    }

    void pass(Block block, Consumer<Routed> out, List<ViewFailure> failures) {
        pass(block, List.of(), out, failures);
    }

    private void pass(Block block, List<View> before, Consumer<Routed> out, @Nullable List<ViewFailure> failures) {
        for (View view : views) {
            List<View> path = Stream.concat(before.stream(), Stream.of(view)).toList();
            try {
                Block result = view.program().apply(block);
                if (result.rowCount() > 0) {
                    view.target().insert(result, null, path, out, failures);
                }
            } catch (UserException e) {
                if (failures == null || !ViewFailure.isOfValue(e)) {
                    throw view.named(e);
                }
                failures.add(new ViewFailure(path, block, e));
            }
        }
    }
}
