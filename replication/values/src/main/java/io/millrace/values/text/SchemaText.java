package io.millrace.values.text;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;

/**
 * The schema that {@code format_schema} gives or names.
 *
 * @param messageName the type of a row; empty for the first one
 */
public record SchemaText(String path, String text, String messageName) {
    /** @param extension added to a file name that has none */
    public static SchemaText read(FormatSettings settings, String extension) {
        String schema = settings.text(FormatSetting.FORMAT_SCHEMA);
        String name = settings.text(FormatSetting.FORMAT_SCHEMA_MESSAGE_NAME);
        String source = settings.text(FormatSetting.FORMAT_SCHEMA_SOURCE);
        if (source.equals("string")) {
            return new SchemaText("format_schema", schema, name);
        }
        if (!source.equals("file")) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "format_schema_source = '" + source + "' is not supported. Use 'file' or 'string'");
        }
        int colon = schema.lastIndexOf(':');
        String path = (colon < 0 ? schema : schema.substring(0, colon)).strip();
        name = colon < 0 ? name : schema.substring(colon + 1).strip();
        if (path.isEmpty() || name.isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The schema must be given as 'file:Message', but is '" + schema + "'");
        }
        path = path.lastIndexOf('.') > path.lastIndexOf('/') ? path : path + extension;
        return new SchemaText(path, settings.schemas().readFile(path), name);
    }
}
