package io.millrace.database.statement.access;

import io.millrace.catalog.access.LoginMethod;
import io.millrace.catalog.access.change.AccessChange;
import io.millrace.catalog.access.credential.Networks;
import io.millrace.catalog.access.credential.PasswordHash;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.UserClauses;
import io.millrace.sql.syntax.UserClauses.MethodKind;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.time.BestEffort;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Hashes the passwords of a statement, and parses its times. Slow on purpose, so not for the thread {@code ddl}. */
record WrittenLogins(ZoneId zone) {

    /** @throws UserException BAD_ARGUMENTS (36), CANNOT_PARSE_DATETIME (41) */
    AccessChange.Logins read(UserClauses clauses) {
        LoginMethod.requireFew(clauses.methods().size());
        var _ = Networks.of(Objects.requireNonNullElse(clauses.hosts(), List.of()));
        var _ = Networks.of(clauses.addedHosts());
        return new AccessChange.Logins(clauses.methods().stream().map(this::method).toList(),
                end(clauses.validUntil()));
    }

    private LoginMethod method(UserClauses.Method written) {
        List<String> values = written.values();
        if (written.kind() == MethodKind.CERTIFICATE_SAN && !values.stream().allMatch(LoginMethod::isAlternativeName)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Each name after SAN must begin with DNS:, URI: or EMAIL:, but they are " + values);
        }
        Optional<PasswordHash> hash = Optional.ofNullable(switch (written.kind()) {
            case PASSWORD, SHA256_PASSWORD -> PasswordHash.of(PasswordHash.Declared.SHA256_PASSWORD, values.getFirst());
            case PLAINTEXT_PASSWORD -> PasswordHash.of(PasswordHash.Declared.PLAINTEXT_PASSWORD, values.getFirst());
            case DOUBLE_SHA1_PASSWORD -> PasswordHash.of(PasswordHash.Declared.DOUBLE_SHA1_PASSWORD, values.getFirst());
            case BCRYPT_PASSWORD -> PasswordHash.of(PasswordHash.Declared.BCRYPT_PASSWORD, values.getFirst());
            case SHA256_HASH -> PasswordHash.ofSha256(values.getFirst(), values.size() > 1 ? values.get(1) : "");
            case DOUBLE_SHA1_HASH -> PasswordHash.ofDoubleSha1(values.getFirst());
            case BCRYPT_HASH -> PasswordHash.ofBcrypt(values.getFirst());
            case NO_PASSWORD, CERTIFICATE_CN, CERTIFICATE_SAN, JWT -> null;
        });
        return hash.isPresent() ? new LoginMethod(MethodKind.PASSWORD, hash, List.of(), end(written.validUntil()))
                : new LoginMethod(written.kind(), hash, values, end(written.validUntil()));
    }

    private Optional<Instant> end(@Nullable String written) {
        if (written == null || written.equalsIgnoreCase("infinity")) {
            return Optional.empty();
        }
        BestEffort time = BestEffort.in(zone, false, InstantSource.system());
        byte[] bytes = written.getBytes(StandardCharsets.UTF_8);
        if (!time.readWhole(bytes, 0, bytes.length) || !time.hasWholeDate()) {
            throw new UserException(ErrorCode.CANNOT_PARSE_DATETIME, "VALID UNTIL " + SqlText.string(written)
                    + " is no time. Write it as '2030-01-31 18:00:00', or as 'infinity'");
        }
        return Optional.of(Instant.ofEpochSecond(time.epochSecond()));
    }
}
