package io.millrace.formats.layout;

import io.millrace.values.type.Field;
import java.util.List;

/** What stands before the rows of a format whose fields are known by their position. */
public enum HeaderLines {
    NONE(""),
    NAMES("WithNames"),
    NAMES_AND_TYPES("WithNamesAndTypes");

    private final String suffix;

    HeaderLines(String suffix) {
        this.suffix = suffix;
    }

    /** What follows the name of the format, as in {@code CSVWithNames}. */
    public String suffix() {
        return suffix;
    }

    /** The texts of each line. */
    public List<List<String>> texts(List<Field> fields) {
        if (this == NONE) {
            return List.of();
        }
        List<String> names = fields.stream().map(Field::name).toList();
        return this == NAMES
                ? List.of(names)
                : List.of(names, fields.stream().map(field -> field.declaredType().text()).toList());
    }
}
