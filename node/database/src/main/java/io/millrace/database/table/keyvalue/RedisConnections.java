package io.millrace.database.table.keyvalue;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import redis.clients.jedis.ClientSetInfoConfig;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisException;

/** The connections of one Redis table. Each is opened when a command needs it. Any thread. */
final class RedisConnections implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RedisConnections.class);
    private static final long POLL_MS = 50;

    private final RedisDefinition server;
    private final Duration timeout;
    private final Ticker ticker;
    private final Semaphore turns;
    private final Queue<Jedis> idle = new ConcurrentLinkedQueue<>();
    private volatile boolean isClosed;

    /** @param timeout for one command, including the wait for a connection */
    RedisConnections(RedisDefinition server, Duration timeout, Ticker ticker) {
        this.server = server;
        this.timeout = timeout;
        this.ticker = ticker;
        this.turns = new Semaphore(server.poolSize(), true);
    }

    /**
     * Sends a command once. It runs on a virtual thread, because only an interrupt ends a write to a server that has stopped reading.
     *
     * @throws UserException NETWORK_ERROR (210), SOCKET_TIMEOUT (209), INTERNAL_REDIS_ERROR; the command may have run
     */
    <T> T call(Function<Jedis, T> command) {
        FutureTask<T> task = new FutureTask<>(() -> inTurn(command));
        Deadline deadline = Deadline.after(ticker, timeout);
        Thread thread = Thread.ofVirtual().name("redis").start(task);
        try {
            while (!thread.join(Duration.ofMillis(POLL_MS))) {
                Allowance.checkCurrent();
                if (deadline.isPassed()) {
                    throw new UserException(ErrorCode.SOCKET_TIMEOUT,
                            "No answer from " + server + " in " + timeout.toMillis() + " ms");
                }
            }
            return task.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UserException(ErrorCode.QUERY_WAS_CANCELLED, "Interrupted while waiting for " + server, e);
        } catch (ExecutionException e) {
            throw switch (e.getCause()) {
                case JedisConnectionException cause ->
                    new UserException(ErrorCode.NETWORK_ERROR, "Cannot reach " + server + ": " + cause.getMessage(), e);
                case JedisException cause -> new UserException(ErrorCode.INTERNAL_REDIS_ERROR,
                        "Error from " + server + ": " + cause.getMessage(), e);
                case OutOfMemoryError _ -> new UserException(ErrorCode.MEMORY_LIMIT_EXCEEDED,
                        "The heap has no room for an answer from " + server, e);
                case null, default ->
                    new UserException(ErrorCode.INTERNAL_REDIS_ERROR, "Unexpected answer from " + server, e);
            };
        } finally {
            task.cancel(true);
        }
    }

    private <T> T inTurn(Function<Jedis, T> command) throws InterruptedException {
        turns.acquire();
        Jedis connection = null;
        try {
            connection = take();
            T answer = command.apply(connection);
            idle.add(connection);
            connection = null;
            return answer;
        } finally {
            turns.release();
            if (connection != null) {
                discard(connection);
            }
            if (isClosed) {
                close();
            }
        }
    }

    private Jedis take() {
        for (Jedis connection = idle.poll(); connection != null; connection = idle.poll()) {
            try {
                connection.ping();
                return connection;
            } catch (JedisException e) {
                LOG.debug("An idle connection to {} is broken", server, e);
                discard(connection);
            }
        }
        return new Jedis(server.host(), server.port(), DefaultJedisClientConfig.builder()
                .timeoutMillis(0) // call() has the deadline
                .database(server.database())
                .password(server.password().isEmpty() ? null : server.password())
                .clientSetInfoConfig(ClientSetInfoConfig.DISABLED)
                .build());
    }

    private void discard(Jedis connection) {
        try {
            connection.close();
        } catch (JedisException e) {
            LOG.debug("A connection to {} was closed with unsent bytes", server, e);
        }
    }

    /** Statements that still use the table go on, but keep no connection. */
    @Override
    public void close() {
        isClosed = true;
        for (Jedis connection = idle.poll(); connection != null; connection = idle.poll()) {
            discard(connection);
        }
    }
}
