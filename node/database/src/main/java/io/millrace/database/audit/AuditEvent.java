package io.millrace.database.audit;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.failure.CorruptionException;
import java.net.InetAddress;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;

/**
 * One line of the audit trail. It holds no secret.
 *
 * @param user   as it was offered, if the login failed
 * @param door   the interface: TCP, HTTP, gRPC or Local
 * @param action the statement, the admin RPC's method, or how the user logged in
 * @param reason of a failure
 */
public record AuditEvent(Instant time, Type type, String user, String door, InetAddress address, String client,
        String queryId, String database, String action, String reason) {
    private static final int VERSION = 1;
    private static final int MAX_NAME_CHARS = 256;
    private static final int MAX_TEXT_CHARS = 16 << 10;

    /** Stored by name. */
    public enum Type {
        LOGIN_SUCCESS, LOGIN_FAILURE, LOGOUT, DENIAL, CHANGE, CHANGE_FAILURE
    }

    public AuditEvent {
        user = cut(user, MAX_NAME_CHARS);
        client = cut(client, MAX_NAME_CHARS);
        queryId = cut(queryId, MAX_NAME_CHARS);
        database = cut(database, MAX_NAME_CHARS);
        action = cut(action, MAX_TEXT_CHARS);
        reason = cut(reason, MAX_TEXT_CHARS);
    }

    private static String cut(String text, int maxChars) {
        return text.length() <= maxChars ? text : text.substring(0, maxChars - 1) + "…";
    }

    String line() {
        return new Fields().with("v", VERSION)
                .with("time", time.toString())
                .with("type", type.name())
                .with("user", user)
                .with("door", door)
                .with("address", address.getHostAddress().replaceFirst("%.*", ""))
                .with("client", client)
                .with("queryId", queryId)
                .with("database", database)
                .with("action", action)
                .with("reason", reason)
                .toJson();
    }

    /** Empty for a torn line, or one of a later release. */
    static Optional<AuditEvent> ofLine(String line) {
        try {
            Fields f = Fields.ofJson(line);
            return f.longValue("v") != VERSION ? Optional.empty()
                    : Optional.of(new AuditEvent(Instant.parse(f.string("time")), Type.valueOf(f.string("type")),
                            f.string("user"), f.string("door"), InetAddress.ofLiteral(f.string("address")),
                            f.string("client"), f.string("queryId"), f.string("database"), f.string("action"),
                            f.string("reason")));
        } catch (CorruptionException | IllegalArgumentException | DateTimeException _) {
            return Optional.empty();
        }
    }
}
