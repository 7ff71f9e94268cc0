package io.millrace.pipelines.naming;

import io.millrace.sql.syntax.SqlText;

/** Makes names that need no quotes. Pure. */
public final class PlainNames {
    /** Leaves room for the endings within the limit on names. */
    private static final int MAX_LENGTH = 100;

    private PlainNames() {}

    public static String of(String topic) {
        String name = topic.substring(0, Math.min(MAX_LENGTH, topic.length())).replaceAll("\\W", "_");
        return SqlText.identifier(name).equals(name) ? name : "topic_" + name;
    }
}
