package io.millrace.database.table.mergetree;

import io.millrace.coordination.log.PartFact;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanPredicate;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.part.TableLayout;
import io.millrace.values.column.Column;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeType;
import java.time.LocalDate;
import java.time.Period;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Skips a part by its partition id alone, where its manifest is not at hand. It understands {@code _partition_id}, and keys that are an
 * integer column, or a day, week, month or year of a time column. Owned by the query's thread.
 */
final class PartitionPruner {
    private static final String ID = "_partition_id";
    /** More than any two time zones differ by. */
    private static final int MARGIN_DAYS = 2;
    /** Times beyond the range of a type may be counted to its first or last year. */
    private static final int FIRST_YEAR = 1971;
    private static final int LAST_YEAR = 2104;

    /**
     * What an element of the key makes of a time.
     *
     * @param restOfDate makes YYYYMMDD of the element's piece of the id
     * @param isDate     whether its value is a Date, which wraps around for the times that only wider types have
     */
    private record Unit(Period length, String restOfDate, boolean isDate) {}

    private static final Unit DAY = new Unit(Period.ofDays(1), "", true);
    private static final Map<String, Unit> UNITS = Map.of("toDate", DAY,
            "toMonday", new Unit(Period.ofWeeks(1), "", true),
            "toStartOfMonth", new Unit(Period.ofMonths(1), "", true),
            "toYYYYMMDD", new Unit(Period.ofDays(1), "", false),
            "toYYYYMM", new Unit(Period.ofMonths(1), "01", false),
            "toYear", new Unit(Period.ofYears(1), "0101", false));

    private final List<Expression> key;
    private final TableLayout layout;
    private final ScanPredicate predicate;
    private final QueryContext context;
    private final Map<String, Boolean> judged = new HashMap<>();

    PartitionPruner(MergeTreeDefinition table, ScanPredicate predicate, QueryContext context) {
        this.key = table.partitionKey();
        this.layout = table.layout();
        this.predicate = predicate;
        this.context = context;
    }

    boolean mayMatch(PartFact part) {
        return judged.computeIfAbsent(part.tablePartition(), _ -> judge(part));
    }

    private boolean judge(PartFact part) {
        Map<String, ScanPredicate.Ranges> ranges = new HashMap<>();
        if (layout.column(ID) == null) {
            Column id = ScannedColumns.virtual(ID, part, 1);
            ranges.put(ID, new ScanPredicate.Ranges(id, id));
        }
        // A negative number gives one piece too many, and a hash is too long for a date.
        String[] pieces = part.tablePartition().split("-", -1);
        for (int i = 0; pieces.length == key.size() && i < pieces.length; i++) {
            addRange(key.get(i), pieces[i], ranges);
        }
        ranges.keySet().retainAll(predicate.columns());
        return predicate.mayMatch(ranges, 1).get(0);
    }

    private void addRange(Expression element, String piece, Map<String, ScanPredicate.Ranges> ranges) {
        if (element instanceof Expression.FunctionCall call && call.arguments().size() == 1) {
            Unit unit = UNITS.get(call.name());
            if (unit != null) {
                columnOf(call.arguments().getFirst(),
                        type -> unit.isDate() ? type == DateType.DATE || type instanceof DateTimeType
                                : type instanceof TimeType)
                        .ifPresent(column -> addRange(column, unit, piece, ranges));
            }
        } else {
            columnOf(element, DateType.DATE::equals).ifPresent(column -> addRange(column, DAY, piece, ranges));
            columnOf(element, type -> type instanceof NumberType && type.isWholeNumber())
                    .filter(_ -> piece.matches("\\d{1,20}"))
                    .ifPresent(column -> {
                        Column value = valueOf(column, piece);
                        ranges.put(column.name(), new ScanPredicate.Ranges(value, value));
                    });
        }
    }

    private Optional<TableColumn> columnOf(Expression expression, Predicate<DataType> hasType) {
        return Optional
                .ofNullable(expression instanceof Expression.Identifier name ? layout.column(name.joined()) : null)
                .filter(column -> hasType.test(column.type()));
    }

    private void addRange(TableColumn column, Unit unit, String piece, Map<String, ScanPredicate.Ranges> ranges) {
        String digits = piece + unit.restOfDate();
        if (digits.matches("\\d{8}")) {
            LocalDate first = LocalDate.parse(digits, DateTimeFormatter.BASIC_ISO_DATE);
            if (first.getYear() >= FIRST_YEAR && first.getYear() <= LAST_YEAR) {
                boolean hasZone = !(column.type() instanceof DateType);
                LocalDate next = first.plus(unit.length());
                ranges.put(column.name(), new ScanPredicate.Ranges(
                        valueOf(column, first.minusDays(hasZone ? MARGIN_DAYS : 0).toString()),
                        valueOf(column, (hasZone ? next.plusDays(MARGIN_DAYS) : next.minusDays(1)).toString())));
            }
        }
    }

    private Column valueOf(TableColumn column, String text) {
        return Columns.full(SmallRows.constant(new Literal.StringLiteral(text), column.type(), () -> context));
    }
}
