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

    /** @param objects the Secrets and StatefulSets of the namespace default */
    MockKubernetes(List<Map<String, Object>> objects) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        serve("/api/v1", "v1", "Secret", objects);
        serve("/apis/apps/v1", "apps/v1", "StatefulSet", objects);
        server.start();
        Files.writeString(kubeconfig, """
                {apiVersion: v1, kind: Config, current-context: test, users: [],
                 contexts: [{name: test, context: {cluster: test, user: ""}}],
                 clusters: [{name: test, cluster: {server: "http://127.0.0.1:%d"}}]}
                """.formatted(server.getAddress().getPort()));
    }

    private void serve(String path, String version, String kind, List<Map<String, Object>> objects) {
        String plural = kind.toLowerCase(Locale.ROOT) + "s";
        Map<String, String> pages = new HashMap<>();
        pages.put(path, """
                {"kind": "APIResourceList", "apiVersion": "v1", "groupVersion": "%s", "resources":
                  [{"name": "%s", "namespaced": true, "kind": "%s", "verbs": ["get"]}]}""".formatted(version, plural,
                kind));
        for (Map<String, Object> object : objects) {
            if (kind.equals(object.get("kind")) && object.get("metadata") instanceof Map<?, ?> metadata) {
                pages.put(path + "/namespaces/default/" + plural + "/" + metadata.get("name"),
                        new Gson().toJson(object));
            }
        }
        server.createContext(path, exchange -> {
            String page = pages.get(exchange.getRequestURI().getPath());
            answer(exchange, page == null ? 404 : 200, page != null ? page : """
                    {"kind": "Status", "apiVersion": "v1", "status": "Failure", "reason": "NotFound", "code": 404}""");
        });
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
