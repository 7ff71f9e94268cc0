package io.millrace.ingest.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.ClientRequest;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.junit.jupiter.api.Test;

/** A pool on a network where every connection opens at once and no request is answered. */
final class ConnectionPoolTest {
    private final BrokerRequest.Route route = new BrokerRequest.Route("broker", 1, Lane.QUESTIONS);
    private final List<ClientRequest> sent = new ArrayList<>();
    private final Set<Object> throttled = new HashSet<>();
    private final List<Node> opened = new ArrayList<>();
    private final ConnectionPool pool = new ConnectionPool(route, network(), opened::size);
    private long nowMs;

    private KafkaClient network() {
        return (KafkaClient) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {KafkaClient.class},
                (_, method, arguments) -> switch (method.getName()) {
                    case "ready" -> opened.add((Node) arguments[0]);
                    case "isReady" -> !throttled.contains(arguments[0]);
                    case "connectionFailed" -> false;
                    case "newClientRequest" -> new ClientRequest((String) arguments[0],
                            (AbstractRequest.Builder<?>) arguments[1], 0, "c", nowMs, true, 0, null);
                    case "send" -> sent.add((ClientRequest) arguments[0]);
                    default -> throw new AssertionError(method);
                });
    }

    private void ask() {
        pool.add(new BrokerRequest(route, "c", new ApiVersionsRequest.Builder(), nowMs, new CompletableFuture<>()));
        work();
    }

    private void work() {
        for (int i = 0; i < 10; i++) {
            pool.doWork(nowMs);
            nowMs += ConnectionPool.TIMEOUT_MS;
        }
    }

    @Test
    void aRequestBehindASlowOneGetsAnotherConnection() {
        ask();
        ask();
        assertThat(opened).hasSize(2);
        assertThat(sent).hasSize(2);
    }

    @Test
    void aThrottledConnectionIsWaitedFor() {
        ask();
        throttled.add(opened.getFirst());
        sent.getFirst()
                .callback()
                .onComplete(new ClientResponse(null, null, "0", nowMs, nowMs, false, null, null,
                        new ApiVersionsResponse(new ApiVersionsResponseData().setThrottleTimeMs(500))));
        ask();
        assertThat(opened).hasSize(1);
        assertThat(sent).hasSize(1);
        throttled.clear();
        work();
        assertThat(opened).hasSize(1);
        assertThat(sent).hasSize(2);
    }
}
