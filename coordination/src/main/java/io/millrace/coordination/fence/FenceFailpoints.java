package io.millrace.coordination.fence;

/** The failpoints of this package; the numbers are the steps'. */
public final class FenceFailpoints {
    /** A reply was lost; the fence is about to be raised. */
    public static final String BEFORE_SETTLING = "fence.3.before";
    /** The fence is raised and the outcome of the write is known; the caller has not got it yet. */
    public static final String AFTER_SETTLING = "fence.3.after";

    private FenceFailpoints() {}
}
