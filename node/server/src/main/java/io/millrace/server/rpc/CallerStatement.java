package io.millrace.server.rpc;

import io.grpc.Context;
import io.millrace.database.session.ClientLink;
import io.millrace.database.session.QueryRequest;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.QueryService;
import io.millrace.database.session.Session;
import io.millrace.server.login.Verdict;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs one statement with a short answer as the user of the present call. It is killed if the caller goes. Owned by the call's thread. */
final class CallerStatement implements ClientLink {
    private final QueryService queries;
    private volatile @Nullable QueryContext running;
    private Supplier<List<String>> notices = List::of;

    CallerStatement(QueryService queries) {
        this.queries = queries;
    }

    /** One row of the answer. */
    record Row(Block block, int index) {
        String text(String name) {
            return ((StringColumn) column(name)).stringAt(index);
        }

        long number(String name) {
            return column(name) instanceof ByteColumn flags ? flags.valueAt(index)
                    : ((LongColumn) column(name)).valueAt(index);
        }

        private Column column(String name) {
            return Columns.full(block.columns().get(block.schema().indexOf(name)));
        }
    }

    List<Row> run(String statement) {
        Verdict.Known caller = CallRights.user();
        Session session = new Session(caller.database());
        session.client(CallRights.client());

        Context.CancellationListener kill = _ -> Optional.ofNullable(running).ifPresent(QueryContext::cancel);
        Context.current().addListener(kill, Runnable::run);
        try (QueryResult result = queries
                .execute(new QueryRequest(UUID.randomUUID().toString(), session, caller.principal(true),
                        new ByteArrayInputStream(statement.getBytes(StandardCharsets.UTF_8)), SettingValues.DEFAULTS,
                        Map.of(), this))) {
            List<Row> rows = new ArrayList<>();
            if (result instanceof QueryResult.Rows blocks) {
                for (Block block = blocks.next(); block != null; block = blocks.next()) {
                    for (int i = 0; i < block.rowCount(); i++) {
                        rows.add(new Row(block, i));
                    }
                }
            }
            return rows;
        } finally {
            Context.current().removeListener(kill);
        }
    }

    List<String> notices() {
        return notices.get();
    }

    @Override
    public void started(QueryContext context) {
        running = context;
        notices = context.usage()::notices;
    }

    @Override
    public void goesOnAlone() {
        running = null;
    }
}
