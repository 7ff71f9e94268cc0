package io.millrace.server.http;

import io.millrace.catalog.access.credential.Password;
import io.millrace.database.meter.MeterList;
import io.millrace.server.config.HttpLimits;
import io.millrace.server.config.User;
import io.millrace.server.login.ConfiguredLogins;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A server on a free port over fakes. */
public final class HttpServerFixture implements AutoCloseable {
    public final FakeQueryService queries = new FakeQueryService();
    final FakeHealth health = new FakeHealth();
    final MeterList meters = new MeterList();
    public final HttpServer server;

    public HttpServerFixture() {
        this(options());
    }

    HttpServerFixture(HttpServerOptions options) {
        this.server = HttpServer.start(options, queries, new PlainEncodings(),
                health, meters, Optional.empty(), Optional.empty());
    }

    /** What the pages tell of. */
    static final class FakeHealth implements NodeHealth {
        volatile List<String> missing = List.of();
        volatile String problem = "";

        @Override
        public List<String> missing() {
            return missing;
        }

        @Override
        public List<String> unavailable() {
            return List.of();
        }

        @Override
        public List<ReplicaDelay> replicas() {
            return List.of(new ReplicaDelay("default", "events", 3, 1, problem));
        }
    }

    static HttpServerOptions options() {
        return options(8, Duration.ofSeconds(10), Duration.ofSeconds(10));
    }

    static HttpServerOptions options(int maxStatements, Duration receiveTimeout, Duration sendTimeout) {
        return new HttpServerOptions("127.0.0.1", 0, "node-1", ZoneId.of("Europe/Berlin"),
                ConfiguredLogins.of(
                        Map.of("default", new User(Password.NONE), "reader", new User(Password.plain("s3cret")))),
                new HttpLimits(64, maxStatements, receiveTimeout, receiveTimeout, receiveTimeout, sendTimeout, 1 << 20,
                        1 << 17),
                1 << 20,
                Path.of("target", "http-spill"));
    }

    RawClient connect() throws java.io.IOException {
        return new RawClient(server.port());
    }

    @Override
    public void close() {
        server.close(Duration.ZERO);
    }
}
