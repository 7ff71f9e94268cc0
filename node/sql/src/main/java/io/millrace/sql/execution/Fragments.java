package io.millrace.sql.execution;

import io.millrace.sql.analysis.QueryPlanner;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.fragment.FragmentReader;
import io.millrace.sql.fragment.ShardBatch;
import io.millrace.sql.operator.Operator;
import io.millrace.sql.operator.Run;
import io.millrace.sql.plan.ExchangeNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.sql.table.TableSpread;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Both ends of reading a table that has a {@link TableSpread}. Stateless. */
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
     * @param context with the initiator's principal, settings, parameters, zone, time and current database
     * @throws io.millrace.values.error.UserException what the shard cannot read; also while batches are pulled
     */
    public static Batches run(byte[] fragment, int shardNumber, QueryContext context, TableResolver resolver) {
        return context.allowance().during(() -> {
            Analyzer analyzer = QueryPlanner.analyzer(context, resolver);
            FragmentReader.Fragment read = FragmentReader.read(fragment, context,
                    new ShardBinding(analyzer, shardNumber));
            if (read.countsRowsBeforeLimit()) {
                context.showRowsBeforeLimit();
            }
            Run run = new Run(context);
            return new Running(Operator.open(analyzer.optimize(read.plan()).plan(), run), run);
        });
    }

    private static final class Running implements Batches {
        private final Operator operator;
        private final Run run;
        private final Deque<List<Column>> unsent = new ArrayDeque<>();

        Running(Operator operator, Run run) {
            this.operator = operator;
            this.run = run;
        }

        @Override
        public @Nullable List<Column> next() {
            return run.context().allowance().during(() -> {
                Batch batch = unsent.isEmpty() ? operator.next() : null;
                if (batch != null) {
                    unsent.addAll(new ShardBatch(batch, Math.max(0, run.rowsBeforeLimit())).toMessages());
                }
                return unsent.pollFirst();
            });
        }

        @Override
        public void close() {
            operator.close();
        }
    }

    /** The rows of all shards, for {@link TableSource#scan}. */
    public static BlockStream scan(TableSource table, ScanRequest request, QueryContext context) {
        Schema schema = new Schema(request.columns().stream().map(name -> field(table.definition(), name)).toList());
        Layout layout = Layout.of(schema);
        // The filter is over the slots of another plan.
        ScanRequest plain = new ScanRequest(request.columns(), request.predicate(), request.limitHint(),
                request.isFinal(), Optional.empty());
        Operator rows = Operator.open(new ExchangeNode(table, new ScanNode(table, plain, layout)), new Run(context));
        Supplier<@Nullable Block> blocks = () -> {
            Batch batch = rows.next();
            return batch == null ? null
                    : new Block(schema, batch.columns().stream().map(Columns::full).toList(), batch.rowCount());
        };
        return BlockStream.of(schema, blocks, rows::close);
    }

    private static Field field(TableDefinition table, String name) {
        return table.column(name)
                .map(ColumnDefinition::type)
                .map(type -> new Field(name, type))
                .or(() -> table.virtualColumns().stream().filter(column -> column.name().equals(name)).findFirst())
                .orElseThrow();
    }
}
