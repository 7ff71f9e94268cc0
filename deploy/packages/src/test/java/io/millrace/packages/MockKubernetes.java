package io.millrace.packages;

import com.google.gson.Gson;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** As much of Kubernetes' API as Helm asks when a chart looks an object up. The file named by KUBECONFIG leads to it. */
final class MockKubernetes implements AutoCloseable {
    private final HttpServer server;
    private final Path kubeconfig = Path.of(System.getenv("KUBECONFIG"));

    /** @param objects the Secrets, ConfigMaps and StatefulSets of the namespace default */
    MockKubernetes(List<Map<String, Object>> objects) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        serve("/api/v1", "v1", List.of("Secret", "ConfigMap"), objects);
        serve("/apis/apps/v1", "apps/v1", List.of("StatefulSet"), objects);
        server.start();
        Files.writeString(kubeconfig, """
                {apiVersion: v1, kind: Config, current-context: test, users: [],
                 contexts: [{name: test, context: {cluster: test, user: ""}}],
                 clusters: [{name: test, cluster: {server: "http://127.0.0.1:%d"}}]}
                """.formatted(server.getAddress().getPort()));
    }

    private void serve(String path, String version, List<String> kinds, List<Map<String, Object>> objects) {
        Map<String, String> pages = new HashMap<>();
        pages.put(path, new Gson().toJson(Map.of("kind", "APIResourceList", "apiVersion", "v1", "groupVersion", version,
                "resources", kinds.stream()
                        .map(kind -> Map.of("name", plural(kind), "namespaced", true, "kind", kind, "verbs",
                                List.of("get")))
                        .toList())));
        for (Map<String, Object> object : objects) {
            if (object.get("kind") instanceof String kind && kinds.contains(kind)
                    && object.get("metadata") instanceof Map<?, ?> metadata) {
                pages.put(path + "/namespaces/default/" + plural(kind) + "/" + metadata.get("name"),
                        new Gson().toJson(object));
            }
        }
        server.createContext(path, exchange -> {
            String page = pages.get(exchange.getRequestURI().getPath());
            answer(exchange, page == null ? 404 : 200, page != null ? page : """
                    {"kind": "Status", "apiVersion": "v1", "status": "Failure", "reason": "NotFound", "code": 404}""");
        });
    }

    private static String plural(String kind) {
        return kind.toLowerCase(Locale.ROOT) + "s";
    }

    private static void answer(HttpExchange exchange, int status, String json) throws IOException {
        byte[] body = json.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().add("Content-Type", "application/json");
        exchange.sendResponseHeaders(status, body.length);
        try (var out = exchange.getResponseBody()) {
            out.write(body);
        }
    }

    @Override
    public void close() throws IOException {
        server.stop(0);
        Files.delete(kubeconfig);
    }
}
