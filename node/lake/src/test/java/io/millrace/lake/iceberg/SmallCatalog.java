package io.millrace.lake.iceberg;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.millrace.lake.api.CatalogLogin;
import io.millrace.lake.api.LakePlace;
import io.millrace.storage.s3.S3Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.MetadataUpdate;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.AlreadyExistsException;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.NoSuchNamespaceException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.inmemory.InMemoryCatalog;
import org.apache.iceberg.rest.CatalogHandlers;
import org.apache.iceberg.rest.RESTSerializers;
import org.apache.iceberg.rest.requests.CreateNamespaceRequest;
import org.apache.iceberg.rest.requests.CreateTableRequest;
import org.apache.iceberg.rest.requests.UpdateTableRequestParser;
import org.apache.iceberg.rest.responses.LoadTableResponse;

/** A REST catalog on loopback. Iceberg's own handlers decide everything about tables. */
public final class SmallCatalog implements AutoCloseable {
    public static final String SECRET = "s3cr3t+x";

    /** What it adds to each table's configuration. */
    public volatile Map<String, String> tableConfig = Map.of();
    volatile Map<String, String> overrides = Map.of("prefix", "house");
    volatile String token = "token-1";
    /** Runs once, when the next commit arrives. */
    volatile Runnable beforeCommit = () -> {};
    /** In place of the answer to the next commit, which is done all the same. */
    volatile int nextCommitStatus;
    volatile boolean isRefusing;
    /** As Polaris without STS. */
    public volatile boolean refusesVending;
    /** As servers before Iceberg 1.9. */
    volatile boolean removesSingleSnapshots;
    public final AtomicInteger tokenCount = new AtomicInteger();
    final AtomicInteger vendingCount = new AtomicInteger();

    private final ObjectMapper json = new ObjectMapper()
            .setVisibility(PropertyAccessor.FIELD, JsonAutoDetect.Visibility.ANY)
            .setPropertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE);
    private final InMemoryCatalog catalog = new InMemoryCatalog();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final HttpServer server;

    public SmallCatalog(String warehouse) throws IOException {
        RESTSerializers.registerAll(json);
        catalog.initialize("test", Map.of("warehouse", warehouse));
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.setExecutor(threads);
        server.start();
    }

    public URI url() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    LakePlace place(CatalogLogin login, String... namespace) {
        return place(login, Optional.empty(), namespace);
    }

    LakePlace place(CatalogLogin login, Optional<S3Address> storage, String... namespace) {
        return new LakePlace.InCatalog(url(), "w", List.of(namespace), "t", login, storage,
                Duration.ofMinutes(1));
    }

    private void handle(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        String path = exchange.getRequestURI().getPath();
        String login = exchange.getRequestHeaders().getFirst("Authorization");
        try {
            if (path.equals("/v1/oauth/tokens")) {
                tokenCount.incrementAndGet();
                boolean isRight = URLDecoder.decode(body, StandardCharsets.UTF_8)
                        .contains("client_secret=" + SECRET + "&");
                answer(exchange, isRight ? 200 : 401,
                        isRight ? Map.of("access_token", token, "expires_in", 3600) : error("wrong: " + body));
            } else if (!("Bearer " + token).equals(login)) {
                answer(exchange, 401, error("wrong: " + login));
            } else if (exchange.getRequestHeaders().containsKey("X-Iceberg-Access-Delegation")
                    && vendingCount.incrementAndGet() > 0
                    && refusesVending) {
                answer(exchange, 400, error("no credentials are available"));
            } else if (path.equals("/v1/config")) {
                answer(exchange, 200, Map.of("defaults", Map.of(), "overrides", overrides));
            } else {
                route(exchange, path.substring(("/v1/" + overrides.get("prefix") + "/").length()).split("/"), body);
            }
        } catch (NoSuchTableException | NoSuchNamespaceException e) {
            answer(exchange, 404, error(e.getMessage()));
        } catch (CommitFailedException | AlreadyExistsException e) {
            answer(exchange, 409, error(e.getMessage()));
        }
    }

    private void route(HttpExchange exchange, String[] steps, String body) throws IOException {
        if (steps.length == 1) {
            answer(exchange, 200,
                    CatalogHandlers.createNamespace(catalog, json.readValue(body, CreateNamespaceRequest.class)));
            return;
        }
        Namespace namespace = Namespace.of(steps[1].split("\u001F"));
        if (steps.length == 2) {
            answer(exchange, 200, CatalogHandlers.loadNamespace(catalog, namespace));
        } else if (steps.length == 3) {
            answer(exchange, 200,
                    CatalogHandlers.createTable(catalog, namespace, json.readValue(body, CreateTableRequest.class)));
        } else if (body.isEmpty()) {
            answer(exchange, 200, LoadTableResponse.builder()
                    .withTableMetadata(
                            ((BaseTable) catalog.loadTable(TableIdentifier.of(namespace, steps[3]))).operations()
                                    .current())
                    .addAllConfig(tableConfig)
                    .build());
        } else if (removesSingleSnapshots && UpdateTableRequestParser.fromJson(body)
                .updates()
                .stream()
                .anyMatch(each -> each instanceof MetadataUpdate.RemoveSnapshots removal
                        && removal.snapshotIds().size() > 1)) {
            answer(exchange, 400, error("one at a time"));
        } else if (isRefusing) {
            answer(exchange, 403, error("read only"));
        } else {
            Runnable fault = beforeCommit;
            beforeCommit = () -> {};
            fault.run();
            Object table = CatalogHandlers.updateTable(catalog, TableIdentifier.of(namespace, steps[3]),
                    UpdateTableRequestParser.fromJson(body));
            int status = nextCommitStatus;
            nextCommitStatus = 0;
            answer(exchange, status == 0 ? 200 : status, status == 0 ? table : error("as if it had failed"));
        }
    }

    private static Object error(String message) {
        return Map.of("error", Map.of("message", message));
    }

    private void answer(HttpExchange exchange, int status, Object body) throws IOException {
        try (exchange) {
            byte[] bytes = json.writeValueAsBytes(body);
            exchange.getResponseHeaders().set("Connection", "close"); // or each answer waits for a delayed acknowledgement
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    @Override
    public void close() throws IOException {
        server.stop(0);
        threads.close();
        catalog.close();
    }
}
