package io.millrace.values.text;

/** What a JSON value is. */
public enum JsonKind {
    NULL, BOOLEAN, NUMBER, STRING, ARRAY, OBJECT;

    /** The kind of a well-formed value that starts with this byte. */
    public static JsonKind of(byte first) {
        return switch (first) {
            case 'n' -> NULL;
            case 't', 'f' -> BOOLEAN;
            case '"' -> STRING;
            case '[' -> ARRAY;
            case '{' -> OBJECT;
            default -> NUMBER;
        };
    }
}
