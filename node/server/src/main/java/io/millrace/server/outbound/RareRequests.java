package io.millrace.server.outbound;

import io.millrace.coordination.egress.ProxyRules;
import io.millrace.coordination.tls.TlsFiles;
import io.millrace.coordination.tls.TlsSettings;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** Sends single requests. They are rare, so no connection or thread is kept. Redirects are not followed. Any thread. */
public final class RareRequests {
    private static final int MAX_ANSWER_BYTES = 4 << 20;

    private final TlsSettings settings;
    private volatile @Nullable TlsFiles files;

    /** Certificates are always checked: {@code verificationMode: none} is meant for the cluster's own servers. */
    public RareRequests(TlsSettings settings) {
        this.settings = settings.withCheck(TlsSettings.Check.STRICT);
    }

    /** @throws TlsException the certificates cannot be read */
    public HttpResponse<String> send(HttpRequest request, Duration connect, Duration whole)
            throws IOException, InterruptedException {
        if (!request.uri().getScheme().equals("https")) {
            return send(HttpClient.newBuilder(), request, connect, whole);
        }
        TlsFiles tls = readFiles();
        SSLParameters parameters = tls.context().getDefaultSSLParameters();
        parameters.setProtocols(tls.protocols(parameters.getProtocols()));
        try {
            return send(HttpClient.newBuilder().sslContext(tls.context()).sslParameters(parameters), request, connect,
                    whole);
        } catch (SSLHandshakeException e) {
            if (settings.authorities() == null) {
                throw e;
            }
            // caConfig is often the cluster's own authority, and must not be widened for a server with a public certificate.
            try {
                return send(HttpClient.newBuilder().sslParameters(parameters), request, connect, whole);
            } catch (SSLHandshakeException second) {
                e.addSuppressed(second);
                throw e;
            }
        }
    }

    private TlsFiles readFiles() {
        TlsFiles read = files;
        if (read == null) {
            read = TlsFiles.load(settings, InstantSource.system());
            files = read;
        }
        read.look();
        return read;
    }

    private static HttpResponse<String> send(HttpClient.Builder builder, HttpRequest request, Duration connect,
            Duration whole)
            throws IOException, InterruptedException {
        HttpClient client = builder.version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(connect)
                .proxy(ProxyRules.OF_PROCESS)
                .build();
        try {
            return client
                    .sendAsync(ProxyRules.OF_PROCESS.withLogin(request),
                            HttpResponse.BodyHandlers.limiting(HttpResponse.BodyHandlers.ofString(), MAX_ANSWER_BYTES))
                    .get(whole.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new IOException("no answer within " + whole.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } finally {
            client.shutdownNow();
        }
    }
}
