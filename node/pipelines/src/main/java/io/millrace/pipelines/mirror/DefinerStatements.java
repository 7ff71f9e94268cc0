package io.millrace.pipelines.mirror;

import io.millrace.catalog.ddl.DdlGuard;
import io.millrace.catalog.definition.Catalog;
import io.millrace.database.session.ClientLink;
import io.millrace.database.session.QueryRequest;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.QueryService;
import io.millrace.database.session.Session;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.SettingValues;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.Cells;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Runs the SQL statements that create and maintain mirrors, which are copies of source tables, as the user {@code author}. They take the
 * same path as a client's statements, so their rights are checked and they are audited. Thread-safe.
 */
record DefinerStatements(QueryService service, Principal author, String database) {
    /**
     * Runs a statement under a condition on the catalog of table definitions. A DDL statement takes effect only if the catalog fulfils the
     * condition at that very moment, with no other DDL of the cluster in between. Other statements, such as an INSERT, run in any case.
     *
     * @throws UserException ABORTED (236) if the catalog does not fulfil the condition
     */
    void runIf(Predicate<Catalog> condition, String sql) {
        var _ = execute(sql, new DdlGuard((before, _) -> {
            if (!condition.test(before)) {
                throw new UserException(ErrorCode.ABORTED, "The mirror was changed by another statement meanwhile");
            }
        }, _ -> true));
    }

    void run(String sql) {
        var _ = execute(sql, DdlGuard.NONE);
    }

    long count(String select) {
        return Cells.integer(Columns.full(execute(select, DdlGuard.NONE).getFirst().column(0)), 0, false);
    }

    private List<Block> execute(String sql, DdlGuard guard) {
        List<Block> blocks = new ArrayList<>();
        try (QueryResult result = service
                .execute(new QueryRequest(UUID.randomUUID().toString(), new Session(database), author,
                        new ByteArrayInputStream(ByteText.encode(sql)), SettingValues.DEFAULTS, Map.of(),
                        ClientLink.NONE, guard))) {
            if (result instanceof QueryResult.Rows rows) {
                for (Block block = rows.next(); block != null; block = rows.next()) {
                    blocks.add(block);
                }
            }
        }
        return blocks;
    }
}
