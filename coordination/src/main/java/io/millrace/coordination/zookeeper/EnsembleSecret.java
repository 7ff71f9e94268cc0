package io.millrace.coordination.zookeeper;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.spec.KeySpec;
import java.util.List;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * The secret between the nodes, as it guards the ZooKeeper servers that the nodes run.
 *
 * @param credentials the current ones, then older ones that are still accepted; never printed
 * @param allowsNone  whether a client or a server that knows none of them is accepted as well
 */
public record EnsembleSecret(List<String> credentials, boolean allowsNone) {
    /** Accepts everyone. */
    public static final EnsembleSecret NONE = new EnsembleSecret(List.of(), true);
    /** The scheme of ZooKeeper's authentication under which a client sends its keys. */
    public static final String SCHEME = "millrace";

    private static final byte[] SALT = "millrace zookeeper client".getBytes(StandardCharsets.UTF_8);
    private static final int ROUNDS = 20_000;
    private static final int KEY_BITS = 256;

    public EnsembleSecret {
        credentials = List.copyOf(credentials);
    }

    /**
     * Derives what a client sends for one of the credentials. Without TLS the key can be read on the network, so it does not reveal the
     * secret, and is slow to compute.
     */
    public static byte[] clientKey(String credential) {
        KeySpec spec = new PBEKeySpec(credential.toCharArray(), SALT, ROUNDS, KEY_BITS);
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(spec).getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has PBKDF2WithHmacSHA256", e);
        }
    }

    @Override
    public String toString() {
        return "EnsembleSecret[credentialCount=" + credentials.size() + ", allowsNone=" + allowsNone + "]";
    }
}
