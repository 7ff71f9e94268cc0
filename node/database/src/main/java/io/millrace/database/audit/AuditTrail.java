package io.millrace.database.audit;

import io.millrace.coordination.meter.Counter;
import io.millrace.coordination.meter.Meters;
import io.millrace.database.session.ClientFacts;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes a node's audit events. If they cannot be written, it logs that and the work goes on. Thread-safe; not for event loops. */
public final class AuditTrail {
    /** A trail that records nothing. */
    public static final AuditTrail NONE = new AuditTrail(Map.of(), InstantSource.system(), Meters.NONE);

    private static final Logger LOG = LoggerFactory.getLogger(AuditTrail.class);
    private static final long MAX_FILE_BYTES = 16 << 20;
    private static final int MAX_RECENT = 10_000;

    private final Map<AuditFile.Topic, AuditFile> files;
    private final InstantSource clock;
    private final Counter lost;
    /** For clients that log in with each request: the minute of their last recorded login. */
    private final Map<Caller, Long> recent = new ConcurrentHashMap<>();
    private volatile boolean isFailing;

    private record Caller(String user, String method, ClientFacts.Interface door, InetAddress address) {}

    /** A request of a user. The action is a statement without its secrets, or a method of the admin RPC with its arguments. */
    public record Act(String user, ClientFacts client, String queryId, String database, String action) {}

    private AuditTrail(Map<AuditFile.Topic, AuditFile> files, InstantSource clock, Meters meters) {
        this.files = files;
        this.clock = clock;
        this.lost = meters.counter("millrace_audit_events_lost_total", "Audit events that could not be written.");
        meters.gauge("millrace_audit_unreadable_lines", "Lines of the audit trail that its last reading left out.",
                () -> files.values().stream().mapToLong(AuditFile::unreadableLines).sum());
    }

    /** The directory is made with the first event. */
    public static AuditTrail in(Path directory, InstantSource clock, Meters meters) {
        return new AuditTrail(Stream.of(AuditFile.Topic.values())
                .collect(Collectors.toMap(topic -> topic, topic -> new AuditFile(directory, topic, MAX_FILE_BYTES))),
                clock, meters);
    }

    /**
     * Call it at each login. Except over the native protocol, the same user from the same address is listed once a minute.
     *
     * @param method such as {@code password}, {@code no_password}, {@code ssl_certificate} or {@code jwt}
     */
    public void login(String user, String method, ClientFacts client) {
        if (client.door() != ClientFacts.Interface.TCP) {
            if (recent.size() > MAX_RECENT) {
                recent.clear();
            }
            Long minute = clock.millis() / 60_000;
            if (minute.equals(recent.put(new Caller(user, method, client.door(), client.address()), minute))) {
                return;
            }
        }
        add(AuditEvent.Type.LOGIN_SUCCESS, new Act(user, client, "", "", method), "");
    }

    public void loginFailed(String offeredUser, String method, ClientFacts client, String reason) {
        add(AuditEvent.Type.LOGIN_FAILURE, new Act(offeredUser, client, "", "", method), reason);
    }

    /** Records the end of a native connection. */
    public void logout(String user, ClientFacts client) {
        add(AuditEvent.Type.LOGOUT, new Act(user, client, "", "", ""), "");
    }

    public void denied(Act act, String reason) {
        add(AuditEvent.Type.DENIAL, act, reason);
    }

    /** Call this before the change is made, so that no crash can hide it. */
    public void changing(Act act) {
        add(AuditEvent.Type.CHANGE, act, "");
    }

    /** After {@link #changing}. */
    public void changeFailed(Act act, String reason) {
        add(AuditEvent.Type.CHANGE_FAILURE, act, reason);
    }

    private void add(AuditEvent.Type type, Act act, String reason) {
        AuditFile file = files.get(switch (type) {
            case LOGIN_SUCCESS, LOGOUT -> AuditFile.Topic.LOGINS;
            case LOGIN_FAILURE -> AuditFile.Topic.FAILED_LOGINS;
            case DENIAL -> AuditFile.Topic.DENIALS;
            case CHANGE, CHANGE_FAILURE -> AuditFile.Topic.CHANGES;
        });
        if (file == null) {
            return;
        }
        ClientFacts client = act.client();
        try {
            file.append(new AuditEvent(clock.instant(), type, act.user(), client.door().name(), client.address(),
                    client.name().isEmpty() ? client.userAgent() : client.name(), act.queryId(), act.database(),
                    act.action(), reason), type == AuditEvent.Type.CHANGE);
            isFailing = false;
        } catch (IOException e) {
            lost.increment();
            if (!isFailing) {
                LOG.warn("Audit events are lost until their files can be written again: {}", e.toString());
            }
            isFailing = true;
        }
    }

    /** Logins and logouts, then failed logins. */
    public void readSessions(Consumer<AuditEvent> each) {
        read(List.of(AuditFile.Topic.LOGINS, AuditFile.Topic.FAILED_LOGINS), each);
    }

    /** Changes, then denials. */
    public void readActs(Consumer<AuditEvent> each) {
        read(List.of(AuditFile.Topic.CHANGES, AuditFile.Topic.DENIALS), each);
    }

    private void read(List<AuditFile.Topic> topics, Consumer<AuditEvent> each) {
        try {
            for (AuditFile file : topics.stream().map(files::get).filter(Objects::nonNull).toList()) {
                file.read(each);
            }
        } catch (IOException e) {
            throw new UserException(ErrorCode.CANNOT_OPEN_FILE, "The audit trail cannot be read: " + e, e);
        }
    }
}
