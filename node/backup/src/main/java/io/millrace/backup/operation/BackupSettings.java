package io.millrace.backup.operation;

import io.millrace.sql.settings.SettingType;
import io.millrace.sql.syntax.BackupClause;
import io.millrace.sql.syntax.Setting;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;

/**
 * The SETTINGS of a BACKUP, but for {@code base_backup}, which is a place.
 *
 * @param isStructureOnly definitions, without rows
 */
public record BackupSettings(OperationSettings operation, Optional<String> password, boolean isStructureOnly) {
    private static final SettingType TEXT = new SettingType.Text("String");

    /** @throws UserException a name or a value is wrong, or is not supported */
    public static BackupSettings of(List<Setting> settings) {
        WrittenSettings written = new WrittenSettings("BACKUP", settings);
        BackupSettings read = new BackupSettings(OperationSettings.read(written), written.text(BackupClause.PASSWORD),
                written.flag("structure_only", false));
        // Parts are compressed already, are always checked, and are always named by their checksum.
        written.harmless("compression_method", TEXT);
        written.harmless("compression_level", SettingType.INT64);
        written.harmless("data_file_name_generator", TEXT);
        written.harmless("data_file_name_prefix_length", SettingType.UINT64);
        written.harmlessFlags("check_parts", "check_projection_parts", "allow_backup_broken_projections",
                "deduplicate_files",
                "allow_checksums_from_remote_paths", "azure_attempt_to_create_container", "read_from_filesystem_cache",
                "backup_data_from_refreshable_materialized_view_targets", "decrypt_files_from_encrypted_disks",
                "write_access_entities_dependents");
        written.onlyDefault("s3_storage_class", TEXT, "", "use a lifecycle rule of the bucket");
        written.onlyDefault("experimental_lightweight_snapshot", SettingType.BOOL, "0",
                "a backup always has its own files");
        written.refuseUnknown();
        return read;
    }

    /** Without the password. */
    @Override
    public String toString() {
        return "BackupSettings[" + operation + "]";
    }
}
