package io.millrace.coordination.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Objects;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Trusts a server if Java's authorities do, or those of the settings. It reads the latter at each handshake that needs them, so a new
 * file counts at once, and a broken one does not cut off public servers. The client checks the host's name. Any thread.
 */
public record ServerTrust(TlsSettings settings) implements X509TrustManager {
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        try {
            trusting(null).checkServerTrusted(chain, authType);
        } catch (CertificateException unknownToJava) {
            trusting(authorities()).checkServerTrusted(chain, authType);
        }
    }

    private KeyStore authorities() throws CertificateException {
        try {
            return KeyStores.authorities(Objects.requireNonNull(settings.authorities()), settings);
        } catch (GeneralSecurityException | IOException | TlsException e) {
            throw new CertificateException(e.getMessage(), e);
        }
    }

    /** @param authorities null for Java's */
    private static X509TrustManager trusting(@Nullable KeyStore authorities) {
        try {
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(authorities);
            return (X509TrustManager) trust.getTrustManagers()[0];
        } catch (GeneralSecurityException e) {
            throw new TlsException("Java's trust store cannot be used: " + e.getMessage(), e);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("only servers are checked");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return trusting(null).getAcceptedIssuers();
    }
}
