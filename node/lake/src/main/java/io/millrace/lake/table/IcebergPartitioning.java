package io.millrace.lake.table;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.EngineClause;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.lake.api.LakePartitionField;
import io.millrace.lake.api.LakePartitionField.Transform;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Reads PARTITION BY as Iceberg's transforms. Throws a UserException for what is none. Pure. */
record IcebergPartitioning(TableEntry table) {
    /** ClickHouse's spellings. They mean UTC, whatever zone the column has. */
    private static final Map<String, Transform> OF_TIME = Map.of("toYearNumSinceEpoch", Transform.YEAR,
            "toMonthNumSinceEpoch", Transform.MONTH, "toRelativeDayNum", Transform.DAY, "toRelativeHourNum",
            Transform.HOUR);
    /** These divide rows in the same way, but only in UTC. */
    private static final Map<String, Transform> OF_CALENDAR = Map.of("toYear", Transform.YEAR, "toStartOfYear",
            Transform.YEAR, "toYYYYMM", Transform.MONTH, "toStartOfMonth", Transform.MONTH, "toRelativeMonthNum",
            Transform.MONTH, "toDate", Transform.DAY, "toDate32", Transform.DAY, "toYYYYMMDD", Transform.DAY,
            "toStartOfDay", Transform.DAY, "toStartOfHour", Transform.HOUR);
    private static final Map<String, Transform> OF_SIZE = Map.of("icebergBucket", Transform.BUCKET, "icebergTruncate",
            Transform.TRUNCATE);

    private List<Expression> elements() {
        DdlStatement.Key key = table.storage().partitionBy();
        return key == null ? List.of() : key.expressions();
    }

    List<LakePartitionField> fields() {
        return elements().stream().map(this::field).toList();
    }

    private LakePartitionField field(Expression element) {
        if (!(element instanceof Expression.FunctionCall call)) {
            return new LakePartitionField(column(element, element).name(), Transform.IDENTITY, 0);
        }
        List<Expression> arguments = call.arguments();
        Transform sized = OF_SIZE.get(call.name());
        if (sized != null && arguments.size() == 2 && arguments.getFirst() instanceof Literal.IntegerLiteral size
                && size.value().signum() > 0 && size.value().bitLength() < Integer.SIZE) {
            return new LakePartitionField(column(arguments.getLast(), element).name(), sized, size.value().intValue());
        }
        Transform ofTime = OF_TIME.getOrDefault(call.name(), OF_CALENDAR.get(call.name()));
        if (ofTime != null && (arguments.size() == 1 || (arguments.size() == 2 && isUtc(arguments.getLast())))) {
            return new LakePartitionField(column(arguments.getFirst(), element).name(), ofTime, 0);
        }
        throw noTransform(element);
    }

    private static boolean isUtc(Expression zone) {
        return zone instanceof Literal.StringLiteral name && name.value().matches("(Etc/)?(UTC|GMT)");
    }

    private CatalogColumn column(Expression written, Expression element) {
        if (!(written instanceof Expression.Identifier name)) {
            throw noTransform(element);
        }
        return table.column(name.joined())
                .filter(CatalogColumn::isStored)
                .orElseThrow(() -> new EngineClause(table).error(ErrorCode.UNKNOWN_IDENTIFIER,
                        "PARTITION BY names " + name.joined() + ", which is not a stored column"));
    }

    private UserException noTransform(Expression element) {
        return new EngineClause(table).error(ErrorCode.BAD_ARGUMENTS, "Iceberg cannot partition by "
                + SqlText.expression(element) + ". Write a column, or one in toYearNumSinceEpoch, toMonthNumSinceEpoch,"
                + " toRelativeDayNum, toRelativeHourNum, icebergBucket(N, column) or icebergTruncate(N, column)."
                + " For any other value, add a MATERIALIZED column and partition by that");
    }

    /** For a new table only: the zone of a node may change later, and the lake's partitions do not. Call it after {@link #fields}. */
    void requireUtc(ZoneId serverZone) {
        for (Expression element : elements()) {
            if (element instanceof Expression.FunctionCall call && OF_CALENDAR.containsKey(call.name())
                    && call.arguments().size() == 1) {
                CatalogColumn column = column(call.arguments().getFirst(), element);
                ZoneId zone = switch (TypeTraits.plain(column.type())) {
                    case DateTimeType time -> Objects.requireNonNullElse(time.zone(), serverZone);
                    case DateTime64Type time -> Objects.requireNonNullElse(time.zone(), serverZone);
                    default -> ZoneOffset.UTC;
                };
                if (!zone.normalized().equals(ZoneOffset.UTC)) {
                    throw new EngineClause(table).error(ErrorCode.BAD_ARGUMENTS, "Iceberg divides time in UTC, but "
                            + SqlText.expression(element) + " does so in " + zone + ". Write " + call.name() + "("
                            + SqlText.expression(call.arguments().getFirst()) + ", 'UTC')");
                }
            }
        }
    }
}
