package io.millrace.values.text;

import org.jspecify.annotations.Nullable;

/**
 * The cause of an error 117: a registry has said that it has no such schema. That may be wrong for a while, because each instance of a
 * registry answers from its own copy. A caller asks again later before it skips the message.
 */
public final class UnknownSchemaException extends Exception {
    private static final long serialVersionUID = 1L;

    private final long ageNs;

    /** @param ageNs how long ago the registry was asked */
    public UnknownSchemaException(String message, long ageNs) {
        super(message, null, false, false);
        this.ageNs = ageNs;
    }

    public long ageNs() {
        return ageNs;
    }

    /** The one among the causes of {@code failure}, if there is one. */
    public static @Nullable UnknownSchemaException behind(Throwable failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof UnknownSchemaException unknown) {
                return unknown;
            }
        }
        return null;
    }
}
