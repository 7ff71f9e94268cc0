package io.millrace.pipelines.source;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.values.error.UserException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.mysqlclient.MySQLConnectOptions;
import io.vertx.mysqlclient.MySQLConnection;
import io.vertx.mysqlclient.MySQLException;
import io.vertx.mysqlclient.SslMode;
import io.vertx.sqlclient.Row;
import io.vertx.sqlclient.RowSet;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collector;
import java.util.stream.IntStream;

/**
 * Reads MySQL 8 or later, through the client of Vert.x, because the JDBC drivers are under the GPL or the LGPL. The connection has an event loop of its
 * own, on which a {@link RowTaker} is called while the caller waits.
 */
public final class MySqlConnection implements SourceConnection {

    /** The codes for a table and a column that the user may not read. */
    private static final Set<Integer> DENIALS = Set.of(1142, 1143);
    private static final int SYNTAX_ERROR = 1064;

    private final SourceAddress address;
    private final Vertx vertx;
    private final MySQLConnection connection;

    MySqlConnection(SourceAddress address) {
        this.address = address;
        this.vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1)
                .setWorkerPoolSize(1)
                .setInternalBlockingPoolSize(1)
                .setUseDaemonThread(true)
                .setFileSystemOptions(
                        new FileSystemOptions().setClassPathResolvingEnabled(false).setFileCachingEnabled(false)));
        try {
            this.connection = await(MySQLConnection.connect(vertx, options(address)), CONNECT_TIMEOUT.multipliedBy(2));
            var _ = ask(
                    "SET SESSION transaction_read_only = ON, transaction_isolation = 'READ-COMMITTED', autocommit = 1, time_zone = '+00:00', sql_mode = '',"
                            + " max_execution_time = " + STATEMENT_TIMEOUT.toMillis() + ", lock_wait_timeout = "
                            + LOCK_TIMEOUT.toSeconds());
        } catch (UserException e) {
            close();
            throw e;
        }
    }

    private static MySQLConnectOptions options(SourceAddress address) {
        boolean verifies = address.sslMode() == SourceAddress.SslMode.VERIFY_FULL;
        MySQLConnectOptions options = new MySQLConnectOptions().setHost(address.host().replaceAll("[\\[\\]]", ""))
                .setPort(address.port())
                .setDatabase("")
                .setUser(address.user())
                .setPassword(address.password())
                .setCharset("utf8mb4")
                .setSslMode(switch (address.sslMode()) {
                    case DISABLE -> SslMode.DISABLED;
                    case PREFER -> SslMode.PREFERRED;
                    case REQUIRE, VERIFY_FULL -> SslMode.REQUIRED;
                });
        options.setSslOptions(new ClientSSLOptions().setTrustAll(!verifies)
                .setHostnameVerificationAlgorithm(verifies ? "HTTPS" : ""));
        return options;
    }

    private <T> T await(Future<T> future, Duration timeout) {
        try {
            return future.toCompletionStage().toCompletableFuture().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw address.failure(Objects.requireNonNullElse(e.getCause(), e));
        } catch (TimeoutException _) {
            throw address.failure(new TimeoutException("it has not answered within " + timeout.toSeconds() + " s"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RetriableException("the node is stopping", e);
        }
    }

    /** Returns the rows of a query as texts. NULL is an empty one. */
    List<List<String>> ask(String sql) {
        return texts(connection.query(sql).execute());
    }

    private List<List<String>> texts(Future<RowSet<Row>> answer) {
        return await(answer, STATEMENT_TIMEOUT.plus(CONNECT_TIMEOUT)).stream()
                .map(row -> IntStream.range(0, row.size())
                        .mapToObj(i -> Objects.toString(row.getValue(i), ""))
                        .toList())
                .toList();
    }

    static String text(String value) {
        return text(value.getBytes(StandardCharsets.UTF_8));
    }

    private static String text(byte[] value) {
        return "_utf8mb4 X'" + HexFormat.of().formatHex(value) + "'";
    }

    @Override
    public List<String> tableNames() {
        return new MySqlCatalog(this).tableNames();
    }

    @Override
    public Optional<SourceTable> table(String name) {
        return new MySqlCatalog(this).table(name);
    }

    @Override
    public List<String> serverNotes() {
        return new MySqlCatalog(this).serverNotes();
    }

    @Override
    public LogPlace place() {
        // The statement has had another name before MySQL 8.2.
        List<List<String>> status = texts(connection.query("SHOW BINARY LOG STATUS")
                .execute()
                .recover(e -> e instanceof MySQLException refusal && refusal.getErrorCode() == SYNTAX_ERROR
                        ? connection.query("SHOW MASTER STATUS").execute()
                        : Future.failedFuture(e)));
        if (status.isEmpty()) {
            throw address.failure(new IllegalStateException("it has no binary log"));
        }
        return new LogPlace(status.getFirst().get(0), Long.parseLong(status.getFirst().get(1)),
                Long.parseLong(ask("SELECT CAST(UNIX_TIMESTAMP(NOW(3)) * 1000 AS SIGNED)").getFirst().getFirst()));
    }

    /** Whether the user may read all columns of a table. */
    boolean mayRead(String quotedTable) {
        return await(connection.query("SELECT * FROM " + quotedTable + " LIMIT 0")
                .execute()
                .map(true)
                .recover(e -> e instanceof MySQLException refusal && DENIALS.contains(refusal.getErrorCode())
                        ? Future.succeededFuture(false)
                        : Future.failedFuture(e)),
                STATEMENT_TIMEOUT);
    }

    @Override
    public void read(String select, List<SourceField> columns, RowTaker taker) {
        Collector<Row, AtomicBoolean, AtomicBoolean> passing = Collector.of(() -> new AtomicBoolean(true),
                (isWanted, row) -> {
                    if (isWanted.get()) {
                        for (int column = 0; column < columns.size(); column++) {
                            Buffer value = row.getBuffer(column);
                            if (value == null) {
                                taker.putNull(column);
                            } else {
                                taker.putBytes(column, value.getBytes(), 0, value.length());
                            }
                        }
                        isWanted.set(taker.endRow());
                    }
                }, (first, _) -> first);
        var _ = await(connection.query(select).collecting(passing).execute(), STATEMENT_TIMEOUT.plus(CONNECT_TIMEOUT));
    }

    /** A number is not quoted, since MySQL would compare a text with it as two floats. */
    @Override
    public String literal(SourceField column, byte[] text) {
        return switch (column.read().encoding().kind()) {
            case BYTES -> "X'" + HexFormat.of().formatHex(text) + "'";
            case BOOLEAN, INT8, INT16, INT32, INT64, DECIMAL -> {
                String number = new String(text, StandardCharsets.UTF_8);
                yield number.matches("true|false|-?\\d+(\\.\\d+)?") ? number : text(text);
            }
            case FLOAT32, FLOAT64, UUID, ARRAY, TEXT, VARIABLE_DECIMAL, DATE, TIMESTAMP, TIME, DURATION -> text(text);
        };
    }

    /** Closing the event loop closes the connection. */
    @Override
    public void close() {
        var _ = vertx.close();
    }
}
