package io.millrace.catalog.definer;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.sql.access.Principal;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;

/** Finds the principals as whom stored definitions run. Any thread. */
@FunctionalInterface
public interface Definers {
    /** Of a node without users. */
    Definers NONE = name -> {
        throw new UserException(ErrorCode.UNKNOWN_USER, "There is no user " + name);
    };

    /**
     * With its default roles, and the rights that it has now.
     *
     * @throws UserException UNKNOWN_USER (192)
     */
    Principal named(String user);

    /** The node for a definition that names nobody; the {@link Invoker} for a view that runs as its reader. */
    default Principal of(TableEntry stored) {
        if (stored.runsAsReader()) {
            return Invoker.current();
        }
        try {
            return stored.definer().map(this::named).orElse(Principal.NODE);
        } catch (UserException e) {
            throw explained(stored, e);
        }
    }

    /** Whether an error says that a definer is missing, or lacks a right. */
    static boolean isRefusal(UserException e) {
        return e.code() == ErrorCode.ACCESS_DENIED || e.code() == ErrorCode.UNKNOWN_USER;
    }

    /** A {@linkplain #isRefusal refusal} with the names of the definition and its definer; any other error as it is. */
    static UserException explained(TableEntry stored, UserException e) {
        return !isRefusal(e) || !stored.hasOwnRights() ? e
                : new UserException(e.code(),
                        (stored.kind().isView() ? "View " : "Dictionary ") + stored.name() + " cannot run"
                                + stored.definer().map(name -> " as its definer " + name).orElse("") + ". "
                                + e.getMessage(),
                        e);
    }
}
