package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlLexer;
import io.millrace.sql.syntax.AccessKind;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.AccessStatement.PolicyName;
import io.millrace.sql.syntax.AccessStatement.Verb;
import io.millrace.sql.syntax.RoleSet;
import io.millrace.sql.syntax.ShowAccess;
import io.millrace.sql.syntax.ShowAccess.Topic;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.Statement.ExplainKind;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Tells the statements about access by their first words, and reads them. They are not in the grammar: their many words would become
 * keywords, and any word may be a name in them. Owned by one parse.
 */
record AccessReader(AccessCursor in) {

    /** Null if the text begins like no such statement. */
    @Nullable
    Statement read() {
        return switch (in.peek(0).getType()) {
            case SqlLexer.EXPLAIN -> explain();
            case SqlLexer.CREATE, SqlLexer.ALTER -> define();
            case SqlLexer.DROP -> drop();
            case SqlLexer.SET -> set();
            case SqlLexer.SHOW -> show();
            case SqlLexer.CHECK, SqlLexer.IDENTIFIER -> new GrantReader(in).read();
            default -> null;
        };
    }

    private @Nullable Statement explain() {
        in.expect("EXPLAIN");
        ExplainKind kind = in.seesAny(0, "AST", "SYNTAX") ? ExplainKind.valueOf(in.next().toUpperCase(Locale.ROOT))
                : ExplainKind.PLAN;
        Statement explained = in.sees(0, "EXPLAIN") ? null : read();
        return explained == null ? null : new Statement.Explain(kind, List.of(), explained);
    }

    private @Nullable AccessKind kind() {
        return in.take("USER") ? AccessKind.USER
                : in.take("ROLE") ? AccessKind.ROLE
                        : in.take("ROW POLICY", "POLICY") ? AccessKind.ROW_POLICY
                                : in.take("SETTINGS PROFILE", "PROFILE") ? AccessKind.SETTINGS_PROFILE
                                        : in.take("QUOTA") ? AccessKind.QUOTA : null;
    }

    private @Nullable AccessKind kinds() {
        return in.take("USERS") ? AccessKind.USER
                : in.take("ROLES") ? AccessKind.ROLE
                        : in.take("ROW POLICIES", "POLICIES") ? AccessKind.ROW_POLICY
                                : in.take("SETTINGS PROFILES", "PROFILES") ? AccessKind.SETTINGS_PROFILE
                                        : in.take("QUOTAS") ? AccessKind.QUOTA : null;
    }

    private @Nullable Statement define() {
        boolean isAlter = in.next().equalsIgnoreCase("ALTER");
        boolean replaces = !isAlter && in.take("OR REPLACE");
        AccessKind kind = kind();
        if (kind == null) {
            return null;
        }
        Verb verb;
        if (isAlter) {
            verb = in.take("IF EXISTS") ? Verb.ALTER_IF_EXISTS : Verb.ALTER;
        } else if (replaces || in.take("OR REPLACE")) {
            verb = Verb.CREATE_OR_REPLACE;
        } else {
            verb = in.take("IF NOT EXISTS") ? Verb.CREATE_IF_NOT_EXISTS : Verb.CREATE;
        }
        return new EntityReader(in, verb).read(kind);
    }

    private @Nullable Statement drop() {
        in.expect("DROP");
        AccessKind kind = kind();
        return kind == null ? null : EntityReader.drop(in, kind);
    }

    /** {@code SET role = 1} sets a setting. */
    private @Nullable Statement set() {
        if (in.take("SET DEFAULT ROLE")) {
            RoleSet roles = in.roles("ALL");
            in.expect("TO");
            return new AccessStatement.SetDefaultRole(roles, in.members());
        }
        if (in.sees(2, "=") || !in.take("SET ROLE")) {
            return null;
        }
        return new Statement.SetRole(!in.sees(1, ",") && in.take("DEFAULT") ? null : in.roles("ALL"));
    }

    private @Nullable Statement show() {
        in.expect("SHOW");
        if (in.take("CREATE")) {
            return showCreate();
        }
        if (in.take("GRANTS")) {
            RoleSet of = in.take("FOR") ? in.members("ALL") : RoleSet.CURRENT_USER;
            boolean isFinal = in.take("FINAL");
            return new ShowAccess.ShowGrants(of, in.take("WITH IMPLICIT"), isFinal || in.take("FINAL"));
        }
        if (in.take("QUOTA")) {
            return new ShowAccess.ShowTopic(Topic.CURRENT_QUOTA);
        }
        for (Topic topic : Topic.values()) {
            if (in.take(topic.name().replace('_', ' '))) {
                return new ShowAccess.ShowTopic(topic);
            }
        }
        AccessKind kind = kinds();
        return kind == null ? null
                : kind == AccessKind.ROW_POLICY ? policies(false)
                        : new ShowAccess.ShowEntities(kind, false, RoleSet.ALL);
    }

    private @Nullable Statement showCreate() {
        String first = in.peek(0).getText();
        boolean isOneWord = in.seesEnd(1);
        if (in.sees(1, ".")) {
            return null;
        }
        AccessKind ofMany = kinds();
        AccessKind kind = ofMany == null ? kind() : ofMany;
        boolean hasCurrent = kind == AccessKind.USER || kind == AccessKind.QUOTA;
        if (kind == null || (isOneWord && ofMany == null && !hasCurrent)) {
            return null;
        }
        ShowAccess show;
        if (kind == AccessKind.ROW_POLICY) {
            show = policies(true);
        } else if (in.seesEnd(0) && (ofMany != null || hasCurrent)) {
            show = new ShowAccess.ShowEntities(kind, true, ofMany == null ? RoleSet.CURRENT_USER : RoleSet.ALL);
        } else if (hasCurrent && in.take("CURRENT_USER ( )", "currentUser ( )", "CURRENT_USER", "CURRENT")) {
            show = new ShowAccess.ShowEntities(kind, true, RoleSet.CURRENT_USER);
        } else {
            show = new ShowAccess.ShowEntities(kind, true, RoleSet.of(in.list(in::userName)));
        }
        return isOneWord ? new ShowAccess.ShowTableOr(first, show) : show;
    }

    private ShowAccess policies(boolean withDefinitions) {
        List<PolicyName> which;
        if (in.seesEnd(0) || in.take("ON * . *")) {
            which = List.of();
        } else if (in.take("ON")) {
            which = List.of(EntityReader.policyOn(in, ""));
        } else if (in.seesEnd(1)) {
            which = List.of(new PolicyName(in.name(), "", null));
        } else {
            which = EntityReader.policyNames(in, () -> {});
        }
        return new ShowAccess.ShowPolicies(withDefinitions, which);
    }
}
