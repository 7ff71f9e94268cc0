package io.millrace.sql.execution;

import io.millrace.sql.explain.Explanation;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.type.Block;
import java.util.ArrayList;
import java.util.List;

/** Runs a query in a given context as a node would, and closes the context's allowance. */
public final class Answers {
    private Answers() {}

    /** One string per row, values separated by {@code |}. */
    public static List<String> rows(String sql, QueryContext context) {
        return rows(sql, context, new MemoryTables());
    }

    public static List<String> rows(String sql, QueryContext context, TableResolver tables) {
        return blocks(sql, context, tables).stream().flatMap(block -> text(block).stream()).toList();
    }

    /** @param sql what follows EXPLAIN */
    public static List<String> explain(String sql, QueryContext context) {
        Statement.Explain explain = (Statement.Explain) SqlParser.parse("EXPLAIN " + sql).statement();
        try (Allowance allowance = context.allowance();
                BlockStream lines = allowance.during(() -> Explanation.of(explain, context, new MemoryTables()))) {
            return text(lines.next());
        }
    }

    public static List<Block> blocks(String sql, QueryContext context) {
        return blocks(sql, context, new MemoryTables());
    }

    public static List<String> text(Block block) {
        return Blocks.text(block);
    }

    private static List<Block> blocks(String sql, QueryContext context, TableResolver tables) {
        try (Allowance allowance = context.allowance()) {
            return allowance.during(() -> {
                List<Block> blocks = new ArrayList<>();
                try (SelectResult result = SelectExecutor.execute(Blocks.query(sql), context, tables)) {
                    for (Block block = result.next(); block != null; block = result.next()) {
                        blocks.add(block);
                    }
                }
                return blocks;
            });
        }
    }
}
