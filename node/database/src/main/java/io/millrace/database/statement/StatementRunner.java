package io.millrace.database.statement;

import io.millrace.coordination.meter.Meters;
import io.millrace.database.activity.Activity;
import io.millrace.database.activity.TrackedQuery;
import io.millrace.database.ddl.CatalogHolder;
import io.millrace.database.ddl.DdlService;
import io.millrace.database.session.DatabaseConfig;
import io.millrace.database.session.QueryProgress;
import io.millrace.database.session.QueryRequest;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.QueryService;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.asyncinsert.AsyncInserts;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.explain.Explanation;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.ParsedStatement;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.ProfileLimits;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ReadAhead;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ExternalSchemas;
import io.millrace.values.text.FormatSetting;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One statement in, one result out. Thread-safe; each call runs on the caller's thread. */
public final class StatementRunner implements QueryService {
    /** Longer data of an INSERT are inserted as they come, block by block. */
    private static final int MAX_HELD_BYTES = 4 << 20;

    private final Supplier<DatabaseConfig> config;
    private final CatalogHolder catalog;
    private final DdlService ddl;
    private final LiveTables tables;
    private final Shows shows;
    private final Inserts inserts;
    private final InsertFlushes flushes;
    private final SystemCommands systemCommands;
    private final MergeStatements merges;
    private final RetentionStatements retention;
    private final MutationStatements mutations;
    private final SmallTableStatements small;
    private final MemoryBudget memory;
    private final ReadAhead readAhead;
    private final Instant startedAt = Instant.now();
    private final Activity activity;
    private final QueryMeters meters;

    public StatementRunner(Supplier<DatabaseConfig> config, CatalogHolder catalog, DdlService ddl, LiveTables tables,
            SystemCommands systemCommands, MergeStatements merges, RetentionStatements retention, MemoryBudget memory,
            ReadAhead readAhead, Meters meters, ExternalSchemas schemas, Activity activity, AsyncInserts asyncInserts) {
        this.activity = activity;
        this.config = config;
        this.catalog = catalog;
        this.ddl = ddl;
        this.merges = merges;
        this.retention = retention;
        this.mutations = new MutationStatements(tables, retention, ddl);
        this.small = new SmallTableStatements(catalog, tables, retention);
        this.memory = memory;
        this.readAhead = readAhead;
        this.tables = tables;
        this.shows = new Shows(catalog, tables);
        this.inserts = new Inserts(catalog, tables, schemas, asyncInserts);
        this.flushes = new InsertFlushes(catalog, asyncInserts);
        this.systemCommands = systemCommands;
        this.meters = new QueryMeters(meters);
        meters.gauge("ClickHouseMetrics_Query", "Running statements.", activity::runningCount);
    }

    @Override
    public QueryResult execute(QueryRequest request) {
        StatementLife life = new StatementLife(meters.newStatement(), activity.track(request));
        QueryResult result;
        try {
            result = execute(request, life);
        } catch (RuntimeException | Error e) {
            life.end(QueryProgress.NONE, e);
            throw e;
        }
        life.endWith(result);
        return result;
    }

    private QueryResult execute(QueryRequest request, StatementLife life) {
        SettingValues profile = config.get().profile();
        ProfileLimits limits = ProfileLimits.of(profile,
                config.get().userProfiles().getOrDefault(request.user(), SettingValues.DEFAULTS));
        SettingValues settings = limits.held(profile.with(request.session().settings()).with(request.settings()));
        boolean isReadOnly = isReadOnly(settings);
        SentStatement text = read(request, settings, life.tracked());
        ParsedStatement parsed = text.parsed();
        life.tracked().parsed(parsed);
        try {
            for (Setting setting : clauses(parsed)) {
                settings = settings.with(List.of(setting));
            }
        } finally {
            // The log of a statement with a wrong setting has those before it.
            settings = limits.held(settings);
            life.tracked().settings(settings);
        }
        if (isReadOnly(profile) || isReadOnly(request.session().settings())) {
            requireReadOnly(parsed.statement(), "readonly is set in the user's profile or in the session");
        } else if (isReadOnly || isReadOnly(settings)) {
            requireReadOnly(parsed.statement(), "readonly is set for this query");
        } else if (request.readOnly()) {
            requireReadOnly(parsed.statement(), "to make changes, use HTTP POST and a user that may write");
        }
        Allowance allowance = allowance(settings, memory);
        isReadOnly |= request.readOnly() || isReadOnly(profile) || isReadOnly(request.session().settings());
        QueryContext context = context(request, settings, limits, allowance, isReadOnly);
        life.tracked().settings(RowsResult.settingsOf(context));
        life.begin(parsed.statement(), context);
        request.link().started(context);
        return allowance.during(() -> run(text, request, context));
    }

    /** The settings in the text of a statement. Later ones win. */
    private static List<Setting> clauses(ParsedStatement parsed) {
        List<Setting> all = new ArrayList<>(parsed.settings());
        if (parsed.statement() instanceof Statement.Insert insert) {
            // SETTINGS at the end of the SELECT count for all of the statement.
            if (insert.source() instanceof Statement.InsertSource.FromQuery source) {
                all.addAll(clauseOf(source.query()));
            }
            all.addAll(insert.settings());
        }
        if (parsed.statement() instanceof Statement.SelectStatement select) {
            all.addAll(clauseOf(select.query()));
        }
        return all;
    }

    static List<Setting> clauseOf(Query query) {
        return query instanceof Query.Select select ? select.settings() : List.of();
    }

    static Allowance allowance(SettingValues settings, MemoryBudget memory) {
        return new Allowance(memory, settings.get(QuerySettings.MAX_MEMORY_USAGE),
                settings.get(QuerySettings.MAX_EXECUTION_TIME).toNanos(),
                settings.get(QuerySettings.TIMEOUT_OVERFLOW_MODE).equals("break"));
    }

    @Override
    public void reportRefused(QueryRequest request, UserException reason) {
        new StatementLife(meters.newStatement(), activity.track(request)).end(QueryProgress.NONE, reason);
    }

    @Override
    public Allowance newAllowance() {
        return new Allowance(memory, 0, 0, false);
    }

    @Override
    public boolean lacksDatabase(String name) {
        return !tables.databaseExists(name);
    }

    @Override
    public boolean kill(String queryId) {
        Optional<Activity.RunningQuery> query = activity.find(queryId);
        query.ifPresent(running -> running.context().cancel());
        return query.isPresent();
    }

    private SentStatement read(QueryRequest request, SettingValues settings, TrackedQuery tracked) {
        try (Allowance parsing = allowance(settings, memory)) {
            return parsing.during(() -> SentStatement.read(request.text(), MAX_HELD_BYTES,
                    settings.get(QuerySettings.MAX_QUERY_SIZE), request.parameters(),
                    sent -> tracked.received(sent, settings)));
        }
    }

    /** No later level takes back what an earlier one has forbidden. */
    private static boolean isReadOnly(SettingValues settings) {
        return settings.get(QuerySettings.READONLY) != 0;
    }

    private static void requireReadOnly(Statement statement, String reason) {
        boolean isReading = switch (statement) {
            case Statement.Insert s -> false;
            case Statement.Use s -> true;
            case Statement.SetSettings s -> true;
            case Statement.Kill s -> s.target() == Statement.KillTarget.QUERY;
            case Statement.SystemCommand s -> false;
            case DdlStatement s -> false;
            default -> true;
        };
        if (!isReading) {
            throw new UserException(ErrorCode.READONLY,
                    "Cannot execute query in readonly mode: " + reason);
        }
    }

    private QueryContext context(QueryRequest request, SettingValues settings, ProfileLimits limits,
            Allowance allowance, boolean isReadOnly) {
        String zone = settings.text(FormatSetting.SESSION_TIMEZONE);
        return QueryContext.builder()
                .now(Instant.now())
                .serverZone(zone.isEmpty() ? config.get().zone() : ZoneId.of(zone))
                .currentDatabase(request.session().database())
                .currentUser(request.user())
                .hostName(config.get().nodeName())
                .queryId(request.queryId())
                .uptimeSeconds(Duration.between(startedAt, Instant.now()).toSeconds())
                .settings(settings)
                .parameters(request.parameters())
                .temporaryTables(TemporaryStatements.visibleTo(request))
                .macros(config.get().macros())
                .userFunctions(catalog.catalog().functions())
                .allowance(allowance)
                .readAhead(readAhead)
                .readOnly(isReadOnly)
                .profileLimits(limits)
                .build();
    }

    private QueryResult run(SentStatement text, QueryRequest request, QueryContext context) {
        ParsedStatement parsed = text.parsed();
        @Nullable
        String format = parsed.format();
        Statement statement = parsed.statement() instanceof DdlStatement s ? context.userFunctions().expand(s)
                : parsed.statement();
        RescueRule.check(statement, tables.services().rescue(), context);
        flushes.before(statement, context);
        return switch (statement) {
            case Statement.SelectStatement s -> select(s.query(), format, context);
            case Statement.Insert s -> inserts.run(s, text, request.link(), context);
            case Statement.Use s -> {
                if (!tables.databaseExists(s.database())) {
                    throw new UserException(ErrorCode.UNKNOWN_DATABASE, "Database " + s.database() + " does not exist");
                }
                request.session().use(s.database());
                yield done(context);
            }
            case Statement.SetSettings s -> {
                SessionChanges.set(s, request.session(), context.profileLimits());
                yield done(context);
            }
            case Statement.Kill s when s.target() == Statement.KillTarget.MUTATION ->
                rows(mutations.kill(s, context), format, context);
            case Statement.Kill s -> {
                retention.requireOneNode(s.cluster(), "KILL QUERY");
                yield rows(new QueryKill(activity, tables).run(s, context), format, context);
            }
            case Statement.Explain s ->
                rows(new Shows.Answer(Explanation.of(s, context, tables)), format, context);
            case Statement.SystemCommand s when s.command().startsWith("RELOAD DICTIONAR") -> {
                small.reload(s, context);
                yield done(context);
            }
            case Statement.SystemCommand s when s.command().equals(InsertFlushes.COMMAND) -> {
                retention.requireOneNode(s.cluster(), "SYSTEM " + s.command());
                flushes.run(s, context);
                yield done(context);
            }
            case Statement.SystemCommand s -> {
                if (s.command().contains("FORMAT SCHEMA CACHE")) {
                    retention.requireOneNode(s.cluster(), "SYSTEM " + s.command());
                }
                SystemCommands.Answer answer = systemCommands.run(s, context);
                yield answer.columns().isEmpty() ? done(context)
                        : rows(Shows.texts(answer.columns(), answer.rows()), format, context);
            }
            case Statement.ShowTables s -> select(ShowQueries.tables(s, context, tables), format, context);
            case Statement.ShowDatabases s -> select(ShowQueries.databases(s), format, context);
            case Statement.ShowCreate s -> rows(shows.create(s, context), format, context);
            case Statement.ShowColumns s -> select(ShowQueries.columns(s, context, tables), format, context);
            case Statement.ShowOther s -> select(ShowQueries.other(s, context, tables), format, context);
            case Statement.Describe s -> rows(shows.describe(s, context), format, context);
            case Statement.CheckTable s ->
                rows(new TableCheck(catalog.catalog(), tables, context).run(s), format, context);
            case Statement.Exists s -> rows(shows.exists(s, context), format, context);
            case DdlStatement s when TemporaryStatements.takes(s, context) -> {
                new TemporaryStatements(catalog.catalog(), tables, inserts, memory, request.session(), context).run(s);
                yield done(context);
            }
            case DdlStatement s when small.takes(s, context) -> {
                small.run(s, context);
                yield done(context);
            }
            case DdlStatement.CreateMaterializedView s when s.populate() -> {
                new Population(catalog, tables, context).run(s,
                        view -> runDdl(view, request, context));
                yield done(context);
            }
            case DdlStatement.Optimize s -> { merges.optimize(s, context); yield done(context); }
            case DdlStatement.AlterTable s when IndexStatements.rewritesIndex(s) -> {
                new IndexStatements(tables, retention).alter(s,
                        rest -> runDdl(rest, request, context), context);
                yield done(context);
            }
            case DdlStatement.Truncate s -> { retention.truncate(s, context); yield done(context); }
            case DdlStatement.DeleteFrom s -> {
                mutations.delete(s, context);
                yield done(context);
            }
            case DdlStatement.AlterTable s when MutationStatements.isMutation(s) -> {
                mutations.alter(s, context);
                yield done(context);
            }
            case DdlStatement.AlterTable s -> {
                retention.alter(s, () -> runDdl(s, request, context), context);
                yield done(context);
            }
            case DdlStatement s -> {
                runDdl(s, request, context);
                yield done(context);
            }
        };
    }

    private static UserException unsupported(String what) {
        return new UserException(ErrorCode.NOT_IMPLEMENTED, what + " is not supported");
    }

    private QueryResult select(Query query, @Nullable String format, QueryContext context) {
        return new RowsResult(SelectExecutor.execute(query, context, tables), Optional.ofNullable(format), context);
    }

    private static QueryResult rows(Shows.Answer answer, @Nullable String format, QueryContext context) {
        return new RowsResult(answer.stream(), Optional.ofNullable(format), context);
    }

    private static QueryResult done(QueryContext context) {
        return new QueryResult.Done(
                new QueryProgress(0, 0, 0, 0, 0, 0, context.elapsedNs(), context.allowance().peakBytes()));
    }

    private void runDdl(DdlStatement statement, QueryRequest request, QueryContext context) {
        String database = request.session().database();
        if (!(statement instanceof DdlStatement.CreateDatabase) && !(statement instanceof DdlStatement.Drop)
                && !tables.databaseExists(database)) {
            throw new UserException(ErrorCode.UNKNOWN_DATABASE, "Database " + database + " does not exist");
        }
        if (statement instanceof DdlStatement.Attach attach && attach.kind() == DdlStatement.EntityKind.DATABASE) {
            throw unsupported("ATTACH DATABASE");
        }
        SettingValues settings = context.settings();
        Duration timeout = settings.isSet(QuerySettings.DISTRIBUTED_DDL_TASK_TIMEOUT)
                ? Duration.ofSeconds(Math.max(1, settings.get(QuerySettings.DISTRIBUTED_DDL_TASK_TIMEOUT)))
                : config.get().ddlTimeout();
        new DdlRun(catalog, ddl, tables, inserts).run(statement, database, timeout, context);
    }

    /** Running statements, by id. */
    public int runningCount() {
        return activity.runningCount();
    }

    CatalogHolder catalog() {
        return catalog;
    }
}
