package io.millrace.database.statement;

import io.millrace.catalog.access.ConfiguredProfiles;
import io.millrace.catalog.access.Profiles;
import io.millrace.catalog.deadletter.ViewErrorMode;
import io.millrace.database.session.TemporaryTable;
import io.millrace.sql.access.Principal;
import io.millrace.sql.analysis.scope.InnerSettings;
import io.millrace.sql.settings.CustomSettings;
import io.millrace.sql.settings.KnownSettings;
import io.millrace.sql.settings.Profile;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DictionaryClauses;
import io.millrace.sql.syntax.JobStatement;
import io.millrace.sql.syntax.ParsedStatement;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.table.ProfileLimits;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/**
 * Merges the settings of one statement: the user's profile, the session, the request and the text, where later ones win. Owned by the
 * statement's thread.
 */
public final class StatementSettings {
    private final Profiles profiles;
    private final Principal principal;
    private final Profile own;
    private final ProfileLimits limits;
    private final boolean isSessionReadOnly;
    /** With the constraints of what the setting {@code profile} names. */
    private Profile inForce;
    private SettingValues values;
    private boolean wasReadOnly;
    private List<String> unknownNames = List.of();

    /**
     * @param principal resolved
     * @param session was checked when it was set. A value that a newer constraint forbids is overridden, or the session could run nothing
     */
    public StatementSettings(Profiles profiles, Principal principal, SettingValues session) {
        this.profiles = profiles;
        this.principal = principal;
        this.own = principal.isNode() ? Profile.NONE.with(profiles.named(ConfiguredProfiles.DEFAULT).values())
                : principal.rights().profile();
        this.limits = ProfileLimits.of(own);
        this.inForce = profiles.find(session.get(QuerySettings.PROFILE)).map(own::choosing).orElse(own);
        this.values = own.values().with(inForce.held(session));
        this.isSessionReadOnly = limits.isBinding() || isReadOnly(values);
        if (!own.values().get(QuerySettings.ALLOW_DDL)) {
            values = values.with(QuerySettings.ALLOW_DDL, "0");
        }
    }

    /** The settings that are merged so far. */
    SettingValues values() {
        return limits.held(values);
    }

    /** What would hold with these changes, each as far as it is allowed. */
    SettingValues heldWith(SettingValues changes) {
        return limits.held(values.with(inForce.held(changes)));
    }

    ProfileLimits limits() {
        return limits;
    }

    /**
     * Takes what a request, a clause or a SET says.
     *
     * @return the changes, with the settings of the profile that they name
     * @throws UserException a change is not allowed
     */
    public SettingValues change(SettingValues written) {
        SettingValues changes = written;
        String name = written.get(QuerySettings.PROFILE);
        if (!name.isEmpty()) {
            Profile chosen = profiles.named(name);
            changes = chosen.values().with(written);
            inForce = own.choosing(chosen);
        }
        inForce.requireAllowed(changes);
        if (changes.isSet(QuerySettings.ALLOW_DDL) && changes.get(QuerySettings.ALLOW_DDL)
                && !values.get(QuerySettings.ALLOW_DDL)) {
            throw new UserException(ErrorCode.QUERY_IS_PROHIBITED,
                    "Cannot modify 'allow_ddl' setting when DDL queries are prohibited for the user");
        }
        wasReadOnly |= isReadOnly(values);
        values = values.with(changes);
        return changes;
    }

    public SettingValues change(Setting setting) {
        return change(profiles.configured().custom().checked(setting));
    }

    /**
     * Takes the settings of the text, and checks those of its subqueries.
     *
     * @param isNewText false for a text that another node has accepted, perhaps under the rules of an earlier release
     */
    void read(ParsedStatement parsed, boolean isNewText) {
        boolean wasEarlier = wasReadOnly || isReadOnly(values);
        List<Setting> taken = clauses(parsed);
        taken.forEach(this::change);
        wasReadOnly = wasEarlier; // within the text, the last value counts
        // By identity: a subquery may repeat what the statement says.
        Set<Setting> checked = Collections.newSetFromMap(new IdentityHashMap<>());
        checked.addAll(taken);
        List<Setting> inner = InnerSettings.of(parsed.statement()).filter(each -> !checked.contains(each)).toList();
        if (inner.isEmpty()) {
            return;
        }
        if (isNewText) {
            SettingValues ofRun = InnerSettings.ofRun(parsed.statement(), values);
            inner.forEach(setting -> InnerSettings.check(setting, ofRun));
        }
        CustomSettings custom = profiles.configured().custom();
        // Constraints do not apply to a dictionary, which no user's statement loads.
        if (!SyntaxTrees.any(parsed.statement(), DictionaryClauses.class::isInstance)) {
            inner.stream()
                    .filter(setting -> inForce.constraints().containsKey(setting.name()))
                    .forEach(setting -> inForce.requireAllowed(custom.checked(setting)));
        }
        unknownNames = inner.stream().map(Setting::name).filter(name -> isUnknown(name, custom)).toList();
    }

    /** As in ClickHouse, a subquery may have unknown settings. The client is told of each. */
    void noticeUnknown(QueryContext context) {
        unknownNames.forEach(name -> context.notice("The setting " + name + " is unknown, and has no effect"));
    }

    private static boolean isUnknown(String name, CustomSettings custom) {
        return !KnownSettings.get().isKnown(name) && !custom.has(name) && !name.equals(ViewErrorMode.SETTING);
    }

    private static boolean namesProfile(Setting setting) {
        return setting.name().equals(QuerySettings.PROFILE.name());
    }

    /** The principal with the profile in force. No later level can lift the {@code readonly} of an earlier one. */
    Principal principal() {
        Principal next = principal.isNode() ? principal : principal.with(principal.rights().with(inForce));
        if (isSessionReadOnly) {
            return next.readOnly("readonly is set in the user's profile or in the session");
        }
        return wasReadOnly || isReadOnly(values) ? next.readOnly("readonly is set for this query") : next;
    }

    /** @throws UserException QUERY_IS_PROHIBITED (392) if {@code allow_ddl} forbids the statement */
    static void requireAllowed(Statement statement, QueryContext context) {
        boolean isDdl = switch (statement) {
            case AccessStatement _,DdlStatement.Optimize _ -> false;
            case DdlStatement ddl -> !TemporaryTable.isTargetOf(ddl, context);
            default -> statement instanceof Statement.Restore || statement instanceof JobStatement;
        };
        if (isDdl && !context.settings().get(QuerySettings.ALLOW_DDL)) {
            throw new UserException(ErrorCode.QUERY_IS_PROHIBITED,
                    "Cannot execute query. DDL queries are prohibited for the user " + context.principal().user());
        }
    }

    private static boolean isReadOnly(SettingValues settings) {
        return settings.get(QuerySettings.READONLY) != 0;
    }

    /** The settings in the text of a statement. Later ones win. */
    private static List<Setting> clauses(ParsedStatement parsed) {
        List<Setting> all = new ArrayList<>(parsed.settings());
        if (parsed.statement() instanceof Statement.Insert insert) {
            // SETTINGS at the end of the SELECT count for all of the statement.
            if (insert.source() instanceof Statement.InsertSource.FromQuery source) {
                all.addAll(source.query() instanceof Query.Select select ? select.settings()
                        : forStatement(members(source.query())));
            }
            all.addAll(insert.settings());
        }
        if (parsed.statement() instanceof DdlStatement.CreateTable create
                && create.as() instanceof DdlStatement.CreateSource.OfQuery source) {
            all.addAll(forStatement(members(source.query())));
        }
        if (parsed.statement() instanceof Statement.AboutBackups about) {
            all.addAll(about.clause()
                    .settings()
                    .stream()
                    .filter(each -> KnownSettings.get().isKnown(each.name()))
                    .toList());
        }
        if (parsed.statement() instanceof Statement.Explain(var _, var _, Statement.SelectStatement(Query query))) {
            // Its other settings are those of the explained plan.
            clauseOf(members(query).getLast()).stream().filter(StatementSettings::namesProfile).forEach(all::add);
        }
        if (parsed.statement() instanceof Statement.SelectStatement select) {
            all.addAll(select.query() instanceof Query.Select only ? only.settings()
                    : forStatement(List.of(members(select.query()).getLast())));
        }
        return all;
    }

    private static List<Query> members(Query query) {
        return query instanceof Query.Union union ? union.members() : List.of(query);
    }

    /**
     * What the clauses of these SELECTs say about a statement that has more in it. Such a clause is checked as
     * that of a subquery, and its {@code limit} and {@code offset} are about its own rows.
     */
    private static List<Setting> forStatement(List<Query> selects) {
        return selects.stream()
                .flatMap(select -> clauseOf(select).stream())
                .filter(setting -> KnownSettings.get().isKnown(setting.name())
                        && !KnownSettings.get().isDefaultOnly(setting.name())
                        && !setting.name().equals(QuerySettings.LIMIT.name())
                        && !setting.name().equals(QuerySettings.OFFSET.name()))
                .toList();
    }

    /** What the clause of a view's query says about a job that runs it. */
    public static List<Setting> forJob(Query query) {
        return forStatement(List.of(query));
    }

    public static List<Setting> clauseOf(Query query) {
        return query instanceof Query.Select select ? select.settings() : List.of();
    }
}
