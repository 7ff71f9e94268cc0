package io.millrace.storage.transfer;

import io.millrace.storage.transfer.ClusterSecret.Challenge;
import io.millrace.storage.transfer.ClusterSecret.Credentials;
import io.millrace.storage.transfer.ClusterSecret.Side;
import io.netty.buffer.ByteBuf;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Whether the client of one connection has proved to know the secret. Owned by the connection's event loop. */
final class SecretHandshake {
    private final ClusterSecret secret;

    private @Nullable Challenge challenge;
    private boolean isProven;

    SecretHandshake(ClusterSecret secret) {
        this.secret = secret;

    }

    /** A credential that both know, as the client counts its own, and the server's code to prove it. */
    record Shared(int index, byte[] code) {}

    /** Whether this node knows a secret that could be proved. */
    boolean isSecretKnown() {
        return secret.isKnown();
    }

    boolean isProven() {
        return isProven;
    }

    boolean isTrusted() {
        return isProven || secret.allowsNone();
    }

    /** @return this side's nonce */
    byte[] hello(String clusterId, ByteBuf clientNonce) {
        byte[] theirs = new byte[ClusterSecret.NONCE_BYTES];
        clientNonce.readBytes(theirs);
        byte[] nonce = ClusterSecret.nonce();
        challenge = new Challenge(clusterId, theirs, nonce);
        return nonce;
    }

    /** @return null when no code is one of this node's */
    @Nullable
    Shared prove(ByteBuf codes) {
        Challenge asked = challenge;
        challenge = null; // good for one try
        if (asked == null) {
            return null;
        }
        int count = codes.readUnsignedByte();
        for (int i = 0; i < count && codes.readableBytes() >= ClusterSecret.CODE_BYTES; i++) {
            byte[] code = new byte[ClusterSecret.CODE_BYTES];
            codes.readBytes(code);
            List<Credentials> mine = secret.credentials();
            for (Credentials each : mine) {
                if (ClusterSecret.isCode(code, each, Side.CLIENT, asked)) {
                    isProven = true;
                    return new Shared(i, ClusterSecret.code(each, Side.SERVER, asked));
                }
            }
        }
        return null;
    }
}
