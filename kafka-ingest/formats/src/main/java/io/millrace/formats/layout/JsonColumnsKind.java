package io.millrace.formats.layout;

/** The JSON formats with one array for each column. */
public enum JsonColumnsKind {
    NAMED, COMPACT, WITH_METADATA
}
