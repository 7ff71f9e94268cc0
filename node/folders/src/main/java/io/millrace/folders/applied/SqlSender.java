package io.millrace.folders.applied;

import io.millrace.catalog.ddl.DdlGuard;
import io.millrace.database.session.ClientLink;
import io.millrace.database.session.QueryRequest;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.QueryService;
import io.millrace.database.session.Session;
import io.millrace.database.system.TextRows;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.column.ByteText;
import io.millrace.values.type.Block;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Sends statements as one user. They take the same path as a client's, so they are checked, logged and audited. Thread-safe.
 *
 * @param database for names without one
 * @param settings of each statement
 */
public record SqlSender(QueryService service, Principal author, String database, SettingValues settings) {

    /** Returns the rows of a query whose columns are all of type String. */
    public List<List<String>> ask(String select) {
        return send(select, DdlGuard.NONE, ClientLink.NONE);
    }

    public void run(String statement) {
        var _ = ask(statement);
    }

    /**
     * Runs a statement and drops its rows.
     *
     * @param guard holds for a statement of the DDL log
     * @param notices gets those of the statement
     */
    public void run(String statement, DdlGuard guard, Consumer<String> notices) {
        List<QueryContext> started = new ArrayList<>();
        var _ = send(statement, guard, new ClientLink() {
            @Override
            public void started(QueryContext context) {
                started.add(context);
            }
        });
        started.forEach(context -> context.usage().notices().forEach(notices));
    }

    private List<List<String>> send(String statement, DdlGuard guard, ClientLink link) {
        List<List<String>> rows = new ArrayList<>();
        try (QueryResult result = service
                .execute(new QueryRequest(UUID.randomUUID().toString(), new Session(database), author,
                        new ByteArrayInputStream(ByteText.encode(statement)), settings, Map.of(), link, guard))) {
            if (result instanceof QueryResult.Rows answer) {
                for (Block block = answer.next(); block != null; block = answer.next()) {
                    rows.addAll(TextRows.of(block));
                }
            }
        }
        return rows;
    }
}
