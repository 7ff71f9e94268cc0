package io.millrace.catalog.access;

import io.millrace.catalog.access.credential.PasswordHash;
import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.sql.access.GrantLine;
import io.millrace.sql.access.Grants;
import io.millrace.sql.access.Identity;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.AccessKind;
import io.millrace.sql.syntax.AccessStatement.QuotaInterval;
import io.millrace.sql.syntax.AccessStatement.QuotaKey;
import io.millrace.sql.syntax.AccessStatement.QuotaLimit;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.SettingsChange;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.UserClauses.Host;
import io.millrace.sql.syntax.UserClauses.HostKind;
import io.millrace.sql.syntax.UserClauses.MethodKind;
import io.millrace.values.error.UserException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An entity as JSON, for the stored catalog, whose format number is its version. Literals and conditions are SQL. It has the hashes
 * of passwords, so it is never shown.
 */
public final class EntityCodec {
    private EntityCodec() {}

    public static Fields encode(AccessEntity entity) {
        Fields fields = new Fields().with("kind", entity.kind().name())
                .with("id", entity.id().toString())
                .with("name", entity.name());
        return switch (entity) {
            case StoredUser user -> encodeGrantee(fields, user)
                    .withObjects("methods", each(user.methods(), EntityCodec::encodeMethod))
                    .withObjects("hosts", each(user.hosts(),
                            host -> new Fields().with("kind", host.kind().name()).with("pattern", host.pattern())))
                    .with("defaultRoles", encodeNames(user.defaultRoles()))
                    .with("defaultDatabase", user.defaultDatabase())
                    .with("grantees", encodeNames(user.grantees()));
            case Role role -> encodeGrantee(fields, role);
            case RowPolicy policy -> withSql(encodeDefiner(fields, policy.definer()).with("database", policy.database())
                    .with("table", policy.table())
                    .with("restrictive", policy.isRestrictive())
                    .with("to", encodeNames(policy.to())), "condition", policy.condition().orElse(null));
            case SettingsProfile profile ->
                encodeSettings(fields, profile.settings()).with("to", encodeNames(profile.to()));
            case Quota quota -> fields.with("key", quota.key().name())
                    .withObjects("intervals", each(quota.intervals(), EntityCodec::encodeInterval))
                    .with("to", encodeNames(quota.to()));
        };
    }

    /** @throws CorruptionException for what {@link #encode} did not write */
    public static AccessEntity decode(Fields fields) {
        try {
            UUID id = UUID.fromString(fields.string("id"));
            String name = fields.string("name");
            return switch (AccessKind.valueOf(fields.string("kind"))) {
                case USER -> new StoredUser(id, name, holdings(fields),
                        each(fields.objects("methods"), EntityCodec::decodeMethod),
                        each(fields.objects("hosts"),
                                host -> new Host(HostKind.valueOf(host.string("kind")), host.string("pattern"))),
                        names(fields.object("defaultRoles")), fields.string("defaultDatabase"),
                        names(fields.object("grantees")), settings(fields));
                case ROLE -> new Role(id, name, holdings(fields), settings(fields));
                case ROW_POLICY -> new RowPolicy(id, name, fields.string("database"), fields.string("table"),
                        fields.booleanValue("restrictive"),
                        fields.optionalString("condition").map(SqlParser::parseExpression), definer(fields),
                        names(fields.object("to")));
                case SETTINGS_PROFILE -> new SettingsProfile(id, name, settings(fields), names(fields.object("to")));
                case QUOTA -> new Quota(id, name, QuotaKey.valueOf(fields.string("key")),
                        each(fields.objects("intervals"), EntityCodec::interval), names(fields.object("to")));
            };
        } catch (UserException | IllegalArgumentException e) {
            throw new CorruptionException(
                    fields.string("kind") + " " + fields.string("name") + " is invalid: " + e.getMessage(), e);
        }
    }

    public static Fields encodeMethod(LoginMethod method) {
        Fields fields = new Fields().with("kind", method.kind().name()).withStrings("names", method.names());
        method.password().ifPresent(hash -> fields.with("hash", hash.encode()));
        method.validUntil().ifPresent(end -> fields.with("validUntil", end.getEpochSecond()));
        return fields;
    }

    public static LoginMethod decodeMethod(Fields fields) {
        return new LoginMethod(MethodKind.valueOf(fields.string("kind")),
                fields.optionalString("hash").map(PasswordHash::decode), fields.strings("names"),
                fields.has("validUntil") ? Optional.of(Instant.ofEpochSecond(fields.longValue("validUntil")))
                        : Optional.empty());
    }

    private static Fields encodeDefiner(Fields fields, PolicyDefiner definer) {
        return switch (definer) {
            case PolicyDefiner.Node _ -> fields;
            case PolicyDefiner.Stored(Identity.Stored user) -> fields.with("definer",
                    new Fields().with("kind", "stored").with("name", user.name()).with("id", user.id().toString()));
            case PolicyDefiner.Configured(String name) ->
                fields.with("definer", new Fields().with("kind", "configured").with("name", name));
            case PolicyDefiner.Token(String name) ->
                fields.with("definer", new Fields().with("kind", "token").with("name", name));
        };
    }

    private static PolicyDefiner definer(Fields policy) {
        if (!policy.has("definer")) {
            return new PolicyDefiner.Node();
        }
        Fields fields = policy.object("definer");
        String name = fields.string("name");
        return switch (fields.string("kind")) {
            case "stored" -> new PolicyDefiner.Stored(UUID.fromString(fields.string("id")), name);
            case "configured" -> new PolicyDefiner.Configured(name);
            case "token" -> new PolicyDefiner.Token(name);
            default -> throw new IllegalArgumentException("no kind of definer: " + fields.string("kind"));
        };
    }

    private static Fields encodeGrantee(Fields fields, Grantee grantee) {
        return encodeSettings(fields, grantee.settings())
                .withObjects("grants", each(grantee.holdings().grants().lines(), EntityCodec::encodeLine))
                .withObjects("roles", each(grantee.holdings().roles().entrySet(),
                        role -> new Fields().with("name", role.getKey()).with("admin", role.getValue())));
    }

    private static DirectGrants holdings(Fields fields) {
        Map<String, Boolean> roles = new TreeMap<>();
        fields.objects("roles").forEach(role -> roles.put(role.string("name"), role.booleanValue("admin")));
        return new DirectGrants(Grants.of(each(fields.objects("grants"), EntityCodec::line)), roles);
    }

    private static Fields encodeLine(GrantLine line) {
        return new Fields().with("revoke", line.isRevoke())
                .with("option", line.withOption())
                .withStrings("privileges", each(line.privileges(), Privilege::text))
                .withStrings("on", line.target().names())
                .with("named", line.target().isNamed())
                .with("prefix", line.target().isPrefix());
    }

    private static GrantLine line(Fields fields) {
        return new GrantLine(fields.booleanValue("revoke"), fields.booleanValue("option"),
                each(fields.strings("privileges"), text -> Privilege.named(text)
                        .orElseThrow(() -> new IllegalArgumentException("there is no privilege " + text))),
                new GrantTarget(fields.strings("on"), fields.booleanValue("named"), fields.booleanValue("prefix")));
    }

    private static Fields encodeSettings(Fields fields, ProfileElements elements) {
        return fields.withStrings("profiles", elements.profiles())
                .withObjects("settings", each(elements.settings(), EntityCodec::encodeSetting));
    }

    private static Fields encodeSetting(SettingsChange.Element setting) {
        Fields fields = new Fields().with("name", setting.name());
        withSql(fields, "value", setting.value());
        withSql(fields, "min", setting.min());
        withSql(fields, "max", setting.max());
        return setting.writability() == null ? fields : fields.with("writability", setting.writability().name());
    }

    private static ProfileElements settings(Fields fields) {
        return new ProfileElements(fields.strings("profiles"), each(fields.objects("settings"),
                setting -> new SettingsChange.Element(setting.string("name"), literal(setting, "value").orElse(null),
                        literal(setting, "min").orElse(null), literal(setting, "max").orElse(null),
                        setting.optionalString("writability").map(SettingsChange.Writability::valueOf).orElse(null))));
    }

    private static Fields encodeInterval(QuotaInterval interval) {
        return new Fields().with("seconds", interval.seconds())
                .with("randomized", interval.isRandomized())
                .withObjects("limits", each(interval.limits(),
                        limit -> withSql(new Fields().with("resource", limit.resource()), "max", limit.max())));
    }

    private static QuotaInterval interval(Fields fields) {
        return new QuotaInterval(fields.longValue("seconds"), fields.booleanValue("randomized"), false,
                each(fields.objects("limits"),
                        limit -> new QuotaLimit(limit.string("resource"), literal(limit.string("max")))));
    }

    private static Fields encodeNames(NameSet set) {
        return new Fields().with("allExcept", set.isAll()).withStrings("names", List.copyOf(set.names()));
    }

    private static NameSet names(Fields fields) {
        return new NameSet(fields.booleanValue("allExcept"), Set.copyOf(fields.strings("names")));
    }

    private static Fields withSql(Fields fields, String name, @Nullable Expression value) {
        return value == null ? fields : fields.with(name, SqlText.format(value));
    }

    private static Optional<Literal> literal(Fields fields, String name) {
        return fields.optionalString(name).map(EntityCodec::literal);
    }

    private static Literal literal(String text) {
        if (SqlParser.parseExpression(text) instanceof Literal literal) {
            return literal;
        }
        throw new IllegalArgumentException("not a literal: " + text);
    }

    private static <T, R> List<R> each(Collection<T> values, Function<T, R> how) {
        return values.stream().map(how).toList();
    }
}
