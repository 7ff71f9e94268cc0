package io.millrace.catalog.access;

import io.millrace.catalog.access.credential.PasswordHash;
import io.millrace.coordination.codec.Stored;
import io.millrace.sql.syntax.UserClauses.MethodKind;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One way in which a user proves who it is.
 *
 * @param kind  NO_PASSWORD, PASSWORD for every kind of password, CERTIFICATE_CN, CERTIFICATE_SAN or JWT
 * @param names those in a certificate
 */
public record LoginMethod(MethodKind kind, @Stored(value = "hash", last = true) Optional<PasswordHash> password,
        List<String> names, @Stored(last = true) Optional<Instant> validUntil) {
    public static final LoginMethod NO_PASSWORD = new LoginMethod(MethodKind.NO_PASSWORD, Optional.empty(), List.of(),
            Optional.empty());
    /** Limited, because a wrong password is compared with each of the user's, and that is slow. */
    private static final int MAX_PER_USER = 10;

    public LoginMethod {
        names = List.copyOf(names);
        if (password.isPresent() != (kind == MethodKind.PASSWORD)) {
            throw new IllegalArgumentException("kind=" + kind + " password=" + password);
        }
    }

    /** @throws UserException BAD_ARGUMENTS (36) if one user cannot have so many */
    public static void requireFew(int count) {
        if (count > MAX_PER_USER) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "A user can have at most " + MAX_PER_USER + " authentication methods, not " + count);
        }
    }

    /** Whether a certificate can have it as a subject alternative name. */
    public static boolean isAlternativeName(String name) {
        return name.matches("(DNS|URI|EMAIL):.+");
    }

    public LoginMethod until(Optional<Instant> end) {
        return new LoginMethod(kind, password, names, end);
    }

    public boolean isValidAt(Instant now) {
        return validUntil.map(now::isBefore).orElse(true);
    }
}
