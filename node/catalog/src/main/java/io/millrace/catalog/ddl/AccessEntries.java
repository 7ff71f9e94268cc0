package io.millrace.catalog.ddl;

import io.millrace.catalog.access.EntityCodec;
import io.millrace.catalog.access.change.AccessChange;
import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.ddl.LoggedStatement;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.sql.access.Principal;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.AccessStatement.DefineUser;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.UserClauses;
import io.millrace.sql.syntax.UserClauses.MethodKind;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * An {@link AccessChange} as an entry of the DDL log. Its statement has no password. Pure.
 *
 * <pre>
 * access   JSON: version 1, author, database, seed, methods (with slow hashes), validUntil, and what the configuration says
 * </pre>
 */
final class AccessEntries {
    private static final String ATTRIBUTE = "access";
    private static final int VERSION = 1;

    private AccessEntries() {}

    static LoggedStatement encode(AccessChange change, String token, String node) {
        AccessChange.Outsiders outsiders = change.outsiders();
        Fields fields = new Fields().with("version", VERSION)
                .with("author", change.author().encode())
                .with("database", change.database())
                .with("seed", change.seed().toString())
                .withObjects("methods", change.logins().methods().stream().map(EntityCodec.METHOD::fields).toList())
                .withStrings("configuredUsers", outsiders.users().stream().sorted().toList())
                .withStrings("configuredRoles", outsiders.roles().stream().sorted().toList())
                .with("hasTokens", outsiders.hasTokens())
                .with("readsWithoutPolicy", outsiders.readsWithoutPolicy());
        change.logins().validUntil().ifPresent(end -> fields.with("validUntil", end.getEpochSecond()));
        return LoggedStatement
                .of(token, node, SqlText.format(withoutSecrets(change.statement())),
                        Map.of(ATTRIBUTE, fields.toJson()));
    }

    /** An empty password stands where each method stood, so that the text is still a statement. */
    private static AccessStatement withoutSecrets(AccessStatement statement) {
        if (!(statement instanceof DefineUser s)) {
            return statement;
        }
        UserClauses c = s.clauses();
        return new DefineUser(s.verb(), s.names(), s.newName(), s.cluster(), new UserClauses(
                Collections.nCopies(c.methods().size(), new UserClauses.Method(MethodKind.PASSWORD, List.of(""), null)),
                c.keepsMethods(), c.keepsOnlyNewestMethod(), c.hosts(), c.addedHosts(), c.droppedHosts(),
                c.validUntil(), c.defaultRoles(), c.defaultDatabase(), c.grantees(), c.settings()));
    }

    /** Empty for any other entry. */
    static Optional<AccessChange> decode(LoggedStatement entry) {
        String text = entry.attributes().get(ATTRIBUTE);
        if (text == null) {
            return Optional.empty();
        }
        Fields fields = Fields.ofJson(text);
        if (fields.longValue("version") != VERSION
                || !(SqlParser.parse(entry.statement()).statement() instanceof AccessStatement statement)) {
            throw new CorruptionException("this release does not know the entry " + entry.statement());
        }
        return Optional.of(new AccessChange(statement, Principal.decode(fields.string("author")),
                fields.string("database"), UUID.fromString(fields.string("seed")),
                new AccessChange.Logins(fields.objects("methods").stream().map(EntityCodec.METHOD::from).toList(),
                        fields.has("validUntil") ? Optional.of(Instant.ofEpochSecond(fields.longValue("validUntil")))
                                : Optional.empty()),
                new AccessChange.Outsiders(Set.copyOf(fields.strings("configuredUsers")),
                        Set.copyOf(fields.strings("configuredRoles")), fields.booleanValue("hasTokens"),
                        fields.booleanValue("readsWithoutPolicy"))));
    }
}
