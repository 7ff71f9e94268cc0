package io.millrace.server.tcp;

import io.millrace.api.http.Credentials;
import io.millrace.server.login.CertificateNames;
import io.millrace.server.login.Offer;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;

/**
 * A client's first packet.
 *
 * @param revision the one that both sides use
 * @param database empty for the user's default
 */
record ClientHello(String clientName, int revision, String database, Credentials credentials) {
    /** In place of a name, it says that the password is a token. */
    private static final String TOKEN_MARK = " JWT AUTHENTICATION ";

    Offer offer(CertificateNames certificate) {
        if (credentials.user().equals(TOKEN_MARK)) {
            return new Offer.Bearer(credentials.password());
        }
        return credentials.equals(new Credentials("", ""))
                ? new Offer.Nothing("clickhouse-client takes it as --password", certificate)
                : new Offer.Named(credentials, certificate);
    }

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
                database, offered);
    }
}
