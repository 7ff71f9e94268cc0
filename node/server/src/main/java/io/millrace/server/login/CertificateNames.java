package io.millrace.server.login;

import io.millrace.catalog.access.LoginMethod;
import io.millrace.sql.syntax.UserClauses;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whom a client's certificate names.
 *
 * @param alternative as {@code DNS:host}, {@code URI:spiffe://domain/path} or {@code EMAIL:address}
 */
public record CertificateNames(List<String> common, List<String> alternative) {
    public static final CertificateNames NONE = new CertificateNames(List.of(), List.of());

    private static final Logger LOG = LoggerFactory.getLogger(CertificateNames.class);
    /** By their tags in RFC 5280. */
    private static final Map<Integer, String> KINDS = Map.of(1, "EMAIL:", 2, "DNS:", 6, "URI:");

    public CertificateNames {
        common = List.copyOf(common);
        alternative = List.copyOf(alternative);
    }

    /**
     * A node's ports end each handshake whose certificate is not signed by an authority of {@code openSSL.server}. Expiry is checked
     * again here, because a connection may outlive it.
     *
     * @param session null without TLS
     */
    public static CertificateNames of(@Nullable SSLSession session) {
        try {
            if (session == null || !(session.getPeerCertificates()[0] instanceof X509Certificate certificate)) {
                return NONE;
            }
            certificate.checkValidity();
            return new CertificateNames(common(certificate), alternative(certificate));
        } catch (SSLPeerUnverifiedException none) {
            return NONE;
        } catch (CertificateException | InvalidNameException e) {
            LOG.debug("A client's certificate names nobody", e);
            return NONE;
        }
    }

    private static List<String> common(X509Certificate certificate) throws InvalidNameException {
        return new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()
                .stream()
                .filter(part -> part.getType().equalsIgnoreCase("CN") && part.getValue() instanceof String)
                .map(part -> (String) part.getValue())
                .toList();
    }

    private static List<String> alternative(X509Certificate certificate) throws CertificateParsingException {
        return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                .flatMap(Collection::stream)
                .filter(name -> KINDS.containsKey((Integer) name.get(0)))
                .map(name -> KINDS.get((Integer) name.get(0)) + name.get(1))
                .toList();
    }

    public boolean isEmpty() {
        return equals(NONE);
    }

    boolean satisfy(LoginMethod method) {
        List<String> shown = method.kind() == UserClauses.MethodKind.CERTIFICATE_CN ? common
                : method.kind() == UserClauses.MethodKind.CERTIFICATE_SAN ? alternative : List.of();
        return method.names().stream().anyMatch(wanted -> shown.stream().anyMatch(name -> matches(wanted, name)));
    }

    /** The first {@code *} stands for one label of a host name, or one segment of a URI. */
    private static boolean matches(String wanted, String name) {
        int star = wanted.indexOf('*');
        if (star < 0) {
            return wanted.equals(name);
        }
        return name.matches(Pattern.quote(wanted.substring(0, star)) + (wanted.startsWith("URI:") ? "[^/]+" : "[^./]+")
                + Pattern.quote(wanted.substring(star + 1)));
    }
}
