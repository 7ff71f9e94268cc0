package io.millrace.database.session;

import io.millrace.catalog.ddl.DdlGuard;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.TableSource;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;

/**
 * One statement.
 *
 * @param queryId unique among running queries
 * @param session current database and settings that SET and USE change; not shared between concurrent requests
 * @param principal who sends it; read-only if the request is, as a GET request
 * @param text the statement's UTF-8 bytes, and behind an INSERT's head its data; read once, closed by the caller
 * @param settings settings of this request alone; they win over the session's
 * @param parameters values for {@code {name:Type}}, as text; the session's are added where these have none
 * @param link external tables and blocks of the client
 * @param guard a further condition on the catalog under which the statement may enter the DDL log; only the node's own senders have one
 */
public record QueryRequest(String queryId, Session session, Principal principal, InputStream text,
        SettingValues settings,
        Map<String, String> parameters, ClientLink link, DdlGuard guard) {
    public QueryRequest(String queryId, Session session, Principal principal, InputStream text, SettingValues settings,
            Map<String, String> parameters, ClientLink link) {
        this(queryId, session, principal, text, settings, parameters, link, DdlGuard.NONE);
    }

    /** Of a client that sends only the text. */
    public QueryRequest(String queryId, Session session, Principal principal, InputStream text, SettingValues settings,
            Map<String, String> parameters) {
        this(queryId, session, principal, text, settings, parameters, ClientLink.NONE);
    }

    public QueryRequest {
        Map<String, String> all = new HashMap<>(session.parameters());
        all.putAll(parameters);
        parameters = Map.copyOf(all);
    }

    /** The tables that it sees without a database, by name: the session's, and its own external ones. */
    public Map<String, TableSource> temporaryTables() {
        Map<String, TableSource> visible = new HashMap<>(session.tables());
        link.externalTables().forEach(table -> visible.put(table.definition().name(), table));
        return visible;
    }
}
