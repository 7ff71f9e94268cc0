package io.millrace.storage.transfer;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.spec.KeySpec;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * What only the nodes of one cluster know. It is never sent: each side shows a code that can be made only with it, over
 * random numbers of both.
 *
 * @param credentials the current ones, then older ones that are still accepted; none for nodes that know no secret
 * @param allowsNone  whether nodes that know no secret are accepted as well
 */
public record ClusterSecret(List<Credentials> credentials, boolean allowsNone) {
    /** Accepts every peer. */
    public static final ClusterSecret NONE = new ClusterSecret(List.of(), true);
    /** The limit for current and older credentials together. */
    public static final int MAX_CREDENTIALS = 16;
    static final int NONCE_BYTES = 32;
    static final int CODE_BYTES = 32;
    private static final String ALGORITHM = "HmacSHA256";
    private static final int FINGERPRINT_ROUNDS = 20_000;
    private static final int FINGERPRINT_BITS = 24;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** A name and a password; both must be the same on both sides. */
    public record Credentials(String user, String password) {
        public Credentials {
            if (user.isEmpty() || password.isEmpty()) {
                throw new IllegalArgumentException("user and password must not be empty");
            }
        }

        @Override
        public String toString() {
            return user;
        }
    }

    /** The side that shows a code. One side's code is of no use to the other, which could otherwise replay it. */
    enum Side {
        CLIENT, SERVER
    }

    /** What a code is made over. */
    record Challenge(String clusterId, byte[] clientNonce, byte[] serverNonce) {}

    public ClusterSecret {
        credentials = List.copyOf(credentials);
        if (credentials.size() > MAX_CREDENTIALS) {
            throw new IllegalArgumentException(credentials.size() + " credentials, at most " + MAX_CREDENTIALS);
        }
    }

    boolean isKnown() {
        return !credentials.isEmpty();
    }

    /** One for each of the credentials. They are short and slow to make, because whoever reads ZooKeeper sees them. */
    public List<String> fingerprints(String salt) {
        return credentials.stream().map(each -> fingerprint(each, salt)).toList();
    }

    private static String fingerprint(Credentials credentials, String salt) {
        KeySpec spec = new PBEKeySpec(credentials.password().toCharArray(),
                (salt + credentials.user()).getBytes(StandardCharsets.UTF_8), FINGERPRINT_ROUNDS, FINGERPRINT_BITS);
        try {
            return HexFormat.of()
                    .formatHex(
                            SecretKeyFactory.getInstance("PBKDF2With" + ALGORITHM).generateSecret(spec).getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has PBKDF2With" + ALGORITHM, e);
        }
    }

    static byte[] nonce() {
        byte[] nonce = new byte[NONCE_BYTES];
        RANDOM.nextBytes(nonce);
        return nonce;
    }

    static byte[] code(Credentials credentials, Side side, Challenge challenge) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(credentials.password().getBytes(StandardCharsets.UTF_8), ALGORITHM));
            for (String text : List.of(side.name(), challenge.clusterId(), credentials.user())) {
                mac.update(text.getBytes(StandardCharsets.UTF_8));
                mac.update((byte) 0); // so that no two texts run into one another
            }
            mac.update(challenge.clientNonce());
            return mac.doFinal(challenge.serverNonce());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has " + ALGORITHM, e);
        }
    }

    /** Takes as long for a wrong code as for a right one. */
    static boolean isCode(byte[] shown, Credentials credentials, Side side, Challenge challenge) {
        return MessageDigest.isEqual(shown, code(credentials, side, challenge));
    }

    /** Names alone. */
    @Override
    public String toString() {
        return "ClusterSecret[credentials=" + credentials + ", allowsNone=" + allowsNone + "]";
    }
}
