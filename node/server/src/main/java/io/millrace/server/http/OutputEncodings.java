package io.millrace.server.http;

import io.millrace.sql.settings.SettingValues;
import io.millrace.values.type.Schema;

/** All output formats, by name. Thread-safe. */
public interface OutputEncodings {

    /**
     * @param clientRevision the revision of Native blocks that the client reads; 0 for those of files
     * @throws io.millrace.values.error.UserException UNKNOWN_FORMAT (73)
     */
    OutputEncoding open(String format, Schema schema, SettingValues settings, long clientRevision);
}
