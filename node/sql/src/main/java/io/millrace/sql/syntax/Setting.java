package io.millrace.sql.syntax;

import org.jspecify.annotations.Nullable;

/** {@code name = value}; a null value is the word DEFAULT. */
public record Setting(String name, @Nullable Literal value) {
    /** With this before its name, it is the value of a query parameter. */
    public static final String PARAMETER = "param_";

    /** Without a password. */
    @Override
    public String toString() {
        return name + (SecretText.isSecret(name) ? "" : " = " + SecretText.shown(this).value);
    }
}
