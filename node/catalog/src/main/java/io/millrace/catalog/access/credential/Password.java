package io.millrace.catalog.access.credential;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.BCrypt.Version;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import io.millrace.values.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;

/** What a user's password is compared with: itself, or a hash of it as ClickHouse's {@code users.xml} has them. Never printed. */
public record Password(Kind kind, String text) implements Secret {
    /** An empty one, which only an empty password matches. */
    public static final Password NONE = plain("");

    /** How {@link #text} was made of the password. */
    public enum Kind {
        PLAIN, SHA256_HEX, DOUBLE_SHA1_HEX, BCRYPT
    }

    public static Password plain(String password) {
        return new Password(Kind.PLAIN, password);
    }

    /** Compares in a time that reveals nothing about the password. */
    @Override
    public boolean matches(String offered) {
        if (kind == Kind.BCRYPT) {
            // The rest of a password beyond 72 bytes does not count, here as everywhere.
            return BCrypt.verifyer(Version.VERSION_2A, LongPasswordStrategies.truncate(Version.VERSION_2A))
                    .verify(offered.getBytes(StandardCharsets.UTF_8),
                            text.getBytes(StandardCharsets.US_ASCII)).verified;
        }
        return MessageDigest.isEqual(text.getBytes(StandardCharsets.UTF_8),
                quickText(kind, offered).getBytes(StandardCharsets.UTF_8));
    }

    /** The {@link #text} of a password, for the kinds that need no salt. */
    static String quickText(Kind kind, String password) {
        byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
        return switch (kind) {
            case PLAIN -> password;
            case SHA256_HEX -> HexFormat.of().formatHex(Hashing.algorithm("SHA-256").digest(bytes));
            case DOUBLE_SHA1_HEX -> {
                MessageDigest sha1 = Hashing.algorithm("SHA-1");
                yield HexFormat.of().formatHex(sha1.digest(sha1.digest(bytes)));
            }
            case BCRYPT -> throw new IllegalArgumentException("bcrypt needs a salt");
        };
    }

    /** Whether the password is empty. The configuration refuses a bcrypt hash of an empty password, so none is compared here. */
    public boolean isEmpty() {
        return !isSlow() && matches("");
    }

    @Override
    public boolean isSlow() {
        return kind == Kind.BCRYPT;
    }

    @Override
    public String toString() {
        return kind + "(***)";
    }
}
