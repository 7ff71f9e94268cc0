package io.millrace.database.table.iceberg;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.sql.settings.Settings;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The settings of an Iceberg table. Those that begin with {@code storage_} have ClickHouse's names. */
public enum IcebergSetting {
    ICEBERG_COMMIT_INTERVAL_MS(Role.SENDING, "60000"),
    ICEBERG_COMMIT_BYTES(Role.SENDING, Long.toString(128L << 20)),
    ICEBERG_OUTBOX_MAX_BYTES(Role.SENDING, Long.toString(10L << 30)),
    ICEBERG_OUTBOX_MAX_BLOCKS(Role.SENDING, "20000"),
    ICEBERG_FILE_BYTES(Role.SENDING, Long.toString(256L << 20)),
    ICEBERG_SNAPSHOT_LIFETIME_MS(Role.SENDING, Long.toString(Duration.ofDays(1).toMillis())),
    ICEBERG_SHARED_DIRECTORY(Role.SENDING, "0"),
    ICEBERG_OVERWRITE_FOREIGN_ROWS(Role.SENDING, "0"),
    ICEBERG_PREVIOUS_WRITERS(Role.SENDING, ""),
    ICEBERG_BINARY_COLUMNS(Role.SENDING, ""),
    ICEBERG_FORMAT_VERSION(Role.PLACE, "2"),
    ICEBERG_USE_VERSION_HINT(Role.PLACE, "1"),
    ICEBERG_TABLE_NAME(Role.PLACE, ""),
    STORAGE_CATALOG_TYPE(Role.PLACE, ""),
    STORAGE_CATALOG_URL(Role.PLACE, ""),
    STORAGE_WAREHOUSE(Role.PLACE, ""),
    STORAGE_OAUTH_SERVER_URI(Role.PLACE, ""),
    STORAGE_REGION(Role.PLACE, ""),
    OBJECT_STORAGE_ENDPOINT(Role.PLACE, ""),
    STORAGE_CATALOG_CREDENTIAL(Role.LOGIN, ""),
    STORAGE_AUTH_HEADER(Role.LOGIN, ""),
    STORAGE_AUTH_SCOPE(Role.LOGIN, "PRINCIPAL_ROLE:ALL"),
    STORAGE_AWS_ACCESS_KEY_ID(Role.LOGIN, ""),
    STORAGE_AWS_SECRET_ACCESS_KEY(Role.LOGIN, ""),
    STORAGE_AWS_SESSION_TOKEN(Role.LOGIN, "");

    enum Role {
        /** Only in SETTINGS, so that an open table never depends on a named collection. */
        SENDING,
        /** No ALTER of the table changes it: waiting rows and secrets would go somewhere else. */
        PLACE,
        LOGIN
    }

    private final Role role;
    private final String usual;

    IcebergSetting(Role role, String usual) {
        this.role = role;
        this.usual = usual;
    }

    public String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    Role role() {
        return role;
    }

    static Optional<IcebergSetting> find(String key) {
        return Stream.of(values()).filter(setting -> setting.key().equals(key)).findFirst();
    }

    public String in(Map<String, String> keys) {
        return keys.getOrDefault(key(), usual);
    }

    public boolean isUsualIn(Map<String, String> keys) {
        return in(keys).equals(usual);
    }

    public long numberIn(Map<String, String> keys, long least, long most) {
        String text = in(keys);
        if (!text.matches("\\d{1,18}") || Long.parseLong(text) < least || Long.parseLong(text) > most) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Setting " + key() + " must be an integer from " + least + " to " + most + ", not '" + text + "'");
        }
        return Long.parseLong(text);
    }

    /** Refuses an ALTER that would send the rows somewhere else. */
    public static void requireSamePlace(TableEntry before, TableEntry after) {
        changed(before, after, Role.PLACE).findFirst().ifPresent(setting -> {
            throw new UserException(ErrorCode.READONLY_SETTING,
                    "Setting " + setting.key() + " of table " + after.name() + " can be set only in CREATE TABLE");
        });
    }

    public static boolean isLoginChanged(TableEntry before, TableEntry after) {
        return changed(before, after, Role.LOGIN).findAny().isPresent();
    }

    private static Stream<IcebergSetting> changed(TableEntry before, TableEntry after, Role role) {
        Map<String, String> old = Settings.texts(before.storage().settings());
        Map<String, String> now = Settings.texts(after.storage().settings());
        return Stream.of(values())
                .filter(setting -> setting.role == role
                        && !Objects.equals(old.get(setting.key()), now.get(setting.key())));
    }
}
