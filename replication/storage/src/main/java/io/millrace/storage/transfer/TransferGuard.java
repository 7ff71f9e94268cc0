package io.millrace.storage.transfer;

import io.millrace.coordination.tls.TlsFiles;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a node wants of those who come to one of its ports for parts.
 *
 * @param secretNow that they have to know; asked for each connection, since it may change
 * @param tls       with which they have to come, showing a certificate; empty on a plain port
 * @param door      where their calls go; empty if the port serves only parts
 */
public record TransferGuard(Supplier<ClusterSecret> secretNow, Optional<TlsFiles> tls, Optional<CallDoor> door) {
    /** A plain port, open to everybody. */
    public static final TransferGuard NONE = new TransferGuard(() -> ClusterSecret.NONE, Optional.empty());

    public TransferGuard(Supplier<ClusterSecret> secretNow, Optional<TlsFiles> tls) {
        this(secretNow, tls, Optional.empty());
    }
}
