package io.millrace.pipelines.mirror;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.session.QueryRequest;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.QueryService;
import io.millrace.database.session.Session;
import io.millrace.database.statement.define.DdlHook;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.table.QueryContext;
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
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/** Runs the statements of mirrors like any others, so that they are checked and audited. Any thread. */
record DefinerStatements(QueryService service, Principal author, String database) {
    /** What must hold of the catalog right before the present thread's statement. */
    private static final ScopedValue<Predicate<Catalog>> EXPECTED = ScopedValue.newInstance();

    /** Refuses a statement whose author has seen other tables than the DDL log has. */
    static final DdlHook FENCE = new DdlHook() {
        @Override
        public DdlStatement complete(DdlStatement statement, String database) {
            return statement;
        }

        @Override
        public void checkDrop(TableEntry table, Catalog catalog, QueryContext context) {
            // any table may go
        }

        @Override
        public Guard guard(DdlStatement statement, QueryContext context) {
            return new Fence(EXPECTED.isBound() ? Optional.of(EXPECTED.get()) : Optional.empty());
        }
    };

    private record Fence(Optional<Predicate<Catalog>> expected) implements DdlHook.Guard {
        @Override
        public void check(Catalog before, CatalogStep step) {
            if (expected.filter(holds -> !holds.test(before)).isPresent()) {
                throw new UserException(ErrorCode.ABORTED, "The mirror was changed by another statement meanwhile");
            }
        }

        @Override
        public boolean needsInPlace() {
            return expected.isPresent();
        }

        @Override
        public void finish() {
            // nothing is held
        }
    }

    /** @throws UserException ABORTED (236) if the statement changes a definition, and the catalog is not as expected */
    void runIf(Predicate<Catalog> expected, String sql) {
        ScopedValue.where(EXPECTED, expected).run(() -> run(sql));
    }

    void run(String sql) {
        var _ = answer(sql);
    }

    long count(String select) {
        return Cells.integer(Columns.full(answer(select).getFirst().column(0)), 0, false);
    }

    private List<Block> answer(String sql) {
        List<Block> blocks = new ArrayList<>();
        try (QueryResult result = service
                .execute(new QueryRequest(UUID.randomUUID().toString(), new Session(database), author,
                        new ByteArrayInputStream(ByteText.encode(sql)), SettingValues.DEFAULTS, Map.of()))) {
            if (result instanceof QueryResult.Rows rows) {
                for (Block block = rows.next(); block != null; block = rows.next()) {
                    blocks.add(block);
                }
            }
        }
        return blocks;
    }
}
