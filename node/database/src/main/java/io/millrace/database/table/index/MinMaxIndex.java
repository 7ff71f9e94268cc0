package io.millrace.database.table.index;

import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Shape;
import io.millrace.values.column.StringInput;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.string.StringType;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * {@code minmax}: four samples of each expression. NULL and NaN are outside of the order, so they are samples of their own. A comparison
 * other than equality holds for some row only if it holds for a sample.
 */
record MinMaxIndex(List<DataType> types) implements IndexType<List<Column>> {

    private static final int LEAST = 0;
    private static final int GREATEST = 1;
    private static final int NULL = 2;
    private static final int NAN = 3;
    private static final Set<String> COMPARISONS = Set.of("equals", "notEquals", "less", "lessOrEquals", "greater",
            "greaterOrEquals");

    @Override
    public Collector newCollector() {
        List<Column> samples = new ArrayList<>();
        return new Collector() {
            @Override
            public boolean add(List<Column> values) {
                for (int i = 0; i < types.size(); i++) {
                    DataType type = types.get(i);
                    Column more = samples(type, values.get(i));
                    if (i == samples.size()) {
                        samples.add(more);
                    } else {
                        samples.set(i, samples(type, Columns.concat(type, List.of(samples.get(i), more))));
                    }
                }
                return true;
            }

            @Override
            public void write(ByteWriter out) {
                SummaryColumns.write(samples, out);
            }
        };
    }

    private static Column samples(DataType type, Column values) {
        RowComparator order = RowComparator.of(type, values, values);
        DataType plain = TypeTraits.plain(type);
        DoubleInput floats = plain.shape() instanceof Shape.OfFloat ? DoubleInput.of(plain(values), plain) : null;
        int[] rows = {-1, -1, -1, -1};
        for (int row = 0; row < values.rowCount(); row++) {
            if (values.isNull(row)) {
                rows[NULL] = row;
            } else if (floats != null && Double.isNaN(floats.at(row))) {
                rows[NAN] = row;
            } else if (rows[LEAST] < 0) {
                rows[LEAST] = row;
                rows[GREATEST] = row;
            } else if (order.compare(row, rows[GREATEST]) > 0) {
                rows[GREATEST] = row;
            } else if (order.compare(row, rows[LEAST]) < 0) {
                rows[LEAST] = row;
            }
        }
        ColumnBuilder samples = type.newBuilder(rows.length);
        for (int row : rows) {
            samples.appendFrom(values, Math.max(0, row));
        }
        return samples.build();
    }

    private static Column plain(Column values) {
        return ColumnShapes.withoutNulls(ColumnShapes.flat(values));
    }

    @Override
    public List<Column> read(ByteReader in) {
        return SummaryColumns.read(types, in);
    }

    @Override
    public Optional<Predicate<List<Column>>> probe(Goal goal, IndexedExpressions indexed) {
        int position = goal.operand().map(indexed::positionOf).orElse(-1);
        if (position >= 0 && isDecidedBySamples(goal, TypeTraits.plain(types.get(position)))) {
            return indexed.onStoredValues(goal);
        }
        return ValueSearch.of(goal, indexed)
                .stream()
                .filter(search -> !(types.get(search.position()) instanceof ArrayType))
                .flatMap(search -> (search.match() == ValueSearch.Match.WHOLE
                        ? valuesInRange(search, indexed.context().serverZone())
                        : prefixInRange(search)).stream())
                .reduce(Predicate::and);
    }

    private static boolean isDecidedBySamples(Goal goal, DataType type) {
        if (goal.function().equals("isNull") || goal.function().equals("isNotNull")) {
            return true;
        }
        return COMPARISONS.contains(goal.function()) && !goal.asks("equals", "notEquals")
                && keepsOrder(type, TypeTraits.plain(goal.constant().orElseThrow().type()));
    }

    /** Not so for a Date that is compared with a DateTime: late dates wrap around. */
    private static boolean keepsOrder(DataType type, DataType constant) {
        return type.equals(constant) || constant == StringType.STRING || NumberRules.isAnyNumber(type)
                || type instanceof DecimalType || type instanceof EnumType || ValueSearch.isMoment(type);
    }

    private Optional<Predicate<List<Column>>> valuesInRange(ValueSearch search, ZoneId zone) {
        DataType type = TypeTraits.plain(types.get(search.position()));
        if (type == StringType.STRING && search.type() != StringType.STRING) {
            return Optional.empty(); // a FixedString equals strings with any number of zero bytes at the end
        }
        return search.valuesAs(type, zone).map(wanted -> summary -> {
            RowComparator order = RowComparator.of(type, wanted, summary.get(search.position()));
            return IntStream.range(0, wanted.rowCount())
                    .anyMatch(row -> order.compare(row, NAN) == 0
                            || (order.compare(row, LEAST) >= 0 && order.compare(row, GREATEST) <= 0));
        });
    }

    private Optional<Predicate<List<Column>>> prefixInRange(ValueSearch search) {
        if (!search.match().beginsAtStart()
                || !StringType.isStringLike(TypeTraits.plain(types.get(search.position())))) {
            return Optional.empty();
        }
        return TextPiece.of(search)
                .map(patterns -> patterns.getFirst().getFirst().bytes())
                .filter(prefix -> !prefix.isEmpty())
                .map(prefix -> summary -> {
                    StringInput samples = StringInput.of(plain(summary.get(search.position())));
                    String least = samples.latin1(LEAST);
                    return least.startsWith(prefix)
                            || (least.compareTo(prefix) < 0 && samples.latin1(GREATEST).compareTo(prefix) >= 0);
                });
    }
}
