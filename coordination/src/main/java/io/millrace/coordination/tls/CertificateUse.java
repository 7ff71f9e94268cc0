package io.millrace.coordination.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * How far a certificate is made for a server. Pure.
 *
 * @param namesHost whether it has a host name or an address among its alternative names
 * @param mayServe  whether its extended key usage, if it has one, includes serverAuth
 */
public record CertificateUse(boolean namesHost, boolean mayServe) {
    private static final Set<Object> DNS_AND_IP = Set.of(2, 7);
    private static final Set<String> SERVER_AUTH_AND_ANY = Set.of("1.3.6.1.5.5.7.3.1", "2.5.29.37.0");

    /** @throws TlsException its extensions cannot be read */
    public static CertificateUse of(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            List<String> usages = certificate.getExtendedKeyUsage();
            return new CertificateUse(
                    names != null && names.stream().anyMatch(name -> DNS_AND_IP.contains(name.getFirst())),
                    usages == null || !Collections.disjoint(usages, SERVER_AUTH_AND_ANY));
        } catch (CertificateParsingException e) {
            throw new TlsException("the certificate of " + certificate.getSubjectX500Principal() + " cannot be read",
                    e);
        }
    }

    public boolean covers(CertificateUse other) {
        return (namesHost || !other.namesHost) && (mayServe || !other.mayServe);
    }
}
