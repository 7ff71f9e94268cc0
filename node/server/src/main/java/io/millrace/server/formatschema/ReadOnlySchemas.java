package io.millrace.server.formatschema;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ExternalSchemas;
import io.millrace.values.text.FormatSettings;

/** For read-only queries: they may read schema files, but may not make the node call a URL. */
public record ReadOnlySchemas(ExternalSchemas all) implements ExternalSchemas {
    @Override
    public Registry registry(FormatSettings settings) {
        throw new UserException(ErrorCode.READONLY,
                "Cannot use a schema registry in readonly mode: use HTTP POST and a user that may write");
    }

    @Override
    public String readFile(String path) {
        return all.readFile(path);
    }
}
