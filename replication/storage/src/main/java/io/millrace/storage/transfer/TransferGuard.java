package io.millrace.storage.transfer;

import io.millrace.coordination.tls.CertificateUse;
import io.millrace.coordination.tls.TlsFiles;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a node requires of the clients of one of its transfer ports.
 *
 * @param secretNow that they have to know; asked for each connection, since it may change
 * @param tls       with which they have to come, showing a certificate; empty on a plain port
 * @param door      where their calls go; empty if the port serves only parts
 * @param ownAsClient what this node shows to others, if its clients have certificates of the same authorities. Whoever proves no secret
 *                  must then have a certificate that is as much a server's as this one
 */
public record TransferGuard(Supplier<ClusterSecret> secretNow, Optional<TlsFiles> tls, Optional<CallAcceptor> door,
        Optional<TlsFiles> ownAsClient) {
    /** A plain port, open to everybody. */
    public static final TransferGuard NONE = new TransferGuard(() -> ClusterSecret.NONE, Optional.empty());

    public TransferGuard(Supplier<ClusterSecret> secretNow, Optional<TlsFiles> tls) {
        this(secretNow, tls, Optional.empty());
    }

    public TransferGuard(Supplier<ClusterSecret> secretNow, Optional<TlsFiles> tls, Optional<CallAcceptor> door) {
        this(secretNow, tls, door, Optional.empty());
    }

    boolean isOfNode(X509Certificate shown) {
        return ownAsClient.flatMap(TlsFiles::certificate)
                .map(own -> CertificateUse.of(shown).covers(CertificateUse.of(own)))
                .orElse(true);
    }
}
