package io.millrace.database.table.deduplication;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.definition.AliasColumns;
import io.millrace.database.table.definition.ExpressionTraits;
import io.millrace.ingest.block.RunOrder;
import io.millrace.ingest.block.VirtualColumn;
import io.millrace.ingest.settings.DeduplicationSettings;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.part.ByteWriter;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.ShortColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.state.StateType;
import io.millrace.values.type.tuple.TupleType;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Evaluates the expression of {@code kafka_deduplicate_by}, and encodes the key of each row as bytes. The bytes are stored on disk and
 * compared with the keys of later rows, so their encoding must not change. Immutable and thread-safe.
 */
public final class KeyExpression {
    private final CompiledExpressions elements;
    private final String identity;
    /**
     * The names of the virtual columns that flag a row as a broken message or a tombstone. Such a row has only defaults, so it gets no key.
     */
    private final List<String> marks;

    /**
     * Compiles the key expression, as the user wrote it, over the Kafka table's columns and virtual columns.
     *
     * @throws UserException if the expression is invalid, constant, not deterministic, or of a type that cannot be a key
     */
    public KeyExpression(String written, TableEntry table, Schema columns, List<Field> virtuals,
            Supplier<QueryContext> contexts) {
        for (String name : MessageRuns.COLUMNS) {
            if (columns.indexOf(name) >= 0) {
                throw new UserException(ErrorCode.ILLEGAL_COLUMN,
                        DeduplicationSettings.KEY + " needs the virtual column " + name
                                + ". Rename the column that hides it");
            }
        }
        List<Field> visible = virtuals.stream().filter(field -> columns.indexOf(field.name()) < 0).toList();
        try {
            Expression key = new AliasColumns(table).expand(SqlParser.parseExpression(written), "The key");
            ExpressionTraits.findNondeterministic(key).ifPresent(call -> {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "The key must be deterministic, but has " + SqlText.format(call));
            });
            this.elements = CompiledExpressions.compile(List.of(key),
                    new Schema(Stream.concat(columns.fields().stream(), visible.stream()).toList()),
                    () -> contexts.get().forStoredKeys());
            if (elements.requiredColumns().isEmpty()) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "The key is a constant, so only one row would pass");
            }
            this.identity = SqlText.format(key) + " " + typesOf(elements.fields().getFirst().type()).toList();
        } catch (UserException e) {
            throw e.withDetail(": in " + DeduplicationSettings.KEY + " = " + SqlText.string(written));
        }
        this.marks = visible.stream()
                .map(Field::name)
                .filter(name -> name.equals(VirtualColumn.ERROR.columnName())
                        || name.equals(VirtualColumn.TOMBSTONE.columnName()))
                .toList();
    }

    private static Stream<String> typesOf(DataType key) {
        DataType type = TypeTraits.plain(key);
        if (type instanceof TupleType) {
            return type.innerTypes().stream().flatMap(KeyExpression::typesOf);
        }
        if (!type.innerTypes().isEmpty() || SchemalessType.isIn(type) || StateType.isIn(type)) {
            throw new UserException(ErrorCode.DATA_TYPE_CANNOT_BE_USED_IN_KEY,
                    "A key cannot be of type " + type.text() + ". Convert it, for example with toString");
        }
        return Stream.of(type.text());
    }

    /**
     * Returns the text of the expression together with its types. Stored keys may be compared only if they were computed under the same
     * identity, because equal bytes from different expressions need not mean the same key.
     */
    String identity() {
        return identity;
    }

    Set<String> requiredColumns() {
        return Stream.of(elements.requiredColumns(), marks, MessageRuns.COLUMNS)
                .flatMap(Collection::stream)
                .collect(Collectors.toSet());
    }

    /**
     * Returns the encoded key of each row. A row that has no key gets an empty string, and is never dropped as a duplicate.
     *
     * @throws UserException if the expression fails on a row
     */
    StringColumn apply(Block rows) {
        BitSet marked = marked(rows);
        StringColumn keys = encode(RunOrder.without(marked, rows));
        if (marked.isEmpty()) {
            return keys;
        }
        StringColumnBuilder all = new StringColumnBuilder(rows.rowCount());
        for (int row = 0, next = 0; row < rows.rowCount(); row++) {
            if (marked.get(row)) {
                all.appendDefault();
            } else {
                all.appendFrom(keys, next++);
            }
        }
        return all.build();
    }

    private BitSet marked(Block rows) {
        BitSet marked = new BitSet();
        for (String name : marks) {
            Column mark = ColumnShapes.flat(rows.column(name));
            for (int row = 0; row < rows.rowCount(); row++) {
                if (mark instanceof StringColumn error ? error.lengthAt(row) > 0
                        : Cells.integer(mark, row, false) != 0) {
                    marked.set(row);
                }
            }
        }
        return marked;
    }

    private StringColumn encode(Block rows) {
        StringColumnBuilder keys = new StringColumnBuilder(rows.rowCount());
        if (rows.rowCount() == 0) {
            return keys.build();
        }
        Column values = ColumnShapes.withoutDictionary(ColumnShapes.flat(elements.apply(rows).getFirst()));
        if (values instanceof StringColumn strings) {
            return strings;
        }
        ByteWriter key = new ByteWriter(64);
        for (int row = 0; row < rows.rowCount(); row++) {
            key.reset();
            boolean isWhole = write(values, row, false, key);
            keys.append(key.bytes(), 0, isWhole ? key.length() : 0);
        }
        return keys.build();
    }

    /**
     * Appends the bytes of one value to the key. Returns false if the value, or an element of it, is NULL or empty, in which case the row
     * has no key. A value of fixed bytes counts as empty if all bytes are zero, as in a missing UUID.
     */
    private static boolean write(Column column, int row, boolean isElement, ByteWriter out) {
        switch (column) {
            case NullableColumn c -> {
                return !c.isNull(row) && write(c.values(), row, isElement, out);
            }
            case ConstColumn c -> {
                return write(c.single(), 0, isElement, out);
            }
            case TupleColumn c -> {
                return c.elements().stream().allMatch(element -> write(element, row, true, out));
            }
            case StringColumn c -> {
                if (isElement) {
                    out.i32(c.lengthAt(row));
                }
                out.raw(c.bytes(), c.startAt(row), c.lengthAt(row));
                return c.lengthAt(row) > 0;
            }
            case FixedBytesColumn c -> {
                out.raw(c.bytes(), c.startAt(row), c.width());
                return !isZero(c.bytes(), c.startAt(row), c.width());
            }
            case FloatColumn _,DoubleColumn _ -> out.i64(Double.doubleToLongBits(Cells.floating(column, row)));
            case ByteColumn _,ShortColumn _,IntColumn _,LongColumn _ -> out.i64(Cells.integer(column, row, true));
            case ArrayColumn _,DictionaryColumn _ -> throw new IllegalStateException("not a key: " + column.getClass());
        }
        return true;
    }

    private static boolean isZero(byte[] bytes, int from, int length) {
        for (int at = from; at < from + length; at++) {
            if (bytes[at] != 0) {
                return false;
            }
        }
        return true;
    }
}
