package io.millrace.api.http;

/** A node holds a multipart form in memory, so it takes none that is longer than this. */
public final class FormLimit {
    public static final int MAX_BYTES = 16 << 20;

    private FormLimit() {}
}
