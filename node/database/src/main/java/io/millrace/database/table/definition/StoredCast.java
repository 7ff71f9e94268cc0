package io.millrace.database.table.definition;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TypeChange;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.part.ContentHash;
import io.millrace.storage.part.ManifestColumn;
import io.millrace.storage.part.PartReader;
import io.millrace.storage.part.TableColumn;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Brings stored values of one column to its present type. They go through every later type in order, so an answer does not depend on
 * when a part was rewritten. A value skips a former type that cannot hold it: another MODIFY COLUMN makes it readable again.
 * Immutable; any thread.
 */
public final class StoredCast {

    private final TableEntry table;
    private final CatalogColumn column;
    private final ZoneId zone;
    private final List<Step> steps = new ArrayList<>();

    /** @param nullValue one row */
    private record Step(int schemaVersion, DataType type, @Nullable Column nullValue) {}

    /** @throws UserException when a default that replaces NULL is not a constant */
    public StoredCast(TableEntry table, CatalogColumn column, Supplier<QueryContext> contexts) {
        this.table = table;
        this.column = column;
        this.zone = contexts.get().serverZone();
        for (TypeChange change : column.typeChanges()) {
            Expression value = change.nullValue();
            steps.add(new Step(change.schemaVersion(), change.type(),
                    value == null ? null : constant(value, change.type(), contexts)));
        }
    }

    private Column constant(Expression value, DataType type, Supplier<QueryContext> contexts) {
        if (ExpressionTraits.findNondeterministic(value).isPresent()
                || ExpressionTraits.parts(value)
                        .anyMatch(e -> e instanceof Expression.Identifier || e instanceof Expression.Subquery)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Replacing NULL in column " + column.name() + " with "
                    + SqlText.expression(value) + " is not supported: the DEFAULT must be a constant");
        }
        return SmallRows.constant(value, type, contexts);
    }

    /** For a reader that meets rows which were written after an ALTER that it does not know. */
    public static UserException outdated(String table, String what) {
        return new UserException(ErrorCode.ABORTED, "An ALTER of table " + table + " has changed " + what
                + ", and this node had not applied it when the query began. Send the query again");
    }

    /**
     * @param schemaVersion under which the values were stored
     * @throws UserException when the present type cannot hold one of them
     */
    public Column apply(Column values, DataType type, int schemaVersion) {
        if (schemaVersion > table.schemaVersion()) {
            return castBack(values, type);
        }
        List<Step> later = steps.stream().filter(step -> step.schemaVersion() > schemaVersion).toList();
        try {
            return through(later, values, type, column.type());
        } catch (UserException e) {
            throw new UserException(ofValue(e).code(), "Column " + column.name() + " of table " + table.name()
                    + " has a stored " + type.text() + " value that does not fit "
                    + column.type().text() + ". Use MODIFY COLUMN with a type that holds it. Cause: " + e.getMessage(),
                    e);
        }
    }

    /** Casts all values that a part has of the column, and forgets them. */
    public void check(PartReader part, int columnId) {
        ManifestColumn stored = part.manifest().column(columnId);
        if (stored != null) {
            IntStream.range(0, part.manifest().granuleCount()).forEach(granule -> {
                Allowance.checkCurrent();
                Allowance.leaving(_ -> 0,
                        () -> apply(part.read(columnId, granule), stored.type(), part.manifest().schemaVersion()));
            });
        }
    }

    /** Only if that changes no value. */
    private Column castBack(Column values, DataType type) {
        UserException outdated = outdated(table.name().toString(), "column " + column.name());
        try {
            Column back = cast(values, type, column.type());
            if (hash(cast(back, column.type(), type), type).equals(hash(values, type))) {
                return back;
            }
        } catch (UserException e) {
            outdated.addSuppressed(ofValue(e));
        }
        throw outdated;
    }

    private static ContentChecksum hash(Column values, DataType type) {
        return ContentHash
                .of(new Block(new Schema(List.of(new Field("value", type))), List.of(values), values.rowCount()));
    }

    /** As {@link #apply}, but only as far as the type that the column had at {@code targetVersion}. */
    public Column between(Column values, DataType type, int schemaVersion, DataType target, int targetVersion) {
        return through(steps.stream()
                .filter(step -> step.schemaVersion() > schemaVersion && step.schemaVersion() <= targetVersion)
                .toList(), values, type, target);
    }

    private Column through(List<Step> later, Column values, DataType type, DataType target) {
        if (later.isEmpty()) {
            return cast(values, type, target);
        }
        Step step = later.getFirst();
        List<Step> rest = later.subList(1, later.size());
        Column next;
        try {
            next = step.nullValue() == null ? cast(values, type, step.type())
                    : replacingNulls(values, type, step.type(), step.nullValue());
        } catch (UserException e) {
            UserException failure = ofValue(e);
            int count = values.rowCount();
            if (count > 1) {
                return Columns.concat(target, List.of(through(later, copy(values, type, 0, count / 2), type, target),
                        through(later, copy(values, type, count / 2, count), type, target)));
            }
            if (rest.isEmpty()) {
                throw failure;
            }
            return through(rest, values, type, target);
        }
        return through(rest, next, step.type(), target);
    }

    private Column replacingNulls(Column values, DataType from, DataType to, Column nullValue) {
        int[] present = IntStream.range(0, values.rowCount()).filter(row -> !values.isNull(row)).toArray();
        Column cast = cast(values.gather(present, present.length), from, to);
        ColumnBuilder all = to.newBuilder(values.rowCount());
        int next = 0;
        for (int row = 0; row < values.rowCount(); row++) {
            if (values.isNull(row)) {
                all.appendFrom(nullValue, 0);
            } else {
                all.appendFrom(cast, next++);
            }
        }
        return all.build();
    }

    private Column cast(Column values, DataType from, DataType to) {
        if (TableColumn.keepsValues(from, to)) {
            return values;
        }
        // A dictionary may have entries that no row uses, and these must not fail the cast.
        return values instanceof DictionaryColumn dictionary
                ? cast(dictionary.copyFlat(), TypeTraits.withoutLowCardinality(from), to)
                : Columns.full(Casts.of(from, to, zone).apply(values));
    }

    /** Unlike a slice, it holds nothing of the other rows. */
    private static Column copy(Column values, DataType type, int fromRow, int endRowExclusive) {
        ColumnBuilder copy = type.newBuilder(endRowExclusive - fromRow);
        IntStream.range(fromRow, endRowExclusive).forEach(row -> copy.appendFrom(values, row));
        return copy.build();
    }

    private static UserException ofValue(UserException failure) {
        if (failure.isOfStatement()) {
            throw failure;
        }
        return failure;
    }
}
