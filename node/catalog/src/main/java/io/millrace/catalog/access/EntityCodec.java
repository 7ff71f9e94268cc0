package io.millrace.catalog.access;

import io.millrace.catalog.access.credential.PasswordHash;
import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.codec.StoredAs;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.sql.access.GrantLine;
import io.millrace.sql.access.Grants;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.AccessStatement.QuotaInterval;
import io.millrace.sql.syntax.AccessStatement.QuotaLimit;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.SettingsChange;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.UserClauses.Host;
import io.millrace.values.error.UserException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * An entity as JSON, for the stored catalog, whose format number is its version. Literals and conditions are SQL. It has the hashes
 * of passwords, so it is never shown.
 */
public final class EntityCodec {
    /** Each {@code …Form} is the stored form of a type whose components differ from its fields, or stand in another order. */
    private static final StoredAs<?, ?>[] CONVERSIONS = {
        new StoredAs<>(StoredUser.class, UserForm.class, UserForm::of, UserForm::user),
        new StoredAs<>(RowPolicy.class, PolicyForm.class, PolicyForm::of, PolicyForm::policy),
        new StoredAs<>(PolicyDefiner.Stored.class, DefinerForm.class,
                definer -> new DefinerForm(definer.user().name(), definer.user().id()),
                form -> new PolicyDefiner.Stored(form.id(), form.name())),
        new StoredAs<>(DirectGrants.class, GrantsForm.class, GrantsForm::of, GrantsForm::directGrants),
        new StoredAs<>(GrantLine.class, LineForm.class, LineForm::of, LineForm::line),
        new StoredAs<>(SettingsChange.Element.class, SettingForm.class, SettingForm::of, SettingForm::element),
        new StoredAs<>(QuotaInterval.class, IntervalForm.class,
                interval -> new IntervalForm(interval.seconds(), interval.isRandomized(), interval.limits()),
                form -> new QuotaInterval(form.seconds(), form.isRandomized(), false, form.limits())),
        new StoredAs<>(Instant.class, Long.class, Instant::getEpochSecond, Instant::ofEpochSecond),
        StoredAs.text(PasswordHash.class, PasswordHash::encode, PasswordHash::decode),
        StoredAs.text(Privilege.class, Privilege::text, EntityCodec::privilege),
        StoredAs.text(Expression.class, SqlText::format, SqlParser::parseExpression),
        StoredAs.text(Literal.class, SqlText::format, EntityCodec::literal)};
    private static final JsonCodec<AccessEntity> ENTITY = JsonCodec.bare(AccessEntity.class, CONVERSIONS);

    public static final JsonCodec<LoginMethod> METHOD = JsonCodec.bare(LoginMethod.class, CONVERSIONS);

    record UserForm(UUID id, String name, @Stored(inline = true) ProfileElements settings,
            @Stored(inline = true) DirectGrants directGrants, List<LoginMethod> methods, List<Host> hosts,
            NameSet defaultRoles, String defaultDatabase, NameSet grantees) {
        static UserForm of(StoredUser user) {
            return new UserForm(user.id(), user.name(), user.settings(), user.directGrants(), user.methods(),
                    user.hosts(),
                    user.defaultRoles(), user.defaultDatabase(), user.grantees());
        }

        StoredUser user() {
            return new StoredUser(id, name, directGrants, methods, hosts, defaultRoles, defaultDatabase, grantees,
                    settings);
        }
    }

    record PolicyForm(UUID id, String name,
            @Stored(orElse = "{\"kind\":\"node\"}", omitDefault = true) PolicyDefiner definer, String database,
            String table, boolean isRestrictive, NameSet to, Optional<Expression> condition) {
        static PolicyForm of(RowPolicy policy) {
            return new PolicyForm(policy.id(), policy.name(), policy.definer(), policy.database(), policy.table(),
                    policy.isRestrictive(), policy.to(), policy.condition());
        }

        RowPolicy policy() {
            return new RowPolicy(id, name, database, table, isRestrictive, condition, definer, to);
        }
    }

    record DefinerForm(String name, UUID id) {}

    record RoleForm(String name, boolean isAdmin) {}

    record GrantsForm(List<GrantLine> grants, List<RoleForm> roles) {
        static GrantsForm of(DirectGrants directGrants) {
            return new GrantsForm(directGrants.grants().lines(),
                    directGrants.roles().entrySet().stream().map(e -> new RoleForm(e.getKey(), e.getValue())).toList());
        }

        DirectGrants directGrants() {
            return new DirectGrants(Grants.of(grants),
                    roles.stream().collect(Collectors.toMap(RoleForm::name, RoleForm::isAdmin, (_, later) -> later)));
        }
    }

    record LineForm(boolean isRevoke, @Stored("option") boolean withOption, List<Privilege> privileges, List<String> on,
            boolean isNamed, boolean isPrefix) {
        static LineForm of(GrantLine line) {
            return new LineForm(line.isRevoke(), line.withOption(), line.privileges(), line.target().names(),
                    line.target().isNamed(), line.target().isPrefix());
        }

        GrantLine line() {
            return new GrantLine(isRevoke, withOption, privileges, new GrantTarget(on, isNamed, isPrefix));
        }
    }

    record SettingForm(String name, Optional<Literal> value, Optional<Literal> min, Optional<Literal> max,
            Optional<SettingsChange.Writability> writability) {
        static SettingForm of(SettingsChange.Element setting) {
            return new SettingForm(setting.name(), Optional.ofNullable(setting.value()),
                    Optional.ofNullable(setting.min()), Optional.ofNullable(setting.max()),
                    Optional.ofNullable(setting.writability()));
        }

        SettingsChange.Element element() {
            return new SettingsChange.Element(name, value.orElse(null), min.orElse(null), max.orElse(null),
                    writability.orElse(null));
        }
    }

    record IntervalForm(long seconds, boolean isRandomized, List<QuotaLimit> limits) {}

    private EntityCodec() {}

    public static Fields encode(AccessEntity entity) {
        return ENTITY.fields(entity);
    }

    /** @throws CorruptionException for what {@link #encode} did not write */
    public static AccessEntity decode(Fields fields) {
        try {
            return ENTITY.from(fields);
        } catch (UserException | CorruptionException e) {
            throw new CorruptionException(
                    fields.string("kind") + " " + fields.string("name") + " is invalid: " + e.getMessage(), e);
        }
    }

    private static Privilege privilege(String text) {
        return Privilege.named(text).orElseThrow(() -> new IllegalArgumentException("there is no privilege " + text));
    }

    private static Literal literal(String text) {
        if (SqlParser.parseExpression(text) instanceof Literal literal) {
            return literal;
        }
        throw new IllegalArgumentException("not a literal: " + text);
    }
}
