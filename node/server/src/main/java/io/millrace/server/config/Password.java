package io.millrace.server.config;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.BCrypt.Version;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** What a user's password is compared with: itself, or a hash of it as ClickHouse's {@code users.xml} has them. Never printed. */
public record Password(Kind kind, String text) {
    /** An empty one, which only an empty password matches. */
    public static final Password NONE = plain("");

    /** How {@link #text} was made of the password. */
    public enum Kind {
        PLAIN, SHA256_HEX, DOUBLE_SHA1_HEX, BCRYPT
    }

    public static Password plain(String password) {
        return new Password(Kind.PLAIN, password);
    }

    /** In a time that tells nothing about the password. */
    public boolean matches(String offered) {
        byte[] bytes = offered.getBytes(StandardCharsets.UTF_8);
        if (kind == Kind.BCRYPT) {
            // The rest of a password beyond 72 bytes does not count, here as everywhere.
            return BCrypt.verifyer(Version.VERSION_2A, LongPasswordStrategies.truncate(Version.VERSION_2A))
                    .verify(bytes, text.getBytes(StandardCharsets.US_ASCII)).verified;
        }
        String same = switch (kind) {
            case PLAIN -> offered;
            case SHA256_HEX -> HexFormat.of().formatHex(digest("SHA-256", bytes));
            case BCRYPT -> throw new IllegalStateException("compared above");
            case DOUBLE_SHA1_HEX -> HexFormat.of().formatHex(digest("SHA-1", digest("SHA-1", bytes)));
        };
        return MessageDigest.isEqual(text.getBytes(StandardCharsets.UTF_8), same.getBytes(StandardCharsets.UTF_8));
    }

    /** Whether there is nothing to send. A hash of bcrypt, which takes its time, is never one of nothing: see {@link UsersSection}. */
    public boolean isEmpty() {
        return !isSlow() && matches("");
    }

    /** Whether comparing takes long on purpose. */
    public boolean isSlow() {
        return kind == Kind.BCRYPT;
    }

    private static byte[] digest(String algorithm, byte[] bytes) {
        try {
            return MessageDigest.getInstance(algorithm).digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has " + algorithm, e);
        }
    }

    @Override
    public String toString() {
        return kind + "(***)";
    }
}
