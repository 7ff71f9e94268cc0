package io.millrace.sql.analysis.scope;

import io.millrace.sql.expression.Bound;
import io.millrace.values.type.DataType;
import java.util.function.Supplier;

/**
 * A column of a table in FROM.
 *
 * @param inStar whether {@code *} includes it
 * @param value makes (once) what it stands for: asking is what has the column read
 * @param isFallback whether a column of this name in a joined table comes first
 */
public record NamedColumn(String name, DataType type, boolean inStar, Supplier<Bound> value, boolean isFallback) {
    public NamedColumn(String name, DataType type, boolean inStar, Supplier<Bound> value) {
        this(name, type, inStar, value, false);
    }

    public NamedColumn asFallback() {
        return new NamedColumn(name, type, inStar, value, true);
    }
}
