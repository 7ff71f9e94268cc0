package io.millrace.sql.syntax;

import io.millrace.sql.syntax.AccessStatement.DefinePolicy;
import io.millrace.sql.syntax.AccessStatement.DefineQuota;
import io.millrace.sql.syntax.AccessStatement.PolicyName;
import io.millrace.sql.syntax.AccessStatement.QuotaInterval;
import io.millrace.sql.syntax.AccessStatement.QuotaKey;
import io.millrace.sql.syntax.AccessStatement.QuotaUnit;
import io.millrace.sql.syntax.AccessStatement.Verb;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the statements about access. Owned by one call of {@link SqlText}. */
final class AccessText {
    /** Where a name may stand, these mean something else. */
    private static final Set<String> KEYWORDS = Set.of("none", "any", "current", "current_user", "currentuser", "if",
            "to", "format", "settings");

    private final TextWriter out;
    private final QueryText queries;

    AccessText(TextWriter out, QueryText queries) {
        this.out = out;
        this.queries = queries;
    }

    void write(AccessStatement statement) {
        switch (statement) {
            case AccessStatement.DefineUser s -> {
                head(s.verb(), AccessKind.USER, list(s.names(), AccessText::member), s.cluster());
                out.text(renaming(s.newName(), SqlText::string));
                out.text(UserText.of(s.clauses(), s.verb().isAlter(), out.style().isShown()));
            }
            case AccessStatement.DefineRole s -> {
                head(s.verb(), AccessKind.ROLE, list(s.names(), AccessText::member), s.cluster());
                out.text(renaming(s.newName(), SqlText::string));
                out.text(SettingsChangeText.of(s.settings(), s.verb().isAlter(), "PROFILE"));
            }
            case AccessStatement.DefineProfile s -> {
                head(s.verb(), AccessKind.SETTINGS_PROFILE, list(s.names(), SqlText::quotedIdentifier), s.cluster());
                out.text(renaming(s.newName(), SqlText::string));
                out.text(SettingsChangeText.of(s.settings(), s.verb().isAlter(), "INHERIT"));
                members(" TO ", s.to());
            }
            case DefinePolicy s -> policy(s);
            case DefineQuota s -> quota(s);
            case AccessStatement.DropEntities s ->
                drop(s.kind(), s.ifExists(), list(s.names(), AccessText::member), s.cluster());
            case AccessStatement.DropPolicies s ->
                drop(AccessKind.ROW_POLICY, s.ifExists(), policies(s.names()), s.cluster());
            case AccessStatement.GrantPrivileges s -> {
                String elements = GrantText.of(s.elements());
                out.text("GRANT").onCluster(s.cluster());
                out.text(s.isOfCurrentGrants() ? " CURRENT GRANTS(" + elements + ")" : " " + elements);
                members(" TO ", s.to());
                out.text(s.withGrantOption() ? " WITH GRANT OPTION" : "");
                out.text(s.replaces() ? " WITH REPLACE OPTION" : "");
            }
            case AccessStatement.RevokePrivileges s -> {
                out.text("REVOKE").onCluster(s.cluster());
                out.text(s.isOnlyGrantOption() ? " GRANT OPTION FOR " : " ").text(GrantText.of(s.elements()));
                members(" FROM ", s.from());
            }
            case AccessStatement.GrantRoles s -> {
                out.text("GRANT").onCluster(s.cluster());
                members(" ", RoleSet.of(s.roles()));
                members(" TO ", s.to());
                out.text(s.withAdminOption() ? " WITH ADMIN OPTION" : "");
                out.text(s.replaces() ? " WITH REPLACE OPTION" : "");
            }
            case AccessStatement.RevokeRoles s -> {
                out.text("REVOKE").onCluster(s.cluster());
                members(s.isOnlyAdminOption() ? " ADMIN OPTION FOR " : " ", s.roles());
                members(" FROM ", s.from());
            }
            case AccessStatement.SetDefaultRole s -> {
                members("SET DEFAULT ROLE ", s.roles());
                members(" TO ", s.to());
            }
        }
    }

    void write(Statement.SetRole set) {
        String roles = set.roles() == null ? "DEFAULT" : members(set.roles(), "ALL");
        boolean looksLikeKeyword = set.roles() != null && roles.equalsIgnoreCase("DEFAULT");
        out.text("SET ROLE ").text(looksLikeKeyword ? SqlText.quotedIdentifier(roles) : roles);
    }

    void write(ShowAccess show) {
        switch (show) {
            case ShowAccess.ShowGrants s -> {
                out.text("SHOW GRANTS");
                members(" FOR ", s.of().equals(RoleSet.CURRENT_USER) ? null : s.of());
                out.text(s.withImplicit() ? " WITH IMPLICIT" : "").text(s.isFinal() ? " FINAL" : "");
            }
            case ShowAccess.ShowEntities s -> {
                boolean isOne = !s.which().isAll() && s.which().names().size() < 2;
                out.text(s.withDefinitions() ? "SHOW CREATE " : "SHOW ").text(s.kind().words()).text(isOne ? "" : "S");
                members(" ", s.which().isAll() ? null : s.which());
            }
            case ShowAccess.ShowPolicies s -> {
                boolean isOne = s.which().size() == 1 && s.which().getFirst().isWhole();
                out.text(s.withDefinitions() ? "SHOW CREATE " : "SHOW ")
                        .text(isOne && s.withDefinitions() ? "ROW POLICY" : "ROW POLICIES")
                        .text(s.which().isEmpty() ? "" : " " + policies(s.which()).strip());
            }
            case ShowAccess.ShowTableOr s -> out.text("SHOW CREATE ").text(s.table());
            case ShowAccess.ShowTopic s -> out.text("SHOW ").text(s.topic().name().replace('_', ' '));
        }
    }

    private void head(Verb verb, AccessKind kind, String names, @Nullable String cluster) {
        out.text(verb.isAlter() ? "ALTER " : "CREATE ").text(kind.words()).text(switch (verb) {
            case CREATE, ALTER -> " ";
            case CREATE_IF_NOT_EXISTS -> " IF NOT EXISTS ";
            case CREATE_OR_REPLACE -> " OR REPLACE ";
            case ALTER_IF_EXISTS -> " IF EXISTS ";
        }).text(names).onCluster(cluster);
    }

    private void drop(AccessKind kind, boolean ifExists, String names, @Nullable String cluster) {
        out.text("DROP ").text(kind.words()).text(ifExists ? " IF EXISTS " : " ").text(names).onCluster(cluster);
    }

    private static String renaming(@Nullable String newName, Function<String, String> text) {
        return newName == null ? "" : " RENAME TO " + text.apply(newName);
    }

    private void policy(DefinePolicy policy) {
        head(policy.verb(), AccessKind.ROW_POLICY, policies(policy.names()), policy.cluster());
        out.text(renaming(policy.newName(), AccessText::member));
        if (policy.isRestrictive() != null) {
            out.text(policy.isRestrictive() ? " AS RESTRICTIVE" : " AS PERMISSIVE");
        }
        out.text(policy.dropsCondition() ? " FOR SELECT USING NONE" : "");
        if (policy.condition() instanceof Expression.Identifier name && name.joined().equalsIgnoreCase("NONE")) {
            out.text(" FOR SELECT USING ").text(SqlText.quotedIdentifier(name.joined()));
        } else if (policy.condition() instanceof Expression.Aliased aliased) {
            out.text(" FOR SELECT USING (").text(SqlText.format(aliased)).text(")");
        } else if (policy.condition() != null) {
            out.text(" FOR SELECT USING ");
            queries.expressions().element(policy.condition());
        }
        members(" TO ", policy.to());
    }

    private static String policies(List<PolicyName> names) {
        PolicyName first = names.getFirst();
        if (first.isWhole() && names.stream().allMatch(each -> each.target().equals(first.target()))) {
            return list(names, each -> member(each.name())) + " ON " + first.target();
        }
        if (first.isWhole() && names.stream().allMatch(each -> each.name().equals(first.name()))) {
            return member(first.name()) + " ON " + list(names, PolicyName::target);
        }
        return list(names, each -> (each.name().isEmpty() ? "" : member(each.name()))
                + ("".equals(each.database()) ? "" : " ON " + each.target()));
    }

    private void quota(DefineQuota quota) {
        head(quota.verb(), AccessKind.QUOTA, list(quota.names(), AccessText::member), quota.cluster());
        out.text(renaming(quota.newName(), AccessText::member));
        if (quota.key() != null) {
            out.text(quota.key() == QuotaKey.NONE ? " NOT KEYED"
                    : " KEYED BY " + quota.key().name().toLowerCase(Locale.ROOT).replace("_or_", ", "));
        }
        out.text(quota.intervals().isEmpty() ? "" : " " + list(quota.intervals(), AccessText::interval));
        members(" TO ", quota.to());
    }

    private static String interval(QuotaInterval interval) {
        QuotaUnit unit = Stream.of(QuotaUnit.values())
                .filter(each -> interval.seconds() % each.seconds() == 0)
                .findFirst()
                .orElseThrow();
        String limits = interval.limits().isEmpty() ? "TRACKING ONLY"
                : "MAX " + list(interval.limits(), limit -> limit.resource() + " = " + SqlText.literal(limit.max()));
        return (interval.isRandomized() ? "FOR RANDOMIZED INTERVAL " : "FOR INTERVAL ")
                + interval.seconds() / unit.seconds() + " " + unit.name().toLowerCase(Locale.ROOT) + " "
                + (interval.isDropped() ? "NO LIMITS" : limits);
    }

    private void members(String before, @Nullable RoleSet set) {
        if (set != null) {
            out.text(before).text(members(set, "ALL"));
        }
    }

    /** @param all the word for all: ALL or ANY */
    static String members(RoleSet set, String all) {
        String listed = Stream
                .concat(set.names().stream().map(AccessText::member),
                        Stream.ofNullable(set.hasCurrentUser() ? "CURRENT_USER" : null))
                .collect(Collectors.joining(", "));
        if (set.isAll()) {
            return listed.isEmpty() ? all : all + " EXCEPT " + listed;
        }
        return listed.isEmpty() ? "NONE" : listed;
    }

    static String member(String name) {
        return KEYWORDS.contains(name.toLowerCase(Locale.ROOT)) ? SqlText.quotedIdentifier(name)
                : SqlText.identifier(name);
    }

    static <T> String list(List<T> items, Function<T, String> text) {
        return items.stream().map(text).collect(Collectors.joining(", "));
    }

    /** Neighbours with equal keys, in their order. */
    static <T> List<List<T>> runs(List<T> items, Function<T, Object> key) {
        List<List<T>> runs = new ArrayList<>();
        for (T item : items) {
            if (runs.isEmpty() || !key.apply(runs.getLast().getFirst()).equals(key.apply(item))) {
                runs.add(new ArrayList<>());
            }
            runs.getLast().add(item);
        }
        return runs;
    }
}
