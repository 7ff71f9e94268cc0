package io.millrace.sql.function;

import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataTypeParser;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Columns as a string argument gives them: {@code 'a UInt8, b String'}. */
public final class Structure {
    private Structure() {}

    /** @throws UserException {@code ifMalformed}, or ILLEGAL_COLUMN (44) for a name that is empty or repeated */
    public static List<Field> parse(String text, String function, ErrorCode ifMalformed) {
        List<Field> fields = new ArrayList<>();
        for (String column : columns(text)) {
            int nameEnd = 0;
            while (nameEnd < column.length() && !Character.isWhitespace(column.charAt(nameEnd))) {
                nameEnd = after(column, nameEnd);
            }
            if (nameEnd == column.length()) {
                throw new UserException(ifMalformed, "Cannot parse the structure '" + text + "' of function " + function
                        + ": a column needs a name and a type");
            }
            String name = unquoted(column.substring(0, nameEnd));
            if (name.isEmpty() || fields.stream().anyMatch(field -> field.name().equals(name))) {
                throw new UserException(ErrorCode.ILLEGAL_COLUMN,
                        "Column name '" + name + "' is empty or repeated in function " + function);
            }
            fields.add(new Field(name, DataTypes.parse(column.substring(nameEnd).trim())));
        }
        return fields;
    }

    /** The columns as a table would have them: with {@code flatten_nested}, an array for each element of a Nested column. */
    public static Schema asInTable(List<Field> columns, SettingValues settings) {
        List<Field> flat = !settings.get(QuerySettings.FLATTEN_NESTED) ? columns
                : columns.stream().flatMap(Structure::flattened).toList();
        Set<String> names = new HashSet<>();
        for (Field column : flat) {
            if (!names.add(column.name())) {
                throw new UserException(ErrorCode.ILLEGAL_COLUMN,
                        "Column name '" + column.name() + "' is repeated in the structure of a table function");
            }
        }
        return new Schema(flat);
    }

    private static Stream<Field> flattened(Field column) {
        if (!(column.type() instanceof ArrayType array && array.isNested()
                && array.element() instanceof TupleType row)) {
            return Stream.of(column);
        }
        return IntStream.range(0, row.elements().size())
                .mapToObj(i -> new Field(column.name() + "." + row.nameAt(i), new ArrayType(row.elements().get(i))));
    }

    /** If a parenthesis or a quote is not closed, the last one has all the rest. */
    private static List<String> columns(String text) {
        List<String> columns = new ArrayList<>();
        int depth = 0;
        int start = 0;
        for (int at = 0; at < text.length(); at = after(text, at)) {
            char c = text.charAt(at);
            depth += c == '(' ? 1 : c == ')' ? -1 : 0;
            if (c == ',' && depth == 0) {
                columns.add(text.substring(start, at).trim());
                start = at + 1;
            }
        }
        columns.add(text.substring(start).trim());
        return columns;
    }

    /** The place after one character, or after the quoted text that it begins. */
    private static int after(String text, int at) {
        char quote = text.charAt(at);
        if ("'`\"".indexOf(quote) < 0) {
            return at + 1;
        }
        int end = at + 1;
        while (end < text.length() && text.charAt(end) != quote) {
            end += text.charAt(end) == '\\' ? 2 : 1;
        }
        return Math.min(text.length(), end + 1);
    }

    private static String unquoted(String name) {
        return name.startsWith("`") || name.startsWith("\"") ? new DataTypeParser(name, DataTypes::family).path()
                : name.replace("`", "");
    }
}
