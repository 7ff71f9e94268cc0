package io.millrace.sql.syntax;

import org.jspecify.annotations.Nullable;

/**
 * With whose rights a view or dictionary reads: {@code DEFINER = user SQL SECURITY kind}.
 *
 * @param definer null for CURRENT_USER, and unless the kind is DEFINER
 */
public record ViewSecurity(Kind kind, @Nullable String definer) {
    public ViewSecurity {
        if (definer != null && kind != Kind.DEFINER) {
            throw new IllegalArgumentException("definer with SQL SECURITY " + kind);
        }
    }

    public enum Kind {
        DEFINER, INVOKER, NONE
    }

    public String text() {
        String user = definer == null ? "CURRENT_USER" : AccessText.member(definer);
        return (kind == Kind.DEFINER ? "DEFINER = " + user + " " : "") + "SQL SECURITY " + kind;
    }
}
