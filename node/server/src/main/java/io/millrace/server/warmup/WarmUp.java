package io.millrace.server.warmup;

import io.millrace.database.resource.QueryResources;
import io.millrace.database.system.TextRows;
import io.millrace.sql.access.Principal;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.execution.SelectResult;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Runs the {@link UsualQueries} over generated rows, within the memory of the node's statements. It leaves no trace but compiled code. */
record WarmUp(QueryResources resources, TableResolver tables) {
    /** More than two ranges of a GROUP BY, so that it goes the way of large ones. */
    private static final int ROWS = 140_000;
    private static final int ROUNDS = 3;

    /**
     * Returns how many queries it has run.
     *
     * @throws io.millrace.values.error.UserException MEMORY_LIMIT_EXCEEDED (241)
     */
    int run(BooleanSupplier isStopping) {
        List<Block> blocks = new ArrayList<>();
        query(UsualQueries.rows(ROWS), Map.of(), blocks::add);
        try (Allowance memory = resources.newAllowance(SettingValues.DEFAULTS)) {
            // The blocks, their copy in one, and the part.
            memory.hold(3 * blocks.stream().mapToLong(Block::sizeBytes).sum());
            Map<String, TableSource> sample = Map.of(SampleTable.NAME, new SampleTable(joined(blocks)));
            blocks.clear();
            List<String> queries = UsualQueries.over(SampleTable.NAME);
            int count = 0;
            for (; count < ROUNDS * queries.size() && !isStopping.getAsBoolean(); count++) {
                query(queries.get(count % queries.size()), sample, _ -> {});
            }
            return count;
        }
    }

    private void query(String sql, Map<String, TableSource> temporary, Consumer<Block> each) {
        QueryContext context = resources.newContext(Principal.NODE, SettingValues.DEFAULTS)
                .temporaryTables(temporary)
                .build();
        try (Allowance _ = context.allowance();
                SelectResult result = SelectExecutor.execute(TextRows.parse(sql), context, tables)) {
            for (Block block = result.next(); block != null; block = result.next()) {
                each.accept(block);
            }
        }
    }

    private static Block joined(List<Block> blocks) {
        Schema schema = blocks.getFirst().schema();
        List<Column> columns = IntStream.range(0, schema.fields().size())
                .mapToObj(c -> Columns.concat(schema.field(c).type(),
                        blocks.stream().map(block -> block.column(c)).toList()))
                .toList();
        return new Block(schema, columns, blocks.stream().mapToInt(Block::rowCount).sum());
    }
}
