package io.millrace.sql.parser;

import io.millrace.sql.syntax.AccessKind;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.AccessStatement.PolicyName;
import io.millrace.sql.syntax.AccessStatement.Verb;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.RoleSet;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Reads CREATE, ALTER and DROP of a user, role, row policy, settings profile or quota, from its names on. Used once. */
final class EntityReader {
    private final AccessCursor in;
    private final Verb verb;
    private @Nullable String cluster;
    private @Nullable String newName;
    private @Nullable RoleSet to;
    private @Nullable Boolean isRestrictive;
    private @Nullable Expression condition;
    private boolean dropsCondition;

    EntityReader(AccessCursor in, Verb verb) {
        this.in = in;
        this.verb = verb;
    }

    AccessStatement read(AccessKind kind) {
        if (kind == AccessKind.ROW_POLICY) {
            List<PolicyName> names = policyNames(in, this::takeCluster);
            clauses(kind, names.size(), () -> takePolicyClause() || takeTo());
            return new AccessStatement.DefinePolicy(verb, names, newName, cluster, isRestrictive, condition,
                    dropsCondition, to);
        }
        UserReader user = new UserReader(in, verb.isAlter());
        List<String> names = kind == AccessKind.USER ? user.names() : in.list(in::userName);
        SettingsChangeReader settings = new SettingsChangeReader(in, verb.isAlter());
        return switch (kind) {
            case USER -> {
                clauses(kind, names.size(), () -> user.take() || settings.take());
                yield new AccessStatement.DefineUser(verb, names, newName, cluster, user.clauses(settings.change()));
            }
            case ROLE -> {
                clauses(kind, names.size(), settings::take);
                yield new AccessStatement.DefineRole(verb, names, newName, cluster, settings.change());
            }
            case SETTINGS_PROFILE -> {
                clauses(kind, names.size(), () -> settings.take() || takeTo());
                yield new AccessStatement.DefineProfile(verb, names, newName, cluster, settings.change(), to);
            }
            case QUOTA, ROW_POLICY -> {
                QuotaReader quota = new QuotaReader(in);
                clauses(kind, names.size(), () -> quota.take() || takeTo());
                yield new AccessStatement.DefineQuota(verb, names, newName, cluster, quota.key(), quota.intervals(),
                        to);
            }
        };
    }

    static AccessStatement drop(AccessCursor in, AccessKind kind) {
        EntityReader reader = new EntityReader(in, Verb.ALTER);
        boolean ifExists = in.take("IF EXISTS");
        List<PolicyName> policies = kind == AccessKind.ROW_POLICY ? policyNames(in, reader::takeCluster) : List.of();
        List<String> names = policies.isEmpty() ? in.list(in::userName) : List.of();
        reader.takeCluster();
        if (in.take("FROM")) {
            reader.storage();
            reader.takeCluster();
        }
        return policies.isEmpty() ? new AccessStatement.DropEntities(kind, ifExists, names, reader.cluster)
                : new AccessStatement.DropPolicies(ifExists, policies, reader.cluster);
    }

    /** In any order. */
    private void clauses(AccessKind kind, int nameCount, BooleanSupplier takeOwn) {
        while (true) {
            takeCluster();
            if (verb.isAlter() && nameCount == 1 && newName == null && in.take("RENAME TO")) {
                newName = kind == AccessKind.ROW_POLICY ? in.name() : in.userName();
            } else if (in.take("IN")) {
                storage();
            } else if (!takeOwn.getAsBoolean()) {
                return;
            }
        }
    }

    private void takeCluster() {
        cluster = in.cluster(cluster);
    }

    /** There is one, and it is durable; scripts know it by either name. */
    private void storage() {
        String name = in.name();
        if (!name.equals("replicated") && !name.equals("local_directory")) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "The access storage " + name
                    + " is not supported: what SQL creates is kept in the storage replicated");
        }
    }

    private boolean takeTo() {
        if (to != null || !in.take("TO")) {
            return false;
        }
        to = in.members("ALL");
        return true;
    }

    private boolean takePolicyClause() {
        if (isRestrictive == null && in.take("AS")) {
            isRestrictive = in.take("RESTRICTIVE");
            if (!isRestrictive) {
                in.expect("PERMISSIVE");
            }
            return true;
        }
        if (in.seesAny(0, "WITH CHECK", "FOR INSERT", "FOR UPDATE", "FOR DELETE")) {
            throw SyntaxErrors.notSupported("A row policy for anything but SELECT");
        }
        if (condition != null || dropsCondition) {
            return false;
        }
        if (in.take("FOR SELECT", "FOR ALL")) {
            in.expect("USING");
        } else if (!in.take("USING")) {
            return false;
        }
        // A condition may also begin with a column of that name.
        boolean beginsWithNone = in.sees(0, "NONE");
        Expression written = in.expression();
        dropsCondition = beginsWithNone && written instanceof Expression.Identifier name && name.parts().size() == 1;
        condition = dropsCondition ? null : written;
        return true;
    }

    /**
     * {@code p, q ON t}, {@code p ON t, u} or {@code p ON t, q ON u}.
     *
     * @param takeCluster called where ON CLUSTER stands before the table
     */
    static List<PolicyName> policyNames(AccessCursor in, Runnable takeCluster) {
        List<String> names = in.list(in::name);
        if (in.sees(0, "ON CLUSTER") && in.sees(3, "ON")) {
            takeCluster.run();
        }
        in.expect("ON");
        PolicyName first = policyOn(in, names.getFirst());
        List<PolicyName> all = new ArrayList<>();
        names.forEach(name -> all.add(new PolicyName(name, first.database(), first.table())));
        boolean hasPairs = in.sees(2, "ON") && !(in.sees(3, "CLUSTER") && in.isName(4));
        while (names.size() == 1 && in.take(",")) {
            String name = hasPairs ? in.name() : first.name();
            if (hasPairs) {
                in.expect("ON");
            }
            all.add(policyOn(in, name));
        }
        return all;
    }

    /** Reads what stands after ON. */
    static PolicyName policyOn(AccessCursor in, String name) {
        if (in.take("*")) {
            return new PolicyName(name, null, null);
        }
        String first = in.name();
        return in.take(".") ? new PolicyName(name, first, in.take("*") ? null : in.name())
                : new PolicyName(name, null, first);
    }
}
