package io.millrace.sql.analysis.scope;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.values.type.DataType;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A column of a table in FROM.
 *
 * @param inStar whether {@code *} includes it
 * @param value makes (once) what it stands for: asking is what has the column read
 * @param isFallback whether a column of this name in a joined table comes first
 * @param hiddenIn the table on which the reader lacks the grant for it; null if it may read it
 */
public record NamedColumn(String name, DataType type, boolean inStar, Supplier<Bound> value, boolean isFallback,
        @Nullable GrantTarget hiddenIn) {
    public NamedColumn(String name, DataType type, boolean inStar, Supplier<Bound> value) {
        this(name, type, inStar, value, false, null);
    }

    public NamedColumn asFallback() {
        return new NamedColumn(name, type, inStar, value, true, hiddenIn);
    }

    public NamedColumn outsideStar() {
        return new NamedColumn(name, type, false, value, isFallback, hiddenIn);
    }

    /** The same for a reader who lacks the grant on a table. */
    public NamedColumn hidden(GrantTarget table, Supplier<Bound> denying) {
        return new NamedColumn(name, type, inStar, denying, isFallback, table);
    }

    public boolean isHidden() {
        return hiddenIn != null;
    }
}
