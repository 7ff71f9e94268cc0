package io.millrace.sql.table;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Optional;

/**
 * On whose behalf a statement, a view or a task runs. No {@link QueryContext} is without one.
 *
 * @param readOnlyReason why it may change nothing, in words for the user; empty if it may
 * @param isNode whether the work is the node's own, and no client has sent it
 */
public record Principal(String user, Optional<String> readOnlyReason, boolean isNode) {
    /** Of what stored definitions make the node do: views, defaults, keys, TTL, mutations and the loading of dictionaries. */
    public static final Principal NODE = new Principal("default", Optional.empty(), true);

    public static Principal of(String user) {
        return new Principal(user, Optional.empty(), false);
    }

    /** The same user, who may only read. Nothing lifts that again. */
    public Principal readOnly(String reason) {
        return new Principal(user, Optional.of(reason), isNode);
    }

    public boolean isReadOnly() {
        return readOnlyReason.isPresent();
    }

    /** @throws UserException READONLY (164) */
    public void require(Privilege privilege) {
        if (privilege.isWrite() && readOnlyReason.isPresent()) {
            throw new UserException(ErrorCode.READONLY,
                    "Cannot execute query in readonly mode: " + readOnlyReason.get());
        }
    }
}
