package io.millrace.folders.definition;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.EngineArguments;
import io.millrace.catalog.definition.EngineName;
import io.millrace.catalog.definition.MergeTreeSettings;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.namedcollection.CollectionArguments;
import io.millrace.database.system.ShownCodecs;
import io.millrace.database.system.ShownStatements;
import io.millrace.ingest.settings.ReadSettings;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.syntax.ViewSecurity;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Takes a definition apart, and writes each property in one spelling. A property that has its default is left out. Used once. */
final class PropertyTexts {
    private static final Map<String, String> MERGE_TREE_DEFAULTS = MergeTreeSettings.all()
            .stream()
            .collect(Collectors.toUnmodifiableMap(MergeTreeSettings.Known::name, MergeTreeSettings.Known::defaultText));
    /** The other settings of Kafka tables have defaults that depend on the node's profile. */
    private static final Map<String, String> KAFKA_DEFAULTS = Map.of("kafka_num_consumers", "1",
            "kafka_skip_broken_messages", "0",
            "kafka_handle_error_mode", "default", "kafka_commit_on_select", "0", "kafka_commit_every_batch", "0",
            "kafka_thread_per_consumer", "0", "kafka_max_rows_per_message", "1", "kafka_read_tombstones", "0",
            "kafka_new_fields", "count",
            ReadSettings.PAUSED, "0");
    private static final List<Expression> ALL_COLUMNS = List.of(new Expression.Asterisk(List.of(), List.of()));

    private final Definition definition;
    private final Map<Property, String> texts = new LinkedHashMap<>();

    PropertyTexts(Definition definition) {
        this.definition = definition;
    }

    Map<Property, String> all() {
        switch (definition.statement()) {
            case DdlStatement.CreateTableOrView create -> ofTable(create);
            case DdlStatement.CreateFunction function -> put(Property.Kind.BODY, textOf(function.lambda()));
            case DdlStatement.CreateNamedCollection collection -> collection.entries()
                    .forEach(entry -> texts.put(Property.Kind.KEY.named(entry.key()), Settings.text(entry.value())
                            + (entry.overridable() == null ? ""
                                    : entry.overridable() ? " OVERRIDABLE" : " NOT OVERRIDABLE")));
            case DdlStatement.CreateDatabase database when database.engine() != null -> {
                put(Property.Kind.KIND, "a mirrored database");
                put(Property.Kind.ENGINE, textOf(database.engine().argumentList()));
                settings(KAFKA_DEFAULTS);
            }
            default -> put(Property.Kind.KIND, "a plain database");
        }
        return texts;
    }

    private void ofTable(DdlStatement.CreateTableOrView create) {
        put(Property.Kind.KIND, kindOf(create));
        put(Property.Kind.COMMENT, Objects.requireNonNullElse(create.comment(), ""));
        put(Property.Kind.DEFINER,
                Optional.ofNullable(ViewSecurity.of(create))
                        .filter(clause -> clause.kind() != ViewSecurity.Kind.INVOKER)
                        .map(ViewSecurity::text)
                        .orElse(""));
        boolean isIncremental = false;
        switch (create) {
            case DdlStatement.CreateView view -> put(Property.Kind.QUERY, SqlText.format(spelled(view.query())));
            case DdlStatement.CreateMaterializedView view -> {
                put(Property.Kind.QUERY, SqlText.format(spelled(view.query())));
                put(Property.Kind.TARGET, view.target() == null ? "a table of its own" : view.target().toString());
                if (view.refresh() != null) {
                    put(Property.Kind.REFRESH, textOf(new AlterAction.ModifyRefresh(view.refresh())));
                    isIncremental = view.refresh().isIncremental();
                }
            }
            case DdlStatement.CreateTable table when table.as() instanceof DdlStatement.CreateSource.OfDictionary -> {
                DdlStatement.CreateTable plain = ViewSecurity.replaced(table, null);
                put(Property.Kind.BODY,
                        SqlText.format(plain.with(plain.name(), plain.definition(), plain.storage(), null)));
                return;
            }
            case DdlStatement.CreateTable _ -> {
                // It has only what follows.
            }
        }
        for (CatalogColumn column : definition.columns()) {
            // The names and types of an incremental view's columns follow from its query.
            if (!isIncremental || column.written().comment() != null || !column.written().codecs().isEmpty()) {
                texts.put(Property.Kind.COLUMN.named(column.name()), textOf(column));
            }
        }
        elements(create.definition());
        Optional.ofNullable(create.storage().engine()).ifPresent(engine -> storage(create.storage(), engine));
    }

    private String kindOf(DdlStatement.CreateTableOrView create) {
        return switch (create) {
            case DdlStatement.CreateView _ -> "a plain view";
            case DdlStatement.CreateMaterializedView view ->
                view.refresh() == null ? "a materialized view" : "a refreshable view";
            case DdlStatement.CreateTable _ -> "a table of the kind "
                    + definition.tableKind().orElseThrow().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        };
    }

    private void elements(DdlStatement.TableElements elements) {
        elements.indexes()
                .forEach(index -> texts.put(Property.Kind.INDEX.named(index.name()),
                        textOf(index.expression()) + " TYPE " + index.typeName() + "("
                                + (index.type() instanceof Expression.FunctionCall call ? textOf(call.arguments()) : "")
                                + ") GRANULARITY " + index.granularity()));
        elements.constraints()
                .forEach(constraint -> texts.put(Property.Kind.CONSTRAINT.named(constraint.name()),
                        (constraint.assume() ? "ASSUME " : "CHECK ") + textOf(constraint.condition())));
        elements.projections()
                .forEach(projection -> texts.put(Property.Kind.PROJECTION.named(projection.name()),
                        SqlText.format(spelled(projection.select())) + " ORDER BY " + textOf(projection.orderBy())));
    }

    private void storage(DdlStatement.Storage storage, DdlStatement.Engine engine) {
        boolean isMergeTree = definition.tableKind().orElseThrow() == TableKind.MERGE_TREE;
        put(Property.Kind.ENGINE, isMergeTree ? mergeTreeText(engine)
                : definition.isKafka() ? engine.name() + "(" + CollectionArguments.name(engine).orElse("") + ")"
                        : engine.name() + "(" + textOf(engine.argumentList()) + ")");
        put(Property.Kind.PARTITION_BY, textOf(storage.partitionBy(), true));
        put(Property.Kind.ORDER_BY, textOf(storage.orderBy(), true));
        if (storage.primaryKey() != null
                && !textOf(storage.primaryKey(), false).equals(textOf(storage.orderBy(), false))) {
            put(Property.Kind.PRIMARY_KEY, "(" + textOf(storage.primaryKey(), false) + ")");
        }
        put(Property.Kind.SAMPLE_BY, storage.sampleBy() == null ? "" : textOf(storage.sampleBy()));
        put(Property.Kind.TTL, storage.ttl().isEmpty() ? "" : textOf(new AlterAction.ModifyTtl(storage.ttl())));
        settings(isMergeTree ? MERGE_TREE_DEFAULTS : definition.isKafka() ? KAFKA_DEFAULTS : Map.of());
    }

    /** A rebuild changes the path in ZooKeeper. Of that path it only matters whether all shards share it. */
    private static String mergeTreeText(DdlStatement.Engine engine) {
        EngineArguments arguments = EngineArguments.of(engine);
        boolean isOneLog = arguments.replication()
                .stream()
                .limit(1)
                .anyMatch(path -> !Settings.text(path).contains("{shard}"));
        return (EngineName.isReplicated(engine) ? "Replicated" : "")
                + engine.name().replaceFirst("^(Replicated|Shared)", "") + "("
                + textOf(Stream.concat(arguments.oldSyntax().stream(), arguments.ofVariant().stream()).toList()) + ")"
                + (isOneLog ? " with one log for all shards" : "");
    }

    private void settings(Map<String, String> defaults) {
        // A table's own setting may override that of its named collection with the default.
        boolean hasCollection = Optional.ofNullable(definition.storage().engine())
                .flatMap(CollectionArguments::name)
                .isPresent();
        definition.settings().forEach((name, setting) -> {
            String value = truthInDigits(Settings.text(setting));
            if (hasCollection || !defaults.containsKey(name)
                    || !value.equals(truthInDigits(Objects.requireNonNull(defaults.get(name))))) {
                texts.put(Property.Kind.SETTING.named(name), value);
            }
        });
    }

    private static String truthInDigits(String value) {
        return value.equals("true") ? "1" : value.equals("false") ? "0" : value;
    }

    private void put(Property.Kind kind, String text) {
        if (!text.isEmpty()) {
            texts.put(kind.only(), text);
        }
    }

    private String textOf(CatalogColumn column) {
        DdlStatement.ColumnDefinition written = column.written();
        String comment = definition.hasAdded(column.name()) ? "" : Objects.requireNonNullElse(written.comment(), "");
        return column.declaredType().text() + (written.defaultKind() == null ? "" : " " + written.defaultKind())
                + (written.defaultExpression() == null ? "" : " " + textOf(written.defaultExpression()))
                + (comment.isEmpty() ? "" : " COMMENT " + SqlText.string(comment))
                + (written.codecs().isEmpty() ? "" : " CODEC(" + ShownCodecs.listed(column) + ")")
                + (written.ttl() == null ? "" : " TTL " + textOf(written.ttl()));
    }

    private static String textOf(DdlStatement.@Nullable Key key, boolean withDirections) {
        return key == null ? ""
                : key.elements()
                        .stream()
                        .map(element -> textOf(element.expression())
                                + (withDirections && element.descending() ? " DESC" : ""))
                        .collect(Collectors.joining(", "));
    }

    private static String textOf(AlterAction action) {
        return SqlText.format(spelled(action)).replaceAll("^\\(MODIFY (TTL|REFRESH) |\\)$", "");
    }

    private static String textOf(List<Expression> expressions) {
        return expressions.stream().map(PropertyTexts::textOf).collect(Collectors.joining(", "));
    }

    private static String textOf(Expression expression) {
        return SqlText
                .format(expression instanceof Expression.FunctionCall call ? spelledCall(call) : spelled(expression));
    }

    private static <T> T spelled(T tree) {
        return SyntaxTrees.replaceBelow(tree, Expression.FunctionCall.class, PropertyTexts::spelledCall);
    }

    private static Expression.FunctionCall spelledCall(Expression.FunctionCall written) {
        Expression.FunctionCall call = spelled(written);
        String name = ShownStatements.spelling(call.name());
        return new Expression.FunctionCall(name, call.parameters(),
                name.equals("count") && call.arguments().equals(ALL_COLUMNS) ? List.of() : call.arguments());
    }
}
