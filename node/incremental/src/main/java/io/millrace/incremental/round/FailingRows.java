package io.millrace.incremental.round;

import io.millrace.database.table.insert.HistoryWriter;
import io.millrace.incremental.shape.Lookup;
import io.millrace.incremental.shape.Planning;
import io.millrace.incremental.shape.Source;
import io.millrace.incremental.shape.ViewShape;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds a row or a group for which the view's query fails, so that the error can name its key. */
record FailingRows(ViewShape shape, BoundedTables tables, Planning planning) {

    private static final int MAX_KEY_CHARS = 300;

    /** Looks among these rows of the root, each with the rows that it is joined with. */
    Optional<UserException> amongRows(PlanNode root) {
        return search(root, this::runRows, this::rowText);
    }

    /** Looks among a plan of groups, as {@link ResultRows} makes them. */
    Optional<UserException> amongGroups(PlanNode groups) {
        return search(groups,
                (some, sets) -> sets.stream(new ResultRows(shape, planning).ofGroups(RowSets.of(some)), _ -> {}),
                (one, sets) -> "the group " + (shape.key().isEmpty() ? "of all rows"
                        : sets.text(shape.keyNames(), one, IntStream.range(0, shape.key().size()).boxed().toList(),
                                0)));
    }

    private void runRows(Batch root, RowSets sets) {
        List<Bound> values = shape.grouping().map(grouping -> grouping.groups().expressions()).orElse(shape.outputs());
        sets.stream(planning.computing(AffectedRows.joining(root, shape, tables, sets).after(shape.rows()),
                Stream.concat(values.stream(), Stream.of(Planning.flag(true))).toList()), _ -> {});
    }

    private String rowText(Batch root, RowSets sets) {
        String text = "the row of " + keyText(shape.root(), root, sets);
        try {
            AffectedRows joined = AffectedRows.joining(root, shape, tables, sets);
            return text + shape.lookups()
                    .stream()
                    .map(Lookup::source)
                    .filter(source -> joined.of(source).after().rowCount() > 0)
                    .map(source -> ", joined with " + keyText(source, joined.of(source).after(), sets))
                    .collect(Collectors.joining());
        } catch (UserException e) {
            return text + ", before or in a join"; // The error has come again, so the joined rows are not known.
        }
    }

    /** A table without a sorting key shows the columns that the query reads. */
    private String keyText(Source source, Batch rows, RowSets sets) {
        boolean hasKey = !source.key().isEmpty();
        List<String> names = hasKey ? source.table().sortingKey().stream().map(SqlText::format).toList()
                : source.read().request().columns();
        Batch key = hasKey ? sets.collect(planning.computing(RowSets.of(rows), source.key())) : rows;
        String text = sets.text(names, key, IntStream.range(0, names.size()).boxed().toList(), 0);
        return source.name() + " with "
                + (text.length() > MAX_KEY_CHARS ? text.substring(0, MAX_KEY_CHARS) + "…" : text);
    }

    private Optional<UserException> search(PlanNode candidates, BiConsumer<Batch, RowSets> run,
            BiFunction<Batch, RowSets, String> name) {
        List<UserException> found = new ArrayList<>();
        try (RowSets sets = new RowSets(planning)) {
            sets.streamWhile(candidates, batch -> {
                if (batch.rowCount() > 0 && failure(batch, run).isPresent()) {
                    Batch one = halved(batch, run);
                    failure(one, run).ifPresent(e -> found.add(e
                            .withDetail(": for " + name.apply(one, sets) + ". The view goes on when that is changed")));
                }
                return found.isEmpty();
            });
        }
        return found.stream().findFirst();
    }

    /** Halves failing rows until one is left. */
    private Batch halved(Batch failing, BiConsumer<Batch, RowSets> run) {
        Batch rows = failing;
        while (rows.rowCount() > 1) {
            Batch first = rows.slice(0, rows.rowCount() / 2);
            rows = failure(first, run).isPresent() ? first : rows.slice(first.rowCount(), rows.rowCount());
        }
        return rows;
    }

    private Optional<UserException> failure(Batch rows, BiConsumer<Batch, RowSets> run) {
        try (RowSets sets = new RowSets(planning)) {
            run.accept(rows, sets);
            return Optional.empty();
        } catch (UserException e) {
            if (!HistoryWriter.isOfValue(e)) {
                throw e;
            }
            return Optional.of(e);
        }
    }
}
