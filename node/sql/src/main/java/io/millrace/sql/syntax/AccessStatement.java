package io.millrace.sql.syntax;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A statement that changes users, roles, grants, row policies, settings profiles or quotas. A null clause was not written. */
public sealed interface AccessStatement extends DdlStatement {

    enum Verb {
        CREATE, CREATE_IF_NOT_EXISTS, CREATE_OR_REPLACE, ALTER, ALTER_IF_EXISTS;

        public boolean isAlter() {
            return this == ALTER || this == ALTER_IF_EXISTS;
        }
    }

    /** @param newName after RENAME TO; then there is one name */
    record DefineUser(Verb verb, List<String> names, @Nullable String newName, @Nullable String cluster,
            UserClauses clauses) implements AccessStatement {
        public DefineUser {
            names = List.copyOf(names);
        }
    }

    record DefineRole(Verb verb, List<String> names, @Nullable String newName, @Nullable String cluster,
            SettingsChange settings) implements AccessStatement {
        public DefineRole {
            names = List.copyOf(names);
        }
    }

    record DefineProfile(Verb verb, List<String> names, @Nullable String newName, @Nullable String cluster,
            SettingsChange settings, @Nullable RoleSet to) implements AccessStatement {
        public DefineProfile {
            names = List.copyOf(names);
        }
    }

    /** @param dropsCondition USING NONE */
    record DefinePolicy(Verb verb, List<PolicyName> names, @Nullable String newName, @Nullable String cluster,
            @Nullable Boolean isRestrictive, @Nullable Expression condition, boolean dropsCondition,
            @Nullable RoleSet to) implements AccessStatement {
        public DefinePolicy {
            names = List.copyOf(names);
        }
    }

    /**
     * @param database null: the current one
     * @param table null: all of the database
     */
    record PolicyName(String name, @Nullable String database, @Nullable String table) {
        /** What stands after ON. */
        public String target() {
            String prefix = database == null ? "" : SqlText.identifier(database) + ".";
            if (table == null) {
                return prefix + "*";
            }
            boolean looksLikeKeyword = database == null && table.equalsIgnoreCase("CLUSTER");
            return prefix + (looksLikeKeyword ? SqlText.quotedIdentifier(table) : SqlText.identifier(table));
        }

        /** False for the patterns of {@link ShowAccess.ShowPolicies}. */
        public boolean isWhole() {
            return !name.isEmpty() && !"".equals(database);
        }
    }

    record DefineQuota(Verb verb, List<String> names, @Nullable String newName, @Nullable String cluster,
            @Nullable QuotaKey key, List<QuotaInterval> intervals, @Nullable RoleSet to) implements AccessStatement {
        public DefineQuota {
            names = List.copyOf(names);
            intervals = List.copyOf(intervals);
        }
    }

    enum QuotaKey {
        NONE, USER_NAME, IP_ADDRESS, FORWARDED_IP_ADDRESS, CLIENT_KEY, CLIENT_KEY_OR_USER_NAME, CLIENT_KEY_OR_IP_ADDRESS
    }

    /** Long ones first. A year has 365.2425 days, as in ClickHouse. */
    enum QuotaUnit {
        YEAR(31_556_952), QUARTER(7_889_238), MONTH(2_629_746), WEEK(604_800), DAY(86_400), HOUR(3600), MINUTE(60),
        SECOND(1);

        private final long seconds;

        QuotaUnit(long seconds) {
            this.seconds = seconds;
        }

        public long seconds() {
            return seconds;
        }
    }

    /**
     * @param isDropped NO LIMITS
     * @param limits empty for TRACKING ONLY
     */
    record QuotaInterval(long seconds, boolean isRandomized, boolean isDropped, List<QuotaLimit> limits) {
        public QuotaInterval {
            limits = List.copyOf(limits);
        }
    }

    /**
     * @param resource one of {@link #RESOURCES}
     * @param max an integer that is not negative; for {@code execution_time} in seconds, and perhaps a float
     */
    record QuotaLimit(String resource, Literal max) {
        /** In ClickHouse's order. */
        public static final List<String> RESOURCES = List.of("queries", "query_selects", "query_inserts", "errors",
                "result_rows", "result_bytes", "read_rows", "read_bytes", "execution_time", "written_bytes",
                "failed_sequential_authentications");
    }

    /** @param kind any but ROW_POLICY */
    record DropEntities(AccessKind kind, boolean ifExists, List<String> names,
            @Nullable String cluster) implements AccessStatement {
        public DropEntities {
            names = List.copyOf(names);
        }
    }

    record DropPolicies(boolean ifExists, List<PolicyName> names, @Nullable String cluster) implements AccessStatement {
        public DropPolicies {
            names = List.copyOf(names);
        }
    }

    /**
     * One privilege on one target: {@code SELECT(a, b)} is two of them.
     *
     * @param isInCurrentDatabase no database was written, and that of the target is empty
     */
    record GrantElement(Privilege privilege, GrantTarget target, boolean isInCurrentDatabase) {
        /** With the database in its target. */
        public GrantElement inDatabase(String current) {
            if (!isInCurrentDatabase) {
                return this;
            }
            List<String> names = new ArrayList<>(target.names());
            names.set(0, current);
            return new GrantElement(privilege, new GrantTarget(names, false, target.isPrefix()), false);
        }

        /** Whether a single word after ON names a collection, user, engine or source, and not a table. */
        public boolean isOnBareName() {
            return privilege.level().isNamed() || privilege == Privilege.NAMED_COLLECTION_ADMIN;
        }
    }

    /** @param isOfCurrentGrants CURRENT GRANTS: as much of the elements as the author may grant */
    record GrantPrivileges(@Nullable String cluster, List<GrantElement> elements, boolean isOfCurrentGrants,
            RoleSet to, boolean withGrantOption, boolean replaces) implements AccessStatement {
        public GrantPrivileges {
            elements = List.copyOf(elements);
        }
    }

    record RevokePrivileges(@Nullable String cluster, boolean isOnlyGrantOption, List<GrantElement> elements,
            RoleSet from) implements AccessStatement {
        public RevokePrivileges {
            elements = List.copyOf(elements);
        }
    }

    record GrantRoles(@Nullable String cluster, List<String> roles, RoleSet to, boolean withAdminOption,
            boolean replaces) implements AccessStatement {
        public GrantRoles {
            roles = List.copyOf(roles);
        }
    }

    record RevokeRoles(@Nullable String cluster, boolean isOnlyAdminOption, RoleSet roles,
            RoleSet from) implements AccessStatement {}

    record SetDefaultRole(RoleSet roles, RoleSet to) implements AccessStatement {
        @Override
        public @Nullable String cluster() {
            return null;
        }
    }
}
