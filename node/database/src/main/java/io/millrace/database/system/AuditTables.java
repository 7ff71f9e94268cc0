package io.millrace.database.system;

import io.millrace.database.audit.AuditEvent;
import io.millrace.database.audit.AuditTrail;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.Privilege;
import java.util.List;
import java.util.stream.Stream;

/** {@code system.session_log}, with the columns of ClickHouse's that have values here, and {@code system.audit_log}. */
public final class AuditTables {
    private static final Disclosure DISCLOSURE = Disclosure.GRANTED
            .where((viewer, row) -> row.text("user").equals(viewer.user())
                    || viewer.may(Need.global(Privilege.SHOW_USERS)));
    private static final String SHARED_COLUMNS = """
            hostname LowCardinality(String)
            event_date Date
            event_time DateTime
            event_time_microseconds DateTime64(6)
            user String
            interface LowCardinality(String)
            client_address IPv6
            client_name String
            """;

    private AuditTables() {}

    public static List<RowTable> of(String nodeName, AuditTrail trail) {
        return List.of(new RowTable("session_log", DISCLOSURE, SHARED_COLUMNS + """
                type Enum8('LoginFailure' = 0, 'LoginSuccess' = 1, 'Logout' = 2)
                auth_type LowCardinality(String)
                failure_reason String
                """, (sink, scan) -> trail.readSessions(
                event -> sink.row(row(nodeName, event, scan, event.action(), event.reason())))),
                new RowTable("audit_log", DISCLOSURE.withholding("reason", AuditTables::mayReadReason), SHARED_COLUMNS + """
                        type Enum8('Denial' = 0, 'Change' = 1, 'ChangeFailure' = 2)
                        query_id String
                        current_database String
                        action String
                        reason String
                        """, (sink, scan) -> trail.readActs(event -> sink.row(
                        row(nodeName, event, scan, event.queryId(), event.database(), event.action(),
                                event.reason())))));
    }

    /** A denial names only a grant, but the failure of a change can quote any table. */
    private static boolean mayReadReason(Principal viewer, Disclosure.Row row) {
        return row.text("type").equals("Denial") || Disclosure.mayReadErrorOf(row.text("user"), viewer);
    }

    private static Object[] row(String nodeName, AuditEvent event, RowTable.Scan scan, Object... more) {
        scan.context().checkRunning();
        String type = switch (event.type()) {
            case LOGIN_SUCCESS -> "LoginSuccess";
            case LOGIN_FAILURE -> "LoginFailure";
            case LOGOUT -> "Logout";
            case DENIAL -> "Denial";
            case CHANGE -> "Change";
            case CHANGE_FAILURE -> "ChangeFailure";
        };
        return Stream.concat(Stream.<Object> of(nodeName,
                scan.dayOf(event.time()), event.time(), event.time(),
                event.user(), event.door(), event.address(), event.client(), type), Stream.of(more)).toArray();
    }
}
