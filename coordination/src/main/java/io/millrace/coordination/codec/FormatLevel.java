package io.millrace.coordination.codec;

/**
 * What a release can read of all that nodes write for each other: one number for all formats, which each release that adds to them raises.
 * A node tells its own ({@code NodeInfo}, the fence). The data of all levels opens, but only two levels run side by side.
 */
public final class FormatLevel {
    /** Of stored values that tell none. */
    public static final int FIRST = 1;
    /** Of release 0.4, which may run beside this one. Lower levels are retired. */
    public static final int PREVIOUS = 8;
    /** Of this release. What only this level reads is written when every node of the cluster has it. */
    public static final int CURRENT = 9;

    private FormatLevel() {}
}
