package io.millrace.catalog.access.credential;

import at.favre.lib.crypto.bcrypt.BCrypt;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The password of a user made by SQL, as it is logged and stored: always a bcrypt hash. What bcrypt gets is a quick hash of the
 * password, so that a statement may give that hash instead, and so that all of a long password counts. Only a bcrypt hash that
 * a statement gives is kept as it is; with it, the first 72 bytes count.
 *
 * <p>Making one and {@link #matches} take long on purpose: neither is for event loops or the DDL thread. Immutable.
 */
public final class PasswordHash implements Secret {
    private static final int COST = 10;
    /** Each step of cost doubles the CPU time that an unauthenticated login attempt can take. */
    private static final int MAX_GIVEN_COST = 14;
    private static final String BCRYPT = "\\$2[aby]\\$(?<cost>0[4-9]|[12][0-9]|3[01])\\$[./A-Za-z0-9]{53}";
    private static final Pattern GIVEN = Pattern.compile(BCRYPT);
    private static final String VERSION = "1";
    private static final Pattern ENCODED = Pattern.compile(VERSION
            + ":(?<kind>PLAINTEXT_PASSWORD|SHA256_PASSWORD|DOUBLE_SHA1_PASSWORD|BCRYPT_PASSWORD)"
            + ":(?<inner>PLAIN|SHA256_HEX|DOUBLE_SHA1_HEX):(?<salt>(?:[0-9a-f]{2})*+):(?<slow>" + BCRYPT + ")");

    /** What the statement declared. It is shown, and does not make a password any weaker. */
    public enum Declared {
        PLAINTEXT_PASSWORD, SHA256_PASSWORD, DOUBLE_SHA1_PASSWORD, BCRYPT_PASSWORD;

        /** As after {@code IDENTIFIED WITH}. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Declared declared;
    private final Password.Kind inner;
    /** Appended to the password for the inner hash. bcrypt has a salt of its own. */
    private final String innerSalt;
    private final Password slow;

    private PasswordHash(Declared declared, Password.Kind inner, String innerSalt, String slow) {
        this.declared = declared;
        this.inner = inner;
        this.innerSalt = innerSalt;
        this.slow = new Password(Password.Kind.BCRYPT, slow);
    }

    /** For {@code IDENTIFIED WITH ..._password BY password}. */
    public static PasswordHash of(Declared declared, String password) {
        return around(declared, Password.Kind.SHA256_HEX, "", Password.quickText(Password.Kind.SHA256_HEX, password));
    }

    /**
     * For {@code sha256_hash BY hex SALT salt}; the salt is empty without that clause.
     *
     * @throws UserException BAD_ARGUMENTS (36)
     */
    public static PasswordHash ofSha256(String hex, String salt) {
        return around(Declared.SHA256_PASSWORD, Password.Kind.SHA256_HEX, salt, digits("sha256_hash", hex, 64));
    }

    /** @throws UserException BAD_ARGUMENTS (36) */
    public static PasswordHash ofDoubleSha1(String hex) {
        return around(Declared.DOUBLE_SHA1_PASSWORD, Password.Kind.DOUBLE_SHA1_HEX, "",
                digits("double_sha1_hash", hex, 40));
    }

    /** @throws UserException BAD_ARGUMENTS (36) */
    public static PasswordHash ofBcrypt(String hash) {
        Matcher given = GIVEN.matcher(hash);
        if (!given.matches() || Integer.parseInt(given.group("cost")) > MAX_GIVEN_COST) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The value of bcrypt_hash must have 60 characters that"
                    + " begin with $2a$, $2b$ or $2y$, a cost from 04 to " + MAX_GIVEN_COST + " and $");
        }
        return new PasswordHash(Declared.BCRYPT_PASSWORD, Password.Kind.PLAIN, "", hash);
    }

    private static PasswordHash around(Declared declared, Password.Kind inner, String innerSalt, String quick) {
        return new PasswordHash(declared, inner, innerSalt,
                BCrypt.withDefaults().hashToString(COST, quick.toCharArray()));
    }

    /** The message leaves the value out, which may be a password in the wrong place. */
    private static String digits(String form, String hex, int count) {
        if (hex.length() != count || !hex.chars().allMatch(HexFormat::isHexDigit)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The value of " + form + " must have exactly " + count + " hexadecimal digits");
        }
        return hex.toLowerCase(Locale.ROOT);
    }

    public Declared declared() {
        return declared;
    }

    @Override
    public boolean isSlow() {
        return true;
    }

    @Override
    public boolean matches(String offered) {
        return slow.matches(Password.quickText(inner, offered + innerSalt));
    }

    /** For the DDL log and backups, never for users: {@code version:declared:inner:salt in hex:bcrypt}. */
    public String encode() {
        return String.join(":", VERSION, declared.name(), inner.name(),
                HexFormat.of().formatHex(innerSalt.getBytes(StandardCharsets.UTF_8)), slow.text());
    }

    /** @throws IllegalArgumentException for what {@link #encode} did not write */
    public static PasswordHash decode(String text) {
        Matcher parts = ENCODED.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("not a password hash of version " + VERSION);
        }
        return new PasswordHash(Declared.valueOf(parts.group("kind")), Password.Kind.valueOf(parts.group("inner")),
                new String(HexFormat.of().parseHex(parts.group("salt")), StandardCharsets.UTF_8), parts.group("slow"));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof PasswordHash that && encode().equals(that.encode());
    }

    @Override
    public int hashCode() {
        return slow.text().hashCode();
    }

    @Override
    public String toString() {
        return declared.text() + "(***)";
    }
}
