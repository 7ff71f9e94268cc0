package io.millrace.coordination.codec;

/**
 * What a release can read of all that nodes write for each other: one number for all formats, which each release that adds to them raises.
 * A node tells its own ({@code NodeInfo}, the fence); what needs a higher one is written only when every node of the cluster has it.
 */
public final class FormatLevel {
    /** Of releases that tell none. */
    public static final int FIRST = 1;

    /** Statements name the level that they need, so a node never skips one. The DDL log may be truncated. */
    public static final int SECOND = 2;
    /** Merges, TTL and drops; IP addresses, wide integers, Tuple, Map, Nested and aggregate states. */
    public static final int THIRD = 3;
    /** Mutations, changed columns, codecs, skip indexes and more engines. */
    public static final int FOURTH = 4;
    /** The JSON and Dynamic types, window functions and more kinds of views. */
    public static final int FIFTH = 5;
    /** Types, functions, engines and clauses that level 5 lacks. */
    public static final int SIXTH = 6;
    /** Of this release. */
    public static final int CURRENT = SIXTH;

    private FormatLevel() {}
}
