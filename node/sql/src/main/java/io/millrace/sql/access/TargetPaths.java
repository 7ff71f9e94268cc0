package io.millrace.sql.access;

import io.millrace.sql.syntax.GrantTarget;
import java.util.Arrays;

/**
 * A target as a text that begins the texts of all targets within it: each name ends with a zero, except one that is a prefix. So
 * {@code *.*} is empty, and {@code db.ev*} lies between {@code db.*} and {@code db.events}.
 */
final class TargetPaths {
    private static final String END = "\0";
    private static final String ESCAPE = "\1";

    private TargetPaths() {}

    static String of(GrantTarget target) {
        StringBuilder path = new StringBuilder();
        for (String name : target.names()) {
            path.append(name.replace(ESCAPE, ESCAPE + "1").replace(END, ESCAPE + "0")).append(END);
        }
        return path.substring(0, path.length() - (target.isPrefix() ? 1 : 0));
    }

    static GrantTarget target(String path, boolean isNamed) {
        if (path.isEmpty()) {
            return GrantTarget.ALL;
        }
        boolean isPrefix = !path.endsWith(END);
        return new GrantTarget(Arrays.stream(path.substring(0, path.length() - (isPrefix ? 0 : 1)).split(END, -1))
                .map(name -> name.replace(ESCAPE + "0", END).replace(ESCAPE + "1", ESCAPE))
                .toList(), isNamed, isPrefix);
    }
}
