package io.millrace.sql.function;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Columns as a string argument gives them: {@code 'a UInt8, b String'}. */
public final class Structure {
    private static final Pattern COLUMN = Pattern.compile("(`[^`]+`|\\S+)\\s+(.+)", Pattern.DOTALL);

    private Structure() {}

    /** @throws UserException {@code ifMalformed}, or ILLEGAL_COLUMN (44) for a name that is empty or repeated */
    public static List<Field> parse(String text, String function, ErrorCode ifMalformed) {
        List<Field> fields = new ArrayList<>();
        int depth = 0;
        boolean quoted = false;
        int start = 0;
        for (int i = 0; i <= text.length(); i++) {
            char ch = i == text.length() ? ',' : text.charAt(i);
            quoted ^= ch == '\'';
            depth += quoted ? 0 : ch == '(' ? 1 : ch == ')' ? -1 : 0;
            if (ch == ',' && depth == 0 && !quoted) {
                String part = text.substring(start, i).trim();
                Matcher column = COLUMN.matcher(part);
                if (!column.matches()) {
                    throw new UserException(ifMalformed,
                            "Cannot parse the structure '" + text
                                    + "' of function " + function + ": a column needs a name and a type");
                }
                String name = column.group(1).replace("`", "");
                if (name.isEmpty() || fields.stream().anyMatch(field -> field.name().equals(name))) {
                    throw new UserException(ErrorCode.ILLEGAL_COLUMN,
                            "Column name '" + name + "' is empty or repeated in function " + function);
                }
                fields.add(new Field(name, DataTypes.parse(column.group(2))));
                start = i + 1;
            }
        }
        return fields;
    }
}
