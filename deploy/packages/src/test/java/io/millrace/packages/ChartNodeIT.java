package io.millrace.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node starts from what the chart puts into its container: arguments, environment, configuration and secrets. */
@Tag("slow")
final class ChartNodeIT {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);
    private static final Pattern ADDRESS = Pattern.compile("listens on (https?://\\S+)");

    @TempDir
    private Path directory;
    private Process node;
    private KeyStore authority;

    @AfterEach
    void stopNode() throws InterruptedException {
        if (node != null) {
            node.destroy();
            if (!node.waitFor(1, TimeUnit.MINUTES)) {
                node.destroyForcibly();
            }
        }
    }

    @Test
    void nodeTakesTheChartsConfigurationAndPasswords() throws Exception {
        URI address = start("config.http_port=0", "config.tcp_port=0", "config.interserver_http_port=0");

        assertThat(ask(address, "open sesame")).isEqualTo("200 millrace-0\n");
        assertThat(ask(address, "wrong")).startsWith("403 ");
    }

    @Test
    void nodeWithCertificatesSpeaksTlsAlone() throws Exception {
        URI address = start("certificates.secret=tls", "config.https_port=0", "config.tcp_port_secure=0",
                "config.interserver_https_port=0");

        assertThat(address).hasScheme("https");
        assertThat(Files.readString(directory.resolve("output"))).doesNotContain("http://");
        assertThat(ask(address, "open sesame")).isEqualTo("200 millrace-0\n");
    }

    private URI start(String... values) throws Exception {
        List<String> all = new ArrayList<>(List.of("replicas=1", "secret.data.password=open sesame",
                "secret.data.interserver-password=between nodes", "config.listen_host=127.0.0.1", "config.rpc_port=0",
                "config.path=" + directory.resolve("data")));
        all.addAll(List.of(values));
        String manifests = Chart.render(all.toArray(String[]::new));
        Path secrets = Files.createDirectory(directory.resolve("secrets"));
        for (String name : List.of("password", "interserver-password")) {
            String text = Chart.at(manifests, "Secret", "data", name).toString();
            Files.write(secrets.resolve(name), Base64.getDecoder().decode(text));
        }
        authority = certificate(secrets);
        Path config = directory.resolve("config.yaml");
        Files.writeString(config, Chart.at(manifests, "ConfigMap", "data", "config.yaml")
                .toString()
                .replaceAll("/run/secrets/(millrace|certificates)", secrets.toString()));
        start(manifests, config);
        return address();
    }

    /** As cert-manager writes them; the certificate is its own authority. */
    private static KeyStore certificate(Path directory) throws Exception {
        Path store = directory.resolve("store");
        Process keytool = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair", "-keystore", store.toString(), "-storepass", "secret", "-keyalg", "EC", "-dname",
                "CN=millrace", "-ext", "san=ip:127.0.0.1", "-alias", "node").redirectErrorStream(true)
                .redirectOutput(directory.resolve("keytool").toFile())
                .start();
        assertThat(keytool.waitFor()).as(Files.readString(directory.resolve("keytool"))).isZero();
        KeyStore keys = KeyStore.getInstance(store.toFile(), "secret".toCharArray());
        Certificate certificate = keys.getCertificate("node");
        Files.writeString(directory.resolve("tls.crt"), pem("CERTIFICATE", certificate.getEncoded()));
        Files.writeString(directory.resolve("ca.crt"), pem("CERTIFICATE", certificate.getEncoded()));
        Files.writeString(directory.resolve("tls.key"),
                pem("PRIVATE KEY", keys.getKey("node", "secret".toCharArray()).getEncoded()));
        KeyStore authority = KeyStore.getInstance("PKCS12");
        authority.load(null, null);
        authority.setCertificateEntry("authority", certificate);
        return authority;
    }

    private static String pem(String kind, byte[] content) {
        return "-----BEGIN " + kind + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END " + kind
                + "-----\n";
    }

    private void start(String manifests, Path config) throws IOException {
        List<String> command = new ArrayList<>(List.of("../target/millrace/bin/millrace"));
        container(manifests, "args").forEach(
                each -> command.add(each.equals("/etc/millrace/config.yaml") ? config.toString() : each.toString()));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        String name = "";
        for (Object each : container(manifests, "env")) {
            Map<?, ?> variable = (Map<?, ?>) each;
            String value = variable.get("value") instanceof String text
                    ? text.replace("$(POD_NAME)", name).replace("$(POD_NAMESPACE)", "default")
                    : variable.get("name").equals("POD_NAME") ? "millrace-0" : "default";
            name = variable.get("name").equals("POD_NAME") ? value : name;
            builder.environment().put(variable.get("name").toString(), value);
        }
        node = builder.start();
    }

    private static List<?> container(String manifests, String field) {
        return (List<?>) Chart.at(manifests, "StatefulSet", "spec", "template", "spec", "containers", 0, field);
    }

    private URI address() throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + START_TIMEOUT.toNanos();
        while (true) {
            String output = Files.readString(directory.resolve("output"));
            Matcher found = ADDRESS.matcher(output);
            if (found.find()) {
                return URI.create(found.group(1));
            }
            assertThat(node.isAlive() && System.nanoTime() < deadlineNs).as(output).isTrue();
            Thread.sleep(50);
        }
    }

    private String ask(URI address, String password) throws Exception {
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(authority);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        try (HttpClient client = HttpClient.newBuilder().sslContext(tls).build()) {
            HttpResponse<String> answer = client.send(HttpRequest.newBuilder(address)
                    .header("X-ClickHouse-User", "default")
                    .header("X-ClickHouse-Key", password)
                    .POST(HttpRequest.BodyPublishers
                            .ofString("SELECT substitution FROM system.macros WHERE macro = 'replica'"))
                    .build(), HttpResponse.BodyHandlers.ofString());
            return answer.statusCode() + " " + answer.body();
        }
    }
}
