package io.millrace.server.ddl;

import io.millrace.server.catalog.ViewSources;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DdlStatement.ColumnDefinition;
import io.millrace.sql.syntax.DdlStatement.Engine;
import io.millrace.sql.syntax.DdlStatement.Storage;
import io.millrace.sql.syntax.DdlStatement.TableElements;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Statement.EntityKind;
import io.millrace.sql.syntax.TypeName;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What of a statement nodes of the first format level would refuse or misread. They are told of it only after their upgrade, so here stands
 * what they know, and all else needs the next level. A feature that hides in what they know is named here, too.
 */
final class LaterFeatures {
    private static final Set<String> ENGINES = Set.of("MergeTree", "ReplicatedMergeTree", "Kafka", "Null", "Memory");
    private static final Map<String, Set<String>> TABLE_SETTINGS = Map.of("index_granularity", Set.of("8192"),
            "non_replicated_deduplication_window", Set.of("0", "10000"),
            "replicated_deduplication_window", Set.of("0", "10000"));
    /** In upper case: some of them are known in any case. */
    private static final Set<String> TYPES = Set.of("UINT8", "UINT16", "UINT32", "UINT64", "INT8", "INT16", "INT32",
            "INT64", "FLOAT32", "FLOAT64", "BOOL", "BOOLEAN", "STRING", "UUID", "NOTHING", "FIXEDSTRING",
            "LOWCARDINALITY", "NULLABLE", "ARRAY", "ENUM8", "ENUM16", "ENUM", "DATE", "DATE32", "DATETIME",
            "DATETIME32",
            "TIMESTAMP", "DATETIME64", "DECIMAL", "NUMERIC", "DEC", "DECIMAL32", "DECIMAL64", "DECIMAL128",
            "DECIMAL256", "TINYINT", "INT1", "SMALLINT", "INT2", "INT", "INTEGER", "MEDIUMINT", "INT4", "BIGINT",
            "SIGNED", "UNSIGNED", "FLOAT", "REAL", "SINGLE", "DOUBLE", "TEXT", "TINYTEXT", "MEDIUMTEXT", "LONGTEXT",
            "BLOB", "TINYBLOB", "MEDIUMBLOB", "LONGBLOB", "CHAR", "VARCHAR", "CHARACTER", "BYTEA", "CLOB", "BINARY");

    private LaterFeatures() {}

    /** The first such feature, by the name that its users know. */
    static Optional<String> of(DdlStatement statement) {
        return switch (statement) {
            case DdlStatement.CreateDatabase s -> Optional.empty();
            case DdlStatement.CreateTable s ->
                s.temporary() ? Optional.of("TEMPORARY") : table(s.definition(), s.storage());
            case DdlStatement.CreateView s -> columns(s.definition().columns().stream());
            case DdlStatement.CreateMaterializedView s ->
                s.populate() ? Optional.of("POPULATE")
                        : source(s.query()).or(() -> table(s.definition(), s.storage()));
            case DdlStatement.Drop s -> Optional.empty();
            case DdlStatement.Detach s -> database(s.kind(), "DETACH DATABASE");
            case DdlStatement.Attach s -> database(s.kind(), "ATTACH DATABASE");
            case DdlStatement.Rename s -> Optional.empty();
            case DdlStatement.AlterTable s -> s.actions().stream().flatMap(a -> of(a).stream()).findFirst();
            case DdlStatement.Truncate s -> Optional.of("TRUNCATE");
            case DdlStatement.Exchange s -> Optional.of("EXCHANGE TABLES");
            case DdlStatement.Optimize s -> Optional.of("OPTIMIZE");
            case DdlStatement.DeleteFrom s -> Optional.of("DELETE FROM");
            case DdlStatement.CreateNamedCollection s -> Optional.of("CREATE NAMED COLLECTION");
            case DdlStatement.DropNamedCollection s -> Optional.of("DROP NAMED COLLECTION");
        };
    }

    private static Optional<String> database(EntityKind kind, String statement) {
        return kind == EntityKind.DATABASE ? Optional.of(statement) : Optional.empty();
    }

    private static Optional<String> of(AlterAction action) {
        if (action instanceof AlterAction.AddColumn add) {
            return columns(Stream.of(add.column()));
        }
        if (action instanceof AlterAction.ModifyQuery modify) {
            return source(modify.query());
        }
        boolean isKnown = action instanceof AlterAction.CommentColumn;
        return isKnown ? Optional.empty() : Optional.of("ALTER TABLE … " + words(action));
    }

    private static Optional<String> source(Query query) {
        return feature(ViewSources.isInWith(query), "a materialized view that reads from a WITH element");
    }

    /** {@code DropColumn}: {@code DROP COLUMN}. */
    private static String words(AlterAction action) {
        return action.getClass().getSimpleName().replaceAll("(?<=[a-z])(?=[A-Z])", " ").toUpperCase(Locale.ROOT);
    }

    private static Optional<String> table(TableElements definition, Storage storage) {
        return Stream.of(
                feature(!definition.indexes().isEmpty(), "INDEX"),
                feature(!definition.constraints().isEmpty(), "CONSTRAINT"),
                feature(storage.sampleBy() != null, "SAMPLE BY"),
                feature(!storage.ttl().isEmpty(), "TTL"),
                engine(storage),
                feature(storage.orderBy() != null && storage.orderBy().hasDescending(), "DESC in a sorting key"),
                columns(definition.columns().stream()))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static Optional<String> engine(Storage storage) {
        Engine engine = storage.engine();
        if (engine == null) {
            return Optional.empty();
        }
        if (!ENGINES.contains(engine.name())) {
            return Optional.of("ENGINE = " + engine.name());
        }
        return engine.name().endsWith("MergeTree")
                ? Settings.texts(storage.settings())
                        .entrySet()
                        .stream()
                        .filter(s -> !TABLE_SETTINGS.getOrDefault(s.getKey(), Set.of()).contains(s.getValue()))
                        .map(s -> "the setting " + s.getKey() + " = " + s.getValue() + " of a table")
                        .findFirst()
                : Optional.empty();
    }

    private static Optional<String> columns(Stream<ColumnDefinition> columns) {
        return columns.flatMap(column -> Stream.of(
                feature(!column.codecs().isEmpty(), "CODEC"),
                feature(column.ttl() != null, "TTL"),
                Optional.ofNullable(column.type()).flatMap(LaterFeatures::type)))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static Optional<String> type(TypeName type) {
        if (!TYPES.contains(type.name().toUpperCase(Locale.ROOT))) {
            return Optional.of("the type " + type.name());
        }
        return type.arguments()
                .stream()
                .flatMap(a -> a instanceof TypeName.Argument.Type inner ? type(inner.type()).stream() : Stream.empty())
                .findFirst();
    }

    private static Optional<String> feature(boolean isWritten, String name) {
        return isWritten ? Optional.of(name) : Optional.empty();
    }
}
