package io.millrace.sql.access;

import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.SqlText;

/** A privilege that an operation requires. */
public record Need(Privilege privilege, GrantTarget target) {
    /** On {@code *.*}. */
    public static Need global(Privilege privilege) {
        return new Need(privilege, GrantTarget.ALL);
    }

    /** @param access READ or WRITE */
    public static Need source(Privilege access, Privilege source) {
        return new Need(access, GrantTarget.named(source.text()));
    }

    /** As it stands between GRANT and TO. */
    public String text() {
        boolean isAnyName = privilege.level().isNamed() && target.names().isEmpty();
        return privilege.text() + target.column().map(name -> "(" + SqlText.identifier(name) + ")").orElse("") + " ON "
                + (isAnyName ? "*" : target.text());
    }
}
