package io.millrace.pipelines.mirror;

/** The numbers are the steps in {@code package-info}. */
public final class MirrorFailpoints {
    /** One more statement of steps 3 to 5 has run. */
    public static final String AFTER_STATEMENT = "mirror.4.after";

    private MirrorFailpoints() {}
}
