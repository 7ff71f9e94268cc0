package io.millrace.folders.definition;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.EngineName;
import io.millrace.catalog.definition.KeeperMapDefinition;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.namedcollection.CollectionArguments;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.database.table.newfield.NewFields;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.pipelines.mirror.CreateMirroredDatabase;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Setting;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * An object as a catalog has it, without its UUID and the options of its CREATE. A view with a hidden table has the columns and the
 * engine of that table, and a mirrored database is its one statement.
 *
 * @param columns those of {@code statement}, with their types resolved
 */
public record Definition(DdlStatement statement, List<CatalogColumn> columns) {

    public Definition {
        columns = List.copyOf(columns);
    }

    public static Optional<Definition> of(ObjectName object, Catalog catalog) {
        String name = object.name().name();
        return switch (object.kind()) {
            case TABLE -> catalog.entry(object.name()).map(entry -> of(entry, catalog));
            case DATABASE -> catalog.database(name)
                    .map(_ -> new Definition(listingOf(name, catalog)
                            .map(CreateMirroredDatabase::definitionOf)
                            .orElseGet(() -> new DdlStatement.CreateDatabase(false, name, null, null, List.of(), null)),
                            List.of()));
            case FUNCTION -> Optional.ofNullable(catalog.functions().byName().get(name))
                    .map(lambda -> new Definition(new DdlStatement.CreateFunction(false, false, name, null, lambda),
                            List.of()));
            case COLLECTION -> Optional.ofNullable(catalog.collections().get(name))
                    .map(collection -> new Definition(collection.create(), List.of()));
        };
    }

    /** Returns the Kafka table that lists the topics of a database, if that is a mirrored one. */
    public static Optional<TableEntry> listingOf(String database, Catalog catalog) {
        return catalog.entry(QualifiedName.of(database, MirrorTables.TOPICS))
                .filter(topics -> MirrorTables.statusViewOf(topics, catalog).isPresent());
    }

    private static Definition of(TableEntry entry, Catalog catalog) {
        entry.requireReadable();
        String comment = entry.comment().isEmpty() ? null : entry.comment();
        return switch (entry.create()) {
            case DdlStatement.CreateMaterializedView view -> {
                Optional<TableEntry> inner = entry.innerTable().flatMap(catalog::entry);
                yield new Definition(new DdlStatement.CreateMaterializedView(false, false, view.name(), null, null,
                        inner.isPresent() ? null : view.target(),
                        inner.map(TableEntry::elements).orElse(DdlStatement.TableElements.NONE),
                        inner.map(TableEntry::storage).orElse(DdlStatement.Storage.NONE), false,
                        entry.refresh().map(refresh -> refresh.withEmptyStart(false)).orElse(null), view.query(),
                        comment, view.security()),
                        inner.map(TableEntry::columns).orElse(List.of()));
            }
            case DdlStatement.CreateView view ->
                new Definition(new DdlStatement.CreateView(false, false, view.name(), null, null,
                        view.definition(), view.query(), comment, view.security()), entry.columns());
            default -> {
                DdlStatement.Storage storage = entry.storage();
                yield new Definition(new DdlStatement.CreateTable(DdlStatement.CreateMode.CREATE, false, false,
                        entry.name(), null, null,
                        entry.elements(),
                        storage.withSettings(storage.settings()
                                .stream()
                                .filter(each -> !each.name().equals(KeeperMapDefinition.MAP_ID))
                                .toList()),
                        ((DdlStatement.CreateTable) entry.create()).as(), comment), entry.columns());
            }
        };
    }

    public Definition withoutSecrets() {
        return new Definition(Secrets.hide(statement), columns);
    }

    /** Returns the value of each property that it has, in one spelling. */
    public Map<Property, String> properties() {
        return new PropertyTexts(this).all();
    }

    public Optional<CatalogColumn> column(String name) {
        return columns.stream().filter(column -> column.name().equals(name)).findFirst();
    }

    /** Whether it has this column because a Kafka table has added it for a new field. */
    public boolean hasAdded(String column) {
        return column(column).filter(found -> NewFields.COLUMN_COMMENT.equals(found.written().comment())).isPresent();
    }

    public DdlStatement.TableElements elements() {
        return statement instanceof DdlStatement.CreateTableOrView create ? create.definition()
                : DdlStatement.TableElements.NONE;
    }

    public DdlStatement.Storage storage() {
        return switch (statement) {
            case DdlStatement.CreateTableOrView create -> create.storage();
            case DdlStatement.CreateDatabase database -> DdlStatement.Storage.NONE.withSettings(database.settings());
            default -> DdlStatement.Storage.NONE;
        };
    }

    /** Returns the kind of the table, or of the hidden table of a view. */
    public Optional<TableKind> tableKind() {
        return Optional.ofNullable(storage().engine()).map(engine -> EngineName.require(engine.name()).kind());
    }

    public boolean isKafka() {
        return tableKind().equals(Optional.of(TableKind.KAFKA));
    }

    /** Returns its settings by name. Those of a Kafka table include the arguments of the engine. */
    public Map<String, Setting> settings() {
        Map<String, Setting> settings = new LinkedHashMap<>();
        Stream.concat(arguments().stream(), storage().settings().stream())
                .forEach(setting -> settings.put(setting.name(), setting));
        return settings;
    }

    /** Returns the settings that a Kafka table has as arguments of its engine. No ALTER can change them. */
    public List<Setting> arguments() {
        DdlStatement.Engine engine = storage().engine();
        if (engine == null || !isKafka()) {
            return List.of();
        }
        if (CollectionArguments.name(engine).isPresent()) {
            return CollectionArguments.overrides(engine);
        }
        List<String> names = KafkaTableSettings.argumentNames();
        List<Expression> values = engine.argumentList();
        return IntStream.range(0, Math.min(names.size(), values.size()))
                .mapToObj(i -> new Setting(names.get(i),
                        values.get(i) instanceof Literal literal ? literal
                                : new Literal.StringLiteral(Settings.text(values.get(i)))))
                .toList();
    }
}
