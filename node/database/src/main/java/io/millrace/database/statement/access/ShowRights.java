package io.millrace.database.statement.access;

import io.millrace.catalog.access.AccessEntity;
import io.millrace.catalog.access.RowPolicy;
import io.millrace.catalog.ddl.CatalogHolder;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.show.ShowDefinition;
import io.millrace.database.system.AccessListing;
import io.millrace.database.system.TextRows;
import io.millrace.database.table.LiveTables;
import io.millrace.sql.access.Grants;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.syntax.AccessKind;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.AccessStatement.PolicyName;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.RoleSet;
import io.millrace.sql.syntax.ShowAccess;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The SHOW statements about access, and CHECK GRANT. They check grants themselves, as the grants depend on whose rights are shown. */
public record ShowRights(AccessListing all, CatalogHolder catalog,
        LiveTables tables) implements StatementTask<ShowAccess> {

    @Override
    public QueryResult run(ShowAccess statement, StatementCall call) {
        QueryContext context = call.context();
        return switch (statement) {
            case ShowAccess.ShowGrants show -> shown(show, new ShownGrants(all, context.principal()).of(show), call);
            case ShowAccess.ShowEntities show when show.withDefinitions() ->
                shown(show, definitions(show.kind(), show.which(), context), call);
            case ShowAccess.ShowEntities show -> {
                context.principal().require(need(show.kind()));
                yield texts("name", byName(show.kind(), context).keySet().stream(), call);
            }
            case ShowAccess.ShowPolicies show -> policies(show, call);
            case ShowAccess.ShowTableOr show -> isTable(show.table(), call)
                    ? new ShowDefinition(catalog, tables)
                            .run(new Statement.ShowCreate(null, QualifiedName.of(show.table())), call)
                    : run(show.otherwise(), call);
            case ShowAccess.ShowTopic show -> switch (show.topic()) {
                case CURRENT_ROLES -> select("current_roles", call);
                case ENABLED_ROLES -> select("enabled_roles", call);
                case CURRENT_QUOTA -> select("quota_usage", call);
                case PRIVILEGES -> select("privileges", call);
                case ACCESS -> shown(show, everything(context), call);
            };
        };
    }

    public QueryResult check(Statement.CheckGrant check, StatementCall call) {
        Grants grants = call.context().principal().rights().grants().withImplicit();
        boolean hasAll = check.elements()
                .stream()
                .map(element -> element.inDatabase(call.context().currentDatabase()))
                .allMatch(element -> grants.has(element.privilege(), element.target()));
        return call.result(hasAll);
    }

    private boolean isTable(String written, StatementCall call) {
        QualifiedName name = call.fullName(QualifiedName.of(written));
        return call.context().temporaryTable(QualifiedName.of(written)).isPresent()
                || (catalog.catalog().entry(name).isPresent()
                        && call.context().principal().may(new Need(Privilege.SHOW_COLUMNS, GrantTarget.table(name))));
    }

    private Stream<AccessStatement> everything(QueryContext context) {
        context.principal().require(Need.global(Privilege.SHOW_ACCESS));
        return Stream.concat(
                Stream.of(AccessKind.USER, AccessKind.ROLE, AccessKind.SETTINGS_PROFILE, AccessKind.ROW_POLICY,
                        AccessKind.QUOTA).flatMap(kind -> byName(kind, context).values().stream()),
                new ShownGrants(all, context.principal()).of(new ShowAccess.ShowGrants(RoleSet.ALL, false, false)));
    }

    private Stream<AccessStatement> definitions(AccessKind kind, RoleSet which, QueryContext context) {
        Principal viewer = context.principal();
        List<String> names = which.hasCurrentUser() && kind == AccessKind.USER ? List.of(viewer.user()) : which.names();
        if (kind != AccessKind.USER || !names.equals(List.of(viewer.user()))) {
            viewer.require(need(kind));
        }
        if (which.hasCurrentUser() && kind == AccessKind.QUOTA) {
            return all.directory()
                    .quotas()
                    .values()
                    .filter(quota -> quota.to().covers(viewer.user(), viewer.rights().enabledRoles()))
                    .map(quota -> quota.asStatement());
        }
        Map<String, AccessStatement> byName = byName(kind, context);
        return which.isAll() ? byName.values().stream() : names.stream().sorted().distinct().map(name -> {
            AccessStatement found = byName.get(name);
            if (found == null) {
                throw AccessEntity.missing(kind, name);
            }
            return found;
        });
    }

    private static Need need(AccessKind kind) {
        return Need.global(switch (kind) {
            case USER -> Privilege.SHOW_USERS;
            case ROLE -> Privilege.SHOW_ROLES;
            case ROW_POLICY -> Privilege.SHOW_ROW_POLICIES;
            case SETTINGS_PROFILE -> Privilege.SHOW_SETTINGS_PROFILES;
            case QUOTA -> Privilege.SHOW_QUOTAS;
        });
    }

    /** In order of name. What the configuration defines hides what SQL has made under the same name. */
    private Map<String, AccessStatement> byName(AccessKind kind, QueryContext context) {
        Map<String, AccessStatement> byName = new TreeMap<>();
        switch (kind) {
            case USER -> all.users()
                    .forEach(user -> byName.putIfAbsent(user.name(), ShownDefinitions.of(user, context.serverZone())));
            case ROLE ->
                all.directory().roles().values().forEach(role -> byName.put(role.name(), ShownDefinitions.of(role)));
            case ROW_POLICY -> all.policiesShownTo(context.principal())
                    .forEach(policy -> byName.put(policy.fullName(), ShownDefinitions.of(policy)));
            case SETTINGS_PROFILE -> {
                all.directory().profiles().values().forEach(each -> byName.put(each.name(), each.asStatement()));
                all.principals()
                        .config()
                        .profiles()
                        .byName()
                        .forEach((name, settings) -> byName.put(name, new AccessStatement.DefineProfile(
                                AccessStatement.Verb.CREATE, List.of(name), null, null, settings.asChange(), null)));
            }
            case QUOTA ->
                all.directory().quotas().values().forEach(each -> byName.put(each.name(), each.asStatement()));
        }
        return byName;
    }

    private QueryResult policies(ShowAccess.ShowPolicies show, StatementCall call) {
        QueryContext context = call.context();
        List<RowPolicy> visible = all.policiesShownTo(context.principal()).toList();
        Stream<RowPolicy> chosen = show.which().isEmpty() ? visible.stream()
                : show.which().stream().flatMap(name -> matching(visible, name, show.withDefinitions(), context));
        if (show.withDefinitions()) {
            return shown(show, chosen.distinct().map(ShownDefinitions::of), call);
        }
        boolean isOfOneTable = show.which().size() == 1 && show.which().getFirst().table() != null;
        return texts(isOfOneTable ? "short_name" : "name",
                chosen.distinct().map(isOfOneTable ? RowPolicy::name : RowPolicy::fullName), call);
    }

    private static Stream<RowPolicy> matching(List<RowPolicy> visible, PolicyName name, boolean mustExist,
            QueryContext context) {
        String database = Objects.requireNonNullElse(name.database(), context.currentDatabase());
        String table = Objects.requireNonNullElse(name.table(), "");
        List<RowPolicy> found = visible.stream()
                .filter(policy -> (name.name().isEmpty() || policy.name().equals(name.name()))
                        && (database.isEmpty() || policy.database().equals(database))
                        && (policy.table().equals(table) || (table.isEmpty() && !name.isWhole())))
                .toList();
        if (found.isEmpty() && mustExist && name.isWhole()) {
            GrantTarget target = RowPolicy.target(database, table);
            context.principal().require(new Need(Privilege.SHOW_ROW_POLICIES, target));
            throw AccessEntity.missing(AccessKind.ROW_POLICY, RowPolicy.fullName(name.name(), target));
        }
        return found.stream();
    }

    /** As in ClickHouse, the column is called like the statement. */
    private static QueryResult shown(ShowAccess show, Stream<AccessStatement> statements, StatementCall call) {
        return texts(SqlText.format(show).substring("SHOW ".length()).replace(" CURRENT_USER", ""),
                statements.map(each -> SqlText.show(each, UnaryOperator.identity())), call);
    }

    private static QueryResult texts(String column, Stream<String> rows, StatementCall call) {
        return call.texts(List.of(column), rows.map(List::of).toList());
    }

    private QueryResult select(String systemTable, StatementCall call) {
        return call.rows(SelectExecutor.execute(
                TextRows.parse("SELECT * FROM system." + systemTable
                        + " SETTINGS max_rows_to_read = 0, max_bytes_to_read = 0"),
                call.context(), tables));
    }
}
