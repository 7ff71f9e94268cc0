package io.millrace.jobs.runner;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.EngineArguments;
import io.millrace.catalog.definition.MergeVariant;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.database.table.mergetree.variant.KeyRule;
import io.millrace.jobs.state.Totals;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.state.SimpleStateType;
import io.millrace.values.type.state.StateType;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Makes the queries by which REPROCESS compares old and recomputed rows in the columns that merges compute from many rows, such as
 * aggregate states. Such a column may hold history that the source has lost, while the table keeps its number of rows. So each such column
 * is either treated as a total, which must not shrink, or its values must stay the same.
 */
public record RollUpQuestions(Supplier<QueryContext> contexts) {
    /** The functions whose result cannot fall when they get more rows, as long as no value is negative. */
    private static final Pattern GROWING = Pattern
            .compile("(count|sum|sumKahan|sumWithOverflow|uniq\\w*|groupBitmap)(Array|Distinct)?(If)?");
    /** Hashes are reduced to this range, which is small enough for their sum over billions of rows to be exact in a double. */
    private static final int DIGEST_RANGE = 1 << 20;

    /**
     * Returns one aggregate query for each column that the table's merges compute, by which REPROCESS compares the old rows with the
     * recomputed ones. The queries must be run with FINAL. Sums and counts of whole numbers are left out, because {@link Comparison} takes
     * those for every job.
     */
    public List<TotalQuery> of(TableEntry table, MergeTreeSource parts) {
        Optional<KeyRule> rule = parts.keys().get().rule();
        Set<String> compared = Comparison.exactTotals(table, table, parts.meaning()).keySet();
        return table.columns()
                .stream()
                .filter(column -> column.isStored() && !compared.contains(column.name())
                        && rule.filter(each -> each.computes(column.name())).isPresent())
                .map(column -> about(column, EngineArguments.of(table.engine().orElseThrow()).variant()))
                .toList();
    }

    private TotalQuery about(CatalogColumn column, MergeVariant variant) {
        String name = SqlText.quotedIdentifier(column.name());
        String value = column.declaredType() instanceof StateType ? "finalizeAggregation(" + name + ")" : name;
        Optional<String> function = switch (column.declaredType()) {
            case StateType state -> Optional.of(state.function().name());
            case SimpleStateType state -> Optional.of(state.function().name());
            default -> Optional.empty();
        };
        if (function.isEmpty() && variant == MergeVariant.COALESCING) {
            return new TotalQuery("the number of values in " + column.name(), Totals.Kind.SUM, "count(" + name + ")");
        }
        DataType type = CompiledExpressions
                .compile(List.of(SqlParser.parseExpression("assumeNotNull(" + value + ")")),
                        new Schema(List.of(new Field(column.name(), column.type()))), contexts)
                .fields()
                .getFirst()
                .type();
        boolean isTotal = function.map(each -> GROWING.matcher(each).matches()).orElse(true);
        if (NumberRules.isFloating(type)) {
            return new TotalQuery("the total of " + column.name(),
                    isTotal ? Totals.Kind.ROUNDED_SUM : Totals.Kind.ROUNDED_VALUES,
                    "ifNull(sumIf(abs(" + value + "), isFinite(" + value + ")), 0)");
        }
        if (isTotal && (NumberRules.isInteger(type) || type instanceof DecimalType)) {
            return new TotalQuery("the total of " + column.name(), Totals.Kind.SUM, "ifNull(sum(" + value + "), 0)");
        }
        return new TotalQuery("the values of " + column.name(), Totals.Kind.DIGEST,
                "sum(cityHash64(toString(tuple(" + value + "))) % " + DIGEST_RANGE + ")");
    }
}
