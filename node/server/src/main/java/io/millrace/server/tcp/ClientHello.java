package io.millrace.server.tcp;

import io.millrace.api.http.Credentials;
import io.millrace.database.catalog.Catalog;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Optional;

/**
 * A client's first packet.
 *
 * @param revision the one that both sides use
 * @param credentials empty for the default user without a password
 */
record ClientHello(String clientName, int revision, String database, Optional<Credentials> credentials) {
    static ClientHello read(PacketInput in) {
        ClientPacket kind = in.readKind();
        if (kind != ClientPacket.HELLO) {
            throw kind.unexpected(ClientPacket.HELLO);
        }
        String clientName = in.readName();
        in.readNumber(); // major version
        in.readNumber(); // minor version
        long revision = in.readNumber();
        if (revision < Revisions.OLDEST) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Protocol revision " + revision
                    + " is not supported; the client needs " + Revisions.OLDEST + " or later");
        }
        String database = in.readName();
        Credentials offered = new Credentials(in.readName(), in.readName());
        return new ClientHello(clientName, (int) Math.min(revision, Revisions.NEWEST),
                database.isEmpty() ? Catalog.DEFAULT_DATABASE : database,
                offered.equals(new Credentials("", "")) ? Optional.empty() : Optional.of(offered));
    }
}
