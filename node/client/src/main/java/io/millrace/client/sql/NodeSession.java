package io.millrace.client.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.client.login.PasswordSource;
import io.millrace.sql.syntax.SqlText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The session of a {@link NodeCommand}. It logs in at the first statement, so a wrong command line asks for no password. Results are
 * held in memory, a JSON object for each row. Owned by one thread.
 */
public final class NodeSession implements AutoCloseable {
    private final SqlOptions options;
    private final List<String> connectionWords;
    private @Nullable SqlConnection connection;
    private boolean isInDatabase;

    NodeSession(SqlOptions options, List<String> connectionWords) {
        this.options = options;
        this.connectionWords = connectionWords;
    }

    /**
     * Returns a session with a node on this machine that has no passwords. Neither the environment nor a configuration file can lead it
     * elsewhere.
     */
    public static NodeSession local(int port) {
        List<String> words = List.of("--port", Integer.toString(port), "--password=");
        return new NodeSession(SqlOptions.of(SqlArguments.read(words), List.of(), Map.of()), List.of());
    }

    /** The options that lead another command to this node, without secrets. */
    public List<String> connectionWords() {
        return connectionWords;
    }

    /** The node's HTTP interface, as in {@code http://127.0.0.1:8123}. */
    public String url() {
        return SqlConnection.urlOf(options);
    }

    /** Runs a statement that has no FORMAT clause. */
    public List<JsonNode> rows(String statement) throws ClientFailure, InterruptedException {
        return rows(StatementBody.of(statement), UUID.randomUUID().toString());
    }

    /**
     * Runs a statement that has a table of its own.
     *
     * @param structure the table's columns, as in {@code a String, b UInt8}
     * @param rows in the format JSONCompactEachRow
     */
    public List<JsonNode> rowsWith(String statement, String table, String structure, byte[] rows)
            throws ClientFailure, InterruptedException {
        return rows(
                ExternalFile.formOf(Map.of(new ExternalFile("", table, "JSONCompactEachRow", structure), rows))
                        .apply(statement),
                UUID.randomUUID().toString());
    }

    /** Runs a statement, and returns its answer in a format. */
    public String text(String statement, String format) throws ClientFailure, InterruptedException {
        ByteArrayOutputStream answer = new ByteArrayOutputStream();
        connection().execute(StatementBody.of(statement), UUID.randomUUID().toString(), format, answer);
        return answer.toString(StandardCharsets.UTF_8);
    }

    /** Returns the value of {@code --database}. The session then begins in the user's usual database, since that one may not exist yet. */
    public Optional<String> takeDatabase() {
        isInDatabase = true;
        return Optional.ofNullable(options.database());
    }

    /**
     * Runs an INSERT with its data.
     *
     * @param data called again if the statement has to be sent again
     * @param settings of this statement alone
     */
    public List<JsonNode> send(String insert, Supplier<InputStream> data, Map<String, String> settings, String queryId)
            throws ClientFailure, InterruptedException {
        return rows(new StatementBody(() -> StatementBody.of(insert, data.get()).bytes().get(), settings, Map.of()),
                queryId);
    }

    /**
     * A short query outside the session, which any thread may run once the session has begun. Values must have no tab or line break.
     */
    public List<List<String>> lookUp(String query) throws ClientFailure, InterruptedException {
        return connection().rows(query);
    }

    /** A query outside the session, which fails if its answer does not begin in time. */
    public List<JsonNode> rowsWithin(String query, Duration timeout) throws ClientFailure, InterruptedException {
        return parse(withoutSession().json(query, timeout));
    }

    public ReadyAnswer readiness() throws ClientFailure, InterruptedException {
        return withoutSession().readiness();
    }

    /** The notices that the node has sent since the last call. */
    public List<String> takeNotices() {
        return connection == null ? List.of() : connection.takeNotices();
    }

    private List<JsonNode> rows(StatementBody body, String queryId) throws ClientFailure, InterruptedException {
        ByteArrayOutputStream answer = new ByteArrayOutputStream();
        connection().execute(body, queryId, "JSONEachRow", answer);
        // Made a String first, because a value may hold bytes that are no UTF-8.
        return parse(answer.toString(StandardCharsets.UTF_8));
    }

    private static List<JsonNode> parse(String answer) throws ClientFailure {
        try (MappingIterator<JsonNode> rows = new ObjectMapper().readerFor(JsonNode.class)
                .readValues(answer)) {
            return rows.readAll();
        } catch (IOException e) {
            throw new ClientFailure("The answer is not JSON. Is that port the http_port of a Millrace node?", e);
        }
    }

    private SqlConnection connection() throws ClientFailure, InterruptedException {
        SqlConnection open = withoutSession();
        if (!isInDatabase && options.database() != null) {
            open.execute(StatementBody.of("USE " + SqlText.quotedIdentifier(options.database())),
                    UUID.randomUUID().toString(), "TabSeparated", OutputStream.nullOutputStream());
            isInDatabase = true;
        }
        return open;
    }

    /** Sends nothing, so it cannot fail for the login or the database. */
    private SqlConnection withoutSession() throws ClientFailure {
        if (connection == null) {
            connection = new SqlConnection(options,
                    options.password().read(options.user(), System.getenv(), PasswordSource.terminal()));
        }
        return connection;
    }

    @Override
    public void close() {
        if (connection != null) {
            connection.close();
        }
    }
}
