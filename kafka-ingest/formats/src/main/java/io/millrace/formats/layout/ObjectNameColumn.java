package io.millrace.formats.layout;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;

/** The column that names the rows of JSONObjectEachRow. */
public final class ObjectNameColumn {
    private ObjectNameColumn() {}

    /** Its position, or -1 if the settings name none. */
    public static int find(Schema schema, FormatSettings settings) {
        FormatSetting setting = FormatSetting.FORMAT_JSON_OBJECT_EACH_ROW_COLUMN_FOR_OBJECT_NAME;
        String name = settings.text(setting);
        if (name.isEmpty()) {
            return -1;
        }
        int column = schema.indexOf(name);
        if (column < 0 || !(TypeTraits.withoutLowCardinality(schema.field(column).type()) instanceof StringType
                || schema.field(column).type() instanceof FixedStringType)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    setting.settingName() + " is '" + name + "', but there is no String column of that name");
        }
        return column;
    }
}
