package io.millrace.database.table.mergetree.variant;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.EngineArguments;
import io.millrace.catalog.definition.MergeVariant;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableSetting;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SqlText;
import io.millrace.storage.merge.MergeRule;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.TimeOfDayType;
import io.millrace.values.type.time.TimeType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reads the arguments that an engine has for its rule. Its methods throw a UserException for wrong ones. Immutable. */
public final class VariantDefinition {
    private final TableEntry table;
    private final MergeVariant variant;
    private final List<Expression> arguments;
    private final List<CatalogColumn> stored;

    /** @param stored the columns that parts have */
    public VariantDefinition(TableEntry table, EngineArguments engine, List<CatalogColumn> stored) {
        this.table = table;
        this.variant = engine.variant();
        this.arguments = engine.ofVariant();
        this.stored = List.copyOf(stored);
        if (!isPlain() && !engine.replication().stream().allMatch(Literal.StringLiteral.class::isInstance)) {
            throw error(ErrorCode.BAD_ARGUMENTS, "The ZooKeeper path and the replica name must be string literals");
        }
        switch (variant) {
            case PLAIN, FIRST_ROW, AGGREGATING -> requireArguments(0, 0, "no arguments");
            case REPLACING -> requireArguments(0, 2, "the arguments ([version [, is_deleted]])");
            case SUMMING, COALESCING -> requireArguments(0, 1, "at most one argument: a column or a tuple of columns");
            case COLLAPSING -> requireArguments(1, 1, "the argument (sign)");
            case VERSIONED_COLLAPSING -> requireArguments(2, 2, "the arguments (sign, version)");
        }
        if (arguments.size() == 2 && name(arguments.get(0)).equals(name(arguments.get(1)))) {
            throw error(ErrorCode.BAD_ARGUMENTS, "Both arguments are the column " + name(arguments.get(0)));
        }
    }

    public MergeVariant kind() {
        return variant;
    }

    /** Whether the table keeps all rows. */
    public boolean isPlain() {
        return variant == MergeVariant.PLAIN;
    }

    /** The key that rows are sorted by. VersionedCollapsingMergeTree adds its version to the written one. */
    public List<Expression> sortingKey(List<Expression> written) {
        if (variant != MergeVariant.VERSIONED_COLLAPSING) {
            return written;
        }
        Expression version = Expression.Identifier.of(version(1).name());
        return written.contains(version) ? written : Stream.concat(written.stream(), Stream.of(version)).toList();
    }

    /**
     * Empty for a plain table.
     *
     * @param inKeys the columns that the sorting key or the partition key reads
     */
    public Optional<KeyRule> rule(Set<String> inKeys) {
        return switch (variant) {
            case PLAIN -> Optional.empty();
            case FIRST_ROW -> Optional.of(new FirstRowRule());
            case REPLACING -> Optional.of(new ReplacingRule(arguments.isEmpty() ? null : version(0),
                    arguments.size() < 2 ? null : isDeleted()));
            case SUMMING -> Optional.of(FoldingRule.summing(stored, inKeys, listedColumns(inKeys, "sum",
                    TableSetting.ALLOW_SUMMING_COLUMNS_IN_PARTITION_OR_ORDER_KEY)));
            case COALESCING -> Optional.of(FoldingRule.coalescing(stored, inKeys, listedColumns(inKeys, "coalesce",
                    TableSetting.ALLOW_COALESCING_COLUMNS_IN_PARTITION_OR_ORDER_KEY)));
            case AGGREGATING -> Optional.of(FoldingRule.aggregating(stored, inKeys));
            case COLLAPSING -> Optional.of(new CollapsingRule(sign()));
            case VERSIONED_COLLAPSING -> Optional.of(new VersionedCollapsingRule(sign()));
        };
    }

    /** Removes the rows that are marked as deleted. Only for a merge that reads all older rows of its table partition. */
    public MergeRule cleanup() {
        if (variant != MergeVariant.REPLACING) {
            throw error(ErrorCode.CANNOT_ASSIGN_OPTIMIZE, "Only a ReplacingMergeTree can be optimized with CLEANUP");
        }
        if (!isOn(TableSetting.ALLOW_EXPERIMENTAL_REPLACING_MERGE_WITH_CLEANUP)) {
            throw error(ErrorCode.SUPPORT_IS_DISABLED,
                    "CLEANUP needs the table setting allow_experimental_replacing_merge_with_cleanup = 1");
        }
        return rule(Set.of()).flatMap(KeyRule::flag).map(RowFlag::cleanup).orElse(MergeRule.KEEP_ALL);
    }

    /** The {@link #cleanup} if the table asks for it in the background, with the same three settings as in ClickHouse. */
    public MergeRule backgroundCleanup() {
        boolean isWanted = variant == MergeVariant.REPLACING
                && isOn(TableSetting.ALLOW_EXPERIMENTAL_REPLACING_MERGE_WITH_CLEANUP)
                && isOn(TableSetting.ENABLE_REPLACING_MERGE_WITH_CLEANUP_FOR_MIN_AGE_TO_FORCE_MERGE)
                && isOn(TableSetting.MIN_AGE_TO_FORCE_MERGE_ON_PARTITION_ONLY);
        return isWanted ? cleanup() : MergeRule.KEEP_ALL;
    }

    /** Refuses settings that would change the rule and, in a new table, columns whose values merges would lose. */
    public void check(Set<String> inKeys, boolean isNew) {
        List<TableSetting> unsupported = switch (variant) {
            case PLAIN, FIRST_ROW, REPLACING -> List.of();
            case SUMMING, AGGREGATING, COALESCING -> List.of(TableSetting.ALLOW_TUPLE_ELEMENT_AGGREGATION);
            case COLLAPSING, VERSIONED_COLLAPSING ->
                List.of(TableSetting.ADD_IMPLICIT_SIGN_COLUMN_CONSTRAINT_FOR_COLLAPSING_ENGINE);
        };
        for (TableSetting setting : unsupported) {
            if (isOn(setting)) {
                throw error(ErrorCode.NOT_IMPLEMENTED, "Setting " + setting.settingName() + " is not supported");
            }
        }
        if (isNew && !isPlain()) {
            checkStates(inKeys);
        }
    }

    private void checkStates(Set<String> inKeys) {
        boolean hasStates = false;
        List<String> loose = new ArrayList<>();
        for (CatalogColumn column : stored) {
            boolean isState = StateFold.of(column).isPresent();
            hasStates |= isState;
            if (isState && table.storage().orderBy() != null
                    && table.storage().orderBy().expressions().contains(Expression.Identifier.of(column.name()))) {
                throw error(ErrorCode.DATA_TYPE_CANNOT_BE_USED_IN_KEY,
                        "Column " + column.name() + " of type " + column.declaredType().text() + " cannot be in a key");
            }
            if (!isState && !inKeys.contains(column.name())
                    && column.written().defaultKind() != DdlStatement.DefaultKind.MATERIALIZED) {
                loose.add(column.name());
            }
        }
        if (variant == MergeVariant.AGGREGATING && hasStates && !loose.isEmpty()
                && !isOn(TableSetting.ALLOW_DIMENSIONS_OUTSIDE_SORTING_KEY)) {
            throw error(ErrorCode.BAD_ARGUMENTS, "Columns " + loose
                    + " are not in a key and are not aggregate states, so merges would keep"
                    + " only one of their values. Add them to ORDER BY, or set allow_dimensions_outside_sorting_key = 1");
        }
    }

    private List<String> listedColumns(Set<String> inKeys, String verb, TableSetting allowsKeys) {
        List<Expression> listed = arguments.isEmpty() ? List.of() : switch (arguments.getFirst()) {
            case Expression.TupleExpression tuple -> tuple.elements();
            case Expression.FunctionCall call when call.name().equals("tuple") -> call.arguments();
            case Expression.ArrayExpression array -> throw error(ErrorCode.UNEXPECTED_AST_STRUCTURE,
                    "Write the columns to " + verb + " in round brackets, not as " + SqlText.expression(array));
            default -> arguments;
        };
        List<String> names = listed.stream().map(this::name).toList();
        for (String name : names) {
            if (stored.stream().map(FoldingRule::outerName).noneMatch(name::equals)) {
                throw error(ErrorCode.NO_SUCH_COLUMN_IN_TABLE, "There is no stored column " + name + " to " + verb);
            }
            if (Collections.frequency(names, name) > 1) {
                throw error(ErrorCode.BAD_ARGUMENTS, "Column " + name + " is listed twice in the columns to " + verb);
            }
            if (inKeys.contains(name) && !isOn(allowsKeys)) {
                throw error(ErrorCode.BAD_ARGUMENTS,
                        "Cannot " + verb + " column " + name + ", because it is in the sorting or partition key");
            }
        }
        return names;
    }

    private Field version(int position) {
        return column(position, "version", "an integer, a float, a date or a time", type -> {
            DataType plain = TypeTraits.withoutLowCardinality(type);
            return plain.isWholeNumber() || plain instanceof NumberType || plain instanceof BoolType
                    || TimeType.isTime(plain) || plain instanceof TimeOfDayType;
        });
    }

    private String isDeleted() {
        return column(1, "is_deleted", "UInt8", type -> type == NumberType.UINT8 || type instanceof BoolType).name();
    }

    private String sign() {
        return column(0, "sign", "Int8", type -> type == NumberType.INT8).name();
    }

    private Field column(int position, String role, String expected, Predicate<DataType> fits) {
        String name = name(arguments.get(position));
        CatalogColumn column = stored.stream()
                .filter(c -> c.name().equals(name))
                .findFirst()
                .orElseThrow(() -> error(ErrorCode.NO_SUCH_COLUMN_IN_TABLE,
                        "The " + role + " column " + name + " is not a stored column"));
        if (!fits.test(column.type())) {
            throw error(ErrorCode.BAD_TYPE_OF_FIELD,
                    "The " + role + " column " + name + " must be " + expected + ", not " + column.type().text());
        }
        return new Field(name, column.type());
    }

    private String name(Expression argument) {
        if (argument instanceof Expression.Identifier column) {
            return column.joined();
        }
        throw error(ErrorCode.BAD_ARGUMENTS,
                "Engine argument " + SqlText.expression(argument) + " must be the name of a column");
    }

    private void requireArguments(int least, int most, String expected) {
        if (arguments.size() < least || arguments.size() > most) {
            throw error(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                    "The engine takes " + expected + ", but has " + arguments.size());
        }
    }

    private boolean isOn(TableSetting setting) {
        return !Set.of("0", "false")
                .contains(setting.textIn(table));
    }

    private UserException error(ErrorCode code, String message) {
        return new UserException(code, message + " (" + table.engineName() + " table " + table.name() + ")");
    }
}
