package io.millrace.database.session;

import io.millrace.sql.settings.SettingValues;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;

/**
 * One statement.
 *
 * @param queryId unique among running queries
 * @param session current database and settings that SET and USE change; not shared between concurrent requests
 * @param user the authenticated user
 * @param text the statement's UTF-8 bytes, and behind an INSERT's head its data; read once, closed by the face
 * @param settings settings of this request alone; they win over the session's
 * @param parameters values for {@code {name:Type}}, as text; the session's are added where these have none
 * @param readOnly refuse everything that changes something (code 164), as a GET request does
 * @param link external tables and blocks of the client
 */
public record QueryRequest(String queryId, Session session, String user, InputStream text, SettingValues settings,
        Map<String, String> parameters, boolean readOnly, ClientLink link) {
    /** Of a client that sends only the text. */
    public QueryRequest(String queryId, Session session, String user, InputStream text, SettingValues settings,
            Map<String, String> parameters, boolean readOnly) {
        this(queryId, session, user, text, settings, parameters, readOnly, ClientLink.NONE);
    }

    public QueryRequest {
        Map<String, String> all = new HashMap<>(session.parameters());
        all.putAll(parameters);
        parameters = Map.copyOf(all);
    }
}
