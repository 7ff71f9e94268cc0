package io.millrace.database.statement.oncluster;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.oncluster.ClusterStatement;
import io.millrace.database.statement.alter.ShardChanges;
import io.millrace.database.table.mutation.SharedValues;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * What a shard needs to run an ON CLUSTER statement, besides its text.
 *
 * @param principal each shard resolves its rights itself
 * @param tables those that the statement names, as they were called
 * @param values see {@link SharedValues#texts}
 */
record OnClusterAttributes(Kind kind, Principal principal, String database, String queryId, Instant now, ZoneId zone,
        SettingValues settings, Map<String, String> parameters, Map<QualifiedName, UUID> tables,
        Map<String, String> values, ShardChanges.AfterAlter afterAlter) {

    private static final ShardChanges.AfterAlter NOTHING = new ShardChanges.AfterAlter("", false, false);

    /** The names are durable. */
    enum Kind {
        /** The statement is made of changes. */
        CHANGE,
        /** The whole statement is follow-up work, because it may take long and is idempotent. */
        MAINTAIN,
        /** The statement is not logged yet, and a shard may refuse it. From format level 8 it may be one that changes rows. */
        CHECK,
        /** The statement is an ALTER that was just applied. */
        FOLLOW
    }

    static OnClusterAttributes of(Kind kind, Statement statement, Catalog catalog, QueryContext context) {
        Map<QualifiedName, UUID> tables = new HashMap<>();
        SyntaxTrees.nodes(statement).forEach(node -> {
            if (node instanceof QualifiedName name) {
                catalog.attached(name.inDatabase(context.currentDatabase()))
                        .ifPresent(table -> tables.put(table.name(), table.uuid()));
            }
        });
        return new OnClusterAttributes(kind, context.principal(), context.currentDatabase(), context.queryId(),
                context.now(),
                context.serverZone(), context.settings(), parametersOf(statement, context), tables, Map.of(), NOTHING);
    }

    static Map<String, String> parametersOf(Statement statement, QueryContext context) {
        Map<String, String> parameters = new TreeMap<>();
        SyntaxTrees.nodes(statement).forEach(node -> {
            if (node instanceof Expression.QueryParameter parameter) {
                context.parameter(parameter.name()).ifPresent(value -> parameters.put(parameter.name(), value));
            }
        });
        return parameters;
    }

    OnClusterAttributes with(SharedValues shared) {
        return new OnClusterAttributes(kind, principal, database, queryId, now, zone, settings, parameters, tables,
                shared.texts(),
                afterAlter);
    }

    OnClusterAttributes with(ShardChanges.AfterAlter after) {
        return new OnClusterAttributes(kind, principal, database, queryId, now, zone, settings, parameters, tables,
                values,
                after);
    }

    Map<String, String> attributes() {
        Map<String, String> all = new TreeMap<>(Map.of("kind", kind.name(), "user", principal.user(), "principal",
                principal.encode(), "database", database,
                "queryId", queryId, "now", now.toString(), "zone", zone.getId(), "rewrite", afterAlter.rewrite(),
                "changesTtl", Boolean.toString(afterAlter.changesTtl()), "appliesTtl",
                Boolean.toString(afterAlter.appliesTtl())));
        settings.texts().forEach((name, text) -> all.put("setting." + name, text));
        parameters.forEach((name, text) -> all.put("parameter." + name, text));
        values.forEach((key, text) -> all.put("value." + key, text));
        tables.forEach((name, uuid) -> {
            all.put("database." + uuid, Objects.requireNonNull(name.database()));
            all.put("table." + uuid, name.name());
        });
        return all;
    }

    static OnClusterAttributes of(ClusterStatement order) {
        Map<String, String> all = order.attributes();
        UnaryOperator<String> one = name -> Objects.requireNonNull(all.get(name), name);
        Map<QualifiedName, UUID> tables = new HashMap<>();
        below(all, "table.").forEach((uuid, name) -> tables.put(QualifiedName.of(one.apply("database." + uuid), name),
                UUID.fromString(uuid)));
        return new OnClusterAttributes(Kind.valueOf(one.apply("kind")), Principal.decode(one.apply("principal")),
                one.apply("database"),
                one.apply("queryId"), Instant.parse(one.apply("now")), ZoneId.of(one.apply("zone")),
                SettingValues.ofChecked(below(all, "setting.")), below(all, "parameter."), tables, below(all, "value."),
                new ShardChanges.AfterAlter(one.apply("rewrite"), Boolean.parseBoolean(one.apply("changesTtl")),
                        Boolean.parseBoolean(one.apply("appliesTtl"))));
    }

    private static Map<String, String> below(Map<String, String> all, String prefix) {
        return all.entrySet()
                .stream()
                .filter(each -> each.getKey().startsWith(prefix))
                .collect(Collectors.toMap(each -> each.getKey().substring(prefix.length()), Map.Entry::getValue));
    }

    /**
     * The statement with the names that its tables have now. Changes keep their place among DDL statements, unless one is logged at
     * the same moment; follow-up work does not.
     *
     * @return empty if its own table was dropped
     * @throws UserException UNKNOWN_TABLE if another was
     */
    Optional<Statement> renamed(Statement statement, Catalog catalog) {
        if (OnClusterStatement.tableOf(statement).filter(name -> isGone(name, catalog)).isPresent()) {
            return Optional.empty();
        }
        return Optional.of(SyntaxTrees.replaceBelow(statement, QualifiedName.class, name -> {
            if (isGone(name, catalog)) {
                throw new UserException(ErrorCode.UNKNOWN_TABLE, "Table " + name + " was dropped");
            }
            return now(name, catalog).map(TableEntry::name).orElse(name);
        }));
    }

    private boolean isGone(QualifiedName name, Catalog catalog) {
        return tables.containsKey(name.inDatabase(database)) && now(name, catalog).isEmpty();
    }

    /** The table that had this name. */
    Optional<TableEntry> now(QualifiedName name, Catalog catalog) {
        return Optional.ofNullable(tables.get(name.inDatabase(database)))
                .flatMap(catalog::byUuid);
    }
}
