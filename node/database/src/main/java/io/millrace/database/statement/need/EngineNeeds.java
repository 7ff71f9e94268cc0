package io.millrace.database.statement.need;

import io.millrace.catalog.definition.EngineName;
import io.millrace.catalog.definition.TableArguments;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.namedcollection.CollectionArguments;
import io.millrace.database.table.file.FileTable;
import io.millrace.database.table.iceberg.IcebergArguments;
import io.millrace.database.table.iceberg.IcebergSetting;
import io.millrace.database.table.kafka.GroupSetting;
import io.millrace.ingest.settings.VerificationSettings;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Setting;
import io.millrace.values.text.FormatSetting;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The grants for what a table reaches through its engine: other hosts, named collections, and the rows or positions of other tables. */
public final class EngineNeeds {
    private static final String REGISTRY = FormatSetting.FORMAT_AVRO_SCHEMA_REGISTRY_URL.settingName();

    private EngineNeeds() {}

    /** @param storage with the names in its arguments {@linkplain TableArguments#qualify qualified} */
    static void create(QualifiedName name, @Nullable UUID uuid, DdlStatement.Storage storage, RequestScope scope) {
        DdlStatement.Engine engine = storage.engine();
        Optional<TableKind> kind = Optional.ofNullable(engine)
                .flatMap(each -> EngineName.find(each.name()))
                .map(EngineName::kind);
        if (engine == null || kind.isEmpty()) {
            return;
        }
        switch (kind.get()) {
            case KAFKA -> reachTopic(storage, scope);
            case FILE -> file(engine, storage, scope);
            case ICEBERG -> lake(engine, storage, scope);
            case REDIS -> requireSource(engine, Privilege.REDIS, scope);
            case DISTRIBUTED -> {
                requireSource(engine, Privilege.REMOTE, scope);
                requireUse(storage, scope);
            }
            case BUFFER -> requireUse(storage, scope);
            case MERGE -> {
                if (!engine.argumentList().isEmpty()
                        && engine.argumentList().getFirst() instanceof Literal.StringLiteral database) {
                    requireAny(GrantTarget.database(database.value()), scope, Privilege.SELECT);
                }
            }
            case MERGE_TREE, KEEPER_MAP, MEMORY, NULL, LOG, SET, JOIN, KEY_VALUE, DICTIONARY, VIEW, MATERIALIZED_VIEW,
                    UNREADABLE ->
                {
                }
        }
        SharedPlaces.check(scope.full(name), uuid, storage, scope);
    }

    /** What a Kafka table needs for its brokers, its collection and its registry. So does a function that looks into a topic. */
    public static void reachTopic(DdlStatement.Storage storage, RequestScope scope) {
        DdlStatement.Engine engine = Objects.requireNonNull(storage.engine());
        kafka(engine,
                Stream.concat(CollectionArguments.overrides(engine).stream(), storage.settings().stream()).toList(),
                scope);
    }

    /** @param changed without a value if it is reset */
    static void alter(TableEntry table, List<Setting> changed, RequestScope scope) {
        mirrorSource(changed, scope);
        if (table.kind() != TableKind.KAFKA
                || changed.stream().map(Setting::name).noneMatch(EngineNeeds::decidesWhatIsRead)) {
            return;
        }
        DdlStatement.Storage old = table.storage();
        kafka(table.engine().orElseThrow(), changed, scope);
        SecretRoutes.checkChange(old, changed, scope);
        changed.stream()
                .filter(setting -> setting.name().equals(GroupSetting.SETTING))
                .forEach(group -> SharedPlaces.checkGroup(table, group, scope));
    }

    /** Checks the registry for the statement's own data or result. That of the user's profile is one that an administrator has chosen. */
    static void useRegistry(RequestScope scope) {
        String url = scope.context().settings().text(FormatSetting.FORMAT_AVRO_SCHEMA_REGISTRY_URL);
        if (!url.isEmpty() && !url.equals(
                scope.principal().rights().profile().values().text(FormatSetting.FORMAT_AVRO_SCHEMA_REGISTRY_URL))) {
            scope.principal().require(Need.source(Privilege.READ, Privilege.URL));
        }
    }

    private static boolean decidesWhatIsRead(String setting) {
        return SecretRoutes.isRoute(setting) || setting.matches("kafka_(topic_list|group_name|sasl_.*)");
    }

    private static void kafka(DdlStatement.Engine engine, List<Setting> written, RequestScope scope) {
        requireSource(engine, Privilege.KAFKA, scope);
        CollectionArguments.name(engine).ifPresent(collection -> {
            scope.require(GrantTarget.named(collection), Privilege.NAMED_COLLECTION);
            // A registry's URL has its own password in it, and gets none of the collection's.
            SecretRoutes.checkCollection(collection,
                    written.stream().map(Setting::name).filter(key -> !key.equalsIgnoreCase(REGISTRY)), scope);
        });
        nameUrls(written.stream().filter(setting -> setting.value() != null).map(Setting::name), scope);
        mirrorSource(written, scope);
    }

    /** The definer of the mirror's view needs this too, and the grant of the source's kind. Each verification checks those. */
    private static void mirrorSource(List<Setting> written, RequestScope scope) {
        written.stream()
                .filter(setting -> setting.name().equals(VerificationSettings.SOURCE) && setting.value() != null)
                .map(Settings::text)
                .filter(collection -> !collection.isEmpty())
                .forEach(collection -> scope.require(GrantTarget.named(collection), Privilege.NAMED_COLLECTION));
    }

    /** @param keys those that a table or a named collection gets a value for */
    static void nameUrls(Stream<String> keys, RequestScope scope) {
        keys.forEach(key -> {
            if (key.equalsIgnoreCase(REGISTRY)) {
                scope.principal().require(Need.source(Privilege.READ, Privilege.URL));
            } else if (key.equals(IcebergSetting.STORAGE_CATALOG_URL.key())
                    || key.equals(IcebergSetting.STORAGE_CATALOG_TYPE.key())) {
                requireBoth(Privilege.URL, scope);
            }
        });
    }

    /** As for File, the grant TABLE ENGINE gives no access to the files of others, nor to a catalog, which may be any HTTP server. */
    private static void lake(DdlStatement.Engine engine, DdlStatement.Storage storage, RequestScope scope) {
        lakeSource(engine, scope);
        CollectionArguments.name(engine)
                .ifPresent(collection -> scope.require(GrantTarget.named(collection), Privilege.NAMED_COLLECTION));
        if (new IcebergArguments(storage, scope.collections().get()).hasCatalog()) {
            requireBoth(Privilege.URL, scope);
        }
    }

    private static void lakeSource(DdlStatement.Engine engine, RequestScope scope) {
        if (engine.name().equals(EngineName.ICEBERG_LOCAL.text())) {
            requireBoth(Privilege.FILE, scope);
        } else {
            requireSource(engine, Privilege.S3, scope);
        }
    }

    /**
     * An Iceberg table goes where its collection says, also one that UNDROP brings back.
     *
     * @param keys those that a statement sets or deletes
     */
    static void moveLakes(String collection, Stream<String> keys, RequestScope scope) {
        if (keys.anyMatch(IcebergArguments::namesPlace)) {
            scope.catalog()
                    .storedTables()
                    .filter(table -> table.kind() == TableKind.ICEBERG)
                    .flatMap(table -> table.engine().stream())
                    .filter(engine -> CollectionArguments.name(engine).equals(Optional.of(collection)))
                    .forEach(engine -> lakeSource(engine, scope));
        }
    }

    private static void requireBoth(Privilege source, RequestScope scope) {
        scope.principal().require(Need.source(Privilege.READ, source));
        scope.principal().require(Need.source(Privilege.WRITE, source));
    }

    /** TABLE ENGINE gives a table a file of its own, and not the files of others. */
    private static void file(DdlStatement.Engine engine, DdlStatement.Storage storage, RequestScope scope) {
        if (FileTable.namesPath(storage)) {
            requireBoth(Privilege.FILE, scope);
        } else {
            requireSource(engine, Privilege.FILE, scope);
        }
        nameUrls(storage.settings().stream().map(Setting::name), scope);
    }

    /** Such a table can be read and written. */
    private static void requireSource(DdlStatement.Engine engine, Privilege source, RequestScope scope) {
        Principal principal = scope.principal();
        Need ofEngine = new Need(Privilege.TABLE_ENGINE, GrantTarget.named(engine.name()));
        if (!principal.may(ofEngine) && !(principal.may(Need.source(Privilege.READ, source))
                && principal.may(Need.source(Privilege.WRITE, source)))) {
            throw principal.denial(ofEngine.text() + ", or " + source.text() + " ON *.*");
        }
    }

    /** Each query and insert is checked again, for whoever sends it. */
    private static void requireUse(DdlStatement.Storage storage, RequestScope scope) {
        TableArguments.destination(storage)
                .ifPresent(table -> requireAny(scope.target(table), scope, Privilege.SELECT, Privilege.INSERT));
    }

    private static void requireAny(GrantTarget target, RequestScope scope, Privilege... privileges) {
        if (Stream.of(privileges).noneMatch(each -> scope.principal().mayAnyIn(each, target))) {
            scope.require(target, privileges[0]);
        }
    }
}
