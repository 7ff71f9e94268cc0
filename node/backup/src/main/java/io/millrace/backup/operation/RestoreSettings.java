package io.millrace.backup.operation;

import io.millrace.sql.settings.SettingType;
import io.millrace.sql.syntax.BackupClause;
import io.millrace.sql.syntax.Setting;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The SETTINGS of a RESTORE, but for {@code base_backup}, which is a place.
 *
 * @param isStructureOnly definitions, without rows
 * @param isDryRun answer the plan, and change nothing
 * @param allowsNonEmptyTables add the rows to a table that has some
 * @param replacesExistingTables put the restored tables in the place of those that have their names
 * @param allowsDifferentTableDef an existing table need not have the definition that the backup has
 * @param allowsDuplicates go on although a table would get messages twice
 * @param kafkaGroupName the consumer group of the restored Kafka tables
 * @param skipsUnresolvedAccess go on although roles, profiles or row policies that something had would be missing
 * @param updatesAccessDependents a user or role that comes back gets its place in the TO of policies, profiles and quotas that stay
 */
public record RestoreSettings(OperationSettings operation, Optional<String> password, boolean isStructureOnly,
        boolean isDryRun,
        boolean allowsNonEmptyTables, boolean replacesExistingTables, boolean allowsDifferentTableDef,
        Creation createTable,
        Creation createDatabase, boolean restoresKafkaOffsets, boolean allowsDuplicates,
        Optional<String> kafkaGroupName, AccessCreation createAccess, boolean skipsUnresolvedAccess,
        boolean updatesAccessDependents) {

    /** The values of {@code create_table} and {@code create_database}. */
    public enum Creation {
        /** It must not exist. */
        CREATE,
        MUST_EXIST, IF_NOT_EXISTS
    }

    /** The values of {@code create_access}. */
    public enum AccessCreation {
        /** It must not exist. */
        CREATE, IF_NOT_EXISTS, REPLACE
    }

    /** @throws UserException a name or a value is wrong, or is not supported */
    public static RestoreSettings of(List<Setting> settings) {
        WrittenSettings written = new WrittenSettings("RESTORE", settings);
        RestoreSettings read = new RestoreSettings(OperationSettings.read(written), written.text(BackupClause.PASSWORD),
                written.flag("structure_only", false), written.flag("dry_run", false),
                written.flag("allow_non_empty_tables", false),
                written.flag("replace_existing_tables", false), written.flag("allow_different_table_def", false),
                creation(written, "create_table"), creation(written, "create_database"),
                written.flag("restore_kafka_offsets", true),
                written.flag("allow_duplicates", false), written.text("kafka_group_name"), accessCreation(written),
                written.flag("skip_unresolved_access_dependencies", false),
                written.flag("update_access_entities_dependents", true));
        written.harmlessFlags("allow_different_database_def"); // a database has no definition that matters
        written.onlyDefault("restore_access_entities_with_current_grants", SettingType.BOOL, "0",
                "users and roles come with all their grants. Run it as a user who may give them");
        written.onlyDefault("create_function", new SettingType.Text("String"), "if-not-exists",
                "replace_existing_tables and allow_different_table_def decide about functions too");
        written.onlyDefault("shard_num_in_backup", SettingType.UINT64, "0", "the statement always covers all shards");
        written.onlyDefault("replica_num_in_backup", SettingType.UINT64, "0", "a backup has one copy of each shard");
        written.onlyDefault("restore_broken_parts_as_detached", SettingType.BOOL, "0",
                "restore the other tables or partitions by name");
        written.onlyDefault("storage_policy", new SettingType.Text("String"), "", "a table keeps its own policy");
        written.refuseUnknown();
        if (read.allowsNonEmptyTables && read.replacesExistingTables) {
            throw new UserException(ErrorCode.WRONG_BACKUP_SETTINGS,
                    "allow_non_empty_tables adds to a table, and replace_existing_tables replaces it. Set only one of them");
        }
        return read;
    }

    private static Creation creation(WrittenSettings written, String name) {
        String text = written.text(name).orElse("if-not-exists");
        return switch (text.toLowerCase(Locale.ROOT).replace(' ', '-')) {
            case "1", "true", "create" -> Creation.CREATE;
            case "0", "false", "must-exist" -> Creation.MUST_EXIST;
            case "if-not-exists", "create-if-not-exists" -> Creation.IF_NOT_EXISTS;
            default -> throw new UserException(ErrorCode.CANNOT_PARSE_BACKUP_SETTINGS,
                    "Unexpected value of " + name + ": '" + text
                            + "'. It must be 'create', 'must-exist' or 'if-not-exists'");
        };
    }

    private static AccessCreation accessCreation(WrittenSettings written) {
        String text = written.text("create_access").orElse("if-not-exists");
        return switch (text.toLowerCase(Locale.ROOT).replace(' ', '-')) {
            case "1", "true", "create" -> AccessCreation.CREATE;
            case "if-not-exists", "create-if-not-exists" -> AccessCreation.IF_NOT_EXISTS;
            case "replace", "create-or-replace" -> AccessCreation.REPLACE;
            default -> throw new UserException(ErrorCode.CANNOT_PARSE_BACKUP_SETTINGS,
                    "Unexpected value of create_access: '" + text
                            + "'. It must be 'create', 'if-not-exists' or 'replace'");
        };
    }

    /** Without the password. */
    @Override
    public String toString() {
        return "RestoreSettings[" + operation + "]";
    }
}
