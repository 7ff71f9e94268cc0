package io.millrace.database.table.iceberg;

import io.millrace.catalog.definition.EngineName;
import io.millrace.catalog.namedcollection.CollectionArguments;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.database.table.s3.S3Access;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SecretText;
import io.millrace.sql.syntax.Setting;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.NearestNames;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The keys of an Iceberg table, merged from the engine's arguments, a named collection and SETTINGS. The checks of grants need them also
 * on a node without the lake feature. Throws a UserException for what is wrong or unknown, and never quotes a secret. Pure.
 */
public final class IcebergArguments {
    public static final String KEY = "access_key_id";
    private static final String SECRET = "secret_access_key";
    private static final String TOKEN = "session_token";
    public static final String FORMAT = "format";
    public static final String COMPRESSION = "compression_method";
    private static final Set<String> S3_KEYS = Set.of("url", "filename", KEY, SECRET, TOKEN, "no_sign_request",
            "region",
            FORMAT, COMPRESSION);
    private static final Set<String> LOCAL_KEYS = Set.of("path", FORMAT, COMPRESSION);
    /** The settings that replace an argument. */
    private static final Map<IcebergSetting, String> AS_KEYS = Map.of(IcebergSetting.STORAGE_AWS_ACCESS_KEY_ID, KEY,
            IcebergSetting.STORAGE_AWS_SECRET_ACCESS_KEY, SECRET, IcebergSetting.STORAGE_AWS_SESSION_TOKEN, TOKEN,
            IcebergSetting.STORAGE_REGION, "region");
    public static final List<IcebergSetting> CATALOG_HOSTS = List.of(IcebergSetting.STORAGE_CATALOG_URL,
            IcebergSetting.STORAGE_OAUTH_SERVER_URI);
    public static final List<IcebergSetting> CATALOG_SECRETS = List.of(IcebergSetting.STORAGE_CATALOG_CREDENTIAL,
            IcebergSetting.STORAGE_AUTH_HEADER);

    private final DdlStatement.Engine engine;
    /** What the table itself says. */
    private final Map<String, String> own;
    private final Optional<NamedCollection> collection;
    private final Map<String, String> keys;

    /** @param storage with an Iceberg engine */
    public IcebergArguments(DdlStatement.Storage storage, Map<String, NamedCollection> collections) {
        this.engine = Objects.requireNonNull(storage.engine());
        this.collection = CollectionArguments.name(engine)
                .map(name -> Optional.ofNullable(collections.get(name))
                        .orElseThrow(() -> NamedCollection.missing(name)));
        this.own = collection.isPresent() ? overrides() : positional();
        addSettings(Settings.texts(storage.settings()));
        this.keys = collection.map(this::over).orElse(own);
    }

    /** Returns the key under which a named collection holds a setting. It is empty for one that only SETTINGS can have. */
    public static Optional<String> collectionKeyOf(String setting) {
        return IcebergSetting.find(setting)
                .filter(found -> found.role() != IcebergSetting.Role.SENDING)
                .map(found -> AS_KEYS.getOrDefault(found, setting));
    }

    /** Whether this key of a named collection affects where a table is. */
    public static boolean namesPlace(String key) {
        return Set.of("path", "url", "filename").contains(key)
                || IcebergSetting.find(key).filter(setting -> setting.role() == IcebergSetting.Role.PLACE).isPresent();
    }

    public boolean isLocal() {
        return engine.name().equals(EngineName.ICEBERG_LOCAL.text());
    }

    private Map<String, String> overrides() {
        Map<String, String> given = Settings.texts(CollectionArguments.overrides(engine));
        Set<String> known = isLocal() ? LOCAL_KEYS : S3_KEYS;
        given.keySet().stream().filter(key -> !known.contains(key)).findFirst().ifPresent(key -> {
            throw bad("The engine has no argument " + key + ". It has " + String.join(", ", new TreeSet<>(known)));
        });
        return given;
    }

    private Map<String, String> positional() {
        List<String> texts = new ArrayList<>();
        for (Expression argument : engine.argumentList()) {
            if (!(argument instanceof Literal.StringLiteral || argument instanceof Expression.Identifier)) {
                throw bad("Argument " + (texts.size() + 1) + " must be a string. The engine takes " + signature());
            }
            texts.add(Settings.text(argument));
        }
        List<String> names = namesOf(texts);
        if (texts.isEmpty() || texts.size() > names.size()) {
            throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                    "Engine " + engine.name() + " takes " + signature() + ", but has " + texts.size() + " arguments");
        }
        Map<String, String> given = new HashMap<>();
        IntStream.range(0, texts.size()).forEach(i -> given.put(names.get(i), texts.get(i)));
        given.replace("no_sign_request", "1");
        return given;
    }

    /** As in ClickHouse, the name of a format ends the credentials. */
    private List<String> namesOf(List<String> texts) {
        if (isLocal()) {
            return List.of("path", FORMAT, COMPRESSION);
        }
        if (texts.size() < 2 || SecretText.isIcebergFormat(texts.get(1))) {
            return List.of("url", FORMAT, COMPRESSION);
        }
        if (texts.get(1).equalsIgnoreCase("NOSIGN")) {
            return List.of("url", "no_sign_request", FORMAT, COMPRESSION);
        }
        return texts.size() > 3 && SecretText.isIcebergFormat(texts.get(3))
                ? List.of("url", KEY, SECRET, FORMAT, COMPRESSION)
                : List.of("url", KEY, SECRET, TOKEN, FORMAT, COMPRESSION);
    }

    private String signature() {
        return isLocal() ? "(path [, 'Parquet'])"
                : "(url [, NOSIGN | key, secret [, session_token]] [, 'Parquet']) or (collection [, key = value, …])";
    }

    private void addSettings(Map<String, String> settings) {
        if (settings.containsKey(IcebergSetting.STORAGE_AWS_ACCESS_KEY_ID.key())) {
            own.keySet().removeAll(List.of(SECRET, TOKEN, "no_sign_request")); // they belong to the former key
        }
        settings.forEach((key, value) -> {
            IcebergSetting setting = IcebergSetting.find(key).orElseThrow(() -> unknown(key));
            if (isLocal() ? AS_KEYS.containsKey(setting) || setting == IcebergSetting.OBJECT_STORAGE_ENDPOINT
                    : setting == IcebergSetting.ICEBERG_SHARED_DIRECTORY) {
                throw bad("Setting " + key + " is not for this engine");
            }
            own.put(AS_KEYS.getOrDefault(setting, key), value);
        });
    }

    private UserException unknown(String key) {
        List<String> near = NearestNames.of(key, Stream.of(IcebergSetting.values()).map(IcebergSetting::key).toList());
        return new UserException(ErrorCode.UNKNOWN_SETTING, "Unknown setting " + key + " of engine " + engine.name()
                + (near.isEmpty() ? "" : ". Maybe you meant " + String.join(" or ", near)));
    }

    /** The collection's secrets go only to the collection's hosts. */
    private Map<String, String> over(NamedCollection shared) {
        own.keySet().forEach(key -> shared.requireOverridable(key, true));
        for (IcebergSetting setting : IcebergSetting.values()) {
            if (shared.text(setting.key()).isPresent()
                    && (setting.role() == IcebergSetting.Role.SENDING || AS_KEYS.containsKey(setting))) {
                throw bad(setting.key() + " belongs in SETTINGS, not in named collection " + shared.name());
            }
        }
        Map<String, String> all = new HashMap<>(isLocal() ? Settings.texts(
                shared.entries().values().stream().map(entry -> new Setting(entry.key(), entry.value())).toList())
                : S3Access.keysOf(shared, own));
        if (Stream.concat(CATALOG_HOSTS.stream(), CATALOG_SECRETS.stream())
                .anyMatch(each -> own.containsKey(each.key()))) {
            CATALOG_SECRETS.forEach(secret -> all.remove(secret.key()));
        }
        // The keys that the catalog gives out for this login go to the server of the engine's URL.
        if (!isLocal() && S3Access.leaves(shared, all)
                && CATALOG_SECRETS.stream().anyMatch(secret -> all.containsKey(secret.key()))) {
            throw new UserException(ErrorCode.ACCESS_DENIED, "The catalog login of named collection " + shared.name()
                    + " is used only below its own url. Give the collection a url and leave it out here, or give a"
                    + " login of your own");
        }
        all.putAll(own);
        return all;
    }

    public boolean hasCatalog() {
        return !IcebergSetting.STORAGE_CATALOG_TYPE.in(keys).matches("(?i)|none");
    }

    public boolean namesTable() {
        return !IcebergSetting.ICEBERG_TABLE_NAME.isUsualIn(keys);
    }

    public Map<String, String> keys() {
        return Collections.unmodifiableMap(keys);
    }

    /** The URL of the named collection, if the credentials are the collection's. */
    public Optional<String> urlOfSharedCredentials() {
        return collection.filter(_ -> !own.containsKey(KEY) && keys.containsKey(KEY))
                .flatMap(shared -> shared.text("url"));
    }

    public UserException bad(String why) {
        return new UserException(ErrorCode.BAD_ARGUMENTS, why + " (engine " + engine.name() + ")");
    }

    public UserException unsupported(String why) {
        return new UserException(ErrorCode.NOT_IMPLEMENTED, why + " (engine " + engine.name() + ")");
    }
}
