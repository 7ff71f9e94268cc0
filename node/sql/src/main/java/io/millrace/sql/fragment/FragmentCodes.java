package io.millrace.sql.fragment;

/** The numbers in a fragment that say what follows. The position of a constant is what is written. */
final class FragmentCodes {
    /** Raise it with any change of these codes, of the fields, of {@code JoinNode.Kind}, or of the bytes of an aggregate's own states. */
    static final int VERSION = 1;
    /** In place of a reference: the thing itself follows. */
    static final int FIRST_USE = -1;

    enum StepKind {
        SCAN, ONE_ROW, FILTER, PROJECT, ARRAY_JOIN, AGGREGATE, SORT, LIMIT, LIMIT_BY, SETTINGS, JOIN, UNION, BARRIER
    }

    enum ValueKind {
        SLOT, CONSTANT, PARAMETER, BUILT_IN, CONVERTED, ON_SHARD, HIGHER_ORDER, MEMBERSHIP
    }

    private FragmentCodes() {}
}
