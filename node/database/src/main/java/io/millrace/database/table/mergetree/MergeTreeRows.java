package io.millrace.database.table.mergetree;

import io.millrace.coordination.log.SourceRange;
import io.millrace.database.table.mergetree.variant.InsertMerge;
import io.millrace.database.table.mergetree.variant.KeyRule;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.PartitionIds;
import io.millrace.storage.table.RowPartitions;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.state.StateType;
import io.millrace.values.type.tuple.TupleType;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Computes key and table partitions of rows for one MergeTree table. Immutable; any thread. */
public final class MergeTreeRows {
    private final MergeTreeDefinition meaning;
    private final CompiledExpressions sorting;
    private final CompiledExpressions partition;
    private final Optional<KeyRule> rule;

    /** @throws UserException when a key expression is wrong for the table's columns */
    public MergeTreeRows(MergeTreeDefinition meaning, Supplier<QueryContext> contexts) {
        this.meaning = meaning;
        Schema schema = meaning.layout().schema();
        Supplier<QueryContext> ofKeys = () -> contexts.get().forStoredKeys();
        this.sorting = CompiledExpressions.compile(meaning.sortingKey(), schema, ofKeys);
        this.partition = CompiledExpressions.compile(meaning.partitionKey(), schema, ofKeys);
        for (Field key : sorting.fields()) {
            if ((key.type().isNullable()
                    || hasTuple(key.type()) && TypeTraits.contains(key.type(), DataType::isNullable))
                    && !meaning.allowsNullableKey()) {
                throw new UserException(ErrorCode.ILLEGAL_COLUMN,
                        "Sorting key contains nullable columns, but merge tree setting"
                                + " `allow_nullable_key` is disabled: " + key.name());
            }
        }
        types(partition.fields()).stream().filter(MergeTreeRows::hasTuple).forEach(PartitionIds::checkType);
        meaning.samplingKey().ifPresent(key -> checkSamplingKey(key, meaning.primaryKey(), sorting.fields()));
        sorting.fields().forEach(MergeTreeRows::requireOrder);
        partition.fields().forEach(MergeTreeRows::requireOrder);
        this.rule = meaning.variant().rule(keyColumns());
    }

    /** What becomes of rows with equal keys; empty if the table keeps them all. */
    public Optional<KeyRule> rule() {
        return rule;
    }

    /** The rows after the table's rule. */
    public InsertRows merged(InsertRows rows) {
        return rule.isEmpty() ? rows : InsertMerge.apply(rule.get(), rows);
    }

    /** @throws UserException if the partition key has a type with which no row could be inserted */
    public void checkPartitionTypes() {
        for (Field key : partition.fields()) {
            if (NumberRules.isFloating(key.type())) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "Floating point partition key is not supported: "
                        + key.name() + ". Convert it to an integer");
            }
            PartitionIds.checkType(key.type());
        }
    }

    /** @throws UserException what the keys or the sign would throw for every row that has these values */
    public void checkConstants(Block known) {
        checkPartitionTypes();
        var _ = sorting.constants(known);
        var _ = partition.constants(known);
        rule.flatMap(KeyRule::flag)
                .filter(flag -> known.schema().indexOf(flag.column()) >= 0)
                .ifPresent(flag -> flag.check(known));
    }

    /** The columns that the sorting key or the partition key reads. */
    public Set<String> keyColumns() {
        Set<String> names = new HashSet<>(sortingColumns());
        names.addAll(partition.requiredColumns());
        return names;
    }

    List<DataType> sortingTypes() {
        return types(sorting.fields());
    }

    Set<String> sortingColumns() {
        return sorting.requiredColumns();
    }

    /** Whether rows with one sorting key are always in one table partition. */
    boolean isPartitionGivenByKey() {
        return meaning.sortingKey().containsAll(meaning.partitionKey())
                || partition.requiredColumns()
                        .stream()
                        .allMatch(name -> meaning.sortingKey().contains(Expression.Identifier.of(name)));
    }

    private static void checkSamplingKey(Expression key, List<Expression> primaryKey, List<Field> sorted) {
        if (!primaryKey.contains(key)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "SAMPLE BY " + SqlText.format(key) + " must be in the primary key");
        }
        DataType type = sorted.get(primaryKey.indexOf(key)).type();
        if (!NumberRules.isInteger(type) || TypeTraits.isSigned(type)) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_COLUMN_FOR_FILTER,
                    "SAMPLE BY " + SqlText.format(key) + " must be an unsigned integer, not " + type.text());
        }
    }

    private static void requireOrder(Field key) {
        SchemalessType.refuseIn(key.type(), "the key " + key.name(), ErrorCode.DATA_TYPE_CANNOT_BE_USED_IN_KEY);
        if (StateType.isIn(key.type())) {
            throw new UserException(ErrorCode.DATA_TYPE_CANNOT_BE_USED_IN_KEY, "Column " + key.name() + " of type "
                    + key.type().text() + " cannot be in a key: aggregate states have no order");
        }
    }

    /** Only such keys are checked at every depth: stored tables may have other keys that would fail, and they must still open. */
    private static boolean hasTuple(DataType type) {
        return TypeTraits.contains(type, TupleType.class::isInstance);
    }

    /** @param maxPartitions table partitions that one block may touch; 0 is no limit */
    public InsertRows of(Block stored, List<SourceRange> ranges, long maxPartitions) {
        SortKey key = sortKey(stored);
        List<Field> parts = partition.fields();
        RowPartitions partitions = parts.isEmpty()
                ? RowPartitions.single(PartitionIds.ALL)
                : PartitionIds.assign(types(parts), partition.applyOrConstant(stored), stored.rowCount());
        if (maxPartitions > 0 && partitions.ids().size() > maxPartitions) {
            throw new UserException(ErrorCode.TOO_MANY_PARTS, "Too many partitions for single INSERT block (more than "
                    + maxPartitions + "): " + partitions.ids().size() + ". The limit is the setting"
                    + " 'max_partitions_per_insert_block'; a large number of partitions is a common misconception");
        }
        return new InsertRows(stored, partitions, key, ranges, meaning.layout());
    }

    public SortKey sortKey(Block stored) {
        List<Field> keys = sorting.fields();
        return keys.isEmpty() ? SortKey.NONE
                : new SortKey(meaning.layout().sortingKey(), types(keys), sorting.apply(stored), meaning.descending());
    }

    private static List<DataType> types(List<Field> fields) {
        return fields.stream().map(Field::type).toList();
    }
}
