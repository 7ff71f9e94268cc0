package io.millrace.database.activity;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.limit.Exemptions;
import io.millrace.database.session.ClientFacts;
import io.millrace.database.session.QueryProgress;
import io.millrace.database.session.QueryRequest;
import io.millrace.database.session.UserErrors;
import io.millrace.sql.parser.InlineData;
import io.millrace.sql.parser.SqlWords;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.ParsedStatement;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.QueryUsage;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports one statement to {@link Activity}. Owned by the thread that runs the statement. */
public final class TrackedQuery {
    private static final int MAX_MESSAGE_CHARS = 4096;
    private static final Duration PAUSE = Duration.ofMillis(10);

    private final Activity activity;
    private final QueryRequest request;
    private final Instant startedAt = Instant.now();
    /** The random number for log sampling. Drawn once, so that the log has both events of a statement or none. */
    private final double lot = ThreadLocalRandom.current().nextDouble();
    private SettingValues settings = SettingValues.DEFAULTS;
    private byte[] sent = new byte[0];
    private @Nullable ParsedStatement parsed;
    private Activity.@Nullable RunningQuery running;
    private Optional<InitialQuery> initial = Optional.empty();
    private boolean hasStarted;

    TrackedQuery(Activity activity, QueryRequest request) {
        this.activity = activity;
        this.request = request;
    }

    /**
     * @param text the statement, and perhaps data after it
     * @param early the settings without those of the text
     */
    public void received(byte[] text, SettingValues early) {
        sent = text;
        settings = early;
    }

    public void parsed(ParsedStatement statement) {
        parsed = statement;
    }

    /** Marks the statement as a fragment of this query, whose text is shown for it. */
    public void partOf(InitialQuery query) {
        initial = Optional.of(query);
    }

    /** Replaces the settings that the log will show. Call this before {@link #begin}. */
    public void settings(SettingValues values) {
        settings = values;
    }

    /** Lists it as running. @throws UserException QUERY_WITH_SAME_ID_IS_ALREADY_RUNNING (216), TOO_MANY_SIMULTANEOUS_QUERIES (202) */
    public void begin(QueryContext context) {
        Activity.RunningQuery query = new Activity.RunningQuery(facts(), context);
        if (settings.get(QuerySettings.REPLACE_RUNNING_QUERY)) {
            activity.find(request.queryId())
                    .filter(older -> older.facts().user().equals(request.principal().user()))
                    .ifPresent(older -> replace(older, query));
        }
        // KILL is exempt, so that an operator can free a slot. A fragment's query is admitted already, and must not wait for itself.
        boolean isKill = parsed != null && parsed.statement() instanceof Statement.Kill;
        boolean isFree = initial.isPresent() || request.session().client().door() == ClientFacts.Interface.LOCAL
                || (parsed != null && Exemptions.makesRoom(parsed.statement(), settings));
        activity.add(query,
                isKill || initial.isPresent() ? 0 : settings.get(QuerySettings.MAX_CONCURRENT_QUERIES_FOR_ALL_USERS),
                isFree ? 0 : settings.get(QuerySettings.MAX_CONCURRENT_QUERIES_FOR_USER));
        running = query;
    }

    private void replace(Activity.RunningQuery older, Activity.RunningQuery newer) {
        older.context().cancel();
        Deadline deadline = Deadline.after(Ticker.SYSTEM,
                settings.get(QuerySettings.REPLACE_RUNNING_QUERY_MAX_WAIT_MS));
        while (activity.find(request.queryId()).filter(older::equals).isPresent() && !deadline.isPassed()
                && deadline.sleep(PAUSE)) {
            newer.context().checkRunning();
        }
    }

    /** The statement was accepted. An error after this is one "while processing". Idempotent. */
    public void started() {
        if (!hasStarted && running != null) {
            hasStarted = true;
            append(new QueryEvent(QueryEvent.Stage.QUERY_START, startedAt, running.facts(), QueryProgress.NONE,
                    QueryUsage.Spilled.NONE, running.context().usage().tables(), List.of(), List.of(), 0, ""));
        }
    }

    /** Called once, also if it never began. */
    public void end(QueryProgress result, @Nullable Throwable failure) {
        Activity.RunningQuery query = running;
        if (query == null) {
            report(facts(), result, new QueryUsage(), failure);
            return;
        }
        try {
            QueryContext context = query.context();
            QueryUsage usage = context.usage();
            if (failure == null || context.readRows() > 0 || usage.writtenRows() > 0) {
                started();
            }
            report(query.facts(),
                    new QueryProgress(context.readRows(), context.readBytes(),
                            Math.max(result.writtenRows(), usage.writtenRows()),
                            Math.max(result.writtenBytes(), usage.writtenBytes()), result.resultRows(),
                            result.resultBytes(), context.elapsedNs(), context.allowance().peakBytes()),
                    usage, failure);
        } finally {
            activity.remove(query); // last, so that a thread that waits for the end finds the statement in the log
        }
    }

    private void report(QueryFacts facts, QueryProgress progress, QueryUsage usage,
            @Nullable Throwable failure) {
        if (failure == null) {
            append(new QueryEvent(QueryEvent.Stage.QUERY_FINISH, Instant.now(), facts, progress, usage.spilled(),
                    usage.tables(), usage.projections(), usage.notices(), 0, ""));
            return;
        }
        UserException error = UserErrors.of(failure);
        String whole = String.valueOf(error.getMessage());
        String message = facts.text().hasSecret() || SqlWords.beforeSecret(whole).isPresent() ? LoggedText.HIDDEN
                : whole.substring(0, Math.min(whole.length(), MAX_MESSAGE_CHARS));
        activity.count(error.code(), message, facts);
        append(new QueryEvent(
                hasStarted ? QueryEvent.Stage.EXCEPTION_WHILE_PROCESSING : QueryEvent.Stage.EXCEPTION_BEFORE_START,
                Instant.now(), facts, progress, usage.spilled(), usage.tables(), usage.projections(), usage.notices(),
                error.code().number(), new UserException(error.code(), message).describe()));
    }

    private void append(QueryEvent event) {
        String leastType = settings.get(QuerySettings.LOG_QUERIES_MIN_TYPE);
        // Any word is accepted for this setting; an unknown one leaves nothing out.
        boolean isBelow = Stream.of(QueryEvent.Stage.values())
                .anyMatch(stage -> stage.name().equalsIgnoreCase(leastType) && event.stage().number() < stage.number());
        if (settings.get(QuerySettings.LOG_QUERIES) && !isBelow
                && lot < settings.get(QuerySettings.LOG_QUERIES_PROBABILITY)
                && event.progress().elapsedNs() >= settings.get(QuerySettings.LOG_QUERIES_MIN_QUERY_DURATION_MS)
                        .toNanos()) {
            activity.append(event);
        }
    }

    private QueryFacts facts() {
        int dataOffset = parsed == null
                ? InlineData.offset(Arrays.copyOf(sent, Math.min(sent.length, LoggedText.MAX_BYTES)))
                : parsed.dataOffset();
        LoggedText text = initial.isPresent() ? LoggedText.of(initial.get())
                : LoggedText.of(sent, dataOffset < 0 ? sent.length : dataOffset,
                        settings.get(QuerySettings.LOG_QUERIES_CUT_TO_LENGTH));
        return new QueryFacts(request.queryId(), request.principal().user(), request.session().client(),
                request.session().database(), startedAt, text,
                initial.isPresent() ? "Select" : parsed == null ? "" : QueryFacts.kindOf(parsed.statement()),
                settings.withoutSecrets(), initial);
    }
}
