package io.millrace.database.limit;

import io.millrace.database.session.QueryService;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** The native connections and running HTTP requests of each user, for {@code max_sessions_for_user}. Thread-safe. */
public final class SessionCounts {
    private final Map<String, Long> byUser = new ConcurrentHashMap<>();

    /**
     * Users without a limit are counted too, since they may get one. Only the profile's value counts.
     *
     * @throws UserException USER_SESSION_LIMIT_EXCEEDED (700)
     */
    public QueryService.Place take(Principal principal) {
        String user = principal.user();
        long most = principal.rights().profile().values().get(QuerySettings.MAX_SESSIONS_FOR_USER);
        byUser.compute(user, (_, count) -> {
            if (count != null && most > 0 && count >= most) {
                throw new UserException(ErrorCode.USER_SESSION_LIMIT_EXCEEDED, "User " + user
                        + " has overflown session count " + most + " (see " + QuerySettings.MAX_SESSIONS_FOR_USER
                        + ")");
            }
            return count == null ? 1 : count + 1;
        });
        AtomicBoolean isTaken = new AtomicBoolean(true);
        return () -> {
            if (isTaken.getAndSet(false)) {
                byUser.computeIfPresent(user, (_, count) -> count == 1 ? null : count - 1);
            }
        };
    }
}
