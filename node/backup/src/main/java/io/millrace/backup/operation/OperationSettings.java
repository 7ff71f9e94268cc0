package io.millrace.backup.operation;

import io.millrace.sql.settings.SettingType;
import io.millrace.sql.syntax.BackupClause;
import io.millrace.sql.syntax.Setting;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;

/**
 * The settings that BACKUP and RESTORE share.
 *
 * @param id empty: the operation gets a random one
 */
public record OperationSettings(Optional<String> id, boolean isAsync) {
    private static final int MAX_ID_CHARS = 256;

    static OperationSettings read(WrittenSettings written) {
        Optional<String> id = written.text("id");
        if (id.filter(text -> text.length() > MAX_ID_CHARS).isPresent()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The setting id may have at most " + MAX_ID_CHARS + " characters");
        }
        written.harmlessFlags("allow_s3_native_copy", "allow_azure_native_copy", "use_same_password_for_base_backup",
                "use_same_s3_credentials_for_base_backup");
        written.onlyDefault("shard_num", SettingType.UINT64, "0", "the statement always covers all shards");
        written.onlyDefault("replica_num", SettingType.UINT64, "0", "the replicas are chosen automatically");
        return new OperationSettings(id, written.flag(BackupClause.ASYNC, false));
    }

    /**
     * For CHECK BACKUP, which has no other setting but {@code base_backup}.
     *
     * @throws UserException UNKNOWN_SETTING (115)
     */
    public static Optional<String> passwordOf(String statement, List<Setting> settings) {
        WrittenSettings written = new WrittenSettings(statement, settings);
        Optional<String> password = written.text(BackupClause.PASSWORD);
        written.refuseUnknown();
        return password;
    }

    /** @throws UserException UNKNOWN_SETTING (115) for all but settings of queries */
    public static void requireNone(String statement, BackupClause clause) {
        if (clause.base() != null) {
            throw new UserException(ErrorCode.UNKNOWN_SETTING,
                    "Unknown setting '" + BackupClause.BASE + "' of " + statement);
        }
        new WrittenSettings(statement, clause.settings()).refuseUnknown();
    }
}
