package io.millrace.coordination.egress;

import io.millrace.coordination.tls.ServerTrust;
import io.millrace.coordination.tls.TlsSettings;
import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * How the node connects to S3 and to Iceberg catalogs. Immutable.
 *
 * @param tls only its authorities count, in addition to Java's. Certificates are always checked
 */
public record Egress(ProxyRules proxies, Optional<TlsSettings> tls) {
    /** With Java's authorities alone. */
    public static final Egress USUAL = new Egress(ProxyRules.OF_PROCESS, Optional.empty());

    /** Empty if Java's own will do. */
    public Optional<TrustManager[]> trust() {
        return tls.filter(settings -> settings.authorities() != null)
                .map(settings -> new TrustManager[] {new ServerTrust(settings)});
    }

    /** Its requests must pass {@link ProxyRules#withLogin}. */
    public HttpClient.Builder newClient() {
        HttpClient.Builder client = HttpClient.newBuilder().proxy(proxies);
        return trust().map(Egress::contextOf).map(client::sslContext).orElse(client);
    }

    private static SSLContext contextOf(TrustManager[] trust) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java has no TLS", e);
        }
    }
}
