package io.millrace.sql.aggregate.collecting;

import static io.millrace.sql.aggregate.AggregateDefinition.Property.ANY_CASE;
import static io.millrace.sql.aggregate.AggregateDefinition.Property.NEVER_NULL;
import static io.millrace.sql.aggregate.AggregateDefinition.Property.TAKES_PARAMETERS;
import static io.millrace.sql.aggregate.AggregateDefinition.define;

import io.millrace.sql.aggregate.AggregateDefinition;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.AggregateUse;
import io.millrace.sql.aggregate.DerivedAccumulator;
import io.millrace.sql.function.Kernels;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import java.time.ZoneOffset;
import java.util.List;

/** Functions that collect values and give one answer about them: groupConcat, anyHeavy, entropy, uniqUpTo, singleValueOrNull. */
public final class SummaryAggregates {
    private static final int MAX_UP_TO = 100;

    private SummaryAggregates() {}

    public static List<AggregateDefinition> definitions() {
        return List.of(
                define("groupConcat", SummaryAggregates::concat, TAKES_PARAMETERS, ANY_CASE).alias("group_concat",
                        "string_agg"),
                define("anyHeavy", SummaryAggregates::heavy),
                define("entropy", use -> counted(use, NumberType.FLOAT64, Integer.MAX_VALUE, ValueCounts::entropies)),
                define("uniqUpTo", SummaryAggregates::upTo, TAKES_PARAMETERS, NEVER_NULL),
                define("singleValueOrNull", SummaryAggregates::single));
    }

    private static AggregateFunction counted(AggregateUse use, DataType result, int most, ValueCounts.Answer answer) {
        use.requireArguments(1, Integer.MAX_VALUE);
        return use.function(result, () -> new ValueCounts(use.types(), most, answer));
    }

    private static AggregateFunction single(AggregateUse use) {
        if (!use.onlyType().canBeNullable()) {
            throw use.illegal(use.onlyType());
        }
        DataType result = TypeTraits.asNullable(use.onlyType());
        return counted(use, result, 2, (counts, n) -> counts.singleValues(result, n));
    }

    private static AggregateFunction upTo(AggregateUse use) {
        use.requireParameters(0, 1);
        long most = use.parameters().isEmpty() ? 5 : use.integerParameter(0);
        if (most < 0 || most > MAX_UP_TO) {
            throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                    "The parameter of uniqUpTo must be 0 to " + MAX_UP_TO + ", not " + most);
        }
        return counted(use, NumberType.UINT64, (int) most + 1, ValueCounts::sizes);
    }

    private static AggregateFunction heavy(AggregateUse use) {
        DataType type = use.onlyType();
        return use.function(type, () -> new DerivedAccumulator(List.of(new TopK(type, 1, 1)), false, (results, n) -> {
            ArrayColumn top = (ArrayColumn) results[0];
            ColumnBuilder out = type.newBuilder(n);
            for (int group = 0; group < n; group++) {
                if (top.lengthAt(group) == 0) {
                    out.appendDefault();
                } else {
                    out.appendFrom(top.elements(), top.startAt(group));
                }
            }
            return out.build();
        }));
    }

    private static AggregateFunction concat(AggregateUse use) {
        DataType type = use.onlyType();
        // An aggregate function does not know the server's zone.
        if (TypeTraits.contains(type,
                t -> t.equals(new DateTimeType(null)) || (t instanceof DateTime64Type time && time.zone() == null))) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Not supported: groupConcat of " + type.text()
                    + " without a time zone; put toString around the argument");
        }
        use.requireParameters(0, 2);
        String separator = use.parameters().isEmpty() ? "" : use.stringParameter(0);
        long most = use.positiveParameter(1, Long.MAX_VALUE);
        return use.showing(type, StringType.STRING,
                () -> new DerivedAccumulator(List.of(new ValueList(type, most)), true, (results, n) -> {
                    ArrayColumn lists = (ArrayColumn) results[0];
                    ValueText text = new ValueText(type, FormatSettings.defaults(ZoneOffset.UTC));
                    return Kernels.strings(n, (group, out) -> {
                        for (int e = lists.startAt(group); e < lists.endAt(group); e++) {
                            out.put(e == lists.startAt(group) ? "" : separator);
                            text.write(lists.elements(), e, out);
                        }
                    });
                }));
    }
}
