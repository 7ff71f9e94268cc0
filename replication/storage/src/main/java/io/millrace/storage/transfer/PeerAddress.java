package io.millrace.storage.transfer;

import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Where a node is asked for parts.
 *
 * @param host     a name or an address; looked up anew for each connection
 * @param isSecure whether that port speaks TLS
 */
public record PeerAddress(String host, int port, boolean isSecure) {
    /** What a node calls its transfer port among its addresses. */
    public static final String PLAIN = "transfer";
    /** The same of the port with TLS; earlier releases have none. */
    public static final String SECURE = "transfer_tls";

    /** The node's port of that kind, if it has one. */
    static Optional<PeerAddress> of(Map<String, String> advertised, boolean isSecure) {
        @Nullable
        String address = advertised.get(isSecure ? SECURE : PLAIN);
        if (address == null) {
            return Optional.empty();
        }
        int colon = address.lastIndexOf(':');
        return Optional.of(new PeerAddress(address.substring(0, colon),
                Integer.parseInt(address.substring(colon + 1)), isSecure));
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
