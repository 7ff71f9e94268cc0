package io.millrace.pipelines.verify;

import java.util.Locale;

/** How a verification has ended. */
public enum MirrorVerdict {
    EQUAL,
    /** It has found differences, and mended all. */
    REPAIRED,
    DIFFERS,
    /** It has found no difference, but could not compare everything, or could not tell a difference from lag. */
    UNDECIDED;

    boolean endsEqual() {
        return this == EQUAL || this == REPAIRED;
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
