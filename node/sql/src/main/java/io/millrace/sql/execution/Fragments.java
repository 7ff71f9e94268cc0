package io.millrace.sql.execution;

import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.Spread;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Both ends of reading a table that has a {@link Spread}. Stateless. */
public final class Fragments {
    /** What a shard answers. Used by one thread; must be closed. */
    public interface Batches extends AutoCloseable {
        /** Null at the end. */
        @Nullable
        List<Column> next();

        @Override
        void close();
    }

    private Fragments() {}

    /**
     * Runs a fragment on a shard. Its scan is open when this returns.
     *
     * @param context with the asker's principal, settings, parameters, zone, time and current database
     * @throws io.millrace.values.error.UserException what the shard cannot read; also while batches are pulled
     */
    public static Batches run(byte[] fragment, int shardNumber, QueryContext context, TableResolver resolver) {
        String text = "WITH toUInt32(" + shardNumber + ") AS _number " + ByteText.decode(fragment, 0, fragment.length);
        SelectResult rows = SelectExecutor
                .execute(((Statement.SelectStatement) SqlParser.parse(text).statement()).query(), context, resolver);
        return new Batches() {
            @Override
            public @Nullable List<Column> next() {
                Block block = rows.next();
                return block == null ? null : block.columns();
            }

            @Override
            public void close() {
                rows.close();
            }
        };
    }

    /** The rows of all shards, for {@link TableSource#scan}. */
    public static BlockStream scan(TableSource table, ScanRequest request, QueryContext context) {
        Spread spread = table.spread().orElseThrow();
        Schema schema = new Schema(request.columns().stream().map(name -> field(table.definition(), name)).toList());
        String text = schema.fields()
                .stream()
                .map(field -> "CAST(" + (field.name().equals(Spread.SHARD_NUMBER) ? "_number"
                        : SqlText.quotedIdentifier(field.name())) + ", " + SqlText.string(field.type().text()) + ")")
                .collect(Collectors.joining(", ", "SELECT ",
                        " FROM " + spread.source() + (request.isFinal() ? " FINAL" : "")));
        Spread.Answers answers = spread.open(ByteText.encode(text), Optional.of(request), context);
        return new BlockStream() {
            private int endedCount;

            @Override
            public Schema schema() {
                return schema;
            }

            @Override
            public @Nullable Block next() {
                for (; endedCount < answers.count(); endedCount++) {
                    List<Column> columns = answers.next(answers.awaitAny());
                    if (columns != null) {
                        return new Block(schema, columns, columns.getFirst().rowCount());
                    }
                }
                return null;
            }

            @Override
            public void close() {
                answers.close();
            }
        };
    }

    private static Field field(TableDefinition table, String name) {
        return table.column(name)
                .map(ColumnDefinition::type)
                .map(type -> new Field(name, type))
                .or(() -> table.virtualColumns().stream().filter(column -> column.name().equals(name)).findFirst())
                .orElseThrow();
    }
}
