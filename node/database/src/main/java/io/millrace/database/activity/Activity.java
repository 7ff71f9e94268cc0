package io.millrace.database.activity;

import io.millrace.database.limit.Quotas;
import io.millrace.database.session.ClientFacts;
import io.millrace.database.session.DatabaseConfig;
import io.millrace.database.session.QueryRequest;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The statements that run on this node, those that ran lately, and their errors. Thread-safe. */
public final class Activity {
    private final Predicate<String> seesAll;
    private final Map<String, RunningQuery> running = new ConcurrentHashMap<>();
    private final NewestItems<QueryEvent> log;
    private final AsyncInsertLog asyncInserts;
    private final IdleLimits idleLimits = new IdleLimits();
    private final Quotas quotas = new Quotas(InstantSource.system());
    private final Map<ErrorCode, ErrorCount> errors = new ConcurrentHashMap<>();

    /** A statement between its start and its end. */
    public record RunningQuery(QueryFacts facts, QueryContext context) {}

    /** How often statements have failed with a code. The other fields describe the last such failure. */
    public record ErrorCount(ErrorCode code, long count, Instant time, String message, String queryId, String user) {}

    /**
     * A stretch of the log.
     *
     * @param end       the {@linkplain #logPosition position} after it
     * @param lostCount how many events the log had dropped from its beginning before it was taken
     */
    public record Logged(List<QueryEvent> events, long end, long lostCount) {}

    /** @param seesAll whether an unrestricted user may see the statements of other users */
    public Activity(Predicate<String> seesAll, long maxLogBytes) {
        this.seesAll = seesAll;
        this.log = new NewestItems<>(maxLogBytes, QueryEvent::sizeBytes);
        this.asyncInserts = new AsyncInsertLog(this::usersShown, maxLogBytes / 4);
    }

    /** With a log that fits the heap. Users whose profile is read-only see only their own statements. */
    public static Activity of(Supplier<DatabaseConfig> config) {
        return new Activity(
                name -> Optional.ofNullable(config.get().userProfiles().get(name))
                        .filter(profile -> profile.get(QuerySettings.READONLY) == 0
                                && config.get().profile().get(QuerySettings.READONLY) == 0)
                        .isPresent(),
                Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 64));
    }

    /** The caller must {@linkplain TrackedQuery#end end} it. */
    public TrackedQuery track(QueryRequest request) {
        return new TrackedQuery(this, request);
    }

    public AsyncInsertLog asyncInserts() {
        return asyncInserts;
    }

    public IdleLimits idleLimits() {
        return idleLimits;
    }

    public Quotas quotas() {
        return quotas;
    }

    public int runningCount() {
        return running.size();
    }

    /** The ids of the running statements of all users. */
    public Set<String> runningIds() {
        return Set.copyOf(running.keySet());
    }

    /** Finds a running statement of any user. */
    public Optional<RunningQuery> find(String queryId) {
        return Optional.ofNullable(running.get(queryId));
    }

    public List<RunningQuery> running(Principal viewer) {
        Predicate<String> isShown = !viewer.isUnrestricted() && viewer.may(Need.global(Privilege.KILL_QUERY))
                ? _ -> true
                : usersShown(viewer, "processes");
        return running.values().stream().filter(query -> isShown.test(query.facts().user())).toList();
    }

    /** The oldest first. */
    public List<QueryEvent> log(Principal viewer) {
        return shownTo(viewer, log.copy());
    }

    public List<QueryEvent> shownTo(Principal viewer, List<QueryEvent> events) {
        Predicate<String> isShown = usersShown(viewer, "query_log");
        return events.stream().filter(event -> isShown.test(event.query().user())).toList();
    }

    /** How many events were logged since the node's start. */
    public long logPosition() {
        return log.addedCount();
    }

    /** The events of all users from this position on. */
    public Logged loggedSince(long position) {
        NewestItems.Tail<QueryEvent> tail = log.after(position);
        return new Logged(tail.items(), tail.end(), tail.end() - position - tail.items().size());
    }

    /** In order of code. Unrestricted users see all counts. */
    public List<ErrorCount> errors(Principal viewer) {
        Predicate<String> isShown = usersShown(viewer, "errors");
        return errors.values()
                .stream()
                .filter(e -> viewer.isUnrestricted() || isShown.test(e.user()))
                .sorted(Comparator.comparingInt(error -> error.code().number()))
                .map(e -> isShown.test(e.user()) ? e : new ErrorCount(e.code(), e.count(), e.time(), "", "", ""))
                .toList();
    }

    /** Whose statements the viewer finds in a system table. */
    private Predicate<String> usersShown(Principal viewer, String table) {
        boolean isAll = viewer.isUnrestricted() ? seesAll.test(viewer.user())
                : viewer.may(new Need(Privilege.SELECT, GrantTarget.table("system", table)));
        return isAll ? _ -> true : viewer.user()::equals;
    }

    /** The limits are on statements that clients sent to this node; 0 is no limit. */
    synchronized void add(RunningQuery query, long maxRunning, long maxOfUser) {
        String user = query.facts().user();
        long ofUser = maxOfUser == 0 ? 0
                : running.values()
                        .stream()
                        .filter(each -> each.facts().partOf().isEmpty()
                                && each.facts().client().door() != ClientFacts.Interface.LOCAL
                                && each.facts().user().equals(user))
                        .count();
        if (maxOfUser > 0 && ofUser >= maxOfUser) {
            throw new UserException(ErrorCode.TOO_MANY_SIMULTANEOUS_QUERIES,
                    "Too many simultaneous queries for user " + user + ". Current: " + ofUser + ", maximum: "
                            + maxOfUser + " (see " + QuerySettings.MAX_CONCURRENT_QUERIES_FOR_USER + ")");
        }
        long count = maxRunning == 0 ? 0
                : running.values().stream().filter(each -> each.facts().partOf().isEmpty()).count();
        if (maxRunning > 0 && count >= maxRunning) {
            throw new UserException(ErrorCode.TOO_MANY_SIMULTANEOUS_QUERIES,
                    "Too many simultaneous queries for all users. Current: " + count + ", maximum: "
                            + maxRunning + " (see " + QuerySettings.MAX_CONCURRENT_QUERIES_FOR_ALL_USERS + ")");
        }
        if (running.putIfAbsent(query.facts().id(), query) != null) {
            throw new UserException(ErrorCode.QUERY_WITH_SAME_ID_IS_ALREADY_RUNNING,
                    "Query with id = " + query.facts().id() + " is already running");
        }
    }

    void remove(RunningQuery query) {
        running.remove(query.facts().id(), query);
    }

    void append(QueryEvent event) {
        log.add(event);
    }

    void count(ErrorCode code, String message, QueryFacts query) {
        errors.compute(code, (_, last) -> new ErrorCount(code, last == null ? 1 : last.count() + 1, Instant.now(),
                message, query.id(), query.user()));
    }
}
