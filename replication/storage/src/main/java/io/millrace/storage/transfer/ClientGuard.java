package io.millrace.storage.transfer;

import io.millrace.coordination.tls.TlsFiles;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a node requires of the peers that it asks for parts.
 *
 * @param secretNow   that they have to know; asked for each connection, since it may change
 * @param tls         for their secure ports; empty when this node speaks no TLS
 * @param allowsPlain whether a node without a secure port is asked as well
 */
public record ClientGuard(Supplier<ClusterSecret> secretNow, Optional<TlsFiles> tls, boolean allowsPlain) {
    /** Trusts every peer, at its plain port. */
    public static final ClientGuard NONE = new ClientGuard(() -> ClusterSecret.NONE, Optional.empty(), true);

    /** The port to ask a node at: the secure one where both sides can; if need be one that {@link PeerConnector} refuses by name. */
    Optional<PeerAddress> address(Map<String, String> advertised) {
        Optional<PeerAddress> secure = PeerAddress.of(advertised, true);
        Optional<PeerAddress> plain = PeerAddress.of(advertised, false);
        return tls.isPresent() ? secure.or(() -> plain) : plain.or(() -> secure);
    }
}
