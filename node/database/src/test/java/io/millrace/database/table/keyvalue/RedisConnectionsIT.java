package io.millrace.database.table.keyvalue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.time.Ticker;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Schema;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

final class RedisConnectionsIT {
    private volatile boolean isLate;

    private final class Clock implements Ticker {
        @Override
        public long nanoTime() {
            return System.nanoTime() + (isLate ? Duration.ofHours(1).toNanos() : 0);
        }

        @Override
        public void sleep(Duration time) throws InterruptedException {
            Ticker.SYSTEM.sleep(time);
        }
    }

    @Test
    void aWriteToAServerThatDoesNotReadEndsAndClosesItsConnection() throws Exception {
        byte[] large = new byte[32 << 20];
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                RedisConnections connections = new RedisConnections(
                        new RedisDefinition("127.0.0.1", server.getLocalPort(), 0, "", 1, new Schema(List.of())),
                        Duration.ofSeconds(10), new Clock())) {
            assertThatThrownBy(() -> connections.call(redis -> {
                isLate = true;
                return redis.set(large, large);
            })).isInstanceOfSatisfying(UserException.class,
                    e -> assertThat(e.code()).isEqualTo(ErrorCode.SOCKET_TIMEOUT));
            isLate = false;
            assertThat(connections.<Boolean> call(Jedis::isConnected)).as("the only place in the pool is free again")
                    .isTrue();
        }
    }
}
