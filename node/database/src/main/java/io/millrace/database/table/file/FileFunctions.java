package io.millrace.database.table.file;

import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.s3.S3Access;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.FileCall;
import io.millrace.sql.table.FileTables;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.S3Call;
import io.millrace.sql.table.TableSource;

/** The table functions that read files, as analysis asks for them. Any thread. */
public record FileFunctions(ServerDefaults server, S3Access access) implements FileTables {
    @Override
    public TableSource open(FileCall call, SettingValues settings, QueryContext context) {
        return new FileFunction(server).open(call, settings, context);
    }

    @Override
    public TableSource open(S3Call call, SettingValues settings, QueryContext context) {
        return new S3Function(server, access).open(call, settings, context);
    }
}
