package io.millrace.catalog.definition;

import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.RefreshClause;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.ViewSecurity;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The commands of ALTER TABLE that change a clause of the table. Pure. */
final class ClauseAlteration {
    private static final Set<String> FIXED_SETTINGS = Set.of("index_granularity", "index_granularity_bytes",
            "enable_mixed_granularity_parts", "kafka_group_name");

    private ClauseAlteration() {}

    static void require(TableEntry table, TableKind.Feature feature, String command) {
        if (!table.kind().has(feature)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "Alter of type '" + command + "' is not supported by storage "
                            + table.engineName() + "; drop and create table " + table.name() + " instead");
        }
    }

    /** A setting without a value is reset. */
    static TableEntry modifySettings(TableEntry table, List<Setting> changes) {
        boolean isChangeable = Set.of(TableKind.MERGE_TREE, TableKind.KAFKA, TableKind.ICEBERG).contains(table.kind());
        if (!isChangeable) {
            require(table, TableKind.Feature.PARTS, "MODIFY_SETTING");
        }
        DdlStatement.Storage old = table.storage();
        Map<String, Setting> settings = new LinkedHashMap<>();
        old.settings().forEach(setting -> settings.put(setting.name(), setting));
        for (Setting change : changes) {
            String name = change.name();
            if (FIXED_SETTINGS.contains(name)
                    || !isChangeable) {
                throw new UserException(ErrorCode.READONLY_SETTING,
                        "Setting " + name + " of table " + table.name() + " can be set only in CREATE TABLE");
            }
            if (change.value() != null) {
                settings.put(name, change);
            } else if (settings.remove(name) == null && (table.kind() != TableKind.MERGE_TREE
                    || MergeTreeSettings.all().stream().noneMatch(known -> known.name().equals(name)))) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Table " + table.name() + " has no setting " + name + " to reset");
            }
        }
        return TableEdits.withStorage(table, old.withSettings(List.copyOf(settings.values())));
    }

    static TableEntry resetSettings(TableEntry table, List<String> names) {
        return modifySettings(table, names.stream().map(name -> new Setting(name, null)).toList());
    }

    /** The primary key stays, and so does the direction of each old element. {@link AlterRules#checkResult} checks the new ones. */
    static TableEntry modifyOrderBy(TableEntry table, Expression written) {
        require(table, TableKind.Feature.PARTS, "MODIFY_ORDER_BY");
        DdlStatement.Storage old = table.storage();
        if (old.orderBy() == null && old.primaryKey() == null) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Table " + table.name() + " has no ORDER BY clause to modify");
        }
        DdlStatement.Key key = sortingKey(table);
        DdlStatement.Key primary = Objects.requireNonNullElse(old.primaryKey(), key);
        List<Expression> wanted = written.untupled();
        if (Collections.indexOfSubList(wanted, key.expressions()) != 0) {
            throw new UserException(
                    Collections.indexOfSubList(wanted, primary.expressions()) == 0 ? ErrorCode.NOT_IMPLEMENTED
                            : ErrorCode.BAD_ARGUMENTS,
                    "MODIFY ORDER BY can only append to the sorting key of " + table.name() + ", which is "
                            + key.expressions().stream().map(SqlText::expression).toList());
        }
        if (wanted.size() == key.elements().size()) {
            return table;
        }
        List<DdlStatement.KeyElement> elements = new ArrayList<>(key.elements());
        elements.addAll(ascending(wanted.subList(elements.size(), wanted.size())));
        return TableEdits.withStorage(table,
                new DdlStatement.Storage(old.engine(), old.partitionBy(),
                        new DdlStatement.Key(ascending(primary.expressions()), primary.form()),
                        new DdlStatement.Key(elements,
                                elements.size() == 1 ? DdlStatement.KeyForm.BARE : DdlStatement.KeyForm.PARENTHESES),
                        old.sampleBy(), old.ttl(), old.settings()));
    }

    private static List<DdlStatement.KeyElement> ascending(List<Expression> expressions) {
        return expressions.stream().map(e -> new DdlStatement.KeyElement(e, false)).toList();
    }

    /** Empty in the old syntax. */
    static DdlStatement.Key sortingKey(TableEntry table) {
        return Objects.requireNonNullElse(table.storage().orderBy(),
                Objects.requireNonNullElse(table.storage().primaryKey(), DdlStatement.Key.NONE));
    }

    static TableEntry withTtl(TableEntry table, List<DdlStatement.TtlElement> ttl) {
        TtlClauses.check(ttl, table.kind(), table.name());
        DdlStatement.Storage old = table.storage();
        return TableEdits.withStorage(table, new DdlStatement.Storage(old.engine(), old.partitionBy(), old.primaryKey(),
                old.orderBy(), old.sampleBy(), ttl, old.settings()));
    }

    static TableEntry removeTtl(TableEntry table) {
        if (table.storage().ttl().isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Table " + table.name() + " has no TTL to remove");
        }
        return withTtl(table, List.of());
    }

    static TableEntry modifyQuery(TableEntry table, Query query) {
        if (!(table.create() instanceof DdlStatement.CreateMaterializedView m)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "MODIFY QUERY is for materialized views; " + table.name() + " is " + table.engineName());
        }
        if (m.refresh() == null && ViewSources.of(query).isEmpty()) {
            throw new UserException(ErrorCode.QUERY_NOT_ALLOWED,
                    "The new query of " + table.name() + " reads from no table");
        }
        return changedView(table, m, m.refresh(), query);
    }

    static TableEntry modifyRefresh(TableEntry table, RefreshClause refresh) {
        if (!(table.create() instanceof DdlStatement.CreateMaterializedView m) || m.refresh() == null) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "MODIFY REFRESH is for refreshable views, and " + table.name() + " is not one");
        }
        if (refresh.isAppend() != m.refresh().isAppend()) {
            throw Alteration.unsupported("MODIFY REFRESH that adds or removes APPEND");
        }
        if (refresh.isIncremental() != m.refresh().isIncremental()) {
            throw Alteration.unsupported("MODIFY REFRESH that adds or removes INCREMENTAL");
        }
        if (!refresh.changesTo().equals(m.refresh().changesTo())) {
            throw Alteration.unsupported("MODIFY REFRESH that adds, removes or changes TO");
        }
        return changedView(table, m, refresh.withEmptyStart(m.refresh().startsEmpty()), m.query());
    }

    static TableEntry modifySecurity(TableEntry table, ViewSecurity security) {
        if (!table.kind().isView() && table.kind() != TableKind.DICTIONARY) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "MODIFY SQL SECURITY is for views and dictionaries, and " + table.name() + " is neither");
        }
        return table.security().equals(Optional.of(security)) ? table
                : TableEdits.withStatement(table, ViewSecurity.replaced(table.create(), security));
    }

    private static TableEntry changedView(TableEntry table, DdlStatement.CreateMaterializedView m,
            @Nullable RefreshClause refresh, Query query) {
        return TableEdits.withStatement(table,
                new DdlStatement.CreateMaterializedView(m.orReplace(), m.ifNotExists(), m.name(), m.uuid(), m.cluster(),
                        m.target(), m.definition(), m.storage(), m.populate(), refresh, query, m.comment(),
                        m.security()));
    }
}
